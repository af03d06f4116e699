using k8s;
using k8s.Models;

namespace Quorate.EndToEnd.Deployment;

internal static class Chart
{
    public static readonly string Folder = Path.Combine(Paths.Repository, "deploy/helm/quorate");

    public static Task<List<object>> RenderAsync(params string[] values) => TemplateAsync(values.Select(value => $"--set={value}"));

    public static Task<List<object>> RenderFileAsync(string file) => TemplateAsync([$"--values={file}"]);

    public static T One<T>(this List<object> chart) => Assert.Single(chart.OfType<T>());

    public static V1StatefulSet Nodes(this List<object> chart) => Workload(chart, "quorate");

    public static V1StatefulSet Gateways(this List<object> chart) => Workload(chart, "quorate-gateway");

    private static V1StatefulSet Workload(List<object> chart, string name) =>
        Assert.Single(chart.OfType<V1StatefulSet>(), workload => workload.Name() == name);

    /// <summary>Fails on a field that Kubernetes does not know.</summary>
    private static async Task<List<object>> TemplateAsync(IEnumerable<string> options) => KubernetesYaml.LoadAllFromString(
        await LocalServer.RunAsync("helm", ["template", "quorate", Folder, "--kube-version=1.30.0", .. options]), strict: true);
}

internal sealed class HelmFactAttribute() : OptionalToolFactAttribute("helm");
