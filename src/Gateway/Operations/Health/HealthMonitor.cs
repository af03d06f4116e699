using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Operations.Health;

/// <summary>Evaluates the health rules of a region, and publishes the problems when they change.</summary>
internal sealed class HealthMonitor(
    ClusterClient cluster, IEnumerable<IRuleArea> areas, ActiveRules rules, ChangeFeed feed, MonitoringFaults faults,
    TimeProvider time, ITopologySource topology)
{
    private readonly Lock _gate = new();
    private readonly HealthJudge _judge = new(faults.Report);
    private IReadOnlyList<AlertView> _open = [];
    private Func<ProblemKey, ProblemNote?> _noteOf = _ => null;
    private volatile HealthEvaluation _latest = new(ProblemsView.None with { IsLoading = true }, []);

    /// <summary>An evaluation from a replay lacks most rules, so the first reader after the replay replaces it.</summary>
    public HealthEvaluation Latest
    {
        get
        {
            if (!_latest.View.IsLoading || cluster.IsReplaying)
            {
                return _latest;
            }

            lock (_gate)
            {
                return _latest.View.IsLoading ? Evaluate(_open) : _latest;
            }
        }
    }

    /// <summary>
    /// An entry that locks the state also blocks the evaluation, so the stall is added to the last one.
    /// </summary>
    public ProblemsView Current
    {
        get
        {
            if (topology.Current is not { IsStalled: true } stalled)
            {
                return Latest.View;
            }

            var view = _latest.View;
            if (view.Counts.Any(IsOfQuorum))
            {
                return view;
            }

            var rule = HealthRules.All.First(each => each.Kind == ProblemKinds.NoQuorum);
            var problem = new DescribedProblems()
                .Of(rule, ClusterRules.NotApplying, stalled.LeaderlessSince ?? stalled.At);
            return view with
            {
                Items = [problem, .. view.Items],
                Counts = [new(problem.Kind, problem.Severity, 1), .. view.Counts],
            };

            static bool IsOfQuorum(ProblemCount count) => count.Kind == ProblemKinds.NoQuorum;
        }
    }

    public IReadOnlyList<Verdict> Verdicts => Latest.Verdicts;

    /// <summary>An area or a rule that fails is reported and unknown. The other rules are still evaluated.</summary>
    /// <param name="open">The region's pending and firing alerts.</param>
    /// <param name="noteOf">As in <see cref="HealthFacts.NoteOf"/>. Null keeps that of the last evaluation.</param>
    public HealthEvaluation Evaluate(IReadOnlyList<AlertView> open, Func<ProblemKey, ProblemNote?>? noteOf = null)
    {
        lock (_gate)
        {
            var before = _latest;
            var now = time.GetUtcNow();
            var wasReplaying = cluster.IsReplaying;
            var mirrorAt = cluster.BehindSince();
            var facts =
                new HealthFacts(now, [.. areas.Select(area => Read(area, now)).OfType<AreaFacts>()]) { Rules = rules.Read() };
            _open = open;
            _noteOf = noteOf ?? _noteOf;
            facts = facts with { NoteOf = _noteOf, MirrorAt = mirrorAt };

            // The mirror can be discarded while it is read.
            _latest = _judge.Judge(facts with { Open = open, IsLoading = wasReplaying || cluster.IsReplaying });
            if (before.View.At == ProblemsView.None.At || !_latest.HasSameProblems(before))
            {
                feed.Publish(_latest.View);
            }

            rules.Cache();
            return _latest;
        }
    }

    private AreaFacts? Read(IRuleArea area, DateTimeOffset now)
    {
        try
        {
            return area.Read(now);
        }
        catch (Exception error)
        {
            faults.Report($"facts of {area.GetType().Name}", error);
            return null;
        }
    }
}
