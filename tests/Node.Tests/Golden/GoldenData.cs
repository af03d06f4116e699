using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Node.Tests.Golden;

/// <summary>Data directories as an earlier version left them, packed. README.md beside them says how they were made.</summary>
internal static class GoldenData
{
    /// <summary>Length of a file whose end was reserved and never written: the archive has only what comes before.</summary>
    private const string Reserved = "reserved";

    private static readonly string Root = Path.Combine(AppContext.BaseDirectory, "Golden");

    public static IEnumerable<string> Versions => new DirectoryInfo(Root).EnumerateDirectories().Select(folder => folder.Name).Order(StringComparer.Ordinal);

    public static string PathOf(string version, string file) => Path.Combine(Root, version, file);

    public static void Unpack(string version, string name, string directory)
    {
        var packed = PathOf(version, name + ".tar");
        using var tar = new TarReader(File.Exists(packed + ".br")
            ? new BrotliStream(File.OpenRead(packed + ".br"), CompressionMode.Decompress)
            : new GZipStream(File.OpenRead(packed + ".gz"), CompressionMode.Decompress));
        while (tar.GetNextEntry() is PaxTarEntry entry)
        {
            var path = Path.Combine(directory, entry.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using var target = File.Create(path);
            entry.DataStream?.CopyTo(target);
            if (entry.ExtendedAttributes.TryGetValue(Reserved, out var length))
            {
                target.SetLength(long.Parse(length, CultureInfo.InvariantCulture));
            }
        }
    }

    /// <summary>What a node finds when it starts in a directory: the state after its last entry, and the log.</summary>
    /// <param name="fromLogAlone">Not from the snapshot: every entry is applied once more.</param>
    public static (ClusterState State, IReadOnlyList<Entry> Log) Open(string directory, bool fromLogAlone = false)
    {
        var data = new DataLayout(directory);
        using var log = WriteAheadLog.Open(data.Log, new WalOptions(), NullLogger.Instance);
        using var snapshots = new SnapshotStore(data.Snapshots, GroupId.Default, NullLogger.Instance);
        var entries = log.Recovered.Entries;
        var options = new NodeOptions { Id = "n1", Listen = new(System.Net.IPAddress.Loopback, 0), DataDirectory = directory };
        var (raft, state) = Recovery.Restore(options.ToHostOptions(new NodeId(options.Id), []), log, snapshots, NullLogger.Instance);
        return fromLogAlone ? (Apply(new ClusterState(), entries), entries) : (Apply(state, raft.Entries), entries);
    }

    public static ClusterState Apply(ClusterState state, IEnumerable<Entry> entries)
    {
        foreach (var entry in entries)
        {
            state.Apply(entry, [], out _);
        }

        return state;
    }
}
