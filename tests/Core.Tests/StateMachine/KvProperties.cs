using Quorate.Core.Clocks;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>Keys and values against a plain dictionary that expires by looking at everything.</summary>
public sealed class KvProperties
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Kv_AnyWorkload_EqualsPlainDictionary() =>
        Properties.Hold(Scripts.Keys, script =>
        {
            var replica = new Replica();
            var model = new SortedDictionary<string, KvItem>(StringComparer.Ordinal);
            foreach (var step in script)
            {
                replica.Advance(step.PassMs);
                var command = step.Resolve(replica.State);
                if (command is null)
                {
                    replica.Clock();
                }

                var result = command is null ? new CommandResult.Done() : replica.Apply(command);
                var now = replica.State.Time;
                foreach (var expired in model.Values.Where(item => item.ExpiresAt <= replica.State.Lease).ToList())
                {
                    model.Remove(expired.Key);
                }

                Assert.Equal(Replica.Bytes(Change(model, command, replica.State.AppliedIndex.Value, now)), Replica.Bytes(result));
                Assert.Equal(model.Values.Select(Shown), replica.State.Kv.Range("").Select(Shown));
                Assert.Equal(model.Values.Min(item => item.ExpiresAt), replica.State.NextDue);
            }
        }, times: 200);

    [Theory]
    [InlineData("", null, "/,a/,a0/,b/")]
    [InlineData("", "a/", "a0/,b/")]
    [InlineData("a/", null, "a/x/,a/y/,a/\uffffz/")]
    [InlineData("a/x", null, "a/x/")]
    [InlineData("a/x/", null, "a/x/q/")]
    [InlineData("none", null, "")]
    public void Folders_EachIsListedOnce(string prefix, string? from, string expected)
    {
        var replica = new Replica();
        foreach (var key in (string[])["/z", "a", "a/k", "a/x/1", "a/x/2", "a/x/q/3", "a/\uffffz/1", "a/y/1", "a0", "a0/1", "b/1", "c"])
        {
            replica.Apply(new KvPut(key, null, null, "1"u8.ToArray()));
        }

        Assert.Equal(expected, string.Join(',', replica.State.Kv.Folders(prefix, from)));
    }

    [Fact]
    public void Kv_PutWithTtl_ExpiresAtTheFirstEntryWhoseTimeHasCome()
    {
        var replica = new Replica();
        replica.Apply(new KvPut("key", 20, null, new byte[] { 1 }));
        replica.Advance(19);
        replica.Clock();
        Assert.NotNull(replica.State.Kv.Get("key"));
        replica.Advance(1);
        replica.Clock();
        Assert.Null(replica.State.Kv.Get("key"));
        Assert.Contains(replica.Events, change => change is StateEvent.KvChanged { Key: "key", Change: KvChange.Expired, Item: null });
    }

    private static CommandResult Change(SortedDictionary<string, KvItem> model, Command? command, long index, HlcTimestamp now)
    {
        switch (command)
        {
            case KvPut put when !Expected(model.GetValueOrDefault(put.Key), put.Expected):
                return new CommandResult.KvMismatch(model.GetValueOrDefault(put.Key));
            case KvPut put:
                var old = model.GetValueOrDefault(put.Key);
                LeaseTime? due = put.TtlMs is { } ttl ? new LeaseTime(now.Value).AddMs(ttl) : null;
                model[put.Key] = new KvItem(put.Key, put.Value, index, old?.CreateRevision ?? index, (old?.Version ?? 0) + 1, now, due);
                return new CommandResult.KvWritten(index, old is null);
            case KvDelete delete when !Expected(model.GetValueOrDefault(delete.Key), delete.Expected):
                return new CommandResult.KvMismatch(model.GetValueOrDefault(delete.Key));
            case KvDelete delete:
                return model.Remove(delete.Key) ? new CommandResult.KvDeleted(index) : new CommandResult.KvNotFound();
            default:
                return new CommandResult.Done();
        }
    }

    private static bool Expected(KvItem? current, long? expected) =>
        expected is null || (expected == KvTable.AnyRevision ? current is not null : expected == (current?.Revision ?? 0));

    private static string Shown(KvItem item) => $"{item with { Value = default }} {Convert.ToHexString(item.Value.Span)}";
}
