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

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>The time that an operator takes to open the browser.</summary>
    private static readonly TimeSpan AfterStart = TimeSpan.FromSeconds(5);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var rounds = options.Quick ? 2 : 5;
        await using var redis = await RedisServer.StartAsync([]);
        using var board = await BullBoardServer.StartAsync(workspace, "opening-board", redis.Port, Queues, cancel);
        for (var job = 0; job < FailedJobs; job++)
        {
            await board.FailAsync(cancel);
        }

        // A new gateway compiles code in the background after each visit, which would take a core from Bull Board's.
        var theirs = await VisitAsync(board, gateway: null, 1 + rounds, cancel);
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

        await Task.Delay(AfterStart, cancel);
        var ours = await VisitAsync(board, peer.Gateway, 1 + rounds, cancel);

        // The first round finds a server and its browser as they started, and counts only for its own rows.
        return new Section(
            Title,
            [
                .. Rows("First visit, empty cache", visits => visits.Skip(1).Select(visit => visit.First)),
                .. Rows("The same, after a start", visits => [visits[0].First]),
                .. Rows("A link to the failed jobs, warm cache", visits => visits.Skip(1).Select(visit => visit.Link)),
                .. Rows("A link to one failed job, warm cache", visits => visits.Skip(1).Select(visit => visit.Job)),
                Row("A click from the start page to the error", visits => visits.Skip(1).Select(visit => visit.Click)),
            ],
            [
                $"Chromium opens each console through a proxy that adds a round trip of {RoundTripMs} ms. "
                + $"One Redis has {Queues} BullMQ queues, one of them with {FailedJobs} failed jobs. A page is ready "
                + $"when it is also interactive. Medians of {rounds}. The visit after a start is one run, "
                + $"{AfterStart.TotalSeconds} s after the gateway has found the queues.",
            ]);

        Comparison[] Rows(string what, Func<List<Visit>, IEnumerable<PageTimes>> pages) =>
        [
            Row($"{what}: data visible", visits => pages(visits).Select(page => page.Visible)),
            Row($"{what}: ready", visits => pages(visits).Select(page => page.Ready)),
        ];

        Comparison Row(string what, Func<List<Visit>, IEnumerable<double>> values) =>
            new(what, "all in one", "ms", Figures.Median(values(theirs)), Figures.Median(values(ours)), true, 1)
            {
                Peer = "Bull Board",
            };
    }

    /// <param name="gateway">Null visits Bull Board.</param>
    private static async Task<List<Visit>> VisitAsync(
        BullBoardServer board, GatewayProcess? gateway, int rounds, CancellationToken cancel)
    {
        var chromium = Environment.GetEnvironmentVariable("CHROMIUM_PATH") ?? "/usr/bin/chromium-headless-shell";
        string[] arguments =
        [
            Path.Combine(board.Source, "visit.mjs"), chromium, gateway is null ? "board" : "quorate",
            $"{gateway?.Address.Port ?? board.Port}", $"{RoundTripMs}", $"{rounds}",
        ];
        var start = new ProcessStartInfo("node", arguments) { WorkingDirectory = board.Folder, RedirectStandardOutput = true };
        start.Environment["QUORATE_TOKEN"] = gateway?.Token;
        using var node = Process.Start(start)!;
        using var stopping = cancel.Register(() => node.Kill(entireProcessTree: true));
        var output = await node.StandardOutput.ReadToEndAsync(cancel);
        await node.WaitForExitAsync(cancel);
        if (node.ExitCode != 0)
        {
            throw new BenchException($"The visits failed. CHROMIUM_PATH names a browser other than {chromium}.");
        }

        return JsonSerializer.Deserialize<List<Visit>>(output, JsonSerializerOptions.Web)!;
    }

    private sealed record PageTimes(double Visible, double Ready);

    /// <summary>In milliseconds.</summary>
    private sealed record Visit(PageTimes First, PageTimes Link, PageTimes Job, double Click);
}
