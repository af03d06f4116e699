using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Node.Storage;

namespace Quorate.Node.Commands;

/// <summary>
/// Lets a new cluster go on from what one node has, when a majority of the voters lost their disks. What only they had is gone.
/// </summary>
internal static class RefoundCommand
{
    /// <exception cref="DataDirectoryException">It is no data directory of a node.</exception>
    /// <exception cref="StorageException">The node runs, or its directory cannot be used.</exception>
    public static int Run(string directory, TextWriter output, string? reason = null)
    {
        var layout = new DataLayout(directory);
        if (!Directory.Exists(layout.Log))
        {
            throw new DataDirectoryException($"there is no node data in {Path.GetFullPath(directory)}");
        }

        // Holds the directory, so that no node runs with it meanwhile.
        using var log = WriteAheadLog.Open(layout.Log, new WalOptions(), NullLogger.Instance);
        RequireData(log.Recovered, directory);

        var identity = (DirectoryIdentity.Read(directory) ?? new DirectoryIdentity("", "")).Refounded();
        LocalActs.Record(directory, "refound", reason);
        identity.Save(directory);
        output.WriteLine($"created cluster {identity.Cluster} from {Path.GetFullPath(directory)}, which has entries up to {log.Recovered.LastIndex}");
        output.WriteLine("Start this node. Then empty the data directories of the other nodes and start them. They join automatically.");
        return ExitCode.Fine;
    }

    /// <summary>A node that has started on an empty disk has written to its log, but has no data of the cluster.</summary>
    /// <exception cref="DataDirectoryException">The log has never had an entry.</exception>
    public static void RequireData(RecoveredLog log, string directory)
    {
        if (log.HasNoEntry)
        {
            throw new DataDirectoryException(
                $"the log in {Path.GetFullPath(directory)} is empty, so a cluster cannot be created from it. "
                + "Choose a node that kept its data.");
        }
    }
}
