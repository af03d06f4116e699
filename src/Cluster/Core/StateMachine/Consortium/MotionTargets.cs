using System.Buffers.Binary;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>An item that a motion changes, with a hash of its version when the motion was opened.</summary>
internal sealed record MotionTarget(StateItem Item, long Version)
{
    public long Size => StateSize.Of(Item.Name + Item.Part);
}

/// <summary>A vote is for one change to one state. This class finds the pending motions whose state has changed.</summary>
/// <remarks>
/// Versions are compared after each command that touches a target, which detects a change that is later undone. They are compared again at each vote, which
/// detects changes without a command, such as an expiry.
/// </remarks>
internal sealed class MotionTargets(ClusterState state)
{
    // Areas for what no table's area covers. They are part of the snapshot format.
    private const string Members = "members";
    private const string Policies = "policies";
    private const string Quota = "quota";
    private const string Retention = "retention";
    private const string Meters = "meters";
    private const string Links = "links";

    private readonly CowTree<(StateItem Item, long Motion), long> _versions = new(Comparer<(StateItem, long)>.Default);
    private readonly SortedSet<StateItem> _touched = [];
    private readonly ByteWriter _writer = new();

    public MotionTarget[] Of(Command command, Footprint footprint) =>
    [
        .. from item in ItemsOf(command, footprint).Distinct()
           let version = VersionOf(item)
           where version is not null && state.Rules.LapsesMotions
           select new MotionTarget(item, version.Value),
    ];

    /// <summary>The first target that has changed; null if none has.</summary>
    public StateItem? ChangedOf(Motion motion) => motion.Targets.FirstOrDefault(target => VersionOf(target.Item) != target.Version)?.Item;

    public void Replace(long motion, IReadOnlyList<MotionTarget> before, IReadOnlyList<MotionTarget> after)
    {
        if (ReferenceEquals(before, after))
        {
            return;
        }

        foreach (var target in before)
        {
            _versions.Remove((target.Item, motion));
        }

        foreach (var target in after)
        {
            _versions.Set((target.Item, motion), target.Version);
        }
    }

    /// <summary>Notes what an applied command may have changed.</summary>
    public void Touch(Command command, Footprint footprint)
    {
        foreach (var item in _versions.Count == 0 ? [] : ItemsOf(command, footprint))
        {
            _touched.UnionWith([item, new(item.Area, item.Name, ItemKind.Whole), new(item.Area, item.Name, ItemKind.Contents)]);
        }
    }

    /// <summary>The motions whose targets have been touched and changed since the last call, each with one such target.</summary>
    public IEnumerable<(StateItem Item, long Motion)> TakeChanged()
    {
        var changed = new List<(StateItem Item, long Motion)>();
        foreach (var item in _touched)
        {
            long? current = null;
            changed.AddRange(_versions.From((item, 0)).TakeWhile(pair => pair.Key.Item == item)
                .Where(pair => pair.Value != (current ??= VersionOf(item))).Select(pair => pair.Key));
        }

        _touched.Clear();
        return changed.DistinctBy(each => each.Motion);
    }

    private static StateItem Whole(string area, string name = "") => new(area, name, ItemKind.Whole);

    private IEnumerable<StateItem> ItemsOf(Command command, Footprint footprint) => command switch
    {
        ConditionalChange conditional => ItemsOf(conditional.Change, footprint),
        MemberPut put => [Whole(Members, put.Member.Name)],
        MemberRemove remove => [Whole(Members, remove.Name)],
        PolicyPut put => [Whole(Policies, $"{put.Policy.Area}:{put.Policy.Prefix}")],
        PolicyDelete delete => [Whole(Policies, $"{delete.Area}:{delete.Prefix}")],
        QuotaSet => [Whole(Quota)],
        SyncRetain => [Whole(Retention)],
        LedgerMeterPut put => [Whole(Meters, put.Prefix), Whole(state.Ledger.Area, put.Account), Whole(state.Ledger.Area, put.To)],
        LedgerMeterDelete delete => [Whole(Meters, delete.Prefix)],
        ProcedureDefine define => [Whole(state.Procedures.Area, define.Name)],
        ProcedureDelete delete => [Whole(state.Procedures.Area, delete.Name)],
        ClusterLinkOpen open => [Whole(Links, open.Name)],
        ClusterLinkCommand link and (ClusterLinkResume or ClusterLinkClose) => [Whole(Links, link.Name)],
        _ when footprint.WholeArea is { } area => [Whole(area)],
        _ => footprint.Written.Select(each => Whole(each.Area, each.Name))
            .Concat(footprint.Items.Select(each => each.Item).Where(item => item.Kind != ItemKind.Whole)).Concat(footprint.Dependencies),
    };

    private long? VersionOf(StateItem item)
    {
        _writer.Clear();
        var table = state.Consortium;
        var written = item.Area switch
        {
            // With stake, a member changes weights alone, and could otherwise end every motion to remove it.
            Members => _writer.OptionalInt64(table.StateOf(item.Name)?.Number)
                .Optional(table.Roster.Get(item.Name), (to, member) => ConsortiumFormat.Write(to, table.Stake is null ? member : member with { Weight = 0 })),
            Policies => _writer.Optional(table.Policies.FirstOrDefault(policy => $"{policy.Area}:{policy.Prefix}" == item.Name), ConsortiumFormat.Write),
            Quota => _writer.VarInt(state.Quota.Bytes),
            Retention => _writer.VarInt(state.Sync.Retention.MaxEntries).VarInt(state.Sync.Retention.MaxBytes),
            Meters => _writer.Optional(state.Ledger.GetMeter(item.Name), (to, meter) => LedgerFormat.Write(to, meter with { Bytes = 0, Charged = 0 })),
            Links => _writer.Optional(state.ClusterLinks.Get(item.Name), (to, link) => to
                .Bool(link.IsClosed).Bool(link.Trust.Conflict is null).OptionalString(link.Settings.Target).VarInt(link.Settings.TimeoutMs)
                .VarInt(link.Settings.TrustMs).VarInt(link.Settings.CreditLimit)),
            _ => table.Owners.TableOf(item)?.WriteVersion(item, _writer),
        };
        return written is null ? null : BinaryPrimitives.ReadInt64LittleEndian(RetryTable.Fingerprint(written.WrittenMemory).Span);
    }
}
