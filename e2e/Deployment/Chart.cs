using k8s;

namespace Quorate.EndToEnd.Deployment;

internal static class Chart
{
    public static readonly string Folder = Path.Combine(Paths.Repository, "deploy/helm/quorate");

    public static Task<List<object>> RenderAsync(params string[] values) => TemplateAsync(values.Select(value => $"--set={value}"));

    public static Task<List<object>> RenderFileAsync(string file) => TemplateAsync([$"--values={file}"]);

    public static T One<T>(this List<object> chart) => Assert.Single(chart.OfType<T>());

    /// <summary>Fails on a field that Kubernetes does not know.</summary>
    private static async Task<List<object>> TemplateAsync(IEnumerable<string> options) => KubernetesYaml.LoadAllFromString(
        await LocalServer.RunAsync("helm", ["template", "quorate", Folder, "--kube-version=1.30.0", .. options]), strict: true);
}

internal sealed class HelmFactAttribute() : OptionalToolFactAttribute("helm");
