using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>
/// Remembers which steps the workers have asked for. The replicated state has those only while a request waits. All
/// members run with the mirror locked.
/// </summary>
internal sealed class DeclaredSteps
{
    private const int MaxWorkers = 10_000;

    /// <summary>One process can have several loops under one name. A step counts this long after its last request.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(15);

    private readonly Dictionary<(string Queue, string Worker), Dictionary<string, DateTimeOffset>> _asked = [];
    private DateTimeOffset _evictedAt;

    public void Note(StepsDeclared declared)
    {
        var at = Times.Of(declared.At);
        if (at - _evictedAt > TimeSpan.FromMinutes(1))
        {
            EvictBefore(at - Remembered);
            _evictedAt = at;
        }

        if (_asked.Count < MaxWorkers)
        {
            _asked.TryAdd((declared.Queue, declared.Worker), []);
        }

        var steps = _asked.GetValueOrDefault((declared.Queue, declared.Worker));
        foreach (var step in declared.Steps)
        {
            steps?[step] = at;
        }
    }

    /// <summary>The steps with ready tasks that no worker handles. A worker whose steps are unknown may handle all.</summary>
    /// <param name="workers">Those that are present.</param>
    public List<StepBacklog> Unhandled(
        ClusterState state, string queue, IEnumerable<string> workers, List<WorkerClaim> claims)
    {
        var waits = claims.Where(claim => !claim.IsLease).ToLookup(claim => claim.Worker, claim => claim.Steps);
        HashSet<string> handled = [];
        foreach (var worker in workers)
        {
            var asked = _asked.GetValueOrDefault((queue, worker));
            if (waits[worker].Contains(null) || (asked is null && !waits.Contains(worker)))
            {
                return [];
            }

            handled.UnionWith(waits[worker].SelectMany(steps => steps!).Concat(asked?.Keys.AsEnumerable() ?? []));
        }

        return [.. state.Workflows.BacklogsOf(queue).Where(backlog => !handled.Contains(backlog.Step))];
    }

    private void EvictBefore(DateTimeOffset limit)
    {
        foreach (var (worker, steps) in _asked)
        {
            foreach (var (step, _) in steps.Where(asked => asked.Value < limit))
            {
                steps.Remove(step);
            }

            if (steps.Count == 0)
            {
                _asked.Remove(worker);
            }
        }
    }
}
