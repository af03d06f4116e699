using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Applies the dormant problems of one evaluation to the rows and counts that the systems report.</summary>
internal sealed class Dormancy(HealthEvaluation evaluation)
{
    private readonly ILookup<(string? Facet, string? Row), DormantProblem> _quiet =
        evaluation.Dormant.Where(each => each.IsQuiet).ToLookup(each => PlaceOf(each.Problem));

    private readonly HashSet<(string? Facet, string? Row)> _live =
        evaluation.Dormant.Count == 0 ? [] : [.. evaluation.Judged.Select(verdict => PlaceOf(verdict.Problem))];

    private readonly Dictionary<string, int> _wouldBeQuiet =
        evaluation.Dormant.Where(each => !each.IsQuiet).CountBy(each => each.Problem.Target.System).ToDictionary();

    /// <summary>A stream or topic has the problems of the groups that read it.</summary>
    private readonly ILookup<(string? Facet, string? Row), Verdict> _firing = (
        from verdict in evaluation.Judged
        where verdict is { Fires: true, Problem.Target.IsAttached: true }
        let target = verdict.Problem.Target
        from place in new[] { PlaceOf(verdict.Problem), (SystemFacets.Queues, target.Rule is null ? target.SourceRow : null) }
        select (Place: place, Verdict: verdict)).ToLookup(each => each.Place, each => each.Verdict);

    public HealthEvaluation Evaluation => evaluation;

    /// <returns>Null if no row has a dormant problem.</returns>
    public static DormantSummary? Summarize(IEnumerable<SystemRow> rows)
    {
        var all = rows.Select(row => row.Dormant).OfType<RowDormancy>().ToList();
        if (all.Count == 0)
        {
            return null;
        }

        var idle = all.FindAll(each => !each.IsActive);
        return new(
            idle.Count,
            idle.SelectMany(each => each.Problems).CountBy(kind => kind).ToDictionary(),
            all.Sum(each => each.Problems.Count),
            idle.Max(each => (DateTimeOffset?)each.Since));
    }

    /// <summary>A dormant row keeps its state, such as <c>stopped</c>, which then is no warning.</summary>
    public SystemRow Mark(SystemRow row)
    {
        if (_quiet.Count == 0 || row is not (SystemQueue or SystemLag))
        {
            return row;
        }

        var place = (row is SystemQueue ? SystemFacets.Queues : SystemFacets.Lag, row.Id);
        var problems = _quiet[place].ToList();
        if (problems.Count == 0)
        {
            return row;
        }

        List<string> kinds = [.. problems.Select(each => each.Problem.Kind).Distinct()];
        var isActive = _live.Contains(place) || IsInUse(row, kinds);
        var dormant = new RowDormancy(problems.Max(each => each.IdleSince), kinds) { IsActive = isActive };
        var keepsSeverity = isActive || row.State == SystemStates.Unknown;
        return row with { Dormant = dormant, Severity = keepsSeverity ? row.Severity : RowSeverities.Healthy };
    }

    /// <summary>Describes each topic and stream that has a dormant group by its other groups.</summary>
    public IEnumerable<SystemRow> WithoutDormantGroups(IEnumerable<SystemRow> rows, SystemPicture system) =>
        rows.Select(row => ActiveGroupsOf(row, system) is { } active ? LogBacklog.OfActive((SystemQueue)row, active) : row);

    /// <returns>Null unless the row is a topic or stream that also has a dormant group.</returns>
    public List<ReaderAssessment>? ActiveGroupsOf(SystemRow row, SystemPicture system)
    {
        if (_quiet.Count == 0 || row is not SystemQueue { IsLog: true })
        {
            return null;
        }

        var groups = system.GroupsOf(row.Name).ToList();
        var active = groups.FindAll(group => !Mark(group.Row).IsDormant);
        return active.Count == groups.Count ? null : active.ConvertAll(group => group.Assessment);
    }

    /// <summary>Whether the rules have seen the system's rows, so that the dormant ones are known.</summary>
    public bool Covers(SystemView system)
    {
        var facts = evaluation.Answers.GetValueOrDefault(ProblemKinds.ReaderStuck)?.Facts as SystemFacts;
        var seen = facts?.Systems.FirstOrDefault(each => each.View.Name == system.Name)?.View;
        var isDisabled = facts is null && evaluation.Answers.Count > 0;
        return system.DormantAfterMs is not > 0 || isDisabled || seen?.ReadAt is not null;
    }

    /// <summary>A row of an attached system with the severity that its list shows, for a count of the troubled rows.</summary>
    public SystemRow Counted(SystemRow row)
    {
        var marked = Mark(row);
        if (_firing.Count == 0 || !_firing.Contains((SystemFacets.Of(row.GetType()), row.Id)))
        {
            return marked;
        }

        return RowProjector.Project(marked, _firing[(SystemFacets.Of(row.GetType()), row.Id)], isCurrent: true);
    }

    /// <summary>The view of a system, in which an alerting row counts as troubled, and a dormant row does not.</summary>
    public SystemView ViewOf(SystemPicture system)
    {
        var view = system.View with { WouldBeDormant = _wouldBeQuiet.GetValueOrDefault(system.View.Name) };
        if (_quiet.Count == 0 && _firing.Count == 0)
        {
            return view;
        }

        return view with { Troubled = view.Troubled.ToDictionary(facet => facet.Key, facet => TroubledIn(facet.Key)) };

        int TroubledIn(string facet) => system.Rows[facet].Count(row => RowSeverities.IsTroubled(Counted(row).Severity));
    }

    private static (string? Facet, string? Row) PlaceOf(HealthProblem problem) =>
        (problem.Target.Facet, problem.Target.Row);

    /// <summary>
    /// Old failed jobs say nothing about the use of their queue, whereas dormant ready jobs do. A queue whose workers
    /// are unknown counts as used.
    /// </summary>
    private static bool IsInUse(SystemRow row, List<string> kinds)
    {
        if (row is not SystemQueue queue)
        {
            return false;
        }

        var hasIdleBacklog = kinds.Exists(
            kind => kind is ProblemKinds.JobsUnattended or ProblemKinds.JobsPaused or ProblemKinds.JobsBehind);
        return !hasIdleBacklog && queue.Jobs is not { Workers: 0, Ready: not > 0, Active: not > 0 };
    }
}
