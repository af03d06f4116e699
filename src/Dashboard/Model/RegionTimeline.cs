namespace Quorate.Dashboard.Model;

/// <summary>What happened in a region, as far back as it was read.</summary>
/// <param name="Asked">The address of the page, which has the filters.</param>
/// <param name="Found">The last answer.</param>
/// <param name="Entries">Newest first.</param>
/// <param name="Next">Where earlier ones begin; null: there are none.</param>
public sealed record RegionTimeline(string Asked, TimelineView Found, IReadOnlyList<EventView> Entries, string? Next)
{
    /// <param name="before">What was read until now; null: nothing.</param>
    /// <param name="isMore">Whether the answer goes on where the entries end; otherwise what is new is put before them, or all begins anew.</param>
    public static RegionTimeline Of(RegionTimeline? before, string asked, TimelineView found, string? region, bool isMore)
    {
        var items = region is null ? found.Items : [.. found.Items.Select(entry => entry with { Region = region })];
        return before?.Asked != asked ? new RegionTimeline(asked, found, items, found.NextCursor)
            : isMore ? new RegionTimeline(asked, found, [.. before.Entries, .. items], found.NextCursor)
            : before.Entries is [var newest, ..] && items.Any(entry => entry.Id == newest.Id)
                ? before with { Found = found, Entries = [.. items.UnionBy(before.Entries, entry => entry.Id)] }
            : new RegionTimeline(asked, found, items, found.NextCursor);
    }

    /// <summary>The entries of several regions, newest first, back to where one has more that was not read.</summary>
    public static IReadOnlyList<EventView> Join(IReadOnlyCollection<RegionTimeline> regions, DateTimeOffset now)
    {
        if (regions.Count == 1)
        {
            return regions.First().Entries;
        }

        var from = regions.Where(region => region.Next is not null).Max(region => (DateTimeOffset?)region.Entries[^1].At);
        var entries = regions.SelectMany(region => region.Entries).Where(entry => !(entry.At < from));
        return [.. entries.OrderByDescending(entry => WrongClock.PlaceOf(entry.At, now))];
    }

    /// <summary>When it happened, over all regions: in stretches as long as the longest of theirs.</summary>
    public static IReadOnlyList<TimelineStretch> Stretches(IReadOnlyCollection<RegionTimeline> regions)
    {
        var each = regions.Select(region => region.Found.Stretches).Where(stretches => stretches.Count > 0).ToList();
        if (each.Count < 2)
        {
            return each.FirstOrDefault() ?? [];
        }

        var (from, step) = (each.Min(stretches => stretches[0].At), each.Max(stretches => stretches[1].At - stretches[0].At));
        var at = each.SelectMany(stretches => stretches).ToLookup(stretch => (int)((stretch.At - from) / step));
        return
        [
            .. Enumerable.Range(0, at.Max(same => same.Key) + 1).Select(place => new TimelineStretch(
                from + (place * step), at[place].Sum(stretch => stretch.Entries), at[place].MaxBy(stretch => SeverityNames.Parse(stretch.Severity))?.Severity ?? ProblemSeverities.Info)),
        ];
    }
}
