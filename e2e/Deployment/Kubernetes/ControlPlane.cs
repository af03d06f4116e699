using k8s;

namespace Quorate.EndToEnd.Deployment;

/// <summary>A real etcd, kube-apiserver and kube-controller-manager on loopback.</summary>
internal sealed class ControlPlane(LocalEtcd etcd, LocalServer server, LocalServer controllers, Kubernetes client) : IAsyncDisposable
{
    private const string Controllers =
        "statefulset,deployment,replicaset,job,garbagecollector,serviceaccount,pvc-protection,disruption";

    public Kubernetes Client => client;

    /// <summary>Writes the file <c>kubeconfig</c> into the folder.</summary>
    public static async Task<ControlPlane> StartAsync(string folder)
    {
        var token = Guid.NewGuid().ToString("N");
        var port = FreePort.Next();
        var config = Path.Combine(folder, "kubeconfig");
        await File.WriteAllTextAsync(Path.Combine(folder, "tokens"), $"{token},admin,1,system:masters\n");
        await File.WriteAllTextAsync(config, $$"""
            apiVersion: v1
            kind: Config
            clusters: [{ name: local, cluster: { server: "https://127.0.0.1:{{port}}", insecure-skip-tls-verify: true } }]
            users: [{ name: admin, user: { token: "{{token}}" } }]
            contexts: [{ name: local, context: { cluster: local, user: admin } }]
            current-context: local
            """);
        await LocalServer.RunAsync("chmod", "600", config);
        await LocalServer.RunAsync("openssl", "genrsa", "-out", $"{folder}/accounts.key", "2048");

        var etcd = await LocalEtcd.StartAsync();
        var server = new LocalServer("kube-apiserver", port,
        [
            $"--etcd-servers=http://{etcd.Hosts}", "--bind-address=127.0.0.1", $"--secure-port={port}", "--cert-dir=certificates",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
            $"--token-auth-file={folder}/tokens", "--authorization-mode=RBAC", "--service-account-issuer=https://localhost",
            $"--service-account-key-file={folder}/accounts.key", $"--service-account-signing-key-file={folder}/accounts.key",
            "--kubelet-preferred-address-types=InternalIP", "--enable-priority-and-fairness=false",
        ]);
        var controllersPort = FreePort.Next();
        var controllers = new LocalServer("kube-controller-manager", controllersPort,
        [
            $"--kubeconfig={config}", "--bind-address=127.0.0.1", $"--secure-port={controllersPort}", "--leader-elect=false",
            $"--controllers={Controllers}",
        ]);
        var client = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(config));
        var plane = new ControlPlane(etcd, server, controllers, client);
        try
        {
            await server.StartAgainAsync();
            await SucceedsAsync("get", "--raw=/readyz");
            await controllers.StartAgainAsync();
            await SucceedsAsync("get", "serviceaccount/default");
            return plane;
        }
        catch
        {
            await plane.DisposeAsync();
            throw;
        }

        Task SucceedsAsync(params string[] arguments) => Deadlines.EventuallyAsync(
            () => LocalServer.RunAsync("kubectl", [$"--kubeconfig={config}", $"--cache-dir={folder}/cache", .. arguments])
                .ContinueWith(run => run.Exception is null, TaskScheduler.Default),
            $"kubectl {string.Join(' ', arguments)}",
            Deadlines.ProcessStart);
    }

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        await controllers.DisposeAsync();
        await server.DisposeAsync();
        await etcd.DisposeAsync();
    }
}
