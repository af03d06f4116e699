using Quorate.Core.StateMachine.Events;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Primitives.Events;

/// <summary>Reads one page of past events. It never passes over lost events without saying so.</summary>
internal sealed class EventReplay(EventQuery query, PageQuery page, Rights rights)
{
    public async Task<IResult> ReadRetainedAsync(ClusterClient cluster, CancellationToken cancel)
    {
        if (page.IsPart && query.After?.Cluster is not null)
        {
            throw new InvalidArgumentException(
                EventQuery.AfterField, "A position belongs to one region, so it cannot be used in a list of all.");
        }

        var cursor = ReadCursor();
        var read = await cluster.ReadAsync(state => Read(state, cursor), cancel);
        if (read.Expiry is not null)
        {
            return read.Expiry;
        }

        if (page.IsPart)
        {
            return page.Answer(read.Events, EventViews.Of, item => Cursor.Of(item.Sequence), isOfRegions: true);
        }

        var found = page.Cut(read.Events, EventViews.Of, item => Cursor.Of(PositionAt(item.Sequence)));
        var lastId = found.NextCursor is null ? read.LastId : found.Items[^1].Id!.Value;
        return TypedResults.Ok(found with { Position = PositionAt(lastId) });

        string PositionAt(long id) => new ClusterPosition(id, read.Cluster).ToString();
    }

    /// <returns>A page whose gaps include the ids that the archive lacks.</returns>
    public async Task<Page<BusEventView>> ReadArchivedAsync(
        RecordReader archive, RecordRange range, ClusterClient cluster, CancellationToken cancel)
    {
        if (query.After is { } position)
        {
            await RequireOwnHistoryAsync(position, cluster, cancel);
        }

        var after = query.After?.Version ?? 0;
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

    /// <summary>The archive is readable without a quorum, which only a position with a cluster needs.</summary>
    private static async Task RequireOwnHistoryAsync(
        ClusterPosition position, ClusterClient cluster, CancellationToken cancel)
    {
        if (position.Cluster is not null)
        {
            await cluster.ReadAsync(state => state.AppliedIndex, cancel);
        }

        if (cluster.Peek(state => FindOtherHistory(state, position)) is { } reason)
        {
            throw new RefusedRequestException(Expired(reason, EventQuery.AfterField));
        }
    }

    /// <returns>Why the position is not in this cluster's history; null if nothing shows that.</returns>
    private static string? FindOtherHistory(ClusterState state, ClusterPosition position)
    {
        if (position.Cluster is not null && position.Cluster != ClusterTag.Of(state).Number)
        {
            return "The cluster was restored or replaced since the position, or the position is of another region.";
        }

        if (state.Events.IsUndone(position.Version))
        {
            return $"The cluster was restored to a state before the event {position.Version}.";
        }

        return null;
    }

    private static ProblemResult Expired(string reason, string field)
    {
        var advice = "Omit 'after' and 'cursor' to start at the oldest retained event, "
            + "or read the archive with 'from'.";
        return new(ApiProblems.PositionExpired, $"{reason} {advice}") { Field = field };
    }

    private ClusterPosition? ReadCursor()
    {
        if (page.AfterName is not { } text)
        {
            return null;
        }

        return ClusterPosition.Parse(text) ?? throw Cursor.Invalid();
    }

    private Reading Read(ClusterState state, ClusterPosition? cursor)
    {
        var events = state.Events;
        var after = Math.Max(query.After?.Version ?? 0, cursor?.Version ?? 0);
        var matches = events.After(after).Where(item => Matches(item.Topic));
        var expiry = FindExpiry(state, cursor);
        List<BusEvent> found = expiry is null ? [.. matches.Take(page.Limit + 1)] : [];
        return new(found, events.LastSequence, ClusterTag.Of(state).Number, expiry);
    }

    private ProblemResult? FindExpiry(ClusterState state, ClusterPosition? cursor)
    {
        // Each region numbers its own events. In a list of all regions, the cursor can be the id of any of them.
        if (page.IsPart && cursor is not null)
        {
            return null;
        }

        if (query.After is not null && FindOtherHistory(state, query.After) is { } ofAfter)
        {
            return Expired(ofAfter, EventQuery.AfterField);
        }

        if (cursor is not null && FindOtherHistory(state, cursor) is { } ofCursor)
        {
            return Expired(ofCursor, Cursor.Field);
        }

        if (new[] { query.After?.Version, cursor?.Version }.Max() is not { } after)
        {
            return null;
        }

        var events = state.Events;
        var field = after == cursor?.Version ? Cursor.Field : EventQuery.AfterField;
        if (after > events.LastSequence && !page.IsPart)
        {
            var reason = $"The newest event has the id {events.LastSequence}, so {after} belongs to another cluster.";
            return Expired(reason, field);
        }

        if (after < events.LastSequence && events.NextAfter(after) < events.FirstSequence)
        {
            var reason = $"The events after {after} and before {events.FirstSequence} are no longer retained.";
            return Expired(reason, field);
        }

        return null;
    }

    private bool Matches(string topic) =>
        TopicPattern.Matches(query.Pattern, topic) && rights.Reads(AccessAreas.Events, topic);

    private sealed record Reading(List<BusEvent> Events, long LastId, long? Cluster, ProblemResult? Expiry);
}
