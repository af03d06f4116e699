using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>The titles, repairs and endings of incidents, as their faults come and go.</summary>
[Trait("Category", "Slow")]
public sealed class IncidentOutcomeTests : RoundTestBase
{
    /// <summary>Only authenticated requests are audited.</summary>
    private protected override string[] Settings => ["--Auth:Mode=Tokens"];

    private ProblemGroupView Group => Assert.Single(Round.Incidents).Incident.Group;

    [Fact]
    public async Task NodesThatFailInTurn_AreNamedOnlyWhileTheyAreDown()
    {
        foreach (var node in StagedFaults.Nodes)
        {
            var fault = Begin(NodeAway, node);
            await Round.RunAsync(10);
            Assert.Equal([node], Group.Nodes);
            Assert.EndsWith($"Cause: {node} is down.", Group.Message);
            fault.To = Round.Now;
            await Round.RunAsync(10);
        }

        Assert.EndsWith("Cause: n1, n2 and n3 were down in turn.", Group.Message);
        Assert.Equal(1, Round.Incidents[0].Incident.MostAtOnce);
    }

    [Theory]
    [InlineData(NodeAway, "n2", "n2 is back.")]
    [InlineData(DeadLetters, "mail", "The queue then had 0 ready messages and 0 dead letters.")]
    public async Task Ending_SaysWhatIsKnown_AndChatDoesNotNameTheCluster(string kind, string subject, string ending)
    {
        var fault = Begin(kind, subject);
        await Round.RunAsync(20);

        fault.To = Round.Now;
        await Round.RunAsync(20);

        Assert.Contains(ending, Round.Incidents[0].Alerts.Select(alert => alert.Ending!.Message));
        Assert.Contains("It began at", Round.Chat[^1]);
        Assert.DoesNotContain("quorate:", Round.Chat[^1]);
        Assert.DoesNotContain(AlertEndings.Plain.Message, Round.Chat[^1]);
    }

    [Fact]
    public async Task Quorum_ThatIsLostTwice_SaysHowManyNodesWereDownTogether()
    {
        foreach (var other in (string[])["n1", "n3"])
        {
            Begin(NodeAway, "n2");
            Begin(NodeAway, other);
            await Round.RunAsync(10);
            Faults.All.Clear();
            await Round.RunAsync(10);
        }

        Assert.EndsWith("its quorum: n1, n2 and n3 were down in turn, up to 2 at a time.", Group.Message);
    }

    [Fact]
    public async Task Title_FollowsTheQuorum_AndTheNodesThatReturnWithoutOne()
    {
        var nodes = Array.ConvertAll(StagedFaults.Nodes, node => Begin(NodeAway, node));
        await Round.RunAsync(10);
        nodes[0].To = Round.Now;
        await Round.RunAsync(10);
        Assert.EndsWith("has lost its quorum: n2 and n3 are down.", Group.Message);

        nodes[1].To = Round.Now;
        await Round.RunAsync(10);
        Assert.Equal(NoSpareVoter, Group.Items[0].Kind);
        Assert.EndsWith("Cause: n3 is down.", Group.Message);

        nodes[2].To = Round.Now;
        await Round.RunAsync(10);
        Assert.EndsWith("had lost its quorum: n1, n2 and n3 were down.", Group.Message);

        Begin(NodeAway, "n1");
        var second = Begin(NodeAway, "n2");
        await Round.RunAsync(10);
        await Round.StopQuorumAsync();
        second.To = Round.Now;
        await Round.RunAsync(10);
        Assert.Equal(["n1"], Group.Nodes);
    }

    [Fact]
    public async Task Title_OfAnOutageThatHasEnded_CountsOnlyTheEffectsThatRemain()
    {
        await PutRuleAsync(ReaderStuck, """{"forMs":0}""");
        var outage = Begin(SystemAway, "bus");
        await Round.RunAsync(12);
        var recovering = Begin(ReaderStuck, "bus/audit/orders");
        Begin(ReaderStuck, "bus/billing/orders");
        await Round.RunAsync(3);

        outage.To = Round.Now;
        recovering.To = Round.Now;
        await Round.RunAsync(10);

        Assert.Equal((1, "bus/billing/orders", 2), (Group.Count, Group.Items[0].Subject, Group.RelatedCount));
        Assert.EndsWith("'billing' in bus has stopped and is 1 record behind 'orders'.", Group.Message);
    }

    [Theory]
    [InlineData(0, "billing", AlertEndings.Skipped)]
    [InlineData(1, "billing", AlertEndings.Skipped)]
    [InlineData(1, "billing2", AlertEndings.Cleared)]
    public async Task Group_WhoseEntriesAnOperatorAcknowledged_EndsAsSkipped_AtAnyGateway(
        int gateway, string group, string ending)
    {
        await PutRuleAsync(ReaderStuck, """{"forMs":0}""");
        Round.Join();
        var fault = Begin(ReaderStuck, "cache/billing/orders");
        await Round.RunAsync(5);

        Apply(gateway, SystemActions.AckEntries, "orders", group);
        fault.Value = 0;
        await Round.RunAsync(10);

        Assert.Equal(ending, Round.Posted[^1].Ending!.Code);
    }

    [Fact]
    public async Task Alert_WhoseRuleChangedWhileItsGatewayWasDown_DoesNotEndAsCleared()
    {
        Begin(DeadLetters, "mail");
        await Round.RunAsync(5);

        await PutRuleAsync(DeadLetters, """{"expression":"queue.dead_letters > 100"}""");
        Round.Restart();
        await Round.RunAsync(10);

        Assert.Equal(AlertEndings.RuleChanged, Round.Posted[^1].Ending!.Code);
    }

    [Fact]
    public async Task DeletedKey_IsARepair_OnlyWhileMemoryIsTheCause()
    {
        await PutRuleAsync(SystemDegraded, """{"forMs":0}""");
        var fault = Begin(SystemDegraded, "cache/writes");
        string[] causes = [SystemCauses.TooFewReplicas, SystemCauses.OutOfMemory, SystemCauses.SaveFailed];
        foreach (var cause in causes)
        {
            fault.Cause = cause;
            await Round.RunAsync(3);
            Apply(0, SystemActions.DeleteKey, cause, null);
            await Round.RunAsync(12);
        }

        var repair = Assert.Single(Round.Store.All[0].Incident.Alerts[0].Repairs!);
        Assert.EndsWith(SystemCauses.OutOfMemory, repair.Event.Subject);
    }

    [Fact]
    public async Task Redrive_RepairsDeadLetters_ButNotAQueueWithoutConsumers()
    {
        await IncidentTests.AddDeadLetterAsync(Round.Cluster, "mail");
        await PutRuleAsync(QueueUnattended, """{"forMs":0,"enabled":true}""");

        // The log dates the redrive by the real clock.
        Round.Now = DateTimeOffset.UtcNow.AddHours(-1);
        Begin(DeadLetters, "mail");
        Begin(QueueUnattended, "mail");
        await Round.RunAsync(3);
        (await Round.Cluster.Api.PostAsync($"{Routes.Queue("mail")}/redrive", "{}")).Ok();
        Round.Now = DateTimeOffset.UtcNow.AddHours(1);
        Faults.All.Clear();
        await Round.RunAsync(10);

        var repaired = Round.Store.All[0].Incident.Alerts.Where(alert => alert.Repairs is not null);
        Assert.Equal([DeadLetters], repaired.Select(alert => alert.View.Rule));
    }

    private void Apply(int gateway, string action, string target, string? group)
    {
        var applied = new AppliedAction(Round.Now, "ann", null, "cache", ActionInfo.Of(action), target, group, null);
        var plan = new Plan([new(target, "before", null)], () => Task.CompletedTask);
        Round.Service<SystemSet>(gateway).Applied.Note(applied, plan);
    }
}
