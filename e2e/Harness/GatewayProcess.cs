using System.Diagnostics;

namespace Quorate.EndToEnd.Harness;

/// <summary>One run of the gateway's executable, from start to exit.</summary>
internal sealed class GatewayProcess : GatewayRun
{
    private readonly Process _process;

    private GatewayProcess(Process process) => _process = process;

    protected override int? ExitCode => _process.HasExited ? _process.ExitCode : null;

    /// <summary>Starts it in a directory of its own, so that no settings file of the repository takes part.</summary>
    public static GatewayProcess Start(string workingDirectory, params IEnumerable<string> arguments) =>
        StartVersion(Paths.GatewayAssembly, workingDirectory, arguments);

    public static ProcessStartInfo StartInfoOf(string assembly, string workingDirectory, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo("dotnet", [assembly, .. arguments])
        {
            WorkingDirectory = workingDirectory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("ASPNETCORE_", StringComparison.OrdinalIgnoreCase)).ToList())
        {
            start.Environment.Remove(name);
        }

        return start;
    }

    public static GatewayProcess StartVersion(string assembly, string workingDirectory, IEnumerable<string> arguments)
    {
        var process = new Process { StartInfo = StartInfoOf(assembly, workingDirectory, arguments) };
        var gateway = new GatewayProcess(process);
        process.OutputDataReceived += (_, line) => gateway.AppendOutput(line.Data);
        process.ErrorDataReceived += (_, line) => gateway.AppendError(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return gateway;
    }

    public async Task<int> ExitCodeAsync()
    {
        using var limit = new CancellationTokenSource(Deadlines.ProcessStart);
        await _process.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    /// <summary>As a power cut would: no handler runs.</summary>
    public async Task KillAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        await _process.WaitForExitAsync();
    }

    /// <summary>SIGTERM: an orderly stop.</summary>
    public async Task StopAsync()
    {
        await SignalAsync("TERM");
        Assert.Equal(0, await ExitCodeAsync());
    }

    /// <summary>SIGSTOP: connections stay open, nothing answers.</summary>
    public Task HangAsync() => SignalAsync("STOP");

    public Task WakeAsync() => SignalAsync("CONT");

    public override async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private async Task SignalAsync(string signal)
    {
        using var kill = Process.Start("kill", [$"-{signal}", $"{_process.Id}"]);
        await kill.WaitForExitAsync();
        Assert.Equal(0, kill.ExitCode);
    }
}
