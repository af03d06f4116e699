using Quorate.Gateway.Operations.Health;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>Two gateways own the alerts of one event, and restart at random times.</summary>
[Trait("Category", "Slow")]
public sealed class TwoGatewayRoundTests : RoundTestBase
{
    [Theory]
    [MemberData(nameof(SeededRoundTests.Seeds), MemberType = typeof(SeededRoundTests))]
    public async Task DeadNode_IsAnnouncedAcknowledgedAndResolvedOnce(int seed)
    {
        var random = new Random(seed);
        Round.Join();
        var fault = Begin(NodeAway, "n2");
        await Round.RunAsync(6);
        await Round.SplitAlertsAsync(first: seed);
        await RestartBothAsync(random);
        await AcknowledgeAsync();
        await RestartBothAsync(random);
        Assert.Equal(2, Round.Service<HealthMonitor>(0).Current.Items.Count);
        Assert.Equal(Round.Service<HealthMonitor>(0).Current.Items, Round.Service<HealthMonitor>(1).Current.Items);

        fault.To = Round.Now;
        await RestartBothAsync(random);

        Assert.Equal(["[warning]", "[resolved]"], Round.Chat.Select(text => text.Split(' ')[0]));
        Assert.Equal(["trigger", "acknowledge", "resolve"], Round.Paged.Select(each => each.Action));
        Assert.Equal(4, Round.Posted.Count);
    }

    [Fact]
    public async Task Burst_WhoseAlertsHaveTwoOwners_IsOneMessage()
    {
        Round.Join();
        Begin(DeadLetters, "mail");
        Begin(DeadLetters, "print");
        await Round.RunAsync(1);
        await Round.SplitAlertsAsync(first: 0);
        await Round.RunAsync(40);

        Assert.Single(Round.Chat);
        Assert.Equal(2, Round.Paged.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Sender_ThatFailsBeforeItSends_IsReplaced(int first)
    {
        Round.Join();
        Begin(NodeAway, "n2");
        await Round.RunAsync(6);
        await Round.SplitAlertsAsync(first);
        Round.Leave();
        await Round.RunAsync(60);

        Assert.Single(Round.Chat);
        Assert.Equal(2, Round.Posted.Count);
    }

    [Fact]
    public async Task Alert_ThatJoinsAnAcknowledgedIncident_DoesNotRepeatTheAcknowledgement()
    {
        Begin(DeadLetters, "mail");
        await Round.RunAsync(5);
        await AcknowledgeAsync();
        Begin(QueueUnattended, "mail");
        await Round.RunAsync(75);

        Assert.Equal(["trigger", "acknowledge", "trigger"], Round.Paged.Select(each => each.Action));
    }

    [Fact]
    public async Task Outage_DoesNotBeginWithAWaitThatItProlongs()
    {
        Begin(QueueUnattended, "mail");
        await Round.RunAsync(3);
        Begin(NodeAway, "n2");
        var outage = Begin(NodeAway, "n3");
        await Round.RunAsync(70);

        var incident = Assert.Single(Round.Incidents);
        Assert.Contains(incident.Alerts, alert => alert.Rule == QueueUnattended);
        Assert.Equal(outage.From, incident.Incident.Start);
    }

    private async Task RestartBothAsync(Random random)
    {
        for (var gateway = 0; gateway < 2; gateway++)
        {
            await Round.RunAsync(random.Next(4));
            Round.Restart(gateway);
        }

        await Round.RunAsync(20);
    }
}
