using k8s;

namespace Quorate.EndToEnd.Deployment;

internal static class Chart
{
    public static readonly string Folder = Path.Combine(Paths.Repository, "deploy/helm/quorate");

    /// <summary>Fails on a field that Kubernetes does not know.</summary>
    public static async Task<List<object>> RenderAsync(params string[] values) => KubernetesYaml.LoadAllFromString(
        await LocalServer.RunAsync("helm", ["template", "quorate", Folder, "--kube-version=1.30.0", .. values.Select(value => $"--set={value}")]), strict: true);

    public static T One<T>(this List<object> chart) => Assert.Single(chart.OfType<T>());
}

internal sealed class HelmFactAttribute() : OptionalToolFactAttribute("helm");
