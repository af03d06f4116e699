using System.Text;
using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Core.Tests.Consortium;

/// <summary>The state of a Byzantine cluster of four equal members. Each signed command becomes the next entry.</summary>
internal sealed class MemberLog
{
    public const string A = "a";
    public const string B = "b";
    public const string C = "c";
    public const string D = "d";
    public const long Client = 7;
    public const long Hour = 3_600_000;

    private long _nowMs = 1_000_000;

    public MemberLog(long quota = 64 << 20, params MemberPolicy[] policies)
        : this(FormatTable.Newest, quota, policies)
    {
    }

    public MemberLog(int format, long quota, MemberPolicy[] policies)
    {
        State.Consortium.BeginBlock(0, new StubPeerVerifier());
        Apply(null, new FormatRaise(format));
        Apply(null, new QuotaSet(quota));
        Assert.IsType<CommandResult.Done>(Apply(null, new ConsortiumFound([.. Names.Select(name => Member(name))], policies)));
    }

    public static IReadOnlyList<string> Names { get; } = [A, B, C, D];

    public ClusterState State { get; } = new();

    /// <summary>Of the last entry.</summary>
    public List<StateEvent> Events { get; } = [];

    public Entry Last { get; private set; } = null!;

    public long Index => State.AppliedIndex.Value;

    public static ConsortiumMember Member(string name, long weight = 1) => new(name, $"Org {name}", weight, KeyOf(name), []);

    public static string KeyOf(string text) => Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(Json(text)));

    public static byte[] Json(string text) => Encoding.UTF8.GetBytes(text);

    public static byte[] JsonOf(int bytes) => Json($"\"{new string('x', bytes - 2)}\"");

    public static ConsortiumResult.Rejected AssertRejected(RejectionKind kind, CommandResult? result)
    {
        var rejected = Assert.IsType<ConsortiumResult.Rejected>(result);
        Assert.Equal(kind, rejected.Kind);
        return rejected;
    }

    /// <summary>The request's number is the index of its entry, unless one is given.</summary>
    public CommandResult Apply(string? signer, Command command, string? key = null, SessionSequence? session = null, long? number = null) =>
        Apply(signer, new CommandEnvelope(new RequestId(Client, number ?? Index + 1), command, session, key, Withdrawable: RequestWithdraw.IsFor(command)));

    public T Apply<T>(string signer, Command command) => Assert.IsType<T>(Apply(signer, command));

    public CommandResult Apply(string? signer, CommandEnvelope envelope) => Append(signer, EntryKind.Command, CommandCodec.Encode(envelope));

    public CommandResult Append(string? signer, EntryKind kind, ReadOnlyMemory<byte> data)
    {
        Last = new Entry(new Term(1), State.AppliedIndex.Next, HlcTimestamp.After(State.Time, _nowMs), kind, data) { Signer = signer };
        Events.Clear();
        return State.Apply(Last, Events, out _);
    }

    public void Pass(long ms)
    {
        _nowMs += ms;
        Append(A, EntryKind.Clock, default);
    }

    /// <summary>Each member proposes the same bytes.</summary>
    /// <returns>The result of the last vote.</returns>
    public ConsortiumResult.Voted Propose(Command command, params string[] members) =>
        members.Select(member => Apply<ConsortiumResult.Voted>(member, MotionPropose.Of(command, Hour))).ToList()[^1];

    /// <summary>Passes a motion with three of four members, and returns its command's result.</summary>
    public CommandResult Decide(Command command)
    {
        var voted = Propose(command, A, B, C);
        Assert.Equal(MotionStatus.Passed, voted.Status);
        return voted.Outcome!;
    }

    public ClusterState Restored()
    {
        var restored = StateSnapshot.Read(State.Freeze().Records());
        restored.Consortium.BeginBlock(0, new StubPeerVerifier());
        return restored;
    }
}
