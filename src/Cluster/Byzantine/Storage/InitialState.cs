using System.Security.Cryptography;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Node.Storage;
using Quorate.Peers.Wire;
using Quorate.Tendermint.Founding;

namespace Quorate.Byzantine.Storage;

/// <summary>The backup from which a recovered cluster begins. Every process keeps it, and serves it to peers that lack it.</summary>
internal sealed class InitialState(string directory, Genesis genesis)
{
    public const string FileName = "initial.snapshot";

    public string Path { get; } = System.IO.Path.Combine(directory, FileName);

    public bool IsMissing => genesis.Backup is not null && !File.Exists(Path);

    public long Length => genesis.Backup?.Bytes ?? 0;

    public static GenesisBackup Identify(Stream snapshot)
    {
        snapshot.Position = 0;
        var identity = new GenesisBackup(new Hash(SHA256.HashData(snapshot)), snapshot.Length);
        snapshot.Position = 0;
        return identity;
    }

    /// <summary>Moves a durable temporary file into place.</summary>
    /// <exception cref="FormatException">It is not the backup that the genesis names.</exception>
    public void Adopt(string temporary)
    {
        using (var file = Disk.OpenRead(temporary))
        {
            if (Identify(file) != genesis.Backup)
            {
                throw new FormatException("its hash is not the one in the genesis file");
            }
        }

        DurableFile.Rename(temporary, Path);
    }

    /// <exception cref="FormatException">The file is corrupt, or the genesis does not fit it.</exception>
    public (Sequencer Log, ClusterState State) Load()
    {
        using var file = Disk.OpenRead(Path);
        var state = Identify(file) == genesis.Backup
            ? StateSnapshot.Read(new SnapshotReader(file).Records())
            : throw new FormatException($"{Path} is not the backup that the genesis names. Delete it and restart, so that the member fetches it from a peer.");
        return (Sequencer.Recover(genesis.State, state), state);
    }
}
