using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Cluster.Timeline;

/// <summary>What happened, for people.</summary>
internal static class TimelineFeature
{
    /// <summary>A bar of a histogram is for one of them.</summary>
    private const int MaxStretches = 90;

    public static IServiceCollection AddTimeline(this IServiceCollection services) => services
        .AddSingleton(provider => ActivatorUtilities.CreateInstance<TimelineStore>(provider, provider.GetRequiredService<ClusterOptions>().DataDirectory))
        .AddSingleton<ITimeline>(provider => provider.GetRequiredService<TimelineStore>())
        .AddHostedService(provider => provider.GetRequiredService<TimelineStore>())
        .AddRoutes(routes => routes.MapOperation(HttpMethods.Get, Routes.Timeline, GetTimeline, ApiProblems.InvalidArgument).WithTags("Cluster").Needs(AccessAreas.Cluster));

    /// <summary>Lists the cluster's event timeline, newest first, from the last 10,000 entries known to this gateway. Works without a quorum.</summary>
    private static Ok<TimelineView> GetTimeline(PageQuery page, TimelineQuery query, TimelineStore timeline, TimeProvider time, HttpContext context)
    {
        var all = timeline.All().Where(context.Rights().Sees).ToList();

        // An entry can be added long after it happened, as the start of an alert is.
        var places = PlacesOf(all, time.GetUtcNow());
        var found = all.Where(query.Matches).OrderByDescending(entry => places[entry.Id]).ToList();
        var behind = page.AfterNumber is { } after ? After(after, places, found) : found;
        var items = page.Cut([.. behind.Take(page.Limit + 1)], entry => entry, entry => Cursor.Of(entry.Id));
        return TypedResults.Ok(new TimelineView(
            items.Items,
            items.NextCursor,
            found.Count,
            found.Count(entry => entry.Severity != ProblemSeverities.Info),
            found.Count == 0 ? [] : Over(query.From ?? found.Min(entry => entry.At), query.To ?? time.GetUtcNow(), found),
            [.. all.Select(entry => entry.Kind).Distinct().Order(StringComparer.Ordinal)])
        {
            Gaps = ListGaps.Within(timeline.Gaps(), query.From, query.To),
        });
    }

    /// <summary>
    /// The sort key of each entry, by id. An entry that a wrong clock has dated in the future stays behind the
    /// next one.
    /// </summary>
    /// <param name="all">The entry that was added last comes first.</param>
    private static Dictionary<long, (DateTimeOffset At, long Id)> PlacesOf(List<EventView> all, DateTimeOffset now)
    {
        Dictionary<long, (DateTimeOffset At, long Id)> places = [];
        var at = DateTimeOffset.MaxValue;
        foreach (var entry in all)
        {
            if (!WrongClock.IsAhead(entry.At, now))
            {
                at = entry.At;
            }

            places[entry.Id] = (at, entry.Id);
        }

        return places;
    }

    /// <summary>The entry of a cursor can have been evicted. Its id then still separates the older entries.</summary>
    private static IEnumerable<EventView> After(
        long id, Dictionary<long, (DateTimeOffset At, long Id)> places, List<EventView> found)
    {
        if (!places.TryGetValue(id, out var last))
        {
            return found.Where(entry => entry.Id < id);
        }

        return found.Where(entry => places[entry.Id].CompareTo(last) < 0);
    }

    private static List<TimelineStretch> Over(DateTimeOffset from, DateTimeOffset to, List<EventView> entries)
    {
        var step = Math.Max(TimeSpan.TicksPerSecond, (to - from).Ticks / MaxStretches);
        var count = (int)Math.Clamp((to - from).Ticks / step, 2, MaxStretches);
        var each = entries.ToLookup(entry => Math.Clamp((entry.At - from).Ticks / step, 0, count - 1));
        return [.. Enumerable.Range(0, count).Select(i => new TimelineStretch(
            from.AddTicks(i * step), each[i].Count(), each[i].Select(entry => entry.Severity).MaxBy(TimelineQuery.Rank) ?? ProblemSeverities.Info))];
    }
}
