using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>Injected faults in four real members raise the alerts of Byzantine mode, and repairs resolve them.</summary>
[Trait("Category", "Slow")]
public sealed class ConsortiumAlertTests : IAsyncLifetime, IDisposable
{
    private static readonly string[] Facets = [SystemFacets.Members, SystemFacets.Leaders, SystemFacets.Lag];

    private readonly HttpClient _http = new();
    private readonly GatewayTime _time = new();
    private ClusterFixture _cluster = null!;

    private QuorateClient Client => new(_http);

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync(
            _time.Register, "--Deployment:Mode=P2P", "--Consensus:Algorithm=Byzantine", "--FaultInjection:Enabled=true");
        _http.BaseAddress = _cluster.Address;
        await AwaitSeverityAsync(RowSeverities.Healthy, Facets);
    }

    public Task DisposeAsync() => _cluster.DisposeAsync();

    public void Dispose() => _http.Dispose();

    [LinuxFact(Needs.Tls13)]
    public async Task StoppedAndSilentMembers_UseUpTheToleranceAndHaltConsensus()
    {
        string[] delayed =
            [ProblemKinds.MemberMissingVotes, ProblemKinds.NoSpareVoter, ProblemKinds.NodeAway, ProblemKinds.NoQuorum];
        foreach (var rule in delayed)
        {
            await Client.UpdateAlertRuleAsync(rule, new(ForMs: 500));
        }

        await Client.MisbehaveAsync("m3", Misbehaviors.Silent);
        await AwaitAlertsAsync("member_missing_votes m3", "no_spare_voter");
        await AwaitSeverityAsync(RowSeverities.Warning, Facets);
        await AwaitSeriesAsync("""quorate_member_voting\{[^}]*"m3"[^}]*\} 0""");

        _cluster.UseProductionTimeout();
        await Client.ActOnNodeAsync("m4", FaultActions.Stop);
        await AwaitAlertsAsync("node_away m4", "no_quorum");
        await AwaitSeverityAsync(RowSeverities.Critical, SystemFacets.Leaders);
        await Eventually.HoldsAsync(async () =>
            (await Client.GetOverviewAsync()).Problems is [{ Items: [{ Kind: ProblemKinds.NoQuorum }], Nodes: ["m3", "m4"] }, ..]);

        await Client.ActOnNodeAsync("m3", FaultActions.Heal);
        await Client.ActOnNodeAsync("m4", FaultActions.Start);
        await AwaitRecoveryAsync();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task DoubleSigning_FiresUntilTheMemberIsRemoved()
    {
        await Client.MisbehaveAsync("m4", Misbehaviors.Equivocate);
        await WriteUntilAsync(view => view.Evidence.Count > 0);
        await AwaitAlertsAsync("double_signing m4");
        await AwaitSeverityAsync(RowSeverities.Critical, SystemFacets.Members, SystemFacets.Lag);
        await AwaitSeriesAsync("""quorate_member_double_signed\{[^}]*"m4"[^}]*\} 1""");

        var motion = await Client.ProposeMotionAsync(new(Remove: "m4"));
        await Client.VoteOnMotionAsync(motion.Id, new(Member: "m2"));
        await Client.VoteOnMotionAsync(motion.Id, new(Member: "m3"));
        await AwaitRecoveryAsync();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Divergence_NamesTheMemberAndTheEntry_UntilTheMemberRestarts()
    {
        await Client.MisbehaveAsync("m2", Misbehaviors.Diverge);
        await WriteUntilAsync(view => view.Divergences.Count > 0);
        await AwaitAlertsAsync("state_diverged m2");
        await AwaitSeverityAsync(RowSeverities.Critical, SystemFacets.Members, SystemFacets.Lag);

        var entry = (await Client.GetConsortiumAsync()).Divergences.Min(divergence => divergence.Entry);
        Assert.True(entry > 0);
        await Eventually.HoldsAsync(async () =>
            (await Client.GetProblemsAsync()).Items.Any(problem => problem.Kind == ProblemKinds.StateDiverged && problem.Value == entry));

        await Client.ActOnNodeAsync("m2", FaultActions.Heal);
        await AwaitRecoveryAsync();
    }

    private Task WriteUntilAsync(Func<ConsortiumView, bool> condition) => Eventually.HoldsAsync(async () =>
    {
        await Client.PutKeyAsync("k", JsonElement.Parse("1"));
        return condition(await Client.GetConsortiumAsync());
    });

    private Task AwaitAlertsAsync(params string[] expected) => AwaitFiringAsync(firing => expected.All(firing.Contains));

    private async Task AwaitRecoveryAsync()
    {
        await AwaitFiringAsync(firing => firing.Count == 0);
        await AwaitSeverityAsync(RowSeverities.Healthy, Facets);
    }

    private async Task AwaitFiringAsync(Func<List<string>, bool> condition)
    {
        var watch = Stopwatch.StartNew();
        while (await FiringAsync() is var firing && !condition(firing))
        {
            if (watch.Elapsed > Eventually.Deadline)
            {
                Assert.Fail($"Firing: {string.Join(", ", firing)}. {await _http.GetStringAsync(Routes.Consortium)}");
            }

            _time.AdvanceRound();
            await Task.Delay(100);
        }
    }

    private async Task<List<string>> FiringAsync() =>
    [
        .. from alert in (await Client.ListAlertsAsync()).Items
           where alert.State == AlertStates.Firing
           select $"{alert.Rule} {alert.Problem.Subject}".TrimEnd(),
    ];

    private async Task AwaitSeverityAsync(string severity, params string[] facets)
    {
        foreach (var facet in facets)
        {
            await Eventually.HoldsAsync(async () => (await Client.GetFacetSummaryAsync(facet)).Severity == severity);
        }
    }

    private Task AwaitSeriesAsync(string pattern) =>
        Eventually.HoldsAsync(async () => Regex.IsMatch(await _http.GetStringAsync(Routes.Metrics), pattern));
}
