using Quorate.Core.StateMachine.Events;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Events;

/// <summary>Reads one page of past events. It never passes over lost events without saying so.</summary>
internal sealed class EventReplay(EventQuery query, PageQuery page, Rights rights)
{
    public async Task<IResult> ReadRetainedAsync(ClusterClient cluster, CancellationToken cancel)
    {
        var cursor = page.AfterNumber;
        var read = await cluster.ReadAsync(state => Read(state.Events, cursor), cancel);
        if (read.Expiry is not null)
        {
            return read.Expiry;
        }

        if (page.IsPart)
        {
            return page.Answer(read.Events, EventViews.Of, CursorOf, isOfRegions: true);
        }

        var found = page.Cut(read.Events, EventViews.Of, CursorOf);
        var position = found.NextCursor is null ? read.LastId : found.Items[^1].Id;
        return TypedResults.Ok(found with { Position = position });
    }

    /// <returns>A page whose gaps include the ids that the archive lacks.</returns>
    public async Task<Page<BusEventView>> ReadArchivedAsync(
        RecordReader archive, RecordRange range, ClusterClient cluster, CancellationToken cancel)
    {
        var after = query.After ?? 0;
        var ids = new EventIdGaps(cluster, after);
        if (RecordReader.PositionOf(page) is var (at, key))
        {
            ids.Note(at, key);
        }
        else if (query.After is not null && range.From is null)
        {
            ids.Note(after, DateTimeOffset.UnixEpoch);
        }
        else
        {
            await ids.NotePrecedingAsync(archive, range, cancel);
        }

        var found = await archive.PageAsync<BusEventView>(range, page, Selects, cancel);
        return found with { Gaps = ListGaps.Within([.. found.Gaps ?? [], .. ids.Gaps], range.From, range.To) };

        bool Selects(BusEventView item)
        {
            ids.Note(item.Id ?? 0, item.At);
            return item.Id > after && Matches(item.Topic);
        }
    }

    private static string CursorOf(BusEvent item) => Cursor.Of(item.Sequence);

    private Reading Read(EventTable events, long? cursor)
    {
        if (FindExpiry(events, cursor) is { } expiry)
        {
            return new([], events.LastSequence, expiry);
        }

        var matches = events.After(Math.Max(query.After ?? 0, cursor ?? 0)).Where(item => Matches(item.Topic));
        return new([.. matches.Take(page.Limit + 1)], events.LastSequence, Expiry: null);
    }

    private ProblemResult? FindExpiry(EventTable events, long? cursor)
    {
        // Each region numbers its own events. In a list of all regions, the cursor can be the id of any of them.
        if (page.IsPart && cursor is not null)
        {
            return null;
        }

        if (new[] { query.After, cursor }.Max() is not { } after)
        {
            return null;
        }

        string reason;
        if (after > events.LastSequence && !page.IsPart)
        {
            reason = $"The newest event has the id {events.LastSequence}, so {after} belongs to another cluster.";
        }
        else if (after < events.LastSequence && events.NextAfter(after) < events.FirstSequence)
        {
            reason = $"The events after {after} and before {events.FirstSequence} are no longer retained.";
        }
        else
        {
            return null;
        }

        var advice = "Omit 'after' and 'cursor' to start at the oldest retained event, "
            + "or read the archive with 'from'.";
        var field = after == cursor ? Cursor.Field : EventQuery.AfterField;
        return new(ApiProblems.PositionExpired, $"{reason} {advice}") { Field = field };
    }

    private bool Matches(string topic) =>
        TopicPattern.Matches(query.Pattern, topic) && rights.Reads(AccessAreas.Events, topic);

    private sealed record Reading(List<BusEvent> Events, long LastId, ProblemResult? Expiry);
}
