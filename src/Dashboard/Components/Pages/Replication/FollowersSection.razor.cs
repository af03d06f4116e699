using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages;

/// <summary>How far each follower is behind the log of changes, now and over the last minutes.</summary>
public partial class FollowersSection
{
    private IReadOnlyList<FollowerCharts> _charts = [];
    private double _topOperations;
    private double _topSeconds;

    /// <summary>The rows that the table above shows.</summary>
    [Parameter]
    public IReadOnlyList<SystemLag> Rows { get; set; } = [];

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Lag];

    private IReadOnlyList<FollowerView> Followers => [.. LagWords.Replicas(Store.Sync, Rows)];

    protected override void Prepare()
    {
        var figures = FollowerFigures.Of(Store.SyncSamples).Where(each => Followers.Any(follower => follower.Id == each.Id)).ToList();
        _topOperations = figures.SelectMany(each => each.LagOperations).Max(sample => sample.Value) ?? 0;
        _topSeconds = figures.SelectMany(each => each.LagSeconds).Max(sample => sample.Value) ?? 0;
        _charts = [.. figures.Select(each => new FollowerCharts(
            each.Id,
            [new Series(Text["Follower.Lag"], "lagOperations", "", Count, each.LagOperations)],
            [new Series(Text["Follower.LagTime"], "lagSeconds", "", Text.Seconds, each.LagSeconds)]))];
    }

    private static string Count(double? value) => Format.Number((long?)value);

    private sealed record FollowerCharts(string Id, IReadOnlyList<Series> Operations, IReadOnlyList<Series> Seconds);
}
