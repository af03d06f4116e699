using Quorate.Gateway.Operations.Evaluation;
using static Quorate.Common.Figures.RowFigures;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>Reduces evaluated rows to totals and the worst few. States and severities are taken from the rows as they are.</summary>
internal static class FacetSummarizer
{
    public const int ListedRows = 4;

    private const int ListedNodes = 12;

    /// <returns>Null if none of the rows is an election.</returns>
    public static FacetTotals? SummarizeElections(IEnumerable<SystemRow> rows, UnknownScope? unknown)
    {
        var elections = rows.Where(row => row.IsElection).ToList();
        if (elections.Count == 0)
        {
            return null;
        }

        // One place in the panel remains for the cluster's log.
        var totals = Summarize(SystemFacets.Leaders, elections, unknown);
        return totals with { Rows = [.. totals.Rows.Take(ListedRows - 1)] };
    }

    public static FacetTotals Summarize(string facet, IEnumerable<SystemRow> all, UnknownScope? unknown)
    {
        // A free lock is listed only for its deadlock, and must not count as held.
        var rows = all.Where(row => row is not SystemLock { Deadlock: not null, Holders: [], Waiters: 0 }).ToList();
        var known = rows.FindAll(row => row.State != SystemStates.Unknown);
        var active = rows.FindAll(row => !row.IsDormant);
        var worstLag = known.Where(row => !row.IsDormant).Max(SizeOf) ?? 0;
        var worst = Worst(facet, active, facet == SystemFacets.Members ? ListedNodes : ListedRows);
        var depth = known.OfType<SystemQueue>().Sum(queue => queue.Backlog ?? queue.Depth) ?? 0;
        var queues = known.OfType<SystemQueue>().Where(queue => !queue.IsDormant).ToList();
        var growth = queues.Select(queue => queue.Trend?.GrowthPerSecond).OfType<double>().ToList();
        return new FacetTotals(
            unknown,
            RowSeverities.Worst(rows.Select(row => row.Severity).Append(unknown is null ? RowSeverities.Healthy : RowSeverities.Unknown)),
            known.Count,
            rows.Count - known.Count,
            rows.Count(row => RowSeverities.IsTroubled(row.Severity)),
            facet switch
            {
                SystemFacets.Members => known.Count(row => row.IsDown),
                SystemFacets.Leaders => known.Count(row => row is SystemLeader { Leader: null }),
                SystemFacets.Conflicts => known.Count,
                SystemFacets.Lag => worstLag,
                SystemFacets.Queues => depth,
                _ => known.Sum(SizeOf) ?? 0,
            },
            [.. worst])
        {
            IsAtLeast = facet == SystemFacets.Lag && IsWorstLagABound(active, worstLag),
            Growth = growth is [] ? null : growth.Sum(),
            Inactive = Math.Max(depth - (queues.Sum(queue => queue.Waiting) ?? 0), 0),
            NotReachable = known.Count(row => row is SystemMember { State: SystemStates.NotReachable }),
            DeadLetters = known.Sum(FailuresOf) ?? 0,
            DormantDeadLetters = known.Where(HasDormantFailures).Sum(FailuresOf) ?? 0,
            DeadLettersUnavailable = known.Count(row => row is SystemQueue { Jobs.Failed: null }),
            Leadership = known.OfType<SystemLeader>().Aggregate(0, (hash, row) => Hash(hash, row.Leader ?? "")),
        };
    }

    /// <summary>Merges the worst rows of several sources.</summary>
    public static IReadOnlyList<SystemRow> Worst(string facet, IEnumerable<SystemRow> rows) =>
    [
        .. rows.OrderByDescending(row => Rank(facet, row.Severity, (row as SystemQueue)?.Failures))
            .ThenBy(row => IsInternal(row.Type, row.Name))
            .ThenBy(row => row.IsElection)
            .ThenByDescending(row => (SizeOf(row), SinceOf(row))).Take(ListedRows),
    ];

    /// <summary>The totals omit an unknown row, but its last lag shows that the worst can be greater.</summary>
    private static bool IsWorstLagABound(List<SystemRow> rows, double worst) => rows.OfType<SystemLag>()
        .Any(row => row.State == SystemStates.Unknown ? row.BehindSeconds > worst : row.IsAtLeast);

    /// <summary>Selects the worst rows in one pass. Equal rows keep their order.</summary>
    private static IEnumerable<SystemRow> Worst(string facet, List<SystemRow> rows, int count)
    {
        var worst = new List<((int Rank, bool IsOfUsers, double Value, long Ticks) Key, SystemRow Row)>(count + 1);
        foreach (var row in rows)
        {
            var rank = Rank(facet, row.Severity, (row as SystemQueue)?.Failures);
            var detected = row is SystemLock ? 0 : SinceOf(row)?.UtcTicks ?? 0;
            var key = (rank, !IsInternal(row.Type, row.Name), SizeOf(row) ?? double.MinValue, detected);
            var place = worst.Count;
            while (place > 0 && worst[place - 1].Key.CompareTo(key) < 0)
            {
                place--;
            }

            worst.Insert(place, (key, row));
            worst.RemoveRange(Math.Min(count, worst.Count), Math.Max(0, worst.Count - count));
        }

        return worst.Select(each => each.Row);
    }

    /// <summary>The panel names an unknown source, whose thousands of last known locks or queues must not displace the current ones.</summary>
    private static int Rank(string facet, string severity, RecentFailures? failures) =>
        severity == RowSeverities.Unknown && facet is SystemFacets.Locks or SystemFacets.Queues or SystemFacets.Conflicts
            ? -1
            : FacetState.RankOf(severity, failures);

    /// <summary>Kafka and its tools keep their state in topics such as __consumer_offsets and _schemas.</summary>
    private static bool IsInternal(string type, string name) => type == "partition" && name.StartsWith('_');

    private static bool HasDormantFailures(SystemRow row) =>
        row.Dormant?.Problems.Contains(ProblemKinds.JobsFailed) == true;

    /// <summary>Unlike <see cref="string.GetHashCode()"/>, the result is the same after a restart.</summary>
    private static int Hash(int seed, string text) => text.Aggregate(unchecked(seed * 31), (hash, letter) => unchecked((hash * 31) + letter));
}
