using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Push;
using Quorate.Bench.Report;
using Quorate.Node.Transport;

namespace Quorate.Bench;

/// <summary>The cost of 1,000 and 10,000 SignalR subscribers to a gateway, beside a <see cref="BareHub"/> that broadcasts the same messages.</summary>
internal static class PushPart
{
    public const string Title = "Live push";

    private const int Few = 1000;
    private const int Many = 10_000;

    /// <summary>The runtime compiles hot code twice: first with instrumentation, then optimized.</summary>
    private const int WarmUps = 2;

    /// <summary>A gateway gives its clients three quarters of its free descriptors.</summary>
    private const int FilesNeeded = 14_000;

    /// <summary>The gateway may cost this many times as much as the bare hub.</summary>
    private const double MostTimes = 1.5;

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        if (OpenFiles.Limit < FilesNeeded)
        {
            throw new BenchException($"{Numbers.Show(Many)} subscribers need an open file limit of {Numbers.Show(FilesNeeded)}, "
                + $"but it is {Numbers.Show(OpenFiles.Limit)}. Raise the hard limit (ulimit -Hn).");
        }

        PushRun[] ours;
        await using (var cluster = new QuorateCluster(workspace, "push-") { GatewaySettings = GatewayProcess.SignIn })
        {
            await cluster.StartAsync(cancel);
            ours = await RunAsync(new GatewayPush(cluster.Gateway), options, cancel);
        }

        var bare = await RunBareAsync(workspace, ours[0].Sample!, options, cancel);
        string[] judged = [.. from layout in (string[])[PushRun.OneTopic, PushRun.Prefixes]
                              from figure in (string[])[PushRun.PerDelivery, PushRun.Heap]
                              select $"{layout}: {figure}"];
        return new Section(
            Title,
            [.. judged.Append(PushRun.Resident).Select(Compare)],
            [
                "Each subscriber is one WebSocket with a `kv:` subscription, and must receive each of its changes exactly once. A change has 256 bytes.",
                "The figures are those of the gateway process, with sign-in; its nodes are separate processes. "
                + "They include the requests that make the changes, and all background work except the runtime's compiler. "
                + "The heap is measured after a full collection. Growth is the figure at 10,000 divided by that at 1,000: "
                + "linear cost gives 10 for a total, and 1 for a figure per delivery or subscriber.",
            ],
            new Table(
                ["", "Gateway, 1,000", "10,000", "Growth", "Bare hub, 1,000", "10,000", "Growth", "Gateway / bare hub, 1,000", "10,000"],
                [.. ours[0].Costs.Keys.Select(Row)]));

        Comparison Compare(string name) => new(
            $"Push to {Numbers.Show(Many)} subscribers. {name[..name.LastIndexOf(',')]}", "gateway", name[(name.LastIndexOf(',') + 2)..],
            Figures.Median([bare[1].Costs[name]]), Figures.Median([ours[1].Costs[name]]), LowerIsBetter: true, Math.Round(1 / MostTimes, 3))
        {
            Peer = "bare hub",
        };

        string[] Row(string name) =>
        [
            name, .. Growth(ours[0].Costs[name], ours[1].Costs[name]), .. Growth(bare[0].Costs[name], bare[1].Costs[name]),
            .. ours.Zip(bare, (our, other) => Numbers.Times(our.Costs[name] / other.Costs[name])),
        ];

        static string[] Growth(double few, double many) => [Numbers.Show(few), Numbers.Show(many), Numbers.Times(many / few)];
    }

    private static async Task<PushRun[]> RunBareAsync(Workspace workspace, PushSample sample, BenchOptions options, CancellationToken cancel)
    {
        // The bare hub gets the runtime settings of the gateway, including those of its runtimeconfig.json.
        var environment = workspace.EnvironmentOf("gateway");
        environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";
        environment["DOTNET_GCgen0MaxBudget"] = "2000000";
        environment["DOTNET_GCConserveMemory"] = "5";
        var url = $"http://127.0.0.1:{FreePort.Next()}";
        using var hub = new ChildProcess(
            "bare hub", workspace.Executable("bench", "Quorate.Bench"), workspace.Folder("bare-hub"), environment, BareHub.Verb, url);
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        var server = new BarePush(hub.Id, http, sample);
        await Wait.UntilAsync("the bare hub is ready", TimeSpan.FromMinutes(1), async attempt =>
        {
            hub.EnsureRuns();
            await server.PublishAsync([], 0, attempt);
            return true;
        }, cancel);
        return await RunAsync(server, options, cancel);
    }

    /// <returns>The runs with few and with many subscribers. Warm-up runs precede them.</returns>
    private static async Task<PushRun[]> RunAsync(PushServer server, BenchOptions options, CancellationToken cancel)
    {
        var runs = new List<PushRun>();
        foreach (var count in (int[])[.. Enumerable.Repeat(Few, WarmUps), Few, Many])
        {
            var (seconds, idle) = runs.Count < WarmUps ? (1, TimeSpan.Zero) : (options.Seconds, TimeSpan.FromSeconds(options.Seconds));
            Progress.Say($"  {server.Process.Name}, {Numbers.Show(count)} subscribers{(runs.Count < WarmUps ? " (warm-up)" : "")}");
            using var run = new PushRun(server, count, runs.Count, seconds, idle);
            await run.MeasureAsync(cancel);
            runs.Add(run);
        }

        return [.. runs.Skip(WarmUps)];
    }
}
