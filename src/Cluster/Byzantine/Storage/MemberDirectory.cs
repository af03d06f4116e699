using System.Text;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Storage;

/// <summary>The data directory of a member: its key, the record of what the key has signed, and the cluster to which both belong.</summary>
public static class MemberDirectory
{
    public const string KeyFile = "member.key";

    internal const string SigningFolder = "signing";
    internal const string BlocksFolder = "blocks";
    internal const string SnapshotsFolder = "snapshots";

    private const string ClusterFile = "cluster";

    /// <summary>Creates the key together with its signing record, unless the directory already has a key.</summary>
    /// <returns>The key's peer id.</returns>
    /// <exception cref="MemberStartException">The directory is in use, cannot be written, or holds data of another mode.</exception>
    public static string Initialize(string directory) => KeyOf(directory) ?? Guarded(directory, () =>
    {
        using var held = Lock(directory);
        using var key = OpenKey(directory);
        return key.Id.ToString();
    });

    /// <returns>The key's peer id; null if the directory is not initialized.</returns>
    /// <exception cref="MemberStartException">The key cannot be read.</exception>
    public static string? KeyOf(string directory) => Guarded(directory, () =>
    {
        var path = Path.Combine(directory, KeyFile);
        using var key = File.Exists(path) ? PeerKey.Load(path) : null;
        return key?.Id.ToString();
    });

    internal static DirectoryLock Lock(string directory)
    {
        // A gateway keeps its embedded nodes one level below, or two if it has regions.
        var below = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 };
        if (Directory.Exists(directory) && Directory.EnumerateDirectories(directory, "*", below).Prepend(directory).Any(IsRaftNode))
        {
            throw new MemberStartException(
                $"{Path.GetFullPath(directory)} holds the data of a Raft cluster, which Byzantine mode cannot use. Choose another data directory.");
        }

        PrivateFiles.Claim(directory);
        return DirectoryLock.Acquire(directory);

        static bool IsRaftNode(string path) => File.Exists(Path.Combine(path, DirectoryIdentity.FileName))
            || (Directory.Exists(new DataLayout(path).Log) && Directory.EnumerateFiles(new DataLayout(path).Log, "*.wal").Any());
    }

    /// <summary>The signing record is created first, so a key that exists without one has lost it. The caller holds the lock.</summary>
    internal static PeerKey OpenKey(string directory)
    {
        var path = Path.Combine(directory, KeyFile);
        if (!File.Exists(path))
        {
            if (File.Exists(Path.Combine(directory, ClusterFile)))
            {
                throw new MemberStartException(
                    $"{Path.GetFullPath(path)} is missing. Restore the file, or empty the directory and have the members admit the new key.");
            }

            using var key = PeerKey.Generate();
            SigningRecord.Create(Path.Combine(directory, SigningFolder), key.Id.ToKey());
            key.Save(path);
            DurableFile.SyncDirectory(directory);
        }

        return PeerKey.Load(path);
    }

    /// <returns>Null if no member has started in the directory.</returns>
    internal static string? ClusterOf(string directory) =>
        Path.Combine(directory, ClusterFile) is var path && File.Exists(path) ? File.ReadAllText(path).Trim() : null;

    /// <summary>Records the cluster at the first start, and rejects any other afterwards.</summary>
    internal static void Bind(string directory, string clusterId)
    {
        if (ClusterOf(directory) is not { } known)
        {
            DurableFile.Replace(Path.Combine(directory, ClusterFile), Encoding.ASCII.GetBytes(clusterId + "\n"));
        }
        else if (known != clusterId)
        {
            throw new MemberStartException(
                $"{Path.GetFullPath(directory)} belongs to cluster {known}, but the genesis file describes cluster {clusterId}. Check both paths.");
        }
    }

    internal static T Guarded<T>(string directory, Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception error) when (error is StorageException or InvalidDataException)
        {
            throw new MemberStartException(error.Message, error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MemberStartException($"Cannot use the data directory {Path.GetFullPath(directory)}: {error.Message}", error);
        }
    }
}
