using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Audit;

/// <summary>What a transaction or a batch is about, by the paths that its parts would have alone: so each thing's trail has them.</summary>
internal static class AuditParts
{
    /// <returns>Null when it has no parts.</returns>
    public static IReadOnlyList<string>? Of(Command command) => command switch
    {
        Batch batch => Of(batch.Commands),
        Transaction transaction => Of(transaction.Then.Concat(transaction.Else)),
        _ => null,
    };

    private static string[] Of(IEnumerable<Command> parts) => [.. parts.Select(PathOf).OfType<string>().Distinct().Select(AuditContexts.ResourceOf)];

    private static string? PathOf(Command part) => part switch
    {
        KvPut put => Routes.Key(put.Key),
        KvPutInSession bound => PathOf(bound.Put),
        KvDelete delete => Routes.Key(delete.Key),
        CacheCommand cache => Routes.CacheKey(cache.Key),
        CounterCommand counter => Routes.Counter(counter.Name),
        QueueCommand queue => Routes.Queue(queue.Name),
        LockRenew renew => Routes.Lock(renew.Name),
        LockRelease release => Routes.Lock(release.Name),
        ElectionProclaim proclaim => Routes.ElectionOf(proclaim.Name),
        ElectionResign resign => Routes.ElectionOf(resign.Name),
        EventPublish publish => $"{Routes.Events}/{Uri.EscapeDataString(publish.Topic)}",
        DocumentPut put => Routes.Document(put.Collection, put.Key),
        DocumentDelete delete => Routes.Document(delete.Collection, delete.Key),
        ConflictResolve resolve => Routes.Conflict(resolve.Id),
        _ => null,
    };
}
