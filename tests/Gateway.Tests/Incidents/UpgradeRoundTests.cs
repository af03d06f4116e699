using Quorate.Gateway.Operations.Alerts;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Incidents;

public sealed class UpgradeRoundTests : RoundTestBase
{
    [Theory]
    [InlineData(JobsFailed, true)]
    [InlineData(JobsFailed, false)]
    [InlineData(NodeAway, true)]
    public async Task OpenAlert_KeepsItsIdentityAndAcknowledgement_AndIsNotSentAgain(string rule, bool isAcknowledged)
    {
        var fault = Begin(rule, rule == NodeAway ? StagedFaults.Nodes[0] : $"{StagedFaults.Systems[0]}/bull:mail");
        await Round.RunAsync(180);
        if (isAcknowledged)
        {
            await AcknowledgeAsync();
        }

        var before = Open();
        var sent = Sent();

        Assert.NotEqual(0, await Round.UpgradeAsync());
        await Round.RunAsync(180);

        Assert.Contains(before, alert => alert.Kind == rule && (alert.AcknowledgedBy is not null) == isAcknowledged);
        Assert.Equal(before, Open());
        Assert.Equal(sent, Sent());

        fault.To = Round.Now;
        await Round.RunAsync(180);
        Assert.Equal(AlertStates.Resolved, Round.Posted[^1].State);
    }

    private (int Webhook, int Chat, int Pager) Sent() => (Round.Posted.Count, Round.Chat.Count, Round.Paged.Count);

    private List<(string Id, string Kind, string? AcknowledgedBy, DateTimeOffset Since)> Open() =>
    [
        .. from stored in AlertLedger.Alerts.Read(Round.Cluster.Cluster).Values
           let alert = stored.Value.View
           orderby alert.Id
           select (alert.Id, alert.Problem.Kind, alert.AcknowledgedBy, alert.Problem.Since),
    ];
}
