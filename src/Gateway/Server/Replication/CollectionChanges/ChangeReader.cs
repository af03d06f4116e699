using System.Runtime.CompilerServices;
using Quorate.Core.StateMachine.Documents.Changes;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Hosting;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Live;
using Quorate.Server.Replication.Documents;
using Quorate.Server.Replication.Regions;

namespace Quorate.Server.Replication.CollectionChanges;

/// <summary>Reads and follows the changes of a collection, for REST, server-sent events and the hub.</summary>
internal sealed class ChangeReader(ClusterClient cluster, CollectionWatchers watchers) : IDocumentChanges
{
    /// <summary>A page is built while the mirror is locked.</summary>
    private const long MaxPageBytes = 1L << 20;

    private const string ListAgain =
        $"List the collection again: omit '{ChangeCursor.Field}', and replace your copy with the result.";

    /// <summary>Changes within this time travel together.</summary>
    private readonly SharedDelay _coalesce = new(TimeSpan.FromMilliseconds(100));

    /// <param name="since">Null: all documents and unresolved conflicts.</param>
    /// <exception cref="RefusedRequestException">The collection does not exist, or the position cannot be continued.</exception>
    public async Task<DocumentChanges> ReadAsync(string collection, ChangeCursor? since, int limit, CancellationToken cancel)
    {
        if (DocumentRequests.IsSystem(collection))
        {
            throw new InvalidArgumentException(nameof(collection), "A system collection has no list of changes.");
        }

        return await cluster.ReadAsync(state => Read(state, collection, since, limit), cancel) switch
        {
            { Problem: { } problem } => throw new RefusedRequestException(problem),
            var read => read.Page!,
        };
    }

    /// <summary>Yields the first page at once, even if it is empty, and then each page that has changes.</summary>
    /// <exception cref="RefusedRequestException">As in <see cref="ReadAsync"/>, at any time.</exception>
    public async IAsyncEnumerable<DocumentChanges> FollowAsync(
        string collection, ChangeCursor? since, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var page = await ReadAsync(collection, since, PageQuery.MaxLimit, cancel);
        yield return page;
        var pulse = new Pulse();
        try
        {
            while (true)
            {
                var position = ChangeCursor.Parse(page.Position);
                var hadMore = page.HasMore;
                var changed = pulse.Next;
                watchers.Waiting.Add(collection, pulse);

                // A mirror that replays the log shows an earlier state, so only a confirmed read may reject the
                // position.
                page = cluster.Peek(state => Read(state, collection, position, PageQuery.MaxLimit)).Page
                    ?? await ReadAsync(collection, position, PageQuery.MaxLimit, cancel);
                if (page.Items.Count > 0 || hadMore)
                {
                    yield return page;
                }

                if (!page.HasMore)
                {
                    await changed.WaitAsync(cancel);
                    await _coalesce.Begin();
                }
            }
        }
        finally
        {
            watchers.Waiting.Remove(collection, pulse);
        }
    }

    async IAsyncEnumerable<DocumentChanges> IDocumentChanges.FollowAsync(
        string collection, string? since, [EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var page in FollowAsync(Names.Require(nameof(collection), collection), ChangeCursor.Parse(since), cancel))
        {
            yield return page;
        }
    }

    internal static Reading Read(ClusterState state, string name, ChangeCursor? since, int limit)
    {
        // The raise builds the index of changes. Before it, a listing would be empty.
        if (WriteFloor.Refusal(state) is { } tooNew)
        {
            return new Reading(null, ClusterProblems.Of(tooNew, state.Calendar));
        }

        if (state.Documents.Get(name) is not { } collection)
        {
            return new Reading(null, DocumentProblems.NoCollection);
        }

        var index = state.Documents.Changes;
        var cursor = since ?? new ChangeCursor(ChangeCursor.SourceOf(state, name), After: default, ListedAt: index.Head);
        if (WhyExpired(state, name, cursor) is { } reason)
        {
            return new Reading(null, new ProblemResult(ApiProblems.PositionExpired, $"{reason} {ListAgain}") { Field = ChangeCursor.Field });
        }

        return new Reading(PageOf(state, collection, cursor, limit), null);
    }

    private static string? WhyExpired(ClusterState state, string collection, ChangeCursor cursor)
    {
        var index = state.Documents.Changes;
        if (cursor.Source != ChangeCursor.SourceOf(state, collection) || cursor.NeedsAfter.IsAfter(index.Head))
        {
            return "The position belongs to another collection, region or cluster. A restore also creates another cluster.";
        }

        if (index.HorizonOf(collection).IsAfter(cursor.NeedsAfter))
        {
            return "The position is older than the oldest tombstone, or the collection was dropped since.";
        }

        return null;
    }

    private static DocumentChanges PageOf(ClusterState state, DocumentCollection collection, ChangeCursor cursor, int limit)
    {
        var index = state.Documents.Changes;
        var items = new List<DocumentChange>();
        var bytes = 0L;
        foreach (var change in index.After(collection, cursor.After))
        {
            if (change.Mark is { IsCurrent: false } && !change.Position.IsAfter(cursor.ListedAt))
            {
                continue;
            }

            if (items.Count == limit || bytes >= MaxPageBytes)
            {
                return new DocumentChanges(items, cursor.ToString(), HasMore: true);
            }

            items.Add(ViewOf(state, collection, change, ref bytes));
            cursor = cursor with { After = change.Position };
        }

        return new DocumentChanges(items, (cursor with { After = index.Head }).ToString(), HasMore: false);
    }

    private static DocumentChange ViewOf(ClusterState state, DocumentCollection collection, CollectionChange change, ref long bytes)
    {
        if (change.Document is { } document)
        {
            bytes += document.Value.Length;
            var view = DocumentViews.Of(state.Documents, collection, document);
            return new DocumentChange(DocumentChangeKinds.Put, document.Key, document.Rev, view, null, null);
        }

        var mark = change.Mark!;
        if (mark.Conflict is not { } id)
        {
            return new DocumentChange(DocumentChangeKinds.Deleted, mark.Key, mark.Rev, null, null, null);
        }

        var conflict = state.Regions.Conflicts.Get(id);
        bytes += (conflict?.Cost ?? 0) + (collection.Get(mark.Key)?.Value.Length ?? 0);
        return new DocumentChange(
            DocumentChangeKinds.Conflict, mark.Key, null, null, id, conflict is null ? null : ConflictViews.Of(state, conflict));
    }

    /// <summary>Exactly one member is set.</summary>
    internal readonly record struct Reading(DocumentChanges? Page, ProblemResult? Problem);
}
