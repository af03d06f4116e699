using System.Formats.Tar;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Byzantine.Storage;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Blobs;
using Quorate.Node.Commands;
using Quorate.Node.Storage;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Founding;

namespace Quorate.Byzantine;

/// <summary>Backups in Byzantine mode, and recovery into a new genesis. The files are those of a Raft cluster: a snapshot, alone or in an archive.</summary>
public static class MemberBackup
{
    /// <summary>Replays the blocks of a stopped member without contacting a peer, and writes an archive. It needs no quorum.</summary>
    /// <returns>The last block in the backup, and the snapshot's identity. Members that stopped at the same block write the same snapshot.</returns>
    /// <exception cref="MemberStartException">The directory is in use, belongs to another cluster, or cannot be replayed.</exception>
    public static async Task<(long Height, GenesisBackup Snapshot)> ExportAsync(Genesis genesis, string directory, Stream to, CancellationToken cancel)
    {
        if (MemberDirectory.ClusterOf(directory) is null)
        {
            throw new MemberStartException($"{Path.GetFullPath(directory)} is not the data directory of a member that has run.");
        }

        await using var member = ByzantineMember.Start(genesis, new MemberOptions(directory) { IsOffline = true, RetainedBytes = long.MaxValue });
        await member.Engine.Replayed.WaitAsync(cancel);
        if (member.Status is { Phase: MemberPhase.Failed or MemberPhase.Diverged } or { Height: 0 })
        {
            var cause = member.Status.Phase is MemberPhase.Failed or MemberPhase.Diverged ? member.Status.Problem : "It has no blocks.";
            throw new MemberStartException($"{Path.GetFullPath(directory)} cannot be backed up. {cause}");
        }

        var temporary = Directory.CreateTempSubdirectory("quorate-backup-");
        try
        {
            using var store = new SnapshotStore(temporary.FullName, GroupId.Default, NullLogger.Instance);
            store.Save(member.Cluster.Peek(state => state.Freeze()), Membership.Empty);
            await using var snapshot = Disk.OpenRead(temporary.GetFiles().Single().FullName);
            var identity = InitialState.Identify(snapshot);
            await using var archive = new TarWriter(to, leaveOpen: true);
            await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, BackupArchive.Snapshot) { DataStream = snapshot }, cancel);
            return (member.Status.Height, identity);
        }
        finally
        {
            Disk.DeleteDirectory(temporary.FullName);
        }
    }

    /// <summary>Creates the genesis of a cluster that continues from a backup. The policies and any stake are the backup's.</summary>
    /// <param name="quotaBytes">Null keeps the backup's quota.</param>
    /// <returns>The genesis, and the names of the backup's members that it omits.</returns>
    /// <exception cref="FormatException">The file is not an intact backup of Byzantine mode, or an argument is invalid.</exception>
    public static (Genesis Genesis, string[] Removed) CreateGenesis(
        string backup, string name, long createdAtMs, IEnumerable<GenesisMember> members, long? quotaBytes = null)
    {
        var (identity, state) = Read(backup);
        var stake = state.Consortium.Stake;
        var staked = members.Select(member => stake is null ? member : member with { Stake = Math.Max(stake.Get(member.Name)?.Bonded ?? 0, 1) });
        var genesis = new Genesis(
            name, createdAtMs, staked, [], quotaBytes ?? state.Quota.Bytes, FormatTable.Newest, Genesis.DefaultLeaseSlackMs, stake?.Periods, identity);
        string[] removed = [.. state.Consortium.Roster.Members.Select(member => member.Name).Except(genesis.Members.Select(member => member.Name))];
        _ = Sequencer.Recover(genesis.State, state);
        return (genesis, removed);
    }

    /// <summary>Puts the backup that a genesis names into the data directory of one of its members.</summary>
    /// <exception cref="FormatException">The file is not that backup.</exception>
    /// <exception cref="MemberStartException">The directory is in use, or does not belong to the genesis.</exception>
    public static void Restore(string backup, Genesis genesis, string directory, string? reason = null)
    {
        var (identity, state) = Read(backup);
        if (identity != genesis.Backup)
        {
            throw new FormatException(genesis.Backup is null
                ? "The genesis file names no backup. Create a new one with 'quorate genesis create --from-backup'."
                : $"The backup has the hash {identity.Sha256}, but the genesis file names {genesis.Backup.Sha256}.");
        }

        if (MemberDirectory.KeyOf(directory) is not { } key || genesis.Validators.MemberOf(PeerId.Parse(key).ToKey()) is null)
        {
            throw new MemberStartException($"{Path.GetFullPath(directory)} has no key of the genesis file. Use a directory from 'quorate consortium init'.");
        }

        _ = Sequencer.Recover(genesis.State, state);
        using var held = MemberDirectory.Guarded(directory, () => MemberDirectory.Lock(directory));
        MemberDirectory.Bind(directory, genesis.ClusterId.Value);
        var initial = new InitialState(directory, genesis);
        initial.Adopt(WithSnapshot(backup, snapshot =>
        {
            using var copy = Disk.Open(initial.Path + ".tmp", FileMode.Create, FileAccess.Write);
            snapshot.CopyTo(copy);
            Disk.Sync(copy);
            return copy.Name;
        }));
        LocalActs.Record(directory, "restore", reason);
    }

    private static (GenesisBackup Identity, ClusterState State) Read(string backup) =>
        WithSnapshot(backup, snapshot => (InitialState.Identify(snapshot), StateSnapshot.Read(new SnapshotReader(snapshot).Records())))
            is (_, { Consortium.IsFounded: true }) read ? read : throw new FormatException($"{backup} is not from a cluster in Byzantine mode.");

    private static T WithSnapshot<T>(string backup, Func<Stream, T> read)
    {
        try
        {
            using var file = Disk.OpenRead(backup);
            using var archive = new TarReader(file);
            return read(!BackupArchive.IsOne(backup) ? file
                : archive.GetNextEntry() is { Name: BackupArchive.Snapshot, DataStream: { } snapshot } ? snapshot
                : throw new FormatException($"its first entry is not {BackupArchive.Snapshot}"));
        }
        catch (Exception error) when (error is FormatException or InvalidDataException or EndOfStreamException)
        {
            throw new FormatException($"{backup} is not an intact backup: {error.Message.TrimEnd('.')}.", error);
        }
    }
}
