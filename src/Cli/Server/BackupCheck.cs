using System.Formats.Tar;
using System.Security.Cryptography;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Blobs;
using Quorate.Node.Storage;

namespace Quorate.Cli;

internal static class BackupCheck
{
    /// <summary>Checks the snapshot's checksums and the digest of every chunk, without loading the state into memory.</summary>
    /// <exception cref="ExitException">The file is not an intact backup.</exception>
    public static void Verify(string file)
    {
        try
        {
            using var archive = new TarReader(Disk.OpenRead(file));
            if (archive.GetNextEntry() is not { Name: BackupArchive.Snapshot, DataStream: { } snapshot })
            {
                throw new InvalidDataException($"It does not begin with {BackupArchive.Snapshot}.");
            }

            new SnapshotReader(snapshot).Verify();
            while (archive.GetNextEntry() is { } chunk)
            {
                if (chunk.Name != BackupArchive.NameOf(Digest.Read(SHA256.HashData(chunk.DataStream ?? Stream.Null))))
                {
                    throw new InvalidDataException($"{chunk.Name} does not match its digest.");
                }
            }
        }
        catch (Exception error) when (error is InvalidDataException or FormatException or EndOfStreamException)
        {
            throw new ExitException(Exit.Failed, $"The downloaded backup is corrupt and was discarded. {error.Message}");
        }
    }
}
