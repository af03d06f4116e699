using System.Diagnostics;
using k8s;
using k8s.Models;

namespace Quorate.EndToEnd.Deployment;

/// <summary>The life of one pod under <see cref="FakeKubelet"/>: its processes, its readiness probe and its status.</summary>
internal sealed class ProcessPod
{
    private const int TicksPerMount = 12;

    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(3);

    /// <summary>Backdates readiness, so that a rollout waits 2 seconds after each node instead of the chart's minReadySeconds.</summary>
    private static readonly TimeSpan Backdating = TimeSpan.FromSeconds(8);

    // A kubelet checks no certificate.
    private static readonly HttpClient Http = new(new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, _, _, _) => true })
    {
        Timeout = TimeSpan.FromSeconds(5),
    };

    private readonly FakeKubelet _kubelet;
    private readonly V1Pod _pod;
    private readonly PodSandbox _sandbox;
    private readonly CancellationToken _stop;
    private readonly TaskCompletionSource _deleted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isReady;

    public ProcessPod(FakeKubelet kubelet, V1Pod pod, CancellationToken stop)
    {
        _kubelet = kubelet;
        _pod = pod;
        _stop = stop;
        var root = Directory.CreateDirectory(Path.Combine(kubelet.Folder, "roots", pod.Uid())).FullName;
        _sandbox = new PodSandbox(Name, pod.Spec, root, kubelet.EnvironmentOf(pod.Namespace()));
        var link = Path.Combine(kubelet.Folder, "pods", Name);
        File.Delete(link);
        File.CreateSymbolicLink(link, root);
        File.WriteAllText(LogFile, "");
        Run = Task.Run(RunAsync, CancellationToken.None);
    }

    public Task Run { get; }

    public string Name => _pod.Name();

    public string LogFile => Path.Combine(_kubelet.Folder, "logs", $"{Name}.{_pod.Uid()}");

    private V1Container Main => _pod.Spec.Containers.Single();

    private bool IsDeleted => _deleted.Task.IsCompleted;

    private bool IsDown => File.Exists(Path.Combine(_kubelet.Folder, "down", Name));

    public bool IsReadyGatewayIn(string space) => _isReady && !IsDeleted && Main.Name == "gateway" && _pod.Namespace() == space;

    public void Terminate() => _deleted.TrySetResult();

    private async Task RunAsync()
    {
        var isInitialized = false;
        while (!IsDeleted)
        {
            int? code = null;
            try
            {
                code = isInitialized ? 0 : await InitializeAsync();
                isInitialized = code == 0;
                if (isInitialized && !IsDown)
                {
                    code = await RunAsync(Main);
                }
            }
            catch (Exception error) when (!_stop.IsCancellationRequested)
            {
                // A pod waits for a missing secret or volume.
                await File.AppendAllTextAsync(LogFile, $"{error.Message}\n");
            }

            if (code is not null && _pod.Spec.RestartPolicy == "Never")
            {
                await ReportAsync(code == 0 ? "Succeeded" : "Failed", isReady: false);
                await _deleted.Task.WaitAsync(_stop);
                break;
            }

            await ReportAsync("Running", isReady: false);
            await Task.WhenAny(_deleted.Task, Task.Delay(RestartDelay, _stop));
            _stop.ThrowIfCancellationRequested();
        }

        var only = new V1DeleteOptions { GracePeriodSeconds = 0, Preconditions = new() { Uid = _pod.Uid() } };
        await FakeKubelet.RaceAsync(_kubelet.Client.DeleteNamespacedPodAsync(Name, _pod.Namespace(), only));
    }

    private async Task<int> InitializeAsync()
    {
        foreach (var container in _pod.Spec.InitContainers ?? [])
        {
            var code = await RunAsync(container);
            if (code != 0)
            {
                return code;
            }
        }

        return 0;
    }

    private async Task<int> RunAsync(V1Container container)
    {
        var start = new ProcessStartInfo("sh", ["-c", "exec env \"$@\" >>\"$0\" 2>&1", LogFile, .. _sandbox.Prepare(container)]);
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";
        using var process = Process.Start(start)!;
        try
        {
            for (var tick = 1; !process.HasExited && !IsDeleted && !IsDown; tick++)
            {
                if (container.ReadinessProbe is { } probe)
                {
                    await ProbeAsync(probe);
                }

                if (tick % TicksPerMount == 0 && container == Main)
                {
                    _sandbox.Mount(container);
                }

                await Task.Delay(FakeKubelet.Tick, _stop);
            }

            if (IsDeleted && !process.HasExited)
            {
                await ReportAsync("Running", isReady: false);
                using var signal = Process.Start("kill", [$"{process.Id}"]);
                await Task.WhenAny(process.WaitForExitAsync(_stop), Task.Delay(TimeSpan.FromSeconds(30), _stop));
            }
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
        }

        return process.ExitCode;
    }

    private async Task ProbeAsync(V1Probe probe)
    {
        var isReady = false;
        try
        {
            using var response = await Http.GetAsync(_sandbox.UrlOf(probe), _stop);
            isReady = response.IsSuccessStatusCode;
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            // The process is not listening yet.
        }

        if (isReady != _isReady)
        {
            await ReportAsync("Running", isReady);
        }
    }

    private async Task ReportAsync(string phase, bool isReady)
    {
        _isReady = isReady;
        var since = $"{DateTime.UtcNow - Backdating:s}Z";
        var ready = new { type = "Ready", status = isReady ? "True" : "False", lastTransitionTime = since };
        var container = new { name = Main.Name, image = Main.Image, ready = isReady, state = new { running = new { } } };
        var status = new { phase, conditions = new[] { ready }, containerStatuses = phase == "Running" ? new[] { container } : null };

        // The uid keeps the report away from a later pod of the same name.
        var patch = new { metadata = new { uid = _pod.Uid() }, status };
        await FakeKubelet.RaceAsync(
            _kubelet.Client.PatchNamespacedPodStatusAsync(new V1Patch(patch, V1Patch.PatchType.MergePatch), Name, _pod.Namespace()));
    }
}
