using Quorate.Gateway.Operations.Alerts;
using static Quorate.Contracts.ProblemKinds;
using static Quorate.Contracts.SystemCauses;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>Each cause and each higher severity of an alert is sent once.</summary>
[Trait("Category", "Slow")]
public sealed class EscalationTests : RoundTestBase
{
    /// <summary>Without a quorum, gateways claim their messages in the archive.</summary>
    private protected override string[] Settings => ["--Archive:Enabled=true"];

    [Fact]
    public async Task AlternatingCauses_AreSentOnceEach_AndKeepTheAcknowledgement_AlsoAtAnotherGateway()
    {
        await PutRuleAsync(SystemDegraded, """{"forMs":0}""");
        var fault = await BeginWritesAsync(OutOfMemory);
        await ChangeAsync(fault, Busy);
        await AcknowledgeAsync();

        await ChangeAsync(fault, OutOfMemory, Busy);
        Round.Join();
        Round.Leave();
        await ChangeAsync(fault, OutOfMemory, Busy);

        Assert.Equal([OutOfMemory, Busy], SentCauses());
        Assert.Equal(2, Round.Chat.Count);
        Assert.Equal(["trigger", "trigger", "acknowledge", "acknowledge"], Round.Paged.Select(each => each.Action));
        Assert.Equal("ann", Assert.Single(Round.Incidents).Incident.AcknowledgedBy);
    }

    [Fact]
    public async Task AlternatingSeverities_AreSentOnceEach_AndKeepTheAcknowledgement()
    {
        Begin(DeadLetters, "mail");
        await Round.RunAsync(5);
        await ChangeSeverityAsync(ProblemSeverities.Critical);
        await AcknowledgeAsync();

        await ChangeSeverityAsync(ProblemSeverities.Warning);
        await ChangeSeverityAsync(ProblemSeverities.Critical);

        Assert.Equal(["warning", "critical"], Round.Posted.Select(alert => alert.Problem.Severity));
        Assert.Equal("ann", Assert.Single(Round.Incidents).Incident.AcknowledgedBy);

        async Task ChangeSeverityAsync(string severity)
        {
            await PutRuleAsync(DeadLetters, $$"""{"severity":"{{severity}}"}""");
            await Round.RunAsync(5);
        }
    }

    [Fact]
    public async Task Cause_ThatAChannelMissed_IsSentWhenItReturns()
    {
        await PutRuleAsync(SystemDegraded, """{"forMs":0}""");
        var fault = await BeginWritesAsync(OutOfMemory);

        // A chat receives at most one message in 30 seconds.
        fault.Cause = Busy;
        await Round.RunAsync(5);
        await ChangeAsync(fault, OutOfMemory);
        Assert.Single(Round.Chat);

        await ChangeAsync(fault, Busy);
        Assert.Equal(2, Round.Chat.Count);
        Assert.Contains(Busy, Round.Chat[1]);
    }

    [Fact]
    public async Task Alert_ThatBeginsWithoutAQuorum_SendsEachCause_AndNeedsANewAcknowledgement()
    {
        await PutRuleAsync(SystemDegraded, """{"forMs":0}""");
        await Round.StopQuorumAsync();
        var fault = await BeginWritesAsync(OutOfMemory);
        await AcknowledgeAsync();

        await ChangeAsync(fault, Busy, OutOfMemory, SaveFailed);

        Assert.Equal([OutOfMemory, Busy, SaveFailed], SentCauses());
        Assert.Equal(["trigger", "acknowledge", "trigger", "trigger"], Round.Paged.Select(each => each.Action));
        Assert.Null(Assert.Single(Round.Incidents).Incident.AcknowledgedBy);
    }

    [Fact]
    public async Task Problem_ThatAnEarlierIncidentHad_IsAnnouncedOnce_ByTwoGatewaysWithoutAQuorum()
    {
        Round.Join();
        var earlier = Begin(DeadLetters, "mail");
        await Round.RunAsync(10);
        earlier.To = Round.Now;
        await Round.RunAsync(50);
        Round.Now += TimeSpan.FromMinutes(10);
        await Round.StopQuorumAsync();

        Begin(DeadLetters, "mail");
        await Round.RunAsync(10);

        Assert.Equal(["trigger", "resolve", "trigger"], Round.Paged.Select(each => each.Action));
        Assert.Equal(3, Round.Chat.Count);
    }

    [Fact]
    public async Task NewCause_IsSent_WhenTheOwnerIsLostWithTheQuorum()
    {
        await PutRuleAsync(SystemDegraded, """{"forMs":0}""");
        var fault = await BeginWritesAsync(OutOfMemory);
        Round.Join();
        Round.Leave();
        await Round.StopQuorumAsync();

        await ChangeAsync(fault, Busy, OutOfMemory);

        Assert.Equal([OutOfMemory, Busy], SentCauses());
    }

    [Fact]
    public async Task Alert_ThatARestartedGatewayFindsAgain_IsARepetition_OnlyWithACauseThatWasSent()
    {
        await PutRuleAsync(SystemDegraded, """{"forMs":0}""");
        await BeginWritesAsync(OutOfMemory);
        await Round.StopQuorumAsync();
        var ledger = Round.Service<AlertLedger>();
        var (name, stored) = Assert.Single(ledger.Read());
        var view = stored.Value.View;

        foreach (var cause in (string[])[OutOfMemory, Busy])
        {
            var found = new AlertRecord(view with { Problem = view.Problem with { Cause = cause } }, "restarted", []);
            await ledger.SaveAsync(name, found, revision: 0, default);
            Assert.Equal(cause == OutOfMemory, ledger.Repeated().Contains(name));
        }
    }

    private async Task<Fault> BeginWritesAsync(string cause)
    {
        var fault = Begin(SystemDegraded, "cache/writes");
        fault.Cause = cause;
        await Round.RunAsync(5);
        await Round.Service<AlertLedger>().SynchronizeAsync(default);
        return fault;
    }

    /// <summary>Each cause lasts longer than the interval between two chat messages.</summary>
    private async Task ChangeAsync(Fault fault, params string[] causes)
    {
        foreach (var cause in causes)
        {
            fault.Cause = cause;
            await Round.RunAsync(35);
        }
    }

    private IEnumerable<string?> SentCauses() => Round.Posted.Select(alert => alert.Problem.Cause);
}
