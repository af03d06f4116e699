using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.Tests.StateMachine.Formats;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>The quota counts the lengths of values, so a value must not keep the rest of its log entry in memory.</summary>
public sealed class RetainedBytesTests
{
    private const int SamplesPerType = 5;

    [Fact]
    public void Decode_AnyCommand_DoesNotKeepALargerEntryAlive()
    {
        var decoded = Samples.TypesOf<Command>().SelectMany(type => Enumerable.Range(0, SamplesPerType).Select(number => Decode(type, number))).ToList();

        GC.Collect();

        Assert.Empty(decoded.Where(each => each.Entry.IsAlive).Select(each => each.Command.GetType().Name).Distinct());
    }

    [Fact]
    public void Apply_BatchesOfWhichOneValueSurvives_RetainsNoMoreThanIsCounted()
    {
        var (replica, value) = (new Replica(), new byte[1000]);
        replica.Apply(new QueueConfigure("q", QueueSettings.Default));
        for (var round = 0; round < 20; round++)
        {
            replica.Apply(new Batch(
            [
                new KvPut($"new{round}", null, null, value), new CachePut($"new{round}", null, value), new EventPublish("topic", value),
                new QueueEnqueue("q", [new NewMessage(value, 0, 0, null, [])]),
                .. Enumerable.Repeat(new KvPut("overwritten", null, null, value), 900),
            ]));
        }

        var state = replica.State;
        ReadOnlyMemory<byte>[] values =
        [
            .. state.Kv.Range("").SelectMany(item => state.Kv.History(item.Key)).Select(revision => revision.Value),
            .. Enumerable.Range(0, 20).Select(round => state.Cache.Get($"new{round}")!.Value!.Value),
            .. state.Events.After(0).Select(item => item.Payload),
            .. state.Queues.Get("q")!.Browse(MessageState.Ready).Select(message => message.Body),
        ];

        Assert.Equal(5 * 20, values.Length);
        Assert.InRange(values.Select(ArrayOf).Distinct().Sum(array => (long)array.Length), 1, state.Bytes);
    }

    [Fact]
    public void Apply_ValueThatFillsItsEntry_IsNotCopied()
    {
        var replica = new Replica();
        replica.Apply(new KvPut("large", null, null, new byte[100_000]));

        Assert.Same(ArrayOf(replica.Log[^1].Data), ArrayOf(replica.State.Kv.Get("large")!.Value));
    }

    [Theory]
    [InlineData(256, 200, true)]
    [InlineData(256, 600, false)]
    [InlineData(600, 200, false)]
    public void Decode_Put_SharesItsEntryOnlyIfBothAreSmall(int valueLength, int reasonLength, bool isShared)
    {
        var entry = CommandCodec.Encode(new CommandEnvelope(default, new KvPut("k", null, null, new byte[valueLength]), Reason: new string('x', reasonLength)));

        var put = Assert.IsType<KvPut>(CommandCodec.Decode(entry, out _).Command);

        Assert.Equal(isShared, ReferenceEquals(entry, ArrayOf(put.Value)));
    }

    [Fact]
    public void Snapshot_CommandThatASessionRemembers_DoesNotShareTheReadBuffer()
    {
        var replica = new Replica();
        replica.Apply(new FormatRaise(FormatTable.Newest));
        var session = Assert.IsType<CommandResult.SessionOpened>(replica.Apply(new SessionOpen(60_000, "s"))).Session.Id;
        var acquire = new LockAcquire("lock", "owner", LockMode.Exclusive, 60_000, 0, null);
        replica.Apply(new Batch([acquire, new KvPut("k", null, null, Enumerable.Repeat((byte)'7', 10_000).ToArray())]), new SessionSequence(session, 1));

        Assert.Equal(replica.State.Freeze().Hash(), replica.Restarted().State.Freeze().Hash());
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (Command Command, WeakReference Entry) Decode(Type type, int number)
    {
        var sample = (Command)Samples.Make(type, $"{Samples.NameOf(type)}{number}");
        var entry = CommandCodec.Encode(new CommandEnvelope(default, sample, Reason: new string('x', 10_000)));
        return (CommandCodec.Decode(entry, out _).Command, new WeakReference(entry));
    }

    private static byte[] ArrayOf(ReadOnlyMemory<byte> bytes) => MemoryMarshal.TryGetArray(bytes, out var segment) ? segment.Array! : [];
}
