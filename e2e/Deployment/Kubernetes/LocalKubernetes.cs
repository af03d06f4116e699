namespace Quorate.EndToEnd.Deployment;

/// <summary>A Kubernetes cluster without containers, and a shell that can run the manual's commands against it.</summary>
public sealed class LocalKubernetes : IAsyncLifetime
{
    private const string Manual = "docs/operations/kubernetes.md";

    private static readonly string[] Programs = ["kube-apiserver", "kube-controller-manager", "kubectl", "helm", "traefik", "etcd"];

    private readonly TempDirectory _folder = new();
    private ControlPlane? _plane;
    private FakeKubelet? _kubelet;

    /// <summary>Why the tests are skipped; null if they run.</summary>
    internal static string? WhyMissing => Needs.WhyUnmet("Kubernetes") ??
        Programs.Where(program => !LocalServer.IsOnPath(program)).Select(program => $"{program} is not installed").FirstOrDefault();

    internal string Folder => _folder.Path;

    /// <summary>The shell commands in a section of the manual.</summary>
    internal static string[] Steps(string heading, string? next) => Terminal.BlocksBetween(Manual, heading, next, "sh");

    public async Task InitializeAsync()
    {
        if (WhyMissing is not null)
        {
            return;
        }

        _plane = await ControlPlane.StartAsync(Folder);
        _kubelet = new FakeKubelet(_plane.Client, Folder);
        await _kubelet.StartAsync();

        // Scripts register the nodes of a larger cluster before their pods exist.
        for (var ordinal = 0; ordinal < 7; ordinal++)
        {
            _kubelet.PortOf($"quorate-{ordinal}", 7000);
        }

        await RunAsync("""
            kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
            kubectl apply -f "$fixtures/cluster.yaml"
            """);
    }

    public async Task DisposeAsync()
    {
        await (_kubelet?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_plane?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Dispose();
    }

    internal void AddImage(string image, string assembly) => _kubelet!.Images[image] = assembly;

    /// <summary>Runs a script that must succeed, with the functions of <c>shell.sh</c>.</summary>
    internal Task<string> RunAsync(string script) => Terminal.RunAsync(gateway: null, script: $"""
        cluster='{Folder}'
        source '{Paths.Repository}e2e/Deployment/Kubernetes/shell.sh'
        ln -s '{Paths.Repository}deploy' deploy
        set -E
        trap 'echo "failed: $BASH_COMMAND" >&2' ERR
        {script}
        """);
}

internal sealed class KubernetesFactAttribute : FactAttribute
{
    public KubernetesFactAttribute() => Skip = LocalKubernetes.WhyMissing;
}
