using System.Collections.Concurrent;
using System.Net.Http.Json;
using Quorate.Client;
using static Quorate.EndToEnd.Harness.Deadlines;

namespace Quorate.EndToEnd;

/// <summary>Two instances of samples/Orders follow the deployment procedure of docs/guides/workflows.md, under steady orders.</summary>
[Trait("Category", "Slow")]
public sealed class OrdersSampleTests : IAsyncLifetime
{
    private const string Workflow = "orders/fulfill";

    private readonly TempDirectory _data = new();
    private readonly HttpClient _http = new();
    private readonly int[] _ports = [.. FreePort.Next(2)];
    private readonly LocalServer?[] _instances = new LocalServer?[2];
    private readonly List<LocalServer> _nodes = [];
    private Gateway _gateway = null!;
    private int _accepted;

    private QuorateClient Admin => _gateway.Client;

    private string TokenFile => Path.Combine(_data.Path, "token");

    [ServerFact("kill")]
    public async Task Deployment_rollback_crash_andNewToken_loseNoOrder_andNotifyNobody()
    {
        var notifications = new ConcurrentQueue<string>();
        using var webhook = new StubHttpServer((_, body) =>
        {
            notifications.Enqueue(body);
            return "{}";
        });
        await Admin.PutAlertChannelAsync("ops", new("webhook", webhook.Url));
        await Admin.PutAccountAsync("orders", ["developer:orders/"]);
        var firstToken = await IssueTokenAsync();
        await StartAsync(0);
        await StartAsync(1);
        using var stop = new CancellationTokenSource();
        var orders = OrderAsync(stop.Token);

        var first = await Admin.GetWorkflowAsync(Workflow);
        await RollAsync("--Release=2");

        // The rollback first ends the runs that have the new step.
        var second = await Admin.GetWorkflowAsync(Workflow);
        await Admin.IfMatch(second.Revision!.Value).PutWorkflowAsync(Workflow, new(first.Steps));
        await RollAsync("--Release=2", "--Receipts=false");
        await EventuallyAsync(async () => !(await RunningAsync()).Any(run => run.Version == 2), "the runs of version 2 have ended");
        await RollAsync();

        _instances[0]!.Kill();
        await ProgressAsync();
        await StartAsync(0);

        await IssueTokenAsync();
        await Admin.RevokeTokenAsync(firstToken);
        await ProgressAsync();
        await stop.CancelAsync();
        await orders;

        await EventuallyAsync(
            async () => await RunningAsync() is [] && await Admin.GetQueueAsync("orders/placed") is { Ready: 0, Delayed: 0, InFlight: 0 },
            "all orders are handled",
            2 * Condition);
        await AssertOrdersAsync();
        Assert.Equal(3, (await Admin.GetWorkflowAsync(Workflow)).Version);
        await EventuallyAsync(
            async () => await Admin.GetElectionAsync("orders/resend") is { Leader: not null, Waiting.Count: 1 },
            "the candidacy of the killed instance has expired");
        Assert.Empty(notifications);
        Assert.DoesNotContain((await Admin.ListAlertsAsync()).Items, alert => alert.Problem.Subject?.StartsWith("orders/", StringComparison.Ordinal) == true);
        foreach (var port in _ports)
        {
            Assert.Equal("Healthy", await _http.GetStringAsync($"http://127.0.0.1:{port}/health"));
        }
    }

    public async Task InitializeAsync()
    {
        var ports = FreePort.Next(3);
        var members = string.Join(',', ports.Select((port, place) => $"n{place + 1}=127.0.0.1:{port}"));
        _nodes.AddRange(ports.Select((port, place) => new LocalServer(
            "dotnet",
            port,
            [
                Paths.NodeAssembly, "--id", $"n{place + 1}", "--listen", $"127.0.0.1:{port}", "--peers", members, "--data", "data",
                "--heartbeat-ms", "250", "--election-ms", "1500-2500",
            ])));
        await Task.WhenAll(_nodes.Select(node => node.StartAgainAsync()));
        _gateway = await Gateway.StartAsDeliveredAsync("--members", members);
    }

    public async Task DisposeAsync()
    {
        await _gateway.DisposeAsync();
        foreach (var server in _instances.OfType<LocalServer>().Concat(_nodes))
        {
            await server.DisposeAsync();
        }

        _http.Dispose();
        _data.Dispose();
    }

    private async Task AssertOrdersAsync()
    {
        var stored = (await _http.GetFromJsonAsync<StoredOrder[]>($"http://127.0.0.1:{_ports[0]}/orders"))!;
        var versions = (await AllRunsAsync(status: null)).ToDictionary(run => run.Id, run => run.Version);
        Assert.Equal(_accepted, stored.Length);
        Assert.Contains(2, versions.Values);
        Assert.All(stored, each =>
        {
            string[] receipt = versions[each.Order.Id] == 2 ? [$"receipt for parcel-{each.Order.Id}"] : [];
            Assert.Equal(["charged", .. receipt, "reserved", "shipped"], each.Effects.Order());
        });
    }

    /// <returns>The token's id.</returns>
    private async Task<string> IssueTokenAsync()
    {
        var issued = await Admin.IssueTokenAsync("orders");
        await File.WriteAllTextAsync(TokenFile, issued.Token);
        return issued.Id;
    }

    private Task<List<RunSummary>> RunningAsync() => AllRunsAsync(RunStatuses.Running);

    private async Task<List<RunSummary>> AllRunsAsync(string? status)
    {
        List<RunSummary> runs = [];
        string? cursor = null;
        do
        {
            var page = await Admin.ListRunsAsync(Workflow, 1000, cursor, status: status);
            runs.AddRange(page.Items);
            cursor = page.NextCursor;
        }
        while (cursor is not null);
        return runs;
    }

    private async Task StartAsync(int place, params string[] settings)
    {
        await (_instances[place]?.DisposeAsync() ?? default);
        _instances[place] = new("dotnet", _ports[place],
        [
            Paths.Built("samples/Orders", "Orders"), $"--urls=http://127.0.0.1:{_ports[place]}",
            $"--Database={_data.Path}/orders.db", $"--ConnectionStrings:quorate={_gateway.Address};tokenFile={TokenFile}",
            "--Logging:LogLevel:Default=Warning", .. settings,
        ]);
        await _instances[place]!.StartAgainAsync();
    }

    /// <summary>Replaces the instances one by one.</summary>
    private async Task RollAsync(params string[] settings)
    {
        foreach (var place in Enumerable.Range(0, _instances.Length))
        {
            await ProgressAsync();
            await _instances[place]!.StopAsync();
            await StartAsync(place, settings);
        }

        await ProgressAsync();
    }

    private Task ProgressAsync()
    {
        var before = Volatile.Read(ref _accepted);
        return EventuallyAsync(() => Volatile.Read(ref _accepted) >= before + 10, "more orders are accepted");
    }

    /// <summary>Sends each order until an instance accepts it, as a load balancer would.</summary>
    private async Task OrderAsync(CancellationToken stop)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (var attempt = 0; !stop.IsCancellationRequested; attempt++)
        {
            await pace.WaitForNextTickAsync(CancellationToken.None);
            try
            {
                var order = new Order($"o{_accepted}", 10);
                using var response = await _http.PostAsJsonAsync($"http://127.0.0.1:{_ports[attempt % 2]}/orders", order, CancellationToken.None);
                response.EnsureSuccessStatusCode();
                Interlocked.Increment(ref _accepted);
            }
            catch (HttpRequestException error) when (error.StatusCode is null)
            {
                // This instance is being replaced.
            }
        }
    }

    private sealed record Order(string Id, int Amount);

    private sealed record StoredOrder(Order Order, string[] Effects);
}
