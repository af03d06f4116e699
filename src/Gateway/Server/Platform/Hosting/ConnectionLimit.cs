using Quorate.Node.Transport;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Bounds connections by the number of files that the process may have open, of which each is one. A process without any left cannot
/// accept, nor can its nodes go on with their logs, so that clients get no more than the nodes and the program itself leave over.
/// </summary>
internal static class ConnectionLimit
{
    /// <summary>Files that are opened later: segments of logs, snapshots, chunks of blobs, links between nodes and regions, libraries.</summary>
    private const int Spare = 100;

    /// <summary>Fewer than that serve nobody: the console alone takes some.</summary>
    private const int Least = 32;

    private const string Open = "/proc/self/fd";

    /// <summary>To be called when the nodes run and the server does not yet.</summary>
    /// <exception cref="StartupException">The process may open too few files.</exception>
    public static void Apply(IServiceProvider services)
    {
        if (!Directory.Exists(Open))
        {
            return;
        }

        var open = Directory.GetFileSystemEntries(Open).Length;
        var free = OpenFiles.Limit - open - Spare;
        if (free < Least)
        {
            throw new StartupException($"The open file limit is {OpenFiles.Limit}, and {open} files are already open at startup. "
                + $"Raise the limit (ulimit -n) to {open + Spare + Least} or more.");
        }

        // A WebSocket of the console brings its own connection to the gateway, with two ends here.
        services.GetRequiredService<BoundedConnections>().Most = free * 3 / 4;
    }
}
