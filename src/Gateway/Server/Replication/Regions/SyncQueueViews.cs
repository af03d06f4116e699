using System.Diagnostics;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.Regions;

/// <summary>An outbox in the words of the contract.</summary>
internal static class SyncQueueViews
{
    private static readonly string[] Names = ["DELETE", "CREATE", "UPDATE", "METADATA"];

    /// <summary>In the order in which changes leave.</summary>
    private static readonly OutboxState[] States = [OutboxState.InFlight, OutboxState.Pending, OutboxState.Retrying, OutboxState.Parked];

    public static SyncQueueView Of(string region, ClusterState state, SyncQueueQuery query, PageQuery page, Rights rights)
    {
        var outbox = state.Outbox;
        var items = page.Cut(
            [.. Items(outbox, query, page.AfterNumber).Where(item => rights.AllowsDocument(AccessLevels.Read, item.Change.Collection, item.Change.Key)).Take(page.Limit + 1)],
            item => Of(item, state.Calendar),
            item => Cursor.Of(item.Id));
        return new SyncQueueView(
            Region: region,
            Size: outbox.Count,
            Bytes: outbox.Bytes,
            MaxSize: state.Regions.Settings?.MaxOutbox ?? 0,
            Priorities: [.. Names.Select((name, priority) => new SyncQueuePriorityView(priority, name, outbox.PendingOf(priority).Count))],
            InFlight: outbox.InFlight,
            Retrying: outbox.Retrying,
            Parked: outbox.Parked,
            Items: items.Items,
            NextCursor: items.NextCursor);
    }

    /// <param name="after">The item with which the page before ended. One that has left meanwhile means the beginning again.</param>
    private static IEnumerable<OutboxItem> Items(Outbox outbox, SyncQueueQuery query, long? after)
    {
        var last = after is { } id ? outbox.Get(id) : null;
        return States
            .Where(state => query.State is null || query.State == state)
            .SkipWhile(state => last is not null && state != last.State)
            .SelectMany(state => outbox.Of(state, last?.State == state ? last : null))
            .Where(item => query.Priority is null || item.Change.Priority == query.Priority);
    }

    private static SyncQueueItemView Of(OutboxItem item, LeaseCalendar calendar) => new(
        Id: item.Id,
        State: item.State switch
        {
            OutboxState.Pending => SyncQueueStates.Pending,
            OutboxState.InFlight => SyncQueueStates.InFlight,
            OutboxState.Retrying => SyncQueueStates.Retrying,
            OutboxState.Parked => SyncQueueStates.Parked,
            _ => throw new UnreachableException(item.State.ToString()),
        },
        Priority: item.Change.Priority,
        Kind: item.Change.Kind switch
        {
            ChangeKind.Create => SyncOperations.Insert,
            ChangeKind.Update => SyncOperations.Update,
            ChangeKind.Delete => SyncOperations.Delete,
            ChangeKind.CreateCollection => SyncOperations.CreateCollection,
            ChangeKind.DropCollection => SyncOperations.DropCollection,
            _ => throw new UnreachableException(item.Change.Kind.ToString()),
        },
        Collection: item.Change.Collection,
        Key: item.Change.DiscardsLosers ? null : item.Change.Key,
        Attempts: item.Attempts,
        EnqueuedAt: Times.Of(item.EnqueuedAt),
        NextRetry: Times.Of(item.NextRetry, calendar),
        Error: item.Error);
}
