using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;

namespace Quorate.Bench.Peers;

/// <summary>Bull Board with its BullMQ queues, and a worker that fails every job of the first queue.</summary>
internal sealed class BullBoardServer : IDisposable
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(3);

    private readonly ChildProcess _process;
    private readonly HttpClient _http;

    private BullBoardServer(string source, string folder, int redisPort, int queues)
    {
        Source = source;
        Folder = folder;
        _process = new("Bull Board", "node", folder, Path.Combine(source, "board.mjs"), $"{redisPort}", $"{Port}", $"{queues}");
        _http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{Port}") };
    }

    /// <summary>The directory of the scripts.</summary>
    public string Source { get; }

    /// <summary>The directory of the installed packages.</summary>
    public string Folder { get; }

    public int Port { get; } = FreePort.Next();

    public IReadOnlyList<PeerProcess> Processes => [new(_process.Name, _process.Id, false)];

    /// <summary>Installs Bull Board and BullMQ, and returns their directory.</summary>
    public static async Task<string> InstallAsync(Workspace workspace, string name, CancellationToken cancel)
    {
        var folder = workspace.Folder(name);
        File.Copy(Path.Combine(SourceOf(workspace), "package.json"), Path.Combine(folder, "package.json"));
        using var npm = Process.Start(
            "npm", ["install", "--prefix", folder, "--silent", "--ignore-scripts", "--no-audit", "--no-fund"]);
        await npm.WaitForExitAsync(cancel);
        if (npm.ExitCode != 0)
        {
            throw new BenchException("npm could not install Bull Board.");
        }

        return folder;
    }

    public static string SourceOf(Workspace workspace) => Path.Combine(workspace.Repository, "bench", "BullBoard");

    public static async Task<BullBoardServer> StartAsync(
        Workspace workspace, string name, int redisPort, int queues, CancellationToken cancel)
    {
        var folder = await InstallAsync(workspace, name, cancel);
        var board = new BullBoardServer(SourceOf(workspace), folder, redisPort, queues);
        try
        {
            await Wait.UntilAsync("Bull Board lists the queues", StartLimit, async attempt =>
            {
                board._process.EnsureRuns();
                return await board.CountFailedAsync(attempt) == 0;
            }, cancel);
            return board;
        }
        catch
        {
            board.Dispose();
            throw;
        }
    }

    /// <summary>Fails one job, and returns the number of failed jobs.</summary>
    public async Task<long> FailAsync(CancellationToken cancel)
    {
        using var response = await _http.PostAsync(new Uri("/fail", UriKind.Relative), null, cancel);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<long>(cancel);
    }

    /// <summary>Reads the overview of the queues, as a viewer does.</summary>
    public Task<long> CountFailedAsync(CancellationToken cancel) => CountFailedAsync("", cancel);

    /// <summary>Also reads the first page of the failed jobs.</summary>
    public Task<long> ListFailedAsync(CancellationToken cancel) =>
        CountFailedAsync("&activeQueue=q0&status=failed", cancel);

    public void Dispose()
    {
        _process.Dispose();
        _http.Dispose();
    }

    private async Task<long> CountFailedAsync(string query, CancellationToken cancel)
    {
        var address = new Uri($"/api/queues?page=1&jobsPerPage=10{query}", UriKind.Relative);
        var overview = await _http.GetFromJsonAsync<JsonElement>(address, cancel);
        var queues = overview.GetProperty("queues").EnumerateArray();
        return queues.Sum(queue => queue.GetProperty("counts").GetProperty("failed").GetInt64());
    }
}
