using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>A private <c>redis-server</c> on a free loopback port. It stores nothing on disk, and ends when the gateway does.</summary>
internal sealed class DemoRedisServer : IAsyncDisposable
{
    private const string ConfigurationVariable = "QUORATE_DEMO_REDIS";

    /// <summary>
    /// The shell becomes the server. Its subshell ends the server when the gateway's pipe closes, which also happens if the gateway is killed. The
    /// configuration has the password, so it is not on the command line.
    /// </summary>
    private const string Script = $"""
        exec 3<&0 >/dev/null 2>&1
        (trap '' HUP INT TERM; read -r line <&3; kill -9 $$) &
        exec "$0" - <<END
        ${ConfigurationVariable}
        END
        """;

    private const int MaxProbes = 1500;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(20);

    private readonly Process _process;

    /// <exception cref="System.ComponentModel.Win32Exception">The shell cannot be started.</exception>
    public DemoRedisServer(string program)
    {
        using (var probe = new TcpListener(IPAddress.Loopback, 0))
        {
            probe.Start();
            Address = (IPEndPoint)probe.LocalEndpoint;
        }

        var start = new ProcessStartInfo("/bin/sh", ["-c", Script, program]) { RedirectStandardInput = true, WorkingDirectory = Path.GetTempPath() };
        start.Environment.Keys.Where(name => name.Contains("__", StringComparison.Ordinal) || name == "QUORATE_TOKEN").ToList()
            .ForEach(name => start.Environment.Remove(name));

        // The server would load an existing dump.rdb, so its file has a new name.
        start.Environment[ConfigurationVariable] = string.Join(
            '\n',
            $"bind {Address.Address}", $"port {Address.Port}", $"requirepass {Password}", "save \"\"", "appendonly no",
            $"dbfilename quorate-demo-{Guid.NewGuid():N}.rdb", "maxmemory 64mb");
        _process = Process.Start(start)!;

        // After the server has exited, its process id can be reused, so the subshell must not wait any longer.
        Exited = CloseInputAfterExitAsync();
    }

    public IPEndPoint Address { get; }

    public string Password { get; } = RandomNumberGenerator.GetHexString(32);

    public Task Exited { get; }

    /// <returns>The path of <c>redis-server</c>; null if it is not installed.</returns>
    public static string? Find() => OperatingSystem.IsWindows() ? null
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Where(Path.IsPathRooted)
            .Select(folder => Path.Combine(folder, "redis-server")).FirstOrDefault(File.Exists);

    /// <exception cref="IOException">The server has exited, or did not listen in time.</exception>
    public async Task WaitUntilListeningAsync(CancellationToken cancel)
    {
        for (var probes = 0; probes < MaxProbes && !Exited.IsCompleted; probes++)
        {
            await Task.Delay(ProbeInterval, cancel);
            try
            {
                using var client = new TcpClient();
                await client.ConnectAsync(Address, cancel);
                return;
            }
            catch (SocketException)
            {
                // The server is still starting.
            }
        }

        throw new IOException($"redis-server did not start on {Address}.");
    }

    public async ValueTask DisposeAsync()
    {
        CloseInput();
        await Exited;
        _process.Dispose();
    }

    /// <summary>Two threads can call this at once. The writer would then flush a closed pipe.</summary>
    private void CloseInput() => _process.StandardInput.BaseStream.Dispose();

    private async Task CloseInputAfterExitAsync()
    {
        await _process.WaitForExitAsync();
        CloseInput();
    }
}
