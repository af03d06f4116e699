namespace Quorate.EndToEnd.Deployment;

/// <summary>The chart and the images of an earlier release.</summary>
internal static class ReleasedChart
{
    public static async Task AddImagesAsync(LocalKubernetes cluster, EarlierVersion version)
    {
        cluster.AddImage($"quorate/node:{version.Number}", await version.BuildNodeAsync());
        cluster.AddImage($"quorate/gateway:{version.Number}", await version.BuildGatewayAsync());
    }

    /// <summary>The shell commands that install one node and one gateway as revision 1.</summary>
    public static string Install(EarlierVersion version) => $"""
        mkdir released
        git -C '{Paths.Repository}' archive {version.Commit}:deploy/helm/quorate | tar -x -C released
        helm install quorate ./released --wait --set nodes.replicas=1,gateways.replicas=1
        settled 1
        """;
}

internal sealed class ReleasedChartFactAttribute : FactAttribute
{
    public ReleasedChartFactAttribute() => Skip = LocalKubernetes.WhyMissing ?? new EarlierVersionFactAttribute().Skip;
}
