namespace Quorate.Dashboard.Model;

/// <summary>How far behind the log a follower was over time.</summary>
public sealed record FollowerFigures(string Id, IReadOnlyList<Sample> LagOperations, IReadOnlyList<Sample> LagSeconds)
{
    /// <summary>By id. A sample from before a follower was registered leaves a hole.</summary>
    public static IReadOnlyList<FollowerFigures> Of(IReadOnlyCollection<SyncSample> samples)
    {
        var ids = samples.SelectMany(sample => sample.Followers).Select(follower => follower.Id).Distinct().Order(StringComparer.Ordinal);
        return [.. ids.Select(id => new FollowerFigures(
            id,
            Line(samples, id, follower => follower.LagOperations),
            Line(samples, id, follower => follower.TimeLag.Measured)))];
    }

    private static List<Sample> Line(
        IReadOnlyCollection<SyncSample> samples, string id, Func<FollowerSample, double?> value) =>
    [
        .. samples.Select(sample => new Sample(
            sample.At, sample.Followers.FirstOrDefault(each => each.Id == id) is { } follower ? value(follower) : null)),
    ];
}
