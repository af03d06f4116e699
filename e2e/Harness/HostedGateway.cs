using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace Quorate.EndToEnd.Harness;

/// <summary>
/// A gateway in the process that all tests share. It has its own cluster, port and data, and runs the program's real entry
/// point. A new process would spend several CPU seconds on compiling the same code again. <see cref="GatewayHost"/> is the
/// other side.
/// </summary>
internal sealed class HostedGateway : GatewayRun
{
    private static readonly ConcurrentDictionary<Guid, HostedGateway> Running = [];
    private static readonly Lazy<Process> Host = new(StartHost);

    private readonly Guid _id = Guid.NewGuid();
    private readonly TaskCompletionSource<int> _exit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public HostedGateway(string[] arguments)
    {
        Running[_id] = this;
        Send(new(_id, arguments));
    }

    protected override int? ExitCode => _exit.Task.IsCompleted ? _exit.Task.Result : null;

    public override async ValueTask DisposeAsync()
    {
        if (ExitCode is null)
        {
            Send(new(_id, Arguments: null));
        }

        var code = await _exit.Task.WaitAsync(Deadlines.ProcessStart);
        Running.TryRemove(_id, out _);
        Assert.True(code == 0, $"The gateway ended with code {code}: {Output}{Errors}");
    }

    private static void Send(GatewayHost.Request request)
    {
        lock (Host)
        {
            Host.Value.StandardInput.WriteLine(JsonSerializer.Serialize(request));
        }
    }

    /// <summary>The host ends when its standard input closes, which happens at the latest when this process ends.</summary>
    private static Process StartHost()
    {
        // No settings file may be in the working directory.
        var directory = Directory.CreateDirectory(Path.Combine(Paths.Repository, "artifacts", "gateway-host"));
        var start = GatewayProcess.StartInfoOf(Paths.GatewayAssembly, directory.FullName, []);
        start.RedirectStandardInput = true;
        start.Environment[GatewayHost.HookVariable] = typeof(GatewayHost).Assembly.Location;
        var host = new Process { StartInfo = start, EnableRaisingEvents = true };
        host.OutputDataReceived += (_, line) => Receive(line.Data);
        host.ErrorDataReceived += (_, line) => ForAll(gateway => gateway.AppendError(line.Data));
        host.Exited += (_, _) => ForAll(gateway => gateway._exit.TrySetResult(host.ExitCode));
        host.Start();
        host.BeginOutputReadLine();
        host.BeginErrorReadLine();
        return host;
    }

    private static void Receive(string? line)
    {
        if (line is null)
        {
            return;
        }

        var report = JsonSerializer.Deserialize<GatewayHost.Report>(line)!;
        var gateway = Running.GetValueOrDefault(report.Id);
        gateway?.AppendOutput(report.Line);
        if (report.ExitCode is { } code)
        {
            gateway?._exit.TrySetResult(code);
        }
    }

    private static void ForAll(Action<HostedGateway> action)
    {
        foreach (var gateway in Running.Values)
        {
            action(gateway);
        }
    }
}
