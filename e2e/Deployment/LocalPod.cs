using System.Net;
using k8s.Models;

namespace Quorate.EndToEnd.Deployment;

/// <summary>A pod of the chart as processes: its arguments, secrets and probes as they are rendered, but for directories and ports.</summary>
/// <param name="port">The port on loopback that stands for a pod's.</param>
internal sealed class LocalPod(string name, V1PodSpec spec, V1Secret[] secrets, Func<string, int, int> port) : IPodEnvironment, IAsyncDisposable
{
    // As the kubelet, which checks no certificate.
    private static readonly HttpClient Http = new(new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, _, _, _) => true });

    private readonly TempDirectory _root = new();
    private LocalServer? _server;

    public V1Container Main => spec.Containers.Single();

    private PodSandbox Sandbox => new(name, spec, _root.Path, this);

    public string PathOf(string inside) => Sandbox.PathOf(inside);

    public async Task<string> RunAsync() => await LocalServer.RunAsync("env", await InitialiseAsync());

    public async Task StartAsync()
    {
        _server ??= new LocalServer("env", new Uri(Sandbox.UrlOf(Main.LivenessProbe)).Port, await InitialiseAsync());
        await _server.StartAgainAsync();
    }

    public void Kill() => _server!.Kill();

    public Task AnswersAsync(V1Probe probe, HttpStatusCode status, string text = "") => Deadlines.EventuallyAsync(
        async () =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, Sandbox.UrlOf(probe));
            request.Headers.Host = probe.HttpGet.HttpHeaders?.Single().Value ?? "10.1.2.3";
            using var answer = await Http.SendAsync(request);
            return answer.StatusCode == status && (await answer.Content.ReadAsStringAsync()).Contains(text);
        },
        $"{name} answers {probe.HttpGet.Path} with {status} {text}");

    public Task ReadyAsync(string role = "") => AnswersAsync(Main.ReadinessProbe, HttpStatusCode.OK, role);

    public async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _root.Dispose();
    }

    IDictionary<string, byte[]>? IPodEnvironment.DataOf(string kind, string name) =>
        secrets.SingleOrDefault(each => kind == "Secret" && each.Name() == name)?.Data;

    int IPodEnvironment.PortOf(string pod, int inside) => port(pod, inside);

    private async Task<string[]> InitialiseAsync()
    {
        await LocalServer.RunAsync("env", Sandbox.Prepare(spec.InitContainers.Single()));
        return Sandbox.Prepare(Main);
    }
}
