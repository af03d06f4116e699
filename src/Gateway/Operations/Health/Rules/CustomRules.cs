using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>The rules that users write. Each compares a series with a threshold.</summary>
internal sealed class CustomRules(ClusterClient cluster, SeriesSampler sampler, SystemRules systems) : IRuleArea
{
    private DateTimeOffset? _loadedAt;

    public static HealthRule Of(string name, string expression, Threshold threshold, SeriesSelector series) =>
        new(ProblemKinds.Custom, "", default, expression, "", typeof(Facts),
            facts => Find(name, threshold, series, (Facts)facts)) { Name = name };

    public AreaFacts Read(DateTimeOffset now)
    {
        _loadedAt = cluster.IsReplaying ? now : _loadedAt ?? now;
        return new Facts(sampler.Latest, systems.Read(now), _loadedAt.Value);
    }

    private static IEnumerable<Finding> Find(string rule, Threshold threshold, SeriesSelector series, Facts facts) =>
        from sample in facts.Samples
        let value = new Estimate(sample.Value, sample.IsAtLeast)
        where threshold.Decide(value) != false && series.Matches(sample.Series)
        let evidence = new SeriesEvidence(sample.Value, threshold.Comparison, threshold.Limit) { IsAtLeast = sample.IsAtLeast }
        let target = ProblemTarget.Of(rule, sample.Series)
        select new Finding(target, new() { Series = evidence }, sample.Value)
        {
            IsLowerBound = sample.IsAtLeast,
            Activity = ActivityOf(target.For(ProblemKinds.Custom), series, facts.Systems),
        };

    /// <summary>A rule that names its object asks about that object, however long it has been unused.</summary>
    private static ObjectActivity? ActivityOf(ProblemTarget target, SeriesSelector selector, SystemFacts systems)
    {
        var row = target.IsAttached ? systems.RowOf(target) : null;
        if (row is SystemLag)
        {
            return selector.Labels.ContainsKey("reader") ? null : systems.ReaderOf(target)?.Activity;
        }

        if (row is not SystemQueue { Jobs: { } jobs } || selector.Labels.ContainsKey("source"))
        {
            return null;
        }

        var countsFailures = target.Series!.Labels.GetValueOrDefault("state") == JobStates.Failed;
        var system = systems.SystemOf(target)!;
        var lastAt = countsFailures ? jobs.LastFailedAt : system.JobQueues[row.Id].Assessment.Queue.LastActiveAt;
        if (lastAt is null || system.FirstReadAt is not { } firstReadAt)
        {
            return null;
        }

        return new(firstReadAt, Mark: 0) { RecordedAt = lastAt };
    }

    /// <param name="LoadedAt">When the gateway started or its last replay ended; the present during a replay.</param>
    public sealed record Facts(IReadOnlyList<SeriesSample> Samples, SystemFacts Systems, DateTimeOffset LoadedAt) : AreaFacts
    {
        /// <summary>A rate needs two samples or, in an attached system, two polls.</summary>
        private static readonly TimeSpan TwoSamples = TimeSpan.FromSeconds(5), TwoPolls = TimeSpan.FromMinutes(2);

        /// <summary>A series that is absent has ended, unless the gateway cannot have sampled it yet.</summary>
        public override bool IsUnknown(HealthProblem problem)
        {
            var target = problem.Target;
            if (Samples.Any(sample => sample.Series.Text == target.Series?.Text))
            {
                return false;
            }

            return Systems.IsUnknown(problem)
                || (problem.Since < LoadedAt && Now - LoadedAt < (target.IsAttached ? TwoPolls : TwoSamples));
        }

        public override SystemPicture? SystemOf(ProblemTarget target) => Systems.SystemOf(target);

        public override AlertEvidence? EvidenceOf(HealthProblem problem) => Systems.EvidenceOf(problem);

        public override AlertEnding? EndingOf(HealthProblem problem) => Systems.EndingOf(problem);
    }
}
