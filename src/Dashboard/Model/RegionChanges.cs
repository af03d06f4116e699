namespace Quorate.Dashboard.Model;

/// <summary>Merges the changes of several regions into one list, newest first. Each region pages its own archive.</summary>
internal static class RegionChanges
{
    /// <param name="read">Reads the page of a region at that region's cursor.</param>
    /// <param name="cursor">The cursor of the previous merged page; null for the first.</param>
    public static async Task<Page<EventView>> ReadAsync(
        IEnumerable<string> regions, Func<string, string?, Task<Page<EventView>>> read, string? cursor, Text text)
    {
        var positions = cursor is null ? regions.Select(region => new Position(region, null, 0)) : JsonSerializer.Deserialize<Position[]>(cursor)!;
        var parts = await Task.WhenAll(positions.Select(async position =>
        {
            var page = new Page<EventView>([], null);
            var failure = await Failures.OfAsync(async () => page = await read(position.Region, position.Cursor), text);
            return (Position: position, Page: page, Failure: failure);
        }));

        // An older change must wait, because the next page of another region may have newer ones.
        var oldest = parts.Max(part => part.Page is { NextCursor: not null, Items: [.., var last] } ? last.At : DateTimeOffset.MinValue);
        var (items, next, missing) = (new List<EventView>(), new List<Position>(), new List<MissingRegion>());
        foreach (var (position, page, failure) in parts)
        {
            var end = Math.Max(position.Shown, page.Items.Index().Where(each => each.Item.At >= oldest).Select(each => each.Index + 1).LastOrDefault());
            items.AddRange(page.Items.Take(end).Skip(position.Shown).Select(item => item with { Region = position.Region }));
            if (failure is not null)
            {
                missing.Add(new MissingRegion(position.Region, failure));
                next.Add(position);
            }
            else if (end < page.Items.Count || page.NextCursor is not null)
            {
                next.Add(end < page.Items.Count ? position with { Shown = end } : new Position(position.Region, page.NextCursor, 0));
            }
        }

        var gaps = parts.SelectMany(part => part.Page.Gaps ?? []).ToList();
        return new Page<EventView>([.. items.OrderByDescending(item => item.At)], next.Count > missing.Count ? JsonSerializer.Serialize(next) : null)
        {
            Missing = missing.Count > 0 ? missing : null,
            Gaps = gaps.Count > 0 ? gaps : null,
        };
    }

    /// <param name="Shown">The number of items of the page at <paramref name="Cursor"/> that are already listed.</param>
    private sealed record Position(string Region, string? Cursor, int Shown);
}
