using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Node.Storage;

namespace Quorate.Server.Platform.Hosting;

/// <param name="Name">The name of a replicated record, or the path of a file within the data directory.</param>
internal sealed record UnreadableRecord(string Name, string Error);

/// <summary>
/// Lists the stored data of a region that this gateway cannot parse. A later version may have written it, so a replicated record
/// stays in
/// place, and a file is renamed before the gateway replaces it. Both raise the health problem <c>record_unreadable</c>.
/// </summary>
internal sealed partial class UnreadableRecords(Region region, TimeProvider time, ILogger<UnreadableRecords> logger)
{
    private const string Suffix = ".unreadable";
    private const int MaxListed = 100;

    private static readonly TimeSpan FileInterval = TimeSpan.FromSeconds(5);
    private static readonly string[] Folders = ["", "alert-state"];

    /// <summary>By cluster, because <see cref="SharedRecords{T}"/> are static and have no services.</summary>
    private static readonly ConditionalWeakTable<ClusterClient, ConcurrentDictionary<string, Failure>> Noted = [];

    private List<UnreadableRecord> _files = [];
    private long? _filesListedAt;
    private List<UnreadableRecord> _listed = [];

    public static void Note(ClusterClient cluster, GatewayRecord record, string error) =>
        Noted.GetOrCreateValue(cluster)[record.Name] = new(record.Revision, error);

    /// <summary>Whether the current revision of a record was found to be unreadable.</summary>
    public static bool Contains(ClusterClient cluster, string name) =>
        Noted.GetOrCreateValue(cluster).TryGetValue(name, out var noted)
        && cluster.Peek(state => state.GatewayRecords.Get(name)?.Revision) == noted.Revision;

    /// <summary>Renames a file, so that the next write does not destroy it. Different contents get different names.</summary>
    public static void Keep(string file) =>
        Disk.Move(file, $"{file}.{FingerprintOf(file)}{Suffix}");

    /// <summary>Logs each entry when it first appears. Not thread-safe.</summary>
    public IReadOnlyList<UnreadableRecord> Read()
    {
        var noted = Noted.GetOrCreateValue(region.Cluster);
        foreach (var outdated in noted.Where(each => !region.Cluster.IsReplaying && !Contains(region.Cluster, each.Key)))
        {
            noted.TryRemove(outdated);
        }

        var current = noted.ToArray().OrderBy(each => each.Key, StringComparer.Ordinal)
            .Select(each => new UnreadableRecord(each.Key, each.Value.Error));
        var all = Files().Concat(region.Cluster.IsReplaying ? [] : current).Take(MaxListed).ToList();
        foreach (var record in all.Except(_listed))
        {
            Unreadable(logger, record.Name, record.Error);
        }

        _listed = all;
        return all;
    }

    private static string FingerprintOf(string file)
    {
        try
        {
            return Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file)))[..8];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"{File.GetLastWriteTimeUtc(file).Ticks:x}";
        }
    }

    private List<UnreadableRecord> Files()
    {
        if (_filesListedAt is not { } at || time.GetElapsedTime(at) >= FileInterval)
        {
            var root = region.Options.DataDirectory;
            _filesListedAt = time.GetTimestamp();
            _files =
            [
                .. from folder in Folders.Select(folder => Path.Combine(root, folder)).Where(Directory.Exists)
                   from file in Directory.EnumerateFiles(folder, $"*{Suffix}")
                   select new UnreadableRecord(
                       Path.GetRelativePath(root, file), "The gateway could not parse this file, and renamed it."),
            ];
        }

        return _files;
    }

    [LoggerMessage(3402, LogLevel.Warning, "The stored record '{Name}' cannot be read. It is kept, but has no effect. {Error}")]
    private static partial void Unreadable(ILogger logger, string name, string error);

    private sealed record Failure(long Revision, string Error);
}
