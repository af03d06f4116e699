using System.Globalization;
using System.Text;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Documents.Changes;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Node.Tests.Golden;

/// <summary>
/// Everything in a state, primitive by primitive, as JSON with one item a line. Each item is written with all that its record has, so a listing
/// that was made once says what a later version must still find.
/// </summary>
internal static class StateListing
{
    /// <summary>The snapshot records of the clocks, by tag. No table exposes them.</summary>
    private static readonly Dictionary<byte, string> ClockRecords = new()
    {
        [180] = "retention of tombstones",
        [181] = "least stamp of documents",
        [182] = "least stamp of the cache",
    };

    /// <param name="log">What the state came from: it names what cannot be asked for as a list.</param>
    public static string Of(ClusterState state, IReadOnlyList<Entry> log)
    {
        var requests = log.Where(entry => entry.Kind == EntryKind.Command).Select(entry => (entry.Index, Envelope: CommandCodec.Decode(entry.Data, out _))).ToList();
        var text = new StringBuilder("{\n");
        Section("state", [("applied", new { state.AppliedIndex, state.AppliedTerm, state.Time })]);
        Section("terms", state.Terms.All().Select(term => (term.Term.ToString(), (object?)term)));
        Section("members", state.Nodes.All().Select(node => (node.Id, (object?)node)));
        Section("sessions", state.Sessions.All().Select(session => ($"{session.Id}", (object?)session)));
        Section("answers in sessions", state.Sessions.All().SelectMany(session => Answers(state, session)));
        Section("answers by idempotency key", requests.Where(request => request.Envelope.IdempotencyKey is not null)
            .DistinctBy(request => request.Envelope.IdempotencyKey)
            .Select(request => (request.Envelope.IdempotencyKey!, (object?)state.Retries.Get(request.Envelope.IdempotencyKey!)?.Result)));
        Section("keys", state.Kv.Range("").Select(item => (item.Key, (object?)item)));
        Section("changes of keys", state.Kv.ChangesSince("", 0, int.MaxValue)!.Select(change => (
            $"{change.Key} @{change.Revision}", (object?)new { change.Change, Value = change.Item?.Value, change.Item?.Version, change.Item?.ModifiedAt, change.Reason })));
        Locks(state.Locks, requests.Select(request => request.Envelope.Command));
        Section("queues", state.Queues.Range("").Select(queue => (queue.Name, (object?)Describe(queue))));
        Section("messages", state.Queues.Range("").SelectMany(Messages));
        Section("elections", state.Elections.Range("").Select(election => (election.Name, (object?)election)));
        Section("event rules", [("rules", new { state.Events.Routing, state.Events.Counters, state.Events.LastSequence })]);
        Section("topics", state.Events.Topics().Select(topic => (topic.Topic, (object?)topic)));
        Section("events", state.Events.After(0).Select(item => ($"{item.Sequence}", (object?)item)));
        Section("cache", requests.Select(request => request.Envelope.Command).OfType<CachePut>().DistinctBy(put => put.Key)
            .Select(put => (put.Key, (object?)state.Cache.Get(put.Key))));
        Documents(state);
        Section("blobs", state.Blobs.Range("").Select(blob => (blob.Id, (object?)blob)));
        Section("uploads", state.Blobs.Uploads.Select(upload => (upload.Id, (object?)upload)));
        Section("replaced uploads", state.Blobs.Uploads.Select(upload => (
            upload.Id, (object?)state.Blobs.ReplacedUploads(upload.Id))));
        Section("arriving blobs", state.Blobs.Arrivals.Select(arrival => (arrival.Id, (object?)arrival)));
        Section("followers", state.Sync.Followers.Select(follower => (follower.Id, (object?)follower)).Prepend(("", new { state.Sync.Retention, state.Sync.First, state.Sync.Last })));
        Section("changes", state.Sync.After(0).Select(change => ($"{change.Sequence}", (object?)change)));
        Regions(state);
        Section("format", [("", state.Formats.Version)]);
        Section("counters", state.Counters.Range("").Select(counter => (counter.Name, (object?)counter)));
        Section("limits", state.Limits.Range("").Select(limit => (
            limit.Name, (object?)new { limit, Uses = state.Limits.Uses(limit, default).Select(use => new { use.Key, use.Shares }) })));
        Section("barriers", state.Barriers.Range("").Select(barrier => (barrier.Name, (object?)barrier)));
        Section("access", Enum.GetValues<AccessKind>().SelectMany(state.Access.All).Select(entry => ($"{entry.Kind} {entry.Name}", (object?)entry)));
        Section("approvals and proposals", state.Approvals.All().Select(approval => ($"{approval.Id}", (object?)approval)));
        Section("gateway records", state.GatewayRecords.Range("").Select(record => (record.Name, (object?)record)));
        Section("workflows", state.Workflows.Range("").Select(workflow => (workflow.Name, (object?)workflow)));
        Section("runs", state.Workflows.Runs("").Select(run => ($"{run.Workflow.Name} {run.Id}", (object?)run)));
        Section("ledger accounts", state.Ledger.Range("").Select(account => (account.Name, (object?)account)));
        Section("pending transfers", state.Ledger.Range("").Select(account => (account.Name, (object?)state.Ledger.Pending(account.Name))));
        Section("meters", state.Ledger.Meters("").Select(meter => (meter.Prefix, (object?)meter)));
        Section("procedures", state.Procedures.Range("").Select(procedure => (procedure.Name, (object?)state.Procedures.Versions(procedure.Name))));
        Section("revisions of definitions", Revisions(state).Select(each => (each.Name, (object?)each.Revision)));
        Section("clocks", Clocks(state));
        return text.Append("\"end\": {}\n}\n").ToString();

        void Section(string name, IEnumerable<(string Name, object? Item)> items) => text.Append(CultureInfo.InvariantCulture, $"\"{name}\": {{")
            .AppendJoin(',', items.Select(item => $"\n  {ListingJson.Of(item.Name)}: {ListingJson.Of(item.Item)}")).Append("\n},\n");

        void Locks(LockTable locks, IEnumerable<Command> commands)
        {
            Section("locks", locks.Range("").Select(state => (state.Name, (object?)state)));
            Section("lock histories", commands.OfType<LockAcquire>().Select(acquire => acquire.Name).Distinct().Where(name => locks.History(name) is not null)
                .Select(name => (name, (object?)new { locks.History(name)!.LastStale, Transitions = locks.History(name)!.Transitions.ToArray() })));
            Section("deadlocks", locks.Deadlocks().Select(deadlock => ($"{deadlock.Index}", (object?)deadlock)));
        }

        void Documents(ClusterState state)
        {
            var collections = state.Documents.Range("").ToList();
            Section("collections", collections.Select(collection => (collection.Name, (object?)new { collection.Strategy, collection.CreatedAt, collection.Count })));
            Section("documents", collections.SelectMany(collection => collection.Range("").Select(document => ($"{collection.Name} {document.Key}", (object?)document))));
            Section("versions", collections.SelectMany(collection => collection.AllVersions().Select(pair => ($"{collection.Name} {pair.Key}", (object?)pair.Value.Versions))));
            Section("changes of collections", collections.Select(collection => (
                collection.Name, (object?)DescribeChanges(state.Documents.Changes, collection))));
        }

        void Regions(ClusterState state)
        {
            Section("region", [("", new { state.Regions.Settings, state.Regions.Seen, state.Regions.Deletions })]);
            Section("conflicts", state.Regions.Conflicts.All().Select(conflict => (
                $"{conflict.Collection} {conflict.Key} {conflict.Id}", (object?)new { conflict.Status, conflict.Strategy, conflict.Versions.Versions, conflict.Settlements })));
            Section("brakes", state.Regions.DeletionGuards.Active.Select(guard => (guard.Collection, (object?)new { guard, Held = state.Regions.DeletionGuards.HeldOf(guard.Collection) })));
            Section("outbox", Enum.GetValues<OutboxState>().SelectMany(kind => state.Outbox.Of(kind)).Select(item => ($"{item.Id}", (object?)item))
                .Prepend(("", new { state.Outbox.LastNumber, state.Outbox.Counters, state.Outbox.Session })));
            Section("inbox", state.Inbox.Origins.Select(origin => (origin.Origin, (object?)origin)));
            Section("coordinator", state.Coordinator.Origins.Select(origin => (
                origin.Origin, (object?)new { origin.Session, origin.Received, origin.Pruned, Changes = origin.After(origin.Pruned), Refusals = origin.Refusals(0) })));
        }
    }

    private static IEnumerable<(string Name, object? Item)> Answers(ClusterState state, Session session)
    {
        for (var number = 1L; number <= session.MaxSequence; number++)
        {
            yield return ($"{session.Id} {number}", state.Sessions.Reply(new SessionSequence(session.Id, number)));
        }
    }

    private static IEnumerable<(string Name, object? Item)> Clocks(ClusterState state) => state.Freeze().Records()
        .Where(record => ClockRecords.ContainsKey(record.Span[0]))
        .Select(record => (ClockRecords[record.Span[0]], (object?)Convert.ToHexStringLower(record.Span[1..])));

    private static IEnumerable<(string Name, long Revision)> Revisions(ClusterState state) =>
    [
        .. state.Access.All(AccessKind.Account).Concat(state.Access.All(AccessKind.Role))
            .Select(entry => ($"{entry.Kind} {entry.Name}", DefinitionRevision.Of(entry))),
        .. state.Queues.Range("").Select(queue => ($"Queue {queue.Name}", DefinitionRevision.Of(queue))),
        .. state.Documents.Range("").Select(each => ($"Collection {each.Name}", DefinitionRevision.Of(each))),
        .. state.Limits.Range("").Select(limit => ($"Limit {limit.Name}", DefinitionRevision.Of(limit))),
        ("Retention", DefinitionRevision.Of(state.Sync.Retention)),
    ];

    private static object DescribeChanges(ChangeIndex changes, DocumentCollection collection) => new
    {
        changes.Head,
        Horizon = changes.HorizonOf(collection.Name),
        Items = changes.After(collection, default)
            .Select(change => new { change.Position, change.Document?.Key, change.Mark }),
    };

    private static object Describe(MessageQueue queue) => new
    {
        queue.CreatedAt,
        queue.Settings,
        queue.Counters,
        Consumers = queue.Consumers(),
        Waits = queue.Waits(),
    };

    private static IEnumerable<(string Name, object? Item)> Messages(MessageQueue queue) => Enum.GetValues<MessageState>()
        .SelectMany(state => queue.Browse(state).Select(message => ($"{queue.Name} {state} {message.Id}", (object?)message)));
}
