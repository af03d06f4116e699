using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Rounds;
using Quorate.Server.Platform.Hosting;
using static Quorate.Gateway.Tests.Archive.HistoryTests;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>Alerts, acknowledgements and silences while the cluster has no quorum.</summary>
[Trait("Category", "Slow")]
public sealed class OutageTests : IDisposable
{
    private const long Hour = 3_600_000;

    private readonly Receiver _receiver = new();
    private readonly GatewayTime _time = new();

    public void Dispose() => _receiver.Dispose();

    [LinuxTheory(Needs.Tls13)]
    [InlineData("n1 n2", "admin", "--Auth:Mode=Tokens")]
    [InlineData("m3 m4", "anonymous", "--Deployment:Mode=P2P --Consensus:Algorithm=Byzantine")]
    public async Task AcknowledgeAndSilence_ApplyWithoutAQuorum_AndAreReplicatedAfterwards(string nodes, string caller, string settings)
    {
        await using var cluster = await ClusterFixture.StartAsync(
            _time.Register, [.. settings.Split(' '), "--FaultInjection:Enabled=true", "--Archive:IntervalMs=200"]);
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = cluster.Token is { } token ? new QuorateClient(http, token) : new QuorateClient(http);
        (await cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.NoQuorum), """{"forMs":1000}""")).Ok();
        var ended = await client.SilenceAsync(new(ProblemKinds.DiskSlow, Hour));
        await _time.UntilAsync(
            () => cluster.Service<AlertLedger>().ReadSilences().GetValueOrDefault(ended.Id) is { Unreplicated: false });

        cluster.UseProductionTimeout();
        await Task.WhenAll(nodes.Split(' ').Select(node => client.ActOnNodeAsync(node, FaultActions.Stop)));
        await _time.UntilAsync(async () => !cluster.Cluster.HasLeader && await FindAsync() is { State: AlertStates.Firing });
        var acknowledged = await client.AcknowledgeAlertAsync((await FindAsync())!.Id);
        var silence = await client.SilenceAsync(new(ProblemKinds.NoQuorum, Hour), "planned work");
        await client.DeleteSilenceAsync(ended.Id);

        var listed = (await FindAsync())!;
        Assert.Equal((caller, true), (acknowledged.AcknowledgedBy, acknowledged.Unreplicated));
        Assert.Equal((caller, silence.Until, true), (listed.AcknowledgedBy, listed.SilencedUntil, listed.Unreplicated));
        Assert.Equal(silence with { Unreplicated = true }, Assert.Single((await client.ListSilencesAsync()).Items));
        (await cluster.Api.PostAsync(Routes.Silences, """{"rule":"node_away","forMs":60000}""", (Headers.Fencing, "lock:1")))
            .Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.NoQuorum);

        cluster.UseLongTimeout();
        await Task.WhenAll(nodes.Split(' ').Select(node => client.ActOnNodeAsync(node, FaultActions.Start)));

        await Eventually.HoldsAsync(() => cluster.Service<PendingAlertChanges>() is { Silences.IsEmpty: true, Acknowledgements.IsEmpty: true });
        Assert.Equal(silence with { Unreplicated = false }, Assert.Single(AlertLedger.Silences.Read(cluster.Cluster)).Value.Value);
        await _time.UntilAsync(AwaitAsync(cluster, Routes.AlertHistory, $"\"acknowledgedBy\":\"{caller}\""));
        if (cluster.Token is not null)
        {
            await AwaitAsync(cluster, Routes.Audit, "planned work");
            await AwaitAsync(cluster, Routes.Audit, "acknowledgeAlert");
        }

        async Task<AlertView?> FindAsync() => (await client.ListAlertsAsync()).Items.FirstOrDefault(alert => alert.Rule == ProblemKinds.NoQuorum);
    }

    [Fact]
    public async Task Gateway_ThatStartsWithoutAQuorum_ReportsIt_WithItsRulesAndSilences()
    {
        await using var nodes = await ClusterFixture.StartAsync(TestTiming.ProductionElections);
        await nodes.Service<AlertRound>().StopAsync(default);
        await using var gateway = await ClusterFixture.JoinAsync(
            nodes, _time.Register, $"--Alerts:Channels=hook webhook {_receiver.Address}hook");
        (await gateway.Api.PostAsync(Routes.Silences, """{"rule":"node_away","forMs":3600000,"subject":"n1"}""")).Ok();
        (await gateway.Api.PutAsync(Routes.AlertRule(ProblemKinds.NodeAway), """{"forMs":1000}""")).Ok();
        (await gateway.Api.PutAsync(Routes.AlertRule("loading"), """{"severity":"warning","advice":"Wait.","expression":"quorate_state_loading > 0"}""")).Ok();
        (await gateway.Api.PutAsync(Routes.AlertRule(ProblemKinds.NoQuorum), """{"forMs":3000,"advice":"Call us."}""")).Ok();
        (await gateway.Api.PostAsync(Routes.Silences, """{"rule":"node_away","forMs":3600000,"subject":"n2"}""")).Ok();
        await _time.UntilAsync(() => Cached("rules").Contains("Call us.") && Cached("silences").Contains("\"n2\""));
        await gateway.Service<AlertRound>().StopAsync(default);
        var stopped = nodes.Nodes.Take(2).ToList();
        stopped.ForEach(node => node.Stop());
        await Eventually.HoldsAsync(() => !gateway.Cluster.HasLeader);
        Assert.True((await gateway.Api.PostAsync(Routes.Silences, """{"rule":"disk_slow","forMs":3600000}""")).Ok()["unreplicated"].GetBoolean());

        // The fixture's restart ends only when there is a leader.
        var restart = gateway.RestartAsync();
        await _time.UntilAsync(
            () => Sent().Exists(alert => alert.Rule == ProblemKinds.NoQuorum) && Sent().Exists(alert => alert.Rule == "loading"));
        stopped.ForEach(node => node.Start());
        await restart;

        Assert.Equal("Call us.", Sent().First(alert => alert.Rule == ProblemKinds.NoQuorum).Problem.Advice);
        Assert.DoesNotContain(Sent(), alert => alert is { Rule: ProblemKinds.NodeAway, Problem.Subject: "n1" or "n2" });
        await _time.UntilAsync(
            () => AlertLedger.Silences.Read(nodes.Cluster).Values.Any(silence => silence.Value.Rule == ProblemKinds.DiskSlow));

        string Cached(string name) =>
            Path.Combine(gateway.Service<ClusterOptions>().DataDirectory, "alert-state", $"{name}.json") is var file && File.Exists(file)
                ? SharedFile.ReadAllText(file)
                : "";
    }

    private List<AlertView> Sent() => _receiver.Bodies("/hook").ConvertAll(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!);
}
