using System.Diagnostics;
using System.Globalization;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>The gateway with its three nodes, as a process of its own with a data directory of its own.</summary>
internal sealed class AllInOneProcess : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly string _directory;
    private readonly long? _heapBytes;

    private AllInOneProcess(Process process, string directory, Uri address, long? heapBytes) =>
        (_process, _directory, Address, _heapBytes) = (process, directory, address, heapBytes);

    public Uri Address { get; }

    public string DataDirectory => _directory;

    /// <summary>Sockets included.</summary>
    public int OpenFiles => Directory.GetFileSystemEntries($"/proc/{_process.Id}/fd").Length;

    /// <summary>The process's memory map, which names every assembly and native library that it has loaded.</summary>
    public string MappedFiles => File.ReadAllText($"/proc/{_process.Id}/maps");

    /// <summary>The most memory that the process ever had resident.</summary>
    public long PeakResidentBytes => 1024 * long.Parse(
        File.ReadLines($"/proc/{_process.Id}/status").Single(line => line.StartsWith("VmHWM:", StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture);

    /// <param name="maxFiles">Files that it may have open, sockets included; null: as many as we may.</param>
    /// <param name="heapBytes">What the heap is limited to; null: nothing but the machine.</param>
    public static Task<AllInOneProcess> StartAsync(int? maxFiles = null, long? heapBytes = null) =>
        StartAsync(Directory.CreateTempSubdirectory("quorate-process-").FullName, maxFiles, heapBytes);

    public void Stop() => _process.Stop();

    public void Continue() => _process.Continue();

    /// <summary>Kills the process and starts another on its data. This one is of no use any more.</summary>
    public async Task<AllInOneProcess> RestartAsync()
    {
        await KillAsync();
        return await StartAsync(_directory, maxFiles: null, _heapBytes);
    }

    private static async Task<AllInOneProcess> StartAsync(string directory, int? maxFiles, long? heapBytes)
    {
        var start = new ProcessStartInfo(
            "sh",
            [
                "-c", maxFiles is null ? "exec \"$@\"" : $"ulimit -n {maxFiles} && exec \"$@\"", "sh",
                "dotnet", TestPrograms.Gateway, "--data", directory, "--urls", "http://127.0.0.1:0", "--Auth:Mode", "None",
            ])
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
        };
        if (heapBytes is { } limit)
        {
            start.Environment["DOTNET_GCHeapHardLimit"] = limit.ToString("x", CultureInfo.InvariantCulture);
        }

        var process = Process.Start(start)!;
        using var patience = new CancellationTokenSource(Patience);
        string? line;
        do
        {
            line = await process.StandardOutput.ReadLineAsync(patience.Token);
            Assert.True(line is not null, $"The gateway ended with code {(process.WaitForExit(1000) ? process.ExitCode : -1)}.");
        }
        while (!line.TrimStart().StartsWith("console ", StringComparison.Ordinal));

        _ = GatewayErrors.InspectAsync(process.StandardOutput);
        var gateway = new AllInOneProcess(process, directory, new Uri(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]), heapBytes);
        using var api = new ApiClient(gateway.Address);
        await Eventually.HoldsAsync(async () => (await api.GetAsync(Contracts.Routes.Ready)).Status == System.Net.HttpStatusCode.OK);
        return gateway;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
