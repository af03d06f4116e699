using Quorate.Gateway.Operations.Evaluation;

namespace Quorate.Gateway.Tests.Health;

public sealed class ProblemTargetTests
{
    [Theory]
    [InlineData(ProblemKinds.NoQuorum, null, "leaders quorate/log quorate_node_up")]
    [InlineData(ProblemKinds.QuotaFull, null, "members  quorate_state_bytes")]
    [InlineData(ProblemKinds.DeadLetters, "a/b", """queues quorate/a/b quorate_queue_messages{queue="a/b"}""")]
    [InlineData(ProblemKinds.FollowerAway, "r1", """lag quorate/r1/documents quorate_follower_lag_seconds{follower="r1"}""")]
    [InlineData(ProblemKinds.SystemAway, "bus", """  quorate_system_up{system="bus"}""")]
    [InlineData(ProblemKinds.SystemDegraded, "cache/writes", "leaders  ")]
    [InlineData(ProblemKinds.SystemDegraded, "cache/evictions", "members  ")]
    [InlineData(ProblemKinds.ReaderStuck, "bus/a/b/c%2Fd",
        """lag bus/a/b/c%2Fd quorate_system_lag{reader="a/b",source="c/d",system="bus"}""")]
    [InlineData(
        ProblemKinds.JobsPaused, "shop/a/b", """queues shop/a/b quorate_system_jobs{source="a/b",state="ready",system="shop"}""")]
    [InlineData(ProblemKinds.Custom, "test", "  ")]
    [InlineData("of_a_later_version", "x", "  ")]
    public void StoredSubject_GivesTheListTheRowAndTheChart(string kind, string? subject, string expected)
    {
        var target = ProblemTarget.OfSubject(kind, subject);

        Assert.Equal(expected, $"{target.Facet} {target.Row} {target.Chart}");
    }

    [Theory]
    [InlineData("orders")]
    [InlineData("a/b c/%2F")]
    [InlineData("/")]
    [InlineData("writes")]
    public void TargetOfAFinding_IsRestoredFromItsSubject(string name)
    {
        var reader = new SystemLag(name, "group", SystemStates.Ok, name, "records", 1, []) { System = "bus" };
        var queue = new SystemQueue(name, "bullmq", SystemStates.Ok, 1, null) { System = "shop" };
        ProblemTarget[] targets =
        [
            ProblemTarget.Of(reader).For(ProblemKinds.ReaderStuck),
            ProblemTarget.Of(queue).For(ProblemKinds.JobsFailed),
            ProblemTarget.Named(name).For(ProblemKinds.LockAwaited),
            ProblemTarget.OfSystem("cache", ProblemTarget.Writes).For(ProblemKinds.SystemDegraded),
        ];

        Assert.Equal(targets, targets.Select(target => ProblemTarget.OfSubject(target.Kind!, target.Subject)));
        Assert.Equal([reader.Id, queue.Id], targets[..2].Select(target => target.Row));
    }

    [Fact]
    public void CertificateThatEveryRegionOfAProcessDetects_CountsOnce()
    {
        var problem = Problem(ProblemKinds.CertificateEnding, "tls.crt");

        Assert.Single(FacetState.MergeProblems([problem with { Region = "eu" }, problem with { Region = "us" }]));
    }

    private static HealthProblem Problem(string kind, string subject) =>
        new HealthProblem(kind, ProblemSeverities.Warning, subject, default, 1, null, "", "").Completed();
}
