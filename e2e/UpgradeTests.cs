using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>The procedure of docs/operations/upgrade.md, with nodes and gateways of earlier versions beside those of this one.</summary>
[Trait("Category", "Extended")]
public sealed class UpgradeTests : IAsyncLifetime
{
    private static readonly EarlierVersion Previous = EarlierVersion.PreviousFormat;
    private static readonly EarlierVersion Release = EarlierVersion.Release;
    private static readonly string Ballast = new('x', 900_000);

    private readonly TempDirectory _data = new();
    private readonly Dictionary<string, int> _ports = new() { ["n1"] = FreePort.Next(), ["n2"] = FreePort.Next(), ["n3"] = FreePort.Next() };
    private readonly Dictionary<string, LocalServer> _nodes = [];

    /// <summary>Keeps a downgrade possible. The release accepts it too.</summary>
    private static string[] Hold => ["--format", $"{Release.Format}"];

    private string Members => string.Join(',', _ports.Select(node => $"{node.Key}=127.0.0.1:{node.Value}"));

    [EarlierVersionFact]
    public async Task ReleasedNodesAndGateway_runBesideThisVersion_forwardAndBack()
    {
        var releasedGateway = await Release.BuildGatewayAsync();
        string[] released = [await Release.BuildNodeAsync()];
        await StartAllAsync(released);
        await using var earlier = await Gateway.StartVersionAsync(releasedGateway, "--members", Members, "--Auth:Mode", "None", "--Archive:Enabled", "false");
        await using var current = await Gateway.StartAsync("--members", Members);
        await using var writer = new SteadyWriter(earlier);
        await FormatIsAsync(earlier, Release.Format);

        // The released gateway alone keeps the format.
        await RollAsync([Paths.NodeAssembly]);
        await ForceSnapshotsAsync(current);
        await RollAsync(released);

        await FormatIsAsync(current, Release.Format);
        await RollAsync([Paths.NodeAssembly], transfers: false);
        await ObstacleIsAsync(current, "runs an earlier version. Upgrade or stop it.");
        await writer.ExpectNothingLostAsync();

        await using var successor = new SteadyWriter(current, "successor/");
        await earlier.StopAsync();
        await FormatIsAsync(current, Release.Format + 1);
        await successor.ExpectProgressAsync();
        await successor.ExpectNothingLostAsync();
        await AgreeAsync(current);

        // Each replaced node leads in turn, so both versions lead a mixed cluster.
        async Task RollAsync(string[] program, bool transfers = true)
        {
            foreach (var id in _ports.Keys)
            {
                await StartAsync(id, program);
                await AgreeAsync(current);
                if (!transfers)
                {
                    continue;
                }

                await EventuallyAsync(
                    async () => await current.LeaderAsync() == id || (await current.Client.TransferLeadershipAsync(id)).Leader == id, $"{id} leads");
                await writer.ExpectProgressAsync();
                await HandOverAsync(earlier, current);
                await HandOverAsync(current, earlier);
                await AgreeAsync(earlier);
            }
        }
    }

    [EarlierVersionFact]
    public async Task ReleasedCandidate_andOneOfThisVersion_leadInTurn_withIncreasingTokens()
    {
        // It prints each of its tokens, and leads until its standard input ends.
        var released = await Release.BuildProgramAsync("Candidate", """
            using Quorate.Client;
            await using var backend = ClusterSyncBackend.Connect(args[0]);
            await using var elector = new LeaderElector(backend, "billing", new() { RetryInterval = TimeSpan.FromMilliseconds(50) });
            elector.Start();
            Console.WriteLine((await elector.WaitAsync()).Fence.Token);
            Console.ReadLine();
            """);
        await using var gateway = await Gateway.StartAsync();
        await FormatIsAsync(gateway, Release.Format + 1);
        using var first = StartReleased();
        var firstToken = await TokenOfAsync(first);

        await using var backend = ClusterSyncBackend.Connect($"{gateway.Address}");
        await using var elector = new LeaderElector(backend, "billing");
        elector.Start();
        var elected = elector.WaitAsync();
        Assert.False((await gateway.Client.CampaignAsync("billing", new("rival", WaitMs: 500))).Elected);
        Assert.False(elected.IsCompleted);
        first.StandardInput.Close();
        var secondToken = (await elected.WaitAsync(Deadlines.Condition)).Fence.Token;

        using var third = StartReleased();
        var thirdToken = TokenOfAsync(third);
        Assert.Null(await gateway.Client.Locks.TryAcquireAsync("billing", new() { Wait = TimeSpan.FromSeconds(2) }));
        Assert.False(thirdToken.IsCompleted);
        await elector.DisposeAsync();

        Assert.InRange(secondToken, firstToken + 1, await thirdToken - 1);
        third.StandardInput.Close();
        await Task.WhenAll(first.WaitForExitAsync(), third.WaitForExitAsync());

        Process StartReleased() => Process.Start(new ProcessStartInfo("dotnet", [released, $"{gateway.Address}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

        static async Task<long> TokenOfAsync(Process candidate) =>
            long.Parse((await candidate.StandardOutput.ReadLineAsync().WaitAsync(Deadlines.Condition))!, CultureInfo.InvariantCulture);
    }

    [EarlierVersionFact]
    public async Task ReleasedDataDirectory_goesForwardAndBack_withAccountsAuditAndHistory()
    {
        var released = await Release.BuildGatewayAsync();
        await using var gateway = await Gateway.StartVersionAsync(
            released, [.. Hold, "--Archive:IntervalMs", "200", "--urls", $"http://127.0.0.1:{FreePort.Next()}"]);
        var steps = new List<(string Name, string Token, DateTimeOffset Measured)>();
        await WriteAndVerifyAsync("before-upgrade");

        await gateway.RestartAsync(Paths.GatewayAssembly);
        await WriteAndVerifyAsync("after-upgrade");

        await gateway.RestartAsync(released);
        await WriteAndVerifyAsync("after-downgrade");

        await gateway.RestartAsync(Paths.GatewayAssembly);
        await WriteAndVerifyAsync("after-second-upgrade");

        async Task WriteAndVerifyAsync(string step)
        {
            await AgreeAsync(gateway);
            await FormatIsAsync(gateway, Release.Format);
            await gateway.Client.PutAccountAsync(step, ["viewer"]);
            var (began, issued) = (DateTimeOffset.UtcNow, await gateway.Client.IssueTokenAsync(step));
            await gateway.PutAsync(step, step);
            await PostAsync(gateway, "annotations", new { text = step });
            await ShowsAsync("annotations", step);
            await ShowsAsync($"audit?resource=kv/{step}", step);

            // Only the archive has measurements. A gateway would restore lost annotations from its timeline.
            var points = new List<SeriesPoint>();
            await EventuallyAsync(async () => (points = await PointsAsync(began, began.AddMinutes(5))).Count > 2, "measurements are archived");

            // A gateway stores its first batch immediately, and defers the later ones.
            steps.Add((step, issued.Token, points[^1].At));

            foreach (var (name, token, measured) in steps)
            {
                Assert.NotEmpty(await PointsAsync(measured, measured.AddSeconds(1)));
                using var http = QuorumWait.ClientFor(gateway.Address);
                Assert.Equal(name, (await new QuorateClient(http, token).GetKeyAsync(name)).Value?.GetString());
                Assert.Contains(name, await gateway.Http.GetStringAsync("/api/v1/annotations"));
                Assert.Contains(name, await gateway.Http.GetStringAsync($"/api/v1/audit?resource=kv/{name}"));
            }

            Assert.Null((await gateway.Http.GetFromJsonAsync<AuditVerification>("/api/v1/audit/verification", ContractJson.Options))!.Problem);
        }

        async Task<List<SeriesPoint>> PointsAsync(DateTimeOffset from, DateTimeOffset to)
        {
            var path = $"/api/v1/series?query=quorate_keys&from={from.UtcDateTime:s}Z&to={to.UtcDateTime:s}Z";
            return [.. (await gateway.Http.GetFromJsonAsync<SeriesView>(path, ContractJson.Options))!.Lines.SelectMany(line => line.Points)];
        }

        Task ShowsAsync(string path, string text) =>
            EventuallyAsync(async () => (await gateway.Http.GetStringAsync($"/api/v1/{path}")).Contains(text), $"{path} shows {text}");
    }

    /// <summary>It waits for two rollups, which takes 2 minutes. Therefore only the release check runs it.</summary>
    [EarlierVersionFact(needsPostgres: true)]
    public async Task ArchiveInPostgres_isSharedWithTheRelease()
    {
        var releasedGateway = await Release.BuildGatewayAsync();
        await StartAllAsync([await Release.BuildNodeAsync()]);
        await using var postgres = new LocalPostgres();
        await postgres.StartAsync();
        var connection = Path.Combine(_data.Path, "archive-connection");
        await File.WriteAllTextAsync(connection, postgres.Connection());
        string[] settings =
        [
            "--members", Members, "--Auth:Mode", "None", "--Archive:IntervalMs", "100",
            "--ConnectionStrings:ArchiveFile", connection,
        ];
        var began = DateTimeOffset.UtcNow;
        await using var current = await Gateway.StartAsDeliveredAsync([.. settings, Gateway.OwnProcess]);
        await EventuallyAsync(async () => (await TimesAsync(current)).Count > 0, "measurements are archived");
        await EventuallyAsync(() => HasBlockAsync("step > 0"), "this version has rolled up");
        var first = await TimesAsync(current);

        await using var earlier = await Gateway.StartVersionAsync(releasedGateway, settings);
        Assert.Superset(first, await TimesAsync(earlier));
        var shared = await TimesAsync(current);
        await current.StopAsync();

        // A pending batch has the step 0, and its time as its number. A rollup takes the oldest batches first.
        var later = $"step = 0 AND at > {DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()}";
        object? batch = null;
        await EventuallyAsync(
            async () =>
            {
                batch = await postgres.QueryAsync($"SELECT at FROM blocks WHERE {later} LIMIT 1");
                return batch is not null;
            },
            "the release has stored a batch");
        await EventuallyAsync(
            async () => !await HasBlockAsync($"step = 0 AND at <= {batch}"),
            "the release has merged its batch into the blocks of this version");
        var all = await TimesAsync(earlier);
        Assert.ProperSuperset(shared, all);
        await current.RestartAsync();
        Assert.Superset(all, await TimesAsync(current));
        Assert.DoesNotContain("corrupt", current.Log);

        async Task<bool> HasBlockAsync(string condition) =>
            await postgres.QueryAsync($"SELECT 1 FROM blocks WHERE {condition} LIMIT 1") is not null;

        async Task<HashSet<DateTimeOffset>> TimesAsync(Gateway gateway)
        {
            var range = $"from={began.UtcDateTime:s}Z&to={began.AddMinutes(4).UtcDateTime:s}Z";
            var chart = await gateway.Http.GetFromJsonAsync<SeriesView>(
                $"/api/v1/series?query=quorate_keys&{range}", ContractJson.Options);
            return [.. chart!.Lines.SelectMany(line => line.Points).Select(point => point.At)];
        }
    }

    [EarlierVersionFact]
    public async Task Cluster_goesForwardAndBackWhileItServes_untilTheUpgradeIsFinished()
    {
        string[] earlier = [await Previous.BuildNodeAsync()];
        string[] finishing = [Paths.NodeAssembly];
        string[] current = [.. finishing, .. Hold];
        await StartAllAsync(earlier);
        await using var gateway = await Gateway.StartAsync("--members", Members);
        await using var writer = new SteadyWriter(gateway);
        await FormatIsAsync(gateway, Previous.Format);

        await RollAsync(current, "n1", "n2", "n3");
        await ObstacleIsAsync(gateway, "Node n3 holds it with --format");

        // After a power cut all replay their logs, which begin as those of a new cluster do.
        _nodes.Values.ToList().ForEach(node => node.Kill());
        await StartAllAsync(current);
        await AllAgreeAsync();
        await FormatIsAsync(gateway, Previous.Format);

        // The earlier version has to read this one's snapshots as well as its log.
        await ForceSnapshotsAsync(gateway);
        await RollAsync(earlier, "n1", "n2", "n3");

        await RollAsync(finishing, "n1", "n2");
        await EventuallyAsync(async () => (await gateway.Client.TransferLeadershipAsync("n1")).Leader == "n1", "a new node leads an old one");
        await ObstacleIsAsync(gateway, $"{Previous.Format + 1}. Node n3 runs an earlier version");
        await FormatIsAsync(gateway, Previous.Format);

        await RollAsync(finishing, "n3");
        await FormatIsAsync(gateway, Previous.Format + 1);
        await AllAgreeAsync();
        await writer.ExpectNothingLostAsync();

        async Task RollAsync(string[] program, params string[] ids)
        {
            foreach (var id in ids)
            {
                await StartAsync(id, program);
                await AllAgreeAsync();
            }
        }

        async Task AllAgreeAsync()
        {
            await writer.ExpectProgressAsync();
            await AgreeAsync(gateway);
        }
    }

    [EarlierVersionFact]
    public async Task NodesInsideAGateway_keepTheirFormat_onlyWhileItIsHeld()
    {
        await StartAllAsync([await Previous.BuildNodeAsync()]);
        await ExpectAsync(Previous.Format, "--members", Members);
        _nodes.Values.ToList().ForEach(node => node.Kill());

        await ExpectAsync(Previous.Format, ["--data", _data.Path, .. Hold]);
        await ExpectAsync(Previous.Format + 1, "--data", _data.Path);

        static async Task ExpectAsync(int format, params string[] arguments)
        {
            await using var gateway = await Gateway.StartAsync(arguments);
            await AgreeAsync(gateway);
            await FormatIsAsync(gateway, format);
        }
    }

    /// <summary>After a new log format is added, update <see cref="EarlierVersion.PreviousFormat"/>.</summary>
    [Fact]
    public async Task NewCluster_hasTheNewestFormat_despiteAHold()
    {
        await using var gateway = await Gateway.StartAsync(Hold);

        await FormatIsAsync(gateway, Previous.Format + 1);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_nodes.Values.Select(node => node.DisposeAsync().AsTask()));
        _data.Dispose();
    }

    /// <summary>One gateway starts a workflow run under a lock and the other finishes both, so each handles what the other wrote.</summary>
    private static async Task HandOverAsync(Gateway first, Gateway second)
    {
        var name = $"handover-{Guid.NewGuid():N}";
        var grant = await PostAsync(first, $"locks/{name}/acquire", new { owner = "worker", ttlMs = 3_600_000 });
        await first.Client.PutWorkflowAsync(name, new WorkflowDefinition([new("ship")]));
        await first.Client.StartRunAsync(name, new StartRunRequest("run"));

        var task = (await PostAsync(second, $"task-queues/{name}/take", new { worker = "worker", leaseMs = 3_600_000 })).GetProperty("task");
        await PostAsync(second, $"task-queues/{name}/complete", new { fencingToken = task.GetProperty("fencingToken") });
        await PostAsync(second, $"locks/{name}/release", new { owner = "worker", fencingToken = grant.GetProperty("fencingToken") });

        Assert.Equal("completed", (await first.Client.GetRunAsync(name, "run")).Status);
    }

    private static async Task<JsonElement> PostAsync(Gateway gateway, string path, object body)
    {
        using var response = await gateway.Http.PostAsJsonAsync($"/api/v1/{path}", body);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{path}: {text}");
        return JsonElement.Parse(text);
    }

    private static Task AgreeAsync(Gateway gateway) => EventuallyAsync(
        async () => await gateway.Client.CheckConsistencyAsync() is { Consistent: true } report && report.Nodes.Count(node => node.Hash is not null) == 3, "all nodes hold the same state");

    private static Task FormatIsAsync(Gateway gateway, int version) => EventuallyAsync(
        async () => (await gateway.Client.GetSettingsAsync()).Items.Single(setting => setting.Key == "format").Value == $"{version}", $"the format is {version}");

    private static Task ObstacleIsAsync(Gateway gateway, string text) => EventuallyAsync(
        async () => (await gateway.Client.GetProblemsAsync()).Items.Any(problem => problem.Message.Contains(text)),
        $"a problem says '{text}'");

    /// <summary>Sits out elections.</summary>
    private static Task EventuallyAsync(Func<Task<bool>> condition, string what) => Deadlines.EventuallyAsync(
        async () =>
        {
            try
            {
                return await condition();
            }
            catch (QuorateException e) when (e.Code is ErrorCodes.NoQuorum or ErrorCodes.TransferFailed)
            {
                return false;
            }
        },
        what);

    private Task ForceSnapshotsAsync(Gateway gateway) => EventuallyAsync(
        async () =>
        {
            await gateway.PutAsync("ballast", Ballast);
            return _ports.Keys.All(HasSnapshot);
        },
        "every node has taken a snapshot");

    private bool HasSnapshot(string id) =>
        new DirectoryInfo(Path.Combine(_data.Path, id)).EnumerateFiles("*.snap", SearchOption.AllDirectories).Any(file => file.Exists && file.Length > Ballast.Length);

    private async Task StartAllAsync(string[] program)
    {
        foreach (var id in _ports.Keys)
        {
            await StartAsync(id, program);
        }
    }

    private async Task StartAsync(string id, string[] program)
    {
        if (_nodes.Remove(id, out var running))
        {
            await running.DisposeAsync();
        }

        string[] command = [.. TestPrograms.CommandOf(program[0]), .. program[1..]];
        _nodes[id] = new(command[0], _ports[id], [.. command[1..], "--id", id, "--listen", $"127.0.0.1:{_ports[id]}", "--peers", Members, "--data", Path.Combine(_data.Path, id)]);
        await _nodes[id].StartAgainAsync();
    }
}
