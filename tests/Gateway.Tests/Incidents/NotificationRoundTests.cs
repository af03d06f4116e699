using System.Text.Json;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>What each kind of channel receives when a problem returns, gets worse, or ends only in part.</summary>
public sealed class NotificationRoundTests : IAsyncLifetime
{
    private const int Quiet = 320;

    private readonly StagedFaults _faults = new();
    private readonly RoundHarness _round = new();

    public Task InitializeAsync() => _round.StartAsync(() => _faults.Areas);

    public async Task DisposeAsync() => await _round.DisposeAsync();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task FlappingProblem_IsOneIncident_WithFourMessagesForPeople_AndEveryTransitionForWebhooks()
    {
        for (var episode = 1; episode <= 6; episode++)
        {
            var fault = Begin(JobsFailed, "cache/bull:mail");
            await _round.RunAsync(20);
            fault.To = _round.Now;
            await _round.RunAsync(20);
            _round.Restart();
        }

        Assert.Contains("may come and go", _round.Chat[^1]);
        await _round.RunAsync(Quiet);

        var incident = Assert.Single(_round.Incidents);
        Assert.Equal((6, 6), (incident.Incident.EpisodeCount, incident.Episodes.Count));
        Assert.Equal(["warning", "resolved", "warning", "resolved"], Labels());
        Assert.Contains("6 episodes", _round.Chat[^1]);
        Assert.Equal(["trigger", "resolve", "trigger", "resolve"], _round.Paged.Select(each => each.Action));
        Assert.Equal(12, _round.Posted.DistinctBy(alert => (alert.Id, alert.State)).Count());
        Assert.Equal(20, incident.Deliveries.Count);

        // The archive lists only the version at the last end.
        var stored = _round.Store.All[0].Incident;
        var rows = IncidentArchive.RowsOf(stored, "eu", stored.End()!.Value).Where(row => row.Body != "{}");
        Assert.Equal(incident.Episodes.TakeLast(2).Select(each => each.End!.Value.ToUnixTimeMilliseconds()),
            rows.Select(row => row.At).Order());

        Begin(JobsFailed, "cache/bull:mail");
        await _round.RunAsync(5);
        Assert.Equal(2, _round.Incidents.Count);
    }

    [Fact]
    public async Task Problem_ThatReturnsWhileTheWebhookIsDown_KeepsItsAlertId_AndCountsItsEpisodes()
    {
        _round.Refuses = true;
        for (var episode = 1; episode <= 3; episode++)
        {
            var fault = Begin(DeadLetters, "mail");
            await _round.RunAsync(10);
            fault.To = _round.Now;
            await _round.RunAsync(10);
        }

        _round.Refuses = false;
        await _round.RunAsync(70);

        Assert.Equal(3, Assert.Single(_round.Incidents).Incident.EpisodeCount);
        Assert.Equal(AlertStates.Resolved, Assert.Single(_round.Posted).State);
    }

    [Fact]
    public async Task FlappingProblem_ThatReturnsIntoAnOutage_LeavesNoKeyOpenAtThePager()
    {
        for (var episode = 1; episode <= 3; episode++)
        {
            List<Fault> faults = episode == 3 ? [Begin(SystemAway, "cache")] : [];
            await _round.RunAsync(15);
            faults.Add(Begin(JobsFailed, "cache/bull:mail"));
            await _round.RunAsync(10);
            faults.ForEach(fault => fault.To = _round.Now);
        }

        await _round.RunAsync(20);

        Assert.Equal(["resolve", "resolve"], _round.Paged.GroupBy(each => each.Key).Select(key => key.Last().Action));
    }

    [Fact]
    public async Task WorseProblem_OfAnAcknowledgedAndSilencedIncident_PagesAgain_AndNeedsANewAcknowledgement()
    {
        await PutRuleAsync(QueueUnattended, """{"forMs":20000,"severity":"critical"}""");
        Fault[] faults = [Begin(DeadLetters, "mail"), Begin(QueueUnattended, "mail")];
        await _round.RunAsync(8);
        var id = Assert.Single(_round.Incidents).Incident.Id;
        Acknowledge();
        await SilenceAsync(DeadLetters, "mail", id);
        await _round.RunAsync(8);
        Assert.Equal("ann", _round.Incidents[0].Incident.AcknowledgedBy);

        await _round.RunAsync(30);

        var worse = _round.Paged[^1].Key;
        Assert.Equal([("trigger", id), ("acknowledge", id), ("trigger", worse)], Paged());
        Assert.NotEqual(id, worse);
        Assert.Equal(["warning", "critical"], Labels());
        Assert.Null(Assert.Single(_round.Incidents).Incident.AcknowledgedBy);

        Acknowledge();
        await _round.RunAsync(8);
        Array.ForEach(faults, fault => fault.To = _round.Now);
        await _round.RunAsync(20);
        Assert.Equal([("acknowledge", worse), ("acknowledge", id), ("resolve", worse), ("resolve", id)], Paged().Skip(3));
    }

    [Theory]
    [InlineData(JobsFailed, "cache/bull:mail", "cache/bull:mail", true)]
    [InlineData(JobsFailed, "cache/bull:mail", "bull:mail", true)]
    [InlineData(JobsFailed, "cache/bull:mail", "other/bull:mail", false)]
    [InlineData(ReaderStuck, "bus/billing/orders", "billing", true)]
    [InlineData(ReaderStuck, "bus/billing/orders", "orders", false)]
    public async Task Silence_NamesTheSubjectOrItsObject(string rule, string subject, string named, bool covers)
    {
        var silence = new SilenceRequest(rule, 30L * 24 * 3_600_000, named);
        var request = JsonSerializer.Serialize(silence, ContractJson.Options);
        (await _round.Cluster.Api.PostAsync(Routes.Silences, request)).Ok();

        Begin(rule, subject);
        await _round.RunAsync(rule == ReaderStuck ? 360 : 90);

        Assert.Single(_round.Incidents);
        Assert.Equal(covers, _round.Chat.Count == 0);
    }

    [Fact]
    public async Task Alert_WhoseRuleBecomesMoreSevere_IsSentAgain_AndNeedsANewAcknowledgement()
    {
        var fault = Begin(DeadLetters, "mail");
        await _round.RunAsync(8);
        var id = Assert.Single(_round.Incidents).Incident.Id;
        await AcknowledgeAndReplicateAsync();

        await PutRuleAsync(DeadLetters, """{"severity":"critical"}""");
        await _round.RunAsync(40);

        var incident = Assert.Single(_round.Incidents).Incident;
        Assert.Equal((ProblemSeverities.Critical, null), (incident.Severity, incident.AcknowledgedBy));
        Assert.Equal(["warning", "critical"], Labels());
        fault.To = _round.Now;
        await _round.RunAsync(20);
        var worse = _round.Paged[2].Key;
        Assert.Equal([("trigger", id), ("acknowledge", id), ("trigger", worse), ("resolve", worse), ("resolve", id)], Paged());
    }

    [Fact]
    public async Task LostRecords_PageAgain_AndStayInTheRecord_AlthoughTheLagHasFallen()
    {
        var fault = Begin(ReaderStuck, "bus/billing/orders");
        fault.Value = 20;
        await _round.RunAsync(400);
        await AcknowledgeAndReplicateAsync();

        fault.Value = 2;
        fault.Lost = 15;
        await _round.RunAsync(40);
        Assert.Equal(["trigger", "acknowledge", "trigger"], _round.Paged.Select(each => each.Action));
        Assert.NotEqual(_round.Paged[0].Key, _round.Paged[2].Key);

        fault.To = _round.Now;
        await _round.RunAsync(20);
        Assert.Contains("lost up to 15 records", Assert.Single(Assert.Single(_round.Incidents).Alerts).Problem.Message);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task RejectedWrites_WithANewCause_PageAgainAfterAnAcknowledgement()
    {
        var fault = Begin(SystemDegraded, "cache/writes");
        fault.Cause = SystemCauses.OutOfMemory;
        await _round.RunAsync(130);
        await AcknowledgeAndReplicateAsync();

        fault.Cause = SystemCauses.SaveFailed;
        await _round.RunAsync(40);

        Assert.Equal(["trigger", "acknowledge", "trigger"], _round.Paged.Select(each => each.Action));
        Assert.NotEqual(_round.Paged[0].Key, _round.Paged[2].Key);
    }

    [Fact]
    public async Task Incidents_ThatEndTogether_NameTheObjectOfEachDetail_AndOneThatEndsInPartSaysSo()
    {
        Fault[] faults = [Begin(DeadLetters, "mail"), Begin(DeadLetters, "print")];
        await _round.RunAsync(8);
        Array.ForEach(faults, fault => fault.To = _round.Now);
        await _round.RunAsync(15);
        Assert.Matches("(mail|print): It began at", _round.Chat[^1]);

        var first = Begin(NodeAway, "n1");
        Begin(NodeAway, "n2");
        await _round.RunAsync(15);
        first.To = _round.Now;
        await _round.RunAsync(15);
        Assert.Contains(_round.Chat, text => text.StartsWith("[partly resolved]") && text.Contains("Still firing"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task SilencedIncident_SendsNoLaterAlert_AndIsResolvedOnlyAsAWhole()
    {
        var (first, second, outage) = (Begin(NodeAway, "n1"), Begin(NodeAway, "n2"), Begin(NoQuorum, null));
        await _round.RunAsync(15);
        await SilenceAsync(NoQuorum, null, Assert.Single(_round.Incidents).Incident.Id);

        first.To = outage.To = _round.Now;
        await _round.RunAsync(40);
        Assert.Equal(["critical", "partly resolved"], Labels());
        Assert.Contains("are silenced", _round.Chat[^1]);
        Assert.DoesNotContain("One more failure", _round.Chat[^1]);
        Assert.DoesNotContain(_round.Posted, alert => alert.Rule == NoSpareVoter);

        second.To = _round.Now;
        await _round.RunAsync(40);
        Assert.Equal(["critical", "partly resolved", "resolved"], Labels());

        // The silence applies again when the incident reopens.
        Begin(NodeAway, "n2");
        await _round.RunAsync(40);
        Assert.Equal((3, 2), (_round.Chat.Count, Assert.Single(_round.Incidents).Incident.EpisodeCount));
    }

    [Fact]
    public async Task Alert_IsNotResolved_BecauseItGotWorse_AndSaysWhenOnlyItsRuleChanged()
    {
        await PutRuleAsync(QueueUnattended, """{"forMs":1000}""");
        var backlog = Begin(QueueUnattended, "mail");
        await _round.RunAsync(10);

        backlog.Value = 200_000;
        await _round.RunAsync(70);
        Assert.Equal([QueueUnattended, QueueAbandoned], _round.Posted.Select(alert => alert.Rule));

        await PutRuleAsync(QueueAbandoned, """{"expression":"queue.unattended_messages >= 900000"}""");
        await _round.RunAsync(20);
        Assert.Equal(AlertEndings.RuleChanged, _round.Posted.Last(alert => alert.Rule == QueueAbandoned).Ending!.Code);
        Assert.Contains("Its condition may still hold", _round.Chat[^1]);
    }

    private Fault Begin(string rule, string? subject)
    {
        _faults.All.Add(new(rule, subject, _round.Now) { Value = 1 });
        return _faults.All[^1];
    }

    private IEnumerable<string> Labels() => _round.Chat.Select(text => text[1..text.IndexOf(']')]);

    private IEnumerable<(string, string)> Paged() => _round.Paged.Select(each => (each.Action, each.Key));

    private async Task PutRuleAsync(string rule, string body) =>
        (await _round.Cluster.Api.PutAsync(Routes.AlertRule(rule), body)).Ok();

    /// <summary>As the endpoint does, which reads the store of the gateway's own round.</summary>
    private void Acknowledge()
    {
        var incident = _round.Store.All[0].Incident;
        foreach (var alert in incident.Firing())
        {
            _round.Service<PendingAlertChanges>().Acknowledge(alert, "ann");
        }

        _round.Store.Merge(incident with { Acknowledgements = [new(_round.Now, "ann", null)] });
    }

    private async Task AcknowledgeAndReplicateAsync()
    {
        Acknowledge();
        await _round.Service<AlertLedger>().SynchronizeAsync(default);
        await _round.RunAsync(8);
    }

    private async Task SilenceAsync(string rule, string? subject, string incident)
    {
        _round.Cluster.Service<IncidentStore>().Merge(_round.Store.Find(incident)!.Incident);
        var request = new SilenceRequest(rule, 30L * 24 * 3_600_000, subject) { IncidentId = incident };
        (await _round.Cluster.Api.PostAsync(Routes.Silences, JsonSerializer.Serialize(request, ContractJson.Options))).Ok();
    }
}
