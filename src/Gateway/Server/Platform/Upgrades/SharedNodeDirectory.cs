using Quorate.Node.Storage;

namespace Quorate.Server.Platform.Upgrades;

/// <summary>Early releases let an embedded node share its directory with the gateway's files of the same name.</summary>
internal static class SharedNodeDirectory
{
    /// <summary>Moves the node's data, if there is any, into a directory of its own.</summary>
    public static void MoveApart(string sharedDirectory, string ownDirectory)
    {
        var shared = new DataLayout(sharedDirectory);
        if (!Directory.Exists(shared.Log) || !Directory.EnumerateFiles(shared.Log).Any())
        {
            return;
        }

        var own = new DataLayout(ownDirectory);
        DurableFile.CreateDirectory(own.Directory);
        Move(shared.Chunks, own.Chunks);
        Move(shared.Snapshots, own.Snapshots);

        // The log goes last, because it shows that an interrupted move must be resumed.
        Move(shared.Log, own.Log);
    }

    private static void Move(string from, string to)
    {
        if (Directory.Exists(from))
        {
            Disk.MoveDirectory(from, to);
        }
    }
}
