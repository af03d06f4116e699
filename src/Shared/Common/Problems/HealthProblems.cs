using static System.FormattableString;

namespace Quorate.Common.Problems;

/// <summary>Creates problems, and derives values from their kind, object and evidence.</summary>
internal static class HealthProblems
{
    /// <summary>The causes that only the evidence of a job queue names. They have advice and translations.</summary>
    public const string FailingJobs = "failing_jobs";

    extension(HealthProblem problem)
    {
        public ProblemKindInfo Info => ProblemKindInfo.Of(problem.Kind);

        public ProblemTarget Target => ProblemTarget.Of(problem.Kind, problem.Subject, problem.Facet, problem.Object);

        /// <summary>The series that shows the problem's history; null if there is none.</summary>
        public string? Chart => problem.FailingState is { } state ? problem.Target.ChartOfJobs(state) : problem.Target.Chart;

        /// <summary>The state of the jobs with retries left that the problem counts; null for any other problem.</summary>
        public string? FailingState => problem.Evidence.Jobs?.FailingState;

        /// <summary>Jobs with retries left begin to fail some time before they are known to be a problem.</summary>
        public DateTimeOffset BeganAt => RetryWave.IsIn(problem) && problem.Failures?.NewSince < problem.Since
            ? problem.Failures.NewSince.Value
            : problem.Since;

        /// <summary>Whether the problem is about one gateway's contact, and not about the cluster.</summary>
        public bool IsCutOff =>
            problem.Cause is NodeCauses.NotReachable or NodeCauses.LeaderNotReachable or NodeCauses.NoNodeReachable;

        /// <summary>The cause that selects the advice and the translation.</summary>
        public string? SpecificCause => problem.Evidence.Jobs switch
        {
            { FailingState: not null } => FailingJobs,
            { Obstacle: JobObstacles.RateLimited } => SystemCauses.RateLimited,
            _ => problem.Cause,
        };
    }

    /// <summary>A problem without evidence and without a message.</summary>
    public static HealthProblem Of(string kind, string severity, ProblemTarget about, DateTimeOffset since)
    {
        var target = about.For(kind);
        return new(kind, severity, target.Subject, since, null, null, "", "") { Object = target.ToObject(), Facet = target.Facet };
    }

    /// <summary>Replaces the evidence, and the texts that are produced from it.</summary>
    public static HealthProblem With(this HealthProblem problem, ProblemEvidence evidence)
    {
        var measured = problem with { Evidence = evidence, Detail = DetailOf(evidence) };
        return measured with { Message = ProblemSentences.Of(measured, Tense.Present) };
    }

    /// <summary>The names of a lock's holders, for display; null without any.</summary>
    public static string? HoldersOf(LockEvidence? held) => JoinedNames.Of(held?.Holders ?? [], held?.HolderCount);

    private static string? DetailOf(ProblemEvidence evidence) => evidence switch
    {
        { Error: { } error } => error,
        { Node.LagEntries: { } entries } => Invariant($"{entries}"),
        { Node: { } node } => node.Condition,
        { Cluster.Obstacles: { } obstacles } => string.Join(' ', obstacles),
        { Member: { } member } => member.Standing ?? member.MessageType ?? member.Difference,
        { Link: { } link } => link.BlockedBy ?? link.State,
        { Lock: { } held } => HoldersOf(held),
        { Replication: { } replication } => replication.From,
        { Application.Available: { } available } => Invariant($"{available:N0}"),
        { Application: { } application } => application.LastLeader ?? application.Reason,
        { System.Claims: { } claims } => string.Join("; ", claims),
        { System: { } system } => system.Server,
        { Lag.HasLostRecords: true } => SystemCauses.RecordsLost,
        { Lag: { } lag } => lag.State,
        { Jobs: { } jobs } => jobs.FailingState,
        { Gateway.ExpiresAt: { } expiry } => Invariant($"{expiry:yyyy-MM-dd}"),
        { Series: { } series } => Invariant($"{series.Value:0.###} {series.Comparison} {series.Limit}"),
        _ => null,
    };
}
