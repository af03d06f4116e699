using System.Collections.Concurrent;
using System.Security.Cryptography;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Storage;

namespace Quorate.Node.Blobs;

/// <summary>
/// The chunks on one node's disk, each under its own digest:
/// <code>
///   chunks/tmp/17                    being written; forgotten at the next start
///   chunks/ab/abcdef…                durable and whole
///   chunks/ab/abcdef….damaged        did not match its digest when it was read; kept until a good copy has come
/// </code>
/// A chunk that is there is never written again, so what is read is either what was stored or noticed to be damaged.
/// </summary>
/// <remarks>For any number of threads. The time of a file's last change is when somebody last said that the chunk is needed.</remarks>
public sealed class ChunkStore
{
    private const string Damaged = ".damaged";
    private const int Stripes = 64;

    private readonly string _directory;
    private readonly string _temporary;
    private readonly Lock[] _stripes = [.. Enumerable.Range(0, Stripes).Select(_ => new Lock())];

    // Named, but no writer has made the name durable yet. An entry changes only under the lock of its stripe.
    private readonly ConcurrentDictionary<Digest, UnsyncedName> _unsynced = new();
    private object? _creating;
    private bool _isCreated;
    private long _lastTemporary;
    private long _chunks;
    private long _bytes;
    private long _corrupt;
    private long _repaired;
    private long _collected;

    /// <exception cref="DataDirectoryException">The directory cannot be used.</exception>
    public ChunkStore(string directory)
    {
        _directory = Path.GetFullPath(directory);
        _temporary = Path.Combine(_directory, "tmp");
        if (Directory.Exists(_temporary))
        {
            foreach (var file in Directory.EnumerateFiles(_temporary))
            {
                Disk.Delete(file);
            }
        }
    }

    /// <summary>A chunk was found damaged. Called by whoever reads it; must not throw.</summary>
    public event Action<Digest>? FoundDamaged;

    internal event Action<IOException>? WriteFailed;

    public long Chunks => Interlocked.Read(ref _chunks);

    public long Bytes => Interlocked.Read(ref _bytes);

    public long Corrupt => Interlocked.Read(ref _corrupt);

    public long Repaired => Interlocked.Read(ref _repaired);

    public long Collected => Interlocked.Read(ref _collected);

    /// <summary>Makes the names in a directory durable. Tests replace it with one that fails.</summary>
    internal Action<string> SyncDirectory { get; init; } = new GroupSync().Sync;

    public bool Has(Digest chunk) => File.Exists(PathOf(chunk));

    /// <summary>Whether a chunk is there; if so it counts as needed from now on.</summary>
    public bool Touch(Digest chunk)
    {
        lock (StripeOf(chunk))
        {
            return TouchFile(PathOf(chunk));
        }
    }

    /// <summary>Stores a chunk, which is durable when this returns. One that is there already stays.</summary>
    /// <param name="data">Matches <paramref name="chunk"/>; whoever got it from elsewhere has checked it.</param>
    /// <exception cref="IOException">The disk failed, or is full. No unacknowledged file remains.</exception>
    public void Store(Digest chunk, ReadOnlySpan<byte> data)
    {
        try
        {
            // Unlike Lazy, this tries again after an exception.
            var unused = false;
            LazyInitializer.EnsureInitialized(ref unused, ref _isCreated, ref _creating, Create);
            Write(chunk, data);
        }
        catch (IOException error)
        {
            WriteFailed?.Invoke(error);
            throw;
        }
    }

    private void Write(Digest chunk, ReadOnlySpan<byte> data)
    {
        var path = PathOf(chunk);
        bool exists;
        UnsyncedName? name;
        lock (StripeOf(chunk))
        {
            exists = TouchFile(path);
            name = _unsynced.GetValueOrDefault(chunk);
        }

        if (exists)
        {
            SyncName(chunk, name);
            return;
        }

        var temporary = Path.Combine(_temporary, Interlocked.Increment(ref _lastTemporary).ToString(System.Globalization.CultureInfo.InvariantCulture));
        try
        {
            using (var handle = Disk.OpenHandle(temporary, FileMode.CreateNew, FileAccess.Write))
            {
                RandomAccess.Write(handle, data, 0);
                DurableFile.Sync(handle, temporary);
            }

            lock (StripeOf(chunk))
            {
                // Another writer may have been faster. If its name is durable, either file may survive under it.
                exists = File.Exists(path);
                Disk.Move(temporary, path);
                if (!exists)
                {
                    _unsynced[chunk] = new();
                }

                name = _unsynced.GetValueOrDefault(chunk);
            }
        }
        catch (IOException)
        {
            Disk.Delete(temporary);
            throw;
        }

        SyncName(chunk, name);
        if (exists)
        {
            return;
        }

        Interlocked.Increment(ref _chunks);
        Interlocked.Add(ref _bytes, data.Length);
        if (File.Exists(path + Damaged))
        {
            Disk.Delete(path + Damaged);
            Interlocked.Increment(ref _repaired);
        }
    }

    /// <summary>Of the concurrent writers of a chunk, the first whose sync ends decides if the file stays.</summary>
    /// <param name="name">Null if the name is durable.</param>
    private void SyncName(Digest chunk, UnsyncedName? name)
    {
        if (name is null)
        {
            return;
        }

        var path = PathOf(chunk);
        try
        {
            SyncDirectory(Path.GetDirectoryName(path)!);
        }
        catch (IOException)
        {
            // After a failed fsync, the name must not count as durable.
            lock (StripeOf(chunk))
            {
                var isFirst = _unsynced.TryRemove(new(chunk, name));
                if (isFirst)
                {
                    name.IsDeleted = true;
                    Disk.Delete(path);
                }
            }

            throw;
        }

        lock (StripeOf(chunk))
        {
            _unsynced.TryRemove(new(chunk, name));
            if (name.IsDeleted)
            {
                throw new IOException($"A concurrent write could not make {path} durable.");
            }
        }
    }

    /// <summary>Reads a chunk and checks it.</summary>
    /// <param name="buffer">At least <see cref="BlobLimits.ChunkBytes"/>.</param>
    /// <returns>Its length; null when it is not there, or damaged, which is also reported to <see cref="FoundDamaged"/>.</returns>
    public int? Read(Digest chunk, Span<byte> buffer)
    {
        var first = Verify(chunk, buffer);
        if (!first.IsDamaged)
        {
            return first.Length;
        }

        lock (StripeOf(chunk))
        {
            // Since the first read, another thread may have set the file aside and stored a good copy under its name.
            var again = Verify(chunk, buffer);
            if (!again.IsDamaged)
            {
                return again.Length;
            }

            Disk.Move(PathOf(chunk), PathOf(chunk) + Damaged);
        }

        Interlocked.Increment(ref _corrupt);
        FoundDamaged?.Invoke(chunk);
        return null;
    }

    /// <summary>Deletes a chunk, unless somebody has said since that it is needed.</summary>
    /// <param name="needed">As <see cref="All"/> had it.</param>
    public bool Collect(Digest chunk, DateTime needed)
    {
        var path = PathOf(chunk);
        lock (StripeOf(chunk))
        {
            var file = new FileInfo(path);
            if (!file.Exists || file.LastWriteTimeUtc != needed)
            {
                return false;
            }

            var length = file.Length;
            Disk.Delete(path);
            Interlocked.Decrement(ref _chunks);
            Interlocked.Add(ref _bytes, -length);
        }

        Interlocked.Increment(ref _collected);
        return true;
    }

    /// <summary>Every chunk with the moment it was last said to be needed, directory by directory; counts them on the way.</summary>
    public IEnumerable<(Digest Chunk, DateTime Needed)> All()
    {
        if (!Directory.Exists(_directory))
        {
            yield break;
        }

        var (chunks, bytes) = (0L, 0L);
        foreach (var file in new DirectoryInfo(_directory).EnumerateDirectories("??").SelectMany(directory => directory.EnumerateFiles()))
        {
            if (Digest.TryParse(file.Name, out var chunk))
            {
                (chunks, bytes) = (chunks + 1, bytes + file.Length);
                yield return (chunk, file.LastWriteTimeUtc);
            }
        }

        Interlocked.Exchange(ref _chunks, chunks);
        Interlocked.Exchange(ref _bytes, bytes);
    }

    public static Digest DigestOf(ReadOnlySpan<byte> data)
    {
        Span<byte> hash = stackalloc byte[Digest.Length];
        SHA256.HashData(data, hash);
        return Digest.Read(hash);
    }

    internal Lock StripeOf(Digest chunk) => _stripes[(int)(chunk.Fourth % Stripes)];

    private static int ReadAll(Microsoft.Win32.SafeHandles.SafeFileHandle handle, Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length && RandomAccess.Read(handle, buffer[total..], total) is > 0 and var read)
        {
            total += read;
        }

        return total;
    }

    /// <returns>The length is null if the file is missing or damaged.</returns>
    private (int? Length, bool IsDamaged) Verify(Digest chunk, Span<byte> buffer)
    {
        try
        {
            using var handle = Disk.OpenHandle(PathOf(chunk), FileMode.Open, FileAccess.Read);
            var length = ReadAll(handle, buffer);
            if (DigestOf(buffer[..length]) == chunk)
            {
                return (length, false);
            }

            return (null, true);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return (null, false);
        }
        catch (Exception error) when (Disk.IsInUse(error) || DiskErrors.IsOutOfFiles(error))
        {
            // The file may be intact. The caller reads another node's copy.
            return (null, false);
        }
        catch (IOException)
        {
            // A sector that cannot be read is damage like any other.
            return (null, true);
        }
    }

    private static bool TouchFile(string path)
    {
        try
        {
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            return true;
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    private bool Create()
    {
        DurableFile.CreateDirectory(_directory);
        Disk.CreateDirectory(_temporary);
        for (var prefix = 0; prefix < 256; prefix++)
        {
            var folder = Path.Combine(_directory, Convert.ToHexStringLower([(byte)prefix]));
            FileCalls.CreateDirectory(folder, isPrivate: true);

            // Synced too: a process that was killed may have left names that are not durable.
            DurableFile.SyncDirectory(folder);
        }

        DurableFile.SyncDirectory(_directory);
        return true;
    }

    private string PathOf(Digest chunk)
    {
        var name = chunk.ToString();
        return Path.Combine(_directory, name[..2], name);
    }

    private sealed class UnsyncedName
    {
        public bool IsDeleted { get; set; }
    }
}
