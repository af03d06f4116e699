using System.Text;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Upgrades;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Which nodes belong to a data directory. The founders are written down before the first node starts, and hold from then on whatever is
/// asked for later: a cluster is founded once. Nodes that joined have a directory, nodes that left have one that says so.
/// </summary>
internal sealed class EmbeddedRoster
{
    private const string FoundersFile = "founders";
    private const string LeftPrefix = "left-";

    /// <summary>No id has this character: it keeps a node apart from what the gateway itself has under the node's name.</summary>
    private const char Mark = '~';

    /// <summary>Names that the gateway uses here itself; beside them all that begin with <see cref="LeftPrefix"/>.</summary>
    private static readonly string[] Taken =
    [
        "keys", "followers", "audit", "archive", "timeline.jsonl", "timeline.1.jsonl", "admin-token", "curlrc", "access.json", "gateway-id",
        "last-settings.json", "channels.json", "leaders-seen.json", "alert-state", "incidents.json", "views.json", FoundersFile,
    ];

    private readonly string _directory;

    private EmbeddedRoster(string directory, IReadOnlyList<string> founders)
    {
        _directory = directory;
        Founders = founders;
        var left = Names(LeftPrefix).Select(name => name[LeftPrefix.Length..]);
        var joined = Names("").Where(name => !IsTaken(name) && Directory.Exists(new DataLayout(Path.Combine(directory, name)).Log)).Select(name => name.TrimStart(Mark));

        // Who left and was added again has a directory of both kinds.
        Nodes = [.. founders.Except(left).Union(joined).Order(StringComparer.Ordinal)];
    }

    public IReadOnlyList<string> Founders { get; }

    /// <summary>The nodes to run, founders and joined ones, without those that left.</summary>
    public IReadOnlyList<string> Nodes { get; }

    /// <param name="count">Nodes to found a new cluster with.</param>
    /// <exception cref="StartupException">The directory cannot be read or written.</exception>
    public static EmbeddedRoster Open(string directory, int count)
    {
        try
        {
            PrivateFiles.Claim(directory);
            foreach (var name in Taken)
            {
                SharedNodeDirectory.MoveApart(Path.Combine(directory, name), Path.Combine(directory, Mark + name));
            }

            var file = Path.Combine(directory, FoundersFile);
            if (!File.Exists(file))
            {
                var ids = Enumerable.Range(1, count).Select(number => $"n{number}");
                DurableFile.Replace(file, Encoding.UTF8.GetBytes(string.Join('\n', ids)));
            }

            return new EmbeddedRoster(directory, File.ReadAllLines(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"Cluster:DataDirectory {directory} cannot be used: {error.Message.TrimEnd('.')}. Check its path, owner and permissions.");
        }
    }

    /// <summary>Where a node keeps its data.</summary>
    public string DirectoryOf(string id) => Path.Combine(_directory, IsTaken(id) ? Mark + id : id);

    /// <summary>Whether the file system maps the id to another name's directory, as Windows maps N1 to n1.</summary>
    public bool IsAlias(string id) =>
        Directory.Exists(DirectoryOf(id)) && !Names("").Contains(Path.GetFileName(DirectoryOf(id)));

    /// <summary>Remembers that a node left. What it knew is kept, until a node of that name leaves again.</summary>
    public void Leave(string id)
    {
        var left = Path.Combine(_directory, LeftPrefix + id);
        if (Directory.Exists(left))
        {
            Disk.DeleteDirectory(left);
        }

        Disk.MoveDirectory(DirectoryOf(id), left);
    }

    // Some file systems take upper and lower case for the same.
    private static bool IsTaken(string name) =>
        name.StartsWith(LeftPrefix, StringComparison.OrdinalIgnoreCase) || Taken.Contains(name, StringComparer.OrdinalIgnoreCase);

    private IEnumerable<string> Names(string prefix) =>
        Directory.EnumerateDirectories(_directory, prefix + "*").Select(path => Path.GetFileName(path)!);
}
