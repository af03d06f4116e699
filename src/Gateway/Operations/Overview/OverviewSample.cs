namespace Quorate.Gateway.Operations.Overview;

/// <summary>The figures of every source at one time. The archive stores it as JSON, so members can be added but not renamed.</summary>
/// <param name="IsContinuous">Whether the gateway observed the time since the previous sample. If not, that time is a gap.</param>
internal sealed record OverviewSample(DateTimeOffset At, bool IsContinuous, IReadOnlyList<SourceSample> Sources)
{
    public static OverviewSample Of(OverviewSnapshot snapshot, bool isContinuous) =>
        new(snapshot.At, isContinuous, [.. snapshot.Sources.Select(SourceSample.Of)]);

    /// <summary>Whether this sample begins a new term or a new recording, so that it must not be thinned out.</summary>
    public bool IsChangeFrom(OverviewSample? previous) =>
        previous is null || !IsContinuous || !Sources.Select(source => source.Leaders).SequenceEqual(previous.Sources.Select(source => source.Leaders));
}

/// <summary>A null member was unknown.</summary>
internal sealed record SourceSample(
    string System, string? Region, LeaderSample? Leaders, double? Waiting, double? Depth, double? Lag, ConflictCounts? Conflicts)
{
    /// <summary>Whether some of the source's rows were unknown, so that its figures may be too low.</summary>
    public bool IsIncomplete { get; init; }

    public bool IsLagAtLeast { get; init; }

    public static SourceSample Of(SourceSummary source)
    {
        var lag = source.Facets[SystemFacets.Lag].WorstLag();
        var leaders = source.Facets[SystemFacets.Leaders];
        var leader = leaders is { Known: 1, UnknownRows: 0, Rows: [SystemLeader only] } ? only.Leader : null;
        var areLeadersKnown = leaders.HasFigures() && leaders is not { Known: 0, UnknownRows: > 0 };
        return new(
            source.System,
            source.Region,
            areLeadersKnown ? new(leader, leaders.Known, (int)leaders.Amount, leaders.Leadership) : null,
            Amount(SystemFacets.Locks),
            Amount(SystemFacets.Queues) - source.Facets[SystemFacets.Queues].Inactive,
            lag.IsUnknown ? null : Amount(SystemFacets.Lag),
            source.Facets[SystemFacets.Conflicts].Conflicts)
        {
            IsIncomplete = source.Facets.Values.Any(totals => totals.Unknown is not null),
            IsLagAtLeast = lag.IsAtLeast,
        };

        double? Amount(string facet) => source.Facets[facet].HasFigures() ? source.Facets[facet].Amount : null;
    }
}

/// <param name="Hash">See <see cref="FacetTotals.Leadership"/>.</param>
internal sealed record LeaderSample(string? Leader, int Partitions, int Leaderless, int Hash);
