using System.Text;
using Quorate.Client.Coordination;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Conflicts arise only between regions, so the demo runs two, unless the settings or existing data determine the cluster's layout.</summary>
internal static class DemoLayout
{
    /// <summary>Marks a data directory whose regions the demo created. A start without the demo then opens the same data.</summary>
    public const string FileName = "demo-regions";

    public const int NodesPerRegion = 3;

    public static readonly string[] Regions = ["eu", "us"];

    private static readonly string[] LayoutKeys =
    [
        "Regions:Embedded", "Regions:Self", "Cluster:Members", "Cluster:Embedded:Nodes", Secrets.Log, Secrets.FileOf(Secrets.Log),
        Deployment.ModeKey, Deployment.AlgorithmKey, Deployment.GenesisKey,
    ];

    public static bool Applies(IConfiguration configuration)
    {
        if (Array.Exists(LayoutKeys, key => !string.IsNullOrEmpty(configuration[key]) || configuration.GetSection(key).GetChildren().Any()))
        {
            return false;
        }

        var directory = DirectoryOf(configuration);
        return File.Exists(Path.Combine(directory, FileName)) || (GatewaySettings.DemoEnabled.Read(configuration, []) && !HasCluster(directory));
    }

    public static void Record(IConfiguration configuration)
    {
        if (Applies(configuration))
        {
            var text = $"The demo created the regions {string.Join(" and ", Regions)} in this directory. "
                + "The gateway opens them at every start.\n";
            Disk.CreateDirectory(DirectoryOf(configuration));
            DurableFile.Replace(Path.Combine(DirectoryOf(configuration), FileName), Encoding.UTF8.GetBytes(text));
        }
    }

    /// <summary>The nodes of a cluster without regions are directly below the data directory. Any region but the demo's own is also existing data.</summary>
    private static bool HasCluster(string directory) => Directory.Exists(directory) && Directory.EnumerateDirectories(directory).Any(path =>
        (Path.GetFileName(path) is ['n', .. var number] && int.TryParse(number, CultureInfo.InvariantCulture, out _))
        || (!Regions.Contains(Path.GetFileName(path)) && Directory.Exists(Path.Combine(path, "n1"))));

    private static string DirectoryOf(IConfiguration configuration) =>
        GatewaySettings.DataDirectory.Text(configuration) ?? GatewaySettings.DataDirectory.Read(configuration);
}
