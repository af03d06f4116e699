using System.Formats.Tar;
using System.Security.Cryptography;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Storage;

namespace Quorate.Node.Blobs;

/// <summary>A backup with the content of blobs: a tar archive of a snapshot file, and behind it the chunks as they stand in a data directory.</summary>
public static class BackupArchive
{
    public const string Snapshot = "quorate.snapshot";

    private const int MagicAt = 257;

    /// <summary>The name of a chunk in the archive; its last part is its digest.</summary>
    public static string NameOf(Digest chunk) => $"chunks/{chunk.ToString()[..2]}/{chunk}";

    /// <summary>Whether a file is an archive and no snapshot.</summary>
    public static bool IsOne(string file)
    {
        using var content = Disk.OpenRead(file);
        Span<byte> start = stackalloc byte[MagicAt + 5];
        return content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false) == start.Length && start[MagicAt..].SequenceEqual("ustar"u8);
    }

    /// <summary>Takes the snapshot out.</summary>
    /// <exception cref="IOException">It cannot be written, or the archive is cut short.</exception>
    /// <exception cref="InvalidDataException">The archive has none.</exception>
    public static void ExtractSnapshot(string archive, string to)
    {
        using var reader = new TarReader(Disk.OpenRead(archive));
        if (reader.GetNextEntry() is not { Name: Snapshot } entry)
        {
            throw new InvalidDataException($"{archive} is not a backup: its first entry is not {Snapshot}.");
        }

        entry.ExtractToFile(to, overwrite: true);
    }

    /// <summary>Stores the chunks.</summary>
    /// <returns>How many there were.</returns>
    /// <exception cref="IOException">The disk refuses, or the archive is cut short.</exception>
    /// <exception cref="InvalidDataException">A chunk is damaged.</exception>
    public static int ExtractChunks(string archive, ChunkStore to)
    {
        using var reader = new TarReader(Disk.OpenRead(archive));
        var buffer = new byte[BlobLimits.ChunkBytes];
        var count = 0;
        while (reader.GetNextEntry() is { } entry)
        {
            if (entry.Name == Snapshot)
            {
                continue;
            }

            var content = buffer.AsSpan(0, entry.DataStream?.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) ?? 0);
            var digest = Digest.Read(SHA256.HashData(content));
            if (entry.Name != NameOf(digest))
            {
                throw new InvalidDataException($"{archive} is corrupt: the content of {entry.Name} does not match its checksum.");
            }

            to.Store(digest, content);
            count++;
        }

        return count;
    }
}
