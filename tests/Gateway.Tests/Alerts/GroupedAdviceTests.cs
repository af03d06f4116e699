using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>The advice in a notification about several alerts.</summary>
public sealed class GroupedAdviceTests
{
    private static readonly AlertView Cause = BuiltIn(ProblemKinds.JobsFailed);
    private static readonly AlertView Custom = Alert("mail-waiting", ProblemKinds.Custom, "mail", "Start a mail worker.");

    [Fact]
    public void CustomAlert_UnderAnotherCause_KeepsItsAdvice() =>
        Assert.Equal([Cause.Problem.Advice, "mail-waiting: Start a mail worker."], AdviceOf(Cause, Custom));

    [Fact]
    public void CustomAlert_AsTheCause_HasItsAdviceOnce()
    {
        var other = Alert("mail-waiting", ProblemKinds.Custom, "other", "Start a mail worker.");

        Assert.Equal(["Start a mail worker."], AdviceOf(Custom, other));
    }

    [Fact]
    public void BuiltInAlert_UnderAnotherCause_KeepsOnlyAdviceThatAnOperatorWrote()
    {
        var changed = Alert(ProblemKinds.JobsBehind, ProblemKinds.JobsBehind, "mail", "Call the mail team.");
        var evictions = BuiltIn(ProblemKinds.SystemDegraded, SystemCauses.Evictions);

        var advice = AdviceOf(Cause, BuiltIn(ProblemKinds.JobsGrowing), evictions, changed);

        Assert.Equal([Cause.Problem.Advice, "jobs_behind: Call the mail team."], advice);
    }

    [Fact]
    public void ManyAlerts_OfOneRule_ShareOneLine_AndDoNotDisplaceAnotherRule()
    {
        var many = Enumerable.Range(0, 30).Select(number => Alert("deep", ProblemKinds.Custom, $"q{number}", "Drain it."));

        Assert.Equal(["deep: Drain it.", "mail-waiting: Start a mail worker."], AdviceOf([Cause, .. many, Custom]).Skip(1));
    }

    [Fact]
    public void LostSpareVoter_HasTheAdviceOfAPartition_UnlessANodeIsDown()
    {
        var risk = BuiltIn(ProblemKinds.NoSpareVoter);
        var partitioned = BuiltIn(ProblemKinds.NodeAway, NodeCauses.Partitioned);

        Assert.StartsWith("The node is running.", Assert.Single(AdviceOf(risk, partitioned)));
        Assert.Equal([risk.Problem.Advice], AdviceOf(risk, partitioned, BuiltIn(ProblemKinds.NodeAway)));
    }

    [Fact]
    public void ResolvedAlerts_HaveNoAdvice() =>
        Assert.Empty(AdviceOf(Cause with { State = AlertStates.Resolved }, Custom with { State = AlertStates.Resolved }));

    private static AlertView BuiltIn(string kind, string? cause = null)
    {
        var alert = Alert(kind, kind, "mail", CauseAdvice.For(kind, ProblemKindInfo.Of(kind).Advice, cause));
        return alert with { Problem = alert.Problem with { Cause = cause } };
    }

    private static AlertView Alert(string rule, string kind, string subject, string advice)
    {
        var problem = new HealthProblem(kind, ProblemSeverities.Warning, $"{rule} {subject}", default, 1, null, "Wrong.", advice).Completed();
        return new AlertView($"{rule}-{subject}", rule, AlertStates.Firing, problem, null) { IncidentId = "1" };
    }

    /// <summary>Returns the lines of the body that list no problem. The first alert is the cause.</summary>
    private static List<string> AdviceOf(params AlertView[] alerts)
    {
        using var services = new ServiceCollection().BuildServiceProvider();
        var origin = new AlertOrigin(Options.Create(new GatewayOptions()), new ConfigurationBuilder().Build(), services);
        var group = ProblemGrouping.LedByFirst([.. alerts.Select(alert => alert.Problem)]);
        var due = alerts.Select(alert => new DueAlert(null!, alert, null, alert.State)).ToList();

        return [.. GroupedNotification.Compose(group, due, origin, quotesErrors: false).Body
            .Where(line => !line.StartsWith('•'))];
    }
}
