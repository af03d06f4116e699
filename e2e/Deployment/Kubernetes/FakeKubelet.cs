using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Quorate.EndToEnd.Deployment;

/// <summary>
/// Stands in for the scheduler, the kubelet and a volume provisioner, because tests have no container runtime.
/// It runs the command of each container as a local process, and shares its state with scripts through a folder:
/// <code>
///   pods/POD      the root directory of a pod        ports/POD:PORT   the port on loopback
///   volumes/UID   the content of a claim             logs/POD.UID     what the containers printed
///   down/POD      a script creates this file to kill the pod's process and to keep it down
/// </code>
/// </summary>
internal sealed class FakeKubelet(Kubernetes client, string folder) : IAsyncDisposable
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private const string Machine = "machine";

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<string, ProcessPod> _pods = new();
    private readonly ConcurrentDictionary<string, Lazy<int>> _ports = new();
    private WebApplication? _logs;
    private Task _loop = Task.CompletedTask;

    public Kubernetes Client => client;

    public string Folder => folder;

    /// <summary>The assemblies of the images of earlier versions.</summary>
    public ConcurrentDictionary<string, string> Images { get; } = new();

    public async Task StartAsync()
    {
        foreach (var part in (string[])["pods", "ports", "volumes", "logs", "down", "roots"])
        {
            Directory.CreateDirectory(Path.Combine(folder, part));
        }

        var port = await ServeLogsAsync();
        await client.CreateNodeAsync(new V1Node
        {
            Metadata = new() { Name = Machine },
            Status = new()
            {
                Addresses = [new() { Type = "InternalIP", Address = "127.0.0.1" }],
                DaemonEndpoints = new() { KubeletEndpoint = new() { Port = port } },
            },
        });
        _loop = Task.Run(RunAsync);
    }

    public int PortOf(string pod, int inside) => _ports.GetOrAdd($"{pod}:{inside}", key => new Lazy<int>(() =>
    {
        var port = FreePort.Next();
        File.WriteAllText(Path.Combine(folder, "ports", key), $"{port}");
        return port;
    })).Value;

    public IPodEnvironment EnvironmentOf(string space) => new Namespace(this, space);

    /// <summary>Runs a request that can fail because another client has changed or deleted the object.</summary>
    public static async Task RaceAsync(Task request)
    {
        try
        {
            await request;
        }
        catch (HttpOperationException error) when (error.Response.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.NotFound)
        {
            // The next tick sees the new state.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_pods.Values.Select(pod => pod.Run).Append(_loop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_logs?.DisposeAsync() ?? ValueTask.CompletedTask);
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (true)
        {
            try
            {
                await ProvisionAsync();
                await FollowPodsAsync();
            }
            catch (Exception error) when (!_stop.IsCancellationRequested)
            {
                await File.AppendAllTextAsync(Path.Combine(folder, "logs", "kubelet"), $"{error}\n");
            }

            await Task.Delay(Tick, _stop.Token);
        }
    }

    private async Task FollowPodsAsync()
    {
        var pods = (await client.ListPodForAllNamespacesAsync()).Items;
        foreach (var pod in pods.Where(pod => pod.Spec.NodeName is null))
        {
            var binding = new V1Binding { Metadata = new() { Name = pod.Name() }, Target = new() { Name = Machine } };
            await RaceAsync(client.CreateNamespacedPodBindingAsync(binding, pod.Name(), pod.Namespace()));
        }

        foreach (var pod in pods.Where(pod => pod.Spec.NodeName is not null && !_pods.ContainsKey(pod.Uid())))
        {
            _pods[pod.Uid()] = new ProcessPod(this, pod, _stop.Token);
        }

        var live = pods.Where(pod => pod.Metadata.DeletionTimestamp is null).Select(pod => pod.Uid()).ToHashSet();
        foreach (var (_, pod) in _pods.Where(each => !live.Contains(each.Key)))
        {
            pod.Terminate();
        }
    }

    /// <summary>Binds each claim, and gives it the size that it requests.</summary>
    private async Task ProvisionAsync()
    {
        foreach (var claim in (await client.ListPersistentVolumeClaimForAllNamespacesAsync()).Items)
        {
            var size = claim.Spec.Resources.Requests;
            if (claim.Status.Capacity?["storage"].ToString() != size["storage"].ToString())
            {
                claim.Status = new() { Phase = "Bound", Capacity = size };
                await RaceAsync(client.ReplaceNamespacedPersistentVolumeClaimStatusAsync(claim, claim.Name(), claim.Namespace()));
            }
        }
    }

    /// <summary>The API server reads from here for <c>kubectl logs</c> and for Helm's hooks.</summary>
    private async Task<int> ServeLogsAsync()
    {
        var port = FreePort.Next();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var certificate = new CertificateRequest("CN=kubelet", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration()
            .ConfigureKestrel(server => server.Listen(IPAddress.Loopback, port, listener => listener.UseHttps(certificate)));
        _logs = builder.Build();
        _logs.Run(async context =>
        {
            var parts = context.Request.Path.Value!.Split('/');
            var pod = await client.ReadNamespacedPodAsync(parts[3], parts[2]);
            await context.Response.WriteAsync(await File.ReadAllTextAsync(_pods[pod.Uid()].LogFile));
        });
        await _logs.StartAsync();
        return port;
    }

    private sealed class Namespace(FakeKubelet kubelet, string space) : IPodEnvironment
    {
        public IDictionary<string, byte[]>? DataOf(string kind, string name)
        {
            var only = $"metadata.name={name}";
            if (kind == "Secret")
            {
                return kubelet.Client.ListNamespacedSecret(space, fieldSelector: only).Items.SingleOrDefault()?.Data;
            }

            var map = kubelet.Client.ListNamespacedConfigMap(space, fieldSelector: only).Items.SingleOrDefault();
            return map?.Data.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetBytes(entry.Value));
        }

        public int PortOf(string pod, int inside) => kubelet.PortOf(pod, inside);

        public string? ProgramOf(string image) => kubelet.Images.GetValueOrDefault(image);

        public string FolderOf(string claim)
        {
            var id = kubelet.Client.ReadNamespacedPersistentVolumeClaim(claim, space).Uid();
            return Directory.CreateDirectory(Path.Combine(kubelet.Folder, "volumes", id)).FullName;
        }

        public string ServiceUrl()
        {
            var gateway = kubelet._pods.Values.First(pod => pod.IsReadyGatewayIn(space));
            return $"https://localhost:{PortOf(gateway.Name, 8443)}";
        }
    }
}
