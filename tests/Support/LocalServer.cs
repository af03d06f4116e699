using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Quorate.Testing;

/// <summary>A real server on loopback, in a directory of its own, that can be killed, paused and started again.</summary>
internal class LocalServer(string program, int port, string[] arguments) : IAsyncDisposable
{
    private static readonly string[] Servers = ["etcd", "haproxy", "java", "nginx", "pgbouncer", "prometheus-alertmanager", "redis-server"];

    /// <summary>A plain <c>dotnet test</c> sets the default, in tests/portable.runsettings.</summary>
    private static readonly string? Mode = Environment.GetEnvironmentVariable("QUORATE_TEST_SERVERS")
        ?? Environment.GetEnvironmentVariable("QUORATE_TEST_SERVERS_DEFAULT");

    private Process? _process;

    public int Port => port;

    public string Address => $"127.0.0.1:{port}";

    public string Folder { get; } = Directory.CreateTempSubdirectory($"quorate-{Path.GetFileName(program)}-").FullName;

    public int Id => _process!.Id;

    /// <summary>Why a test that needs these programs is skipped; null when it runs.</summary>
    public static string? WhyMissing(params string[] programs) =>
        programs.Select(name => WhySkipped(name, IsOnPath(name), Servers.Contains(name))).FirstOrDefault(reason => reason is not null);

    /// <summary>
    /// Why a test that needs a program is skipped; null when it runs. <c>test.sh</c> sets <c>QUORATE_TEST_SERVERS</c> to <c>off</c> for
    /// <c>--quick</c>, and to <c>required</c> in CI once it has installed everything, so that a test cannot be skipped there by accident.
    /// </summary>
    public static string? WhySkipped(string name, bool isInstalled, bool isServer) => Mode switch
    {
        _ when !Needs.IsLinux => Needs.WhyUnmet(name),
        "off" when isServer => $"external servers are turned off ({name})",
        "required" => null,
        _ => isInstalled ? null : $"{name} is not installed",
    };

    public static bool IsOnPath(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, name)));

    /// <summary>Runs a program to its end.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> RunAsync(string tool, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(tool, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? (await output).Trim() : throw new InvalidOperationException($"{tool} {string.Join(' ', arguments)}: {await output}{await errors}");
    }

    /// <summary>Starts the server with what it had saved, if anything.</summary>
    public async Task StartAgainAsync()
    {
        _process = Process.Start(new ProcessStartInfo(program, arguments) { WorkingDirectory = Folder, RedirectStandardOutput = true, RedirectStandardError = true })!;
        var said = Task.WhenAll(DrainAsync(_process.StandardOutput), DrainAsync(_process.StandardError));
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!_process.HasExited)
        {
            try
            {
                using var client = new TcpClient();
                await client.ConnectAsync(IPAddress.Loopback, port);
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(20, deadline.Token);
            }
        }

        throw new InvalidOperationException($"{program} did not start: {string.Concat(await said)}");

        static Task<string> DrainAsync(StreamReader pipe) => Task.Factory.StartNew(pipe.ReadToEnd, TaskCreationOptions.LongRunning);
    }

    /// <summary>SIGKILL.</summary>
    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process = null;
    }

    /// <summary>SIGTERM. The server must exit with 0.</summary>
    public async Task StopAsync()
    {
        Signal("-TERM");
        await _process!.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(0, _process.ExitCode);
        _process = null;
    }

    /// <summary>SIGSTOP: connections stay open, nothing answers.</summary>
    public void Pause() => Signal("-STOP");

    public void Continue() => Signal("-CONT");

    /// <summary>Lets it run for a moment at a time, until something has ended.</summary>
    public async Task SlowDownAsync(Task until)
    {
        while (!until.IsCompleted)
        {
            Pause();
            await Task.Delay(200);
            Continue();
            await Task.Delay(20);
        }

        await until;
    }

    public virtual ValueTask DisposeAsync()
    {
        Kill();
        Directory.Delete(Folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    private void Signal(string name)
    {
        using var kill = Process.Start("kill", [name, $"{Id}"]);
        kill.WaitForExit();
    }
}
