using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Systems;

/// <summary>What was last read of a system.</summary>
/// <param name="Rows">By facet, each by id.</param>
internal sealed record SystemPicture(SystemView View, ILookup<string, SystemRow> Rows)
{
    /// <summary>
    /// Rows of a facet that metrics and live topics have: so many that do not work, and so many others.
    /// </summary>
    public const int Followed = 100;

    private readonly Lazy<ILookup<(string Facet, string Id), SystemRow>> _byId = new(() => Rows
        .SelectMany(facet => facet, (facet, row) => (Key: (facet.Key, row.Id), Row: row))
        .ToLookup(each => each.Key, each => each.Row));

    /// <summary>The worst of each facet, the largest first among equals.</summary>
    public ILookup<string, SystemRow> Worst { get; } = Rows
        .SelectMany(facet =>
            WorstFirst(facet).GroupBy(row => SystemStates.Rank(row.State) > 1).SelectMany(rows => rows.Take(Followed)))
        .ToLookup(row => SystemFacets.Of(row.GetType()));

    /// <inheritdoc cref="Reading.RawRows"/>
    public IReadOnlyList<SystemQueue> RawRows { get; init; } = [];

    /// <summary>The first reading since the gateway started or the system was edited; null before it.</summary>
    public DateTimeOffset? FirstReadAt { get; init; }

    /// <inheritdoc cref="Coverage.Observe"/>
    public CoverageLoss? Loss { get; init; }

    /// <inheritdoc cref="Coverage.Failures"/>
    public IReadOnlyList<SystemGap> Failures { get; init; } = [];

    /// <inheritdoc cref="Coverage.HasUnreadRows"/>
    public bool HasUnreadRows { get; init; }

    /// <summary>Whether a job queue has just had several failures, so that a wave may be beginning.</summary>
    public bool HasFreshFailures()
    {
        var since = View.ReadAt.GetValueOrDefault().ToUnixTimeSeconds() - 30;
        var times = Rows[SystemFacets.Queues].OfType<SystemQueue>().Select(queue => queue.Jobs?.FailureTimes);
        return times.Any(each => each?.Seconds[^1].At >= since && each.CountSince(since) > 2);
    }

    public SystemRow? Find(string facet, string id) => _byId.Value[(facet, id)].FirstOrDefault();

    public static IEnumerable<SystemRow> WorstFirst(IEnumerable<SystemRow> rows) =>
        rows.OrderByDescending(row => SystemStates.Rank(row.State)).ThenBy(row => row.State == SystemStates.Stopped)
            .ThenByDescending(row => (row as SystemLag)?.Behind ?? (row as SystemQueue)?.Unconsumed)
            .ThenByDescending(row => (row as SystemQueue)?.Depth);
}
