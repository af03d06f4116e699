using System.Diagnostics;
using System.Text.Json;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Compares how soon the console and Bull Board show their data in a browser.</summary>
internal static class OpeningPart
{
    public const string Title = "Opening the console";

    private const string Name = "jobs";
    private const int Queues = 4;
    private const int FailedJobs = 20;
    private const int RoundTripMs = 40;
    private const double MaxFirstVisitRatio = 1.4;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var rounds = options.Quick ? 2 : 5;
        await using var redis = await RedisServer.StartAsync([]);
        using var board = await BullBoardServer.StartAsync(workspace, "opening-board", redis.Port, Queues, cancel);
        for (var job = 0; job < FailedJobs; job++)
        {
            await board.FailAsync(cancel);
        }

        await using var peer = new AllInOne(workspace, "opening-", GatewayProcess.SignIn);
        await peer.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);
        await client.PutSystemAsync(Name, $"redis://{redis.Address}");
        await Wait.UntilAsync("the gateway lists the queues", Limit, async attempt =>
        {
            var rows = await client.ListSystemRowsAsync<SystemQueue>(Name, cancellation: attempt);
            return rows.Items.Count == Queues;
        }, cancel);

        // The first round finds both servers as they started, and counts only for its own row.
        var times = await VisitAsync(board, peer.Gateway, 1 + rounds, cancel);
        return new Section(
            Title,
            [
                Row("First visit, empty cache", visits => visits.Skip(1).Select(visit => visit.First)) with
                {
                    Target = 1 / MaxFirstVisitRatio,
                },
                Row("The same, after a start", visits => [visits[0].First]),
                Row("A link to the failed jobs, warm cache", visits => visits.Skip(1).Select(visit => visit.Link)),
                Row("A click from the start page to the error", visits => visits.Skip(1).Select(visit => visit.Click)),
            ],
            [
                $"Chromium opens each console in turn through a proxy that adds a round trip of {RoundTripMs} ms. "
                + $"One Redis has {Queues} BullMQ queues, one of them with {FailedJobs} failed jobs. A time ends when "
                + $"the data is shown and the page is interactive. Medians of {rounds}; the visit after a start is one run.",
            ]);

        Comparison Row(string what, Func<List<Visit>, IEnumerable<double>> values) =>
            new(what, "all in one", "ms", Figures.Median(values(times.Board)), Figures.Median(values(times.Quorate)), true, 1)
            {
                Peer = "Bull Board",
            };
    }

    private static async Task<Times> VisitAsync(BullBoardServer board, GatewayProcess gateway, int rounds, CancellationToken cancel)
    {
        var chromium = Environment.GetEnvironmentVariable("CHROMIUM_PATH") ?? "/usr/bin/chromium-headless-shell";
        string[] arguments =
        [
            Path.Combine(board.Source, "visit.mjs"), chromium, $"{board.Port}", $"{gateway.Address.Port}", $"{RoundTripMs}",
            $"{rounds}",
        ];
        var start = new ProcessStartInfo("node", arguments) { WorkingDirectory = board.Folder, RedirectStandardOutput = true };
        start.Environment["QUORATE_TOKEN"] = gateway.Token;
        using var node = Process.Start(start)!;
        using var stopping = cancel.Register(() => node.Kill(entireProcessTree: true));
        var output = await node.StandardOutput.ReadToEndAsync(cancel);
        await node.WaitForExitAsync(cancel);
        if (node.ExitCode != 0)
        {
            throw new BenchException($"The visits failed. CHROMIUM_PATH names a browser other than {chromium}.");
        }

        return JsonSerializer.Deserialize<Times>(output, JsonSerializerOptions.Web)!;
    }

    private sealed record Times(List<Visit> Board, List<Visit> Quorate);

    /// <summary>In milliseconds.</summary>
    private sealed record Visit(double First, double Link, double Click);
}
