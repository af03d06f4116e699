using Quorate.Gateway.Operations.Alerts;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>For tests that play a fixed sequence of faults through a <see cref="RoundHarness"/>.</summary>
public abstract class RoundTestBase : IAsyncLifetime
{
    private protected StagedFaults Faults { get; } = new();

    private protected RoundHarness Round { get; } = new();

    private protected virtual string[] Settings => [];

    public Task InitializeAsync() => Round.StartAsync(() => Faults.Areas, Settings);

    public async Task DisposeAsync() => await Round.DisposeAsync();

    private protected Fault Begin(string rule, string? subject)
    {
        Faults.All.Add(new(rule, subject, Round.Now) { Value = 1 });
        return Faults.All[^1];
    }

    private protected async Task PutRuleAsync(string rule, string body) =>
        (await Round.Cluster.Api.PutAsync(Routes.AlertRule(rule), body)).Ok();

    /// <summary>As the endpoint does. Without a quorum, the acknowledgement stays at the gateway.</summary>
    private protected async Task AcknowledgeAsync()
    {
        var incident = Round.Store.All[0].Incident;
        foreach (var alert in incident.Firing())
        {
            Round.Service<PendingAlertChanges>().Acknowledge(alert, "ann");
        }

        Round.Store.Merge(incident with { Acknowledgements = [new(Round.Now, "ann", null)] });
        await Round.Service<AlertLedger>().SynchronizeAsync(default);
        await Round.RunAsync(5);
    }
}
