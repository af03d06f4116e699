using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Storage;

namespace Quorate.Node.Hosting;

/// <summary>
/// Lets a cluster go on from one data directory alone, as another cluster: after a restore, or when a majority of the voters lost their disks.
/// The membership is this one node, which is a quorum by itself.
/// </summary>
/// <remarks>
/// Revisions and fencing tokens are numbers of the log. The former cluster may have given more of them than this directory knows, and whoever checks tokens remembers the highest: this log
/// goes on behind all that there can be.
/// </remarks>
internal static class Refounding
{
    /// <summary>No cluster commits as many entries in a millisecond.</summary>
    private const long EntriesPerMs = 100;

    /// <summary>For clocks that are off.</summary>
    private const long LeastSkipped = 1_000_000;

    /// <summary>Replaces the log by a snapshot of what it comes to. Doing it again, after a crash in between, does no harm.</summary>
    /// <param name="nowMs">Unix milliseconds.</param>
    /// <param name="heldFormat">The newest log format that the operator allows; null for any.</param>
    /// <exception cref="StorageException">The disk refuses, or there is nothing to go on from.</exception>
    public static void Run(
        WriteAheadLog log, SnapshotStore snapshots, NodeId self, ClusterId cluster, long nowMs, int? heldFormat)
    {
        var (state, former) = Read(log, snapshots);
        state.PassOver((Math.Max(nowMs - state.Time.UnixMs, 0) * EntriesPerMs) + LeastSkipped);

        // A region needs its new writer id before its first write, which can precede the leader's raise of the format.
        var allowed = Math.Min(heldFormat ?? FormatTable.Newest, FormatTable.Newest);
        if (state.Regions.Settings is not null
            && !state.Formats.Rules.RenamesRestoredWriters
            && LogRules.Of(allowed).RenamesRestoredWriters)
        {
            Apply(state, new FormatRaise(allowed));
        }

        Apply(state, new ClusterRefound(cluster, [.. former.All().Select(member => member.Name.Value).Distinct()]));
        log.Append(null, snapshots.Save(state.Freeze(), Membership.Of([self])), []);
        log.Flush();
    }

    private static void Apply(ClusterState state, Command command)
    {
        var time = new HlcTimestamp(state.Time.Value + 1);
        var data = CommandCodec.Encode(new CommandEnvelope(default, command));
        var entry = new Entry(state.AppliedTerm, state.AppliedIndex.Next, time, EntryKind.Command, data) { OwnLease = state.Lease };
        state.Apply(entry, [], out _);
    }

    private static (ClusterState State, Membership Members) Read(WriteAheadLog log, SnapshotStore snapshots)
    {
        using var reader = snapshots.TryOpenLatest();
        var start = reader?.Meta ?? log.Recovered.InstalledSnapshot ?? throw new StorageException(
            $"{log.Recovered.Directory} has no data from which to create a cluster.");
        var (state, members, events) = (Recovery.ReadState(reader), start.Membership, new List<StateEvent>());
        foreach (var entry in Recovery.FitsLog(start, log.RecoverFrom(reader?.Meta.Index ?? LogIndex.Zero)) ? log.Recovered.After(reader?.Meta) : [])
        {
            state.Apply(entry, events, out _);
            events.Clear();
            members = entry.Kind == EntryKind.Membership ? RaftDataCodec.DecodeMembership(entry.Data) : members;
        }

        return (state, members);
    }
}
