using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Health;

/// <summary>Monitoring survives its own failures and unreadable data, and reports both.</summary>
[Trait("Category", "Slow")]
public sealed class MonitoringFaultTests : IAsyncLifetime
{
    private readonly GatewayTime _time = new();
    private ClusterFixture _cluster = null!;

    public async Task InitializeAsync() =>
        _cluster = await ClusterFixture.StartAsync(_time.Register, "--Cluster:Embedded:Nodes=1", "--Archive:Enabled=false");

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task FailedLoopAndFailedArea_AreShown_AndRunAgain()
    {
        await using var gateway = await ClusterFixture.JoinAsync(
            _cluster, services =>
                services.AddMonitoringService<FakeLoop>().AddSingleton<IRuleArea, FakeArea>(), "--Archive:Enabled=false");
        gateway.ExpectsFailedRounds = true;

        await Eventually.HoldsAsync(async () => (await ProblemsAsync(gateway, ProblemKinds.MonitoringFailed)).Count == 2);
        await Eventually.HoldsAsync(() => gateway.Service<FakeLoop>().Runs >= 2);

        Assert.Equal(
            ["FakeLoop FormatException: Injected.", "facts of FakeArea FormatException: Injected."],
            (await ProblemsAsync(gateway, ProblemKinds.MonitoringFailed)).Select(each => $"{each.Subject} {each.Detail}")
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task UnreadableRecords_AreKeptAndShown_AndHideNoAlert()
    {
        var records = new Dictionary<string, string>
        {
            [$"alert/{AlertLedger.NameOf(ProblemKinds.DeadLetters, "orders")}"] = "{",
            ["alert/incomplete"] = """{"view":{"id":"a"},"gateway":"g","told":{}}""",
            ["rule/later"] = "null",
            ["silence/later"] = "[2]",
            ["incident/later"] = """{"format":2}""",
        };
        foreach (var (name, json) in records)
        {
            await PutAsync(name, json);
        }

        var queue = Routes.Queue("orders");
        (await _cluster.Api.PutAsync(queue, """{"maxDeliveries":1}""")).Ok();
        (await _cluster.Api.PostAsync($"{queue}/messages", """{"messages":[{"body":1}]}""")).Ok();
        var receipt = (await _cluster.Api.PostAsync($"{queue}/dequeue")).Ok()["messages"][0].GetProperty("receipt").GetString();
        (await _cluster.Api.PostAsync($"{queue}/nack", $$"""{"receipts":["{{receipt}}"]}""")).Ok();

        await _time.UntilAsync(async () => (await UnreadableAsync()).SetEquals(records.Keys));
        await _time.UntilAsync(
            async () => (await _cluster.Api.GetAsync(Routes.Alerts)).Ok().Text.Contains("\"rule\":\"dead_letters\""));
        Assert.All(records, record => Assert.Equal(
            record.Value,
            _cluster.Cluster.Peek(state => Encoding.UTF8.GetString(state.GatewayRecords.Get(record.Key)!.Value.Span))));

        await PutAsync("rule/later", "");
        await _time.UntilAsync(async () => !(await UnreadableAsync()).Contains("rule/later"));
    }

    [Fact]
    public async Task CorruptIncidentFile_IsKeptAndShown_UntilItIsDeleted()
    {
        const string Corrupt = """[{"incident":""";
        var directory = _cluster.Service<ClusterOptions>().DataDirectory;
        await Incidents.IncidentTests.StopIncidentWritersAsync(_cluster);
        await File.WriteAllTextAsync(Path.Combine(directory, "incidents.json"), Corrupt);

        await _cluster.RestartAsync();

        await _time.UntilAsync(async () => (await UnreadableAsync()).Count > 0);
        var kept = Path.Combine(directory, Assert.Single(await UnreadableAsync()));
        Assert.Equal(Corrupt, await File.ReadAllTextAsync(kept));

        File.Delete(kept);
        await _time.UntilAsync(async () => (await UnreadableAsync()).Count == 0);
    }

    private static async Task<List<HealthProblem>> ProblemsAsync(ClusterFixture gateway, string kind)
    {
        var json = (await gateway.Api.GetAsync(Routes.Problems)).Ok().Text;
        return [.. JsonSerializer.Deserialize<ProblemsView>(json, ContractJson.Options)!.Items.Where(
            problem => problem.Kind == kind)];
    }

    private async Task<HashSet<string>> UnreadableAsync() =>
        [.. (await ProblemsAsync(_cluster, ProblemKinds.RecordUnreadable)).Select(problem => problem.Subject!)];

    private async Task PutAsync(string name, string json) =>
        await _cluster.Cluster.ExecuteAsync(
            new GatewayRecordPut(name, Encoding.UTF8.GetBytes(json), -1), WriteOptions.None, default);

    private sealed class FakeArea : IRuleArea
    {
        public AreaFacts Read(DateTimeOffset now) => throw new FormatException("Injected.");
    }

    private sealed class FakeLoop : BackgroundService
    {
        private int _runs;

        public int Runs => Volatile.Read(ref _runs);

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Interlocked.Increment(ref _runs);
            throw new FormatException("Injected.");
        }
    }
}
