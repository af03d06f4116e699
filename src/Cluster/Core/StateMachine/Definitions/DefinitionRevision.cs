using System.Buffers.Binary;
using System.Security.Cryptography;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Core.StateMachine.Definitions;

/// <summary>
/// The revisions of accounts, roles, queues, collections, rate limits and the retention of the change log. A revision
/// is a digest of the definition, so the state stores nothing for it, and data of earlier formats has one too.
/// </summary>
/// <remarks>
/// The digests decide the results of log entries, so they are part of the log format and must never change. They
/// include the time of creation where a deletion would also delete contents or credentials.
/// </remarks>
public static class DefinitionRevision
{
    /// <summary>JavaScript represents 52 bits exactly.</summary>
    private const int DroppedBits = 12;

    /// <summary>Whether a command changes or deletes one definition that has a revision.</summary>
    public static bool Covers(Command command) => command
        is AccessPut { Kind: AccessKind.Account or AccessKind.Role }
        or AccessDelete { Kind: AccessKind.Account or AccessKind.Role }
        or QueueConfigure or QueueDelete or CollectionCreate or CollectionDrop or LimitPut or LimitDelete or SyncRetain;

    /// <param name="expected">As in <see cref="ConditionalChange"/>.</param>
    public static bool Matches(long expected, long current)
    {
        if (expected == KvTable.AnyRevision)
        {
            return current != 0;
        }

        return expected == current;
    }

    /// <summary>The revision of the definition that a command would change; 0 if it does not exist.</summary>
    public static long Of(ClusterState state, Command command) => command switch
    {
        AccessPut put => Of(state.Access.Get(put.Kind, put.Name)),
        AccessDelete delete => Of(state.Access.Get(delete.Kind, delete.Name)),
        QueueCommand queue => Of(state.Queues.Get(queue.Name)),
        DocumentCommand collection => Of(state.Documents.Get(collection.Collection)),
        LimitPut put => Of(state.Limits.Get(put.Name)),
        LimitDelete delete => Of(state.Limits.Get(delete.Name)),
        SyncRetain => Of(state.Sync.Retention),
        _ => 0,
    };

    public static long Of(AccessEntry? entry)
    {
        if (entry is null)
        {
            return 0;
        }

        var writer = new ByteWriter().List(entry.Values, (to, value) => to.String(value));
        if (entry.Kind == AccessKind.Account)
        {
            writer.Time(entry.CreatedAt);
        }

        return Digest(writer);
    }

    public static long Of(MessageQueue? queue)
    {
        if (queue is null)
        {
            return 0;
        }

        var settings = queue.Settings;
        var writer = new ByteWriter()
            .Time(queue.CreatedAt)
            .VarInt(settings.MaxDeliveries)
            .VarInt(settings.VisibilityMs)
            .OptionalInt64(settings.MaxLength)
            .OptionalInt64(settings.MaxBytes)
            .Byte((byte)settings.Overflow)
            .VarInt(settings.DedupWindowMs);
        return Digest(QueueFormat.WriteIfSet(writer, settings.Retries));
    }

    public static long Of(DocumentCollection? collection)
    {
        if (collection is null)
        {
            return 0;
        }

        return Digest(new ByteWriter().Time(collection.CreatedAt).Byte((byte)collection.Strategy));
    }

    public static long Of(RateLimit? limit)
    {
        if (limit is null)
        {
            return 0;
        }

        return Digest(new ByteWriter().VarInt(limit.Permits).VarInt(limit.WindowMs));
    }

    public static long Of(SyncRetention retention) =>
        Digest(new ByteWriter().VarInt(retention.MaxEntries).VarInt(retention.MaxBytes));

    internal static long Digest(ByteWriter definition)
    {
        var bits = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(definition.ToArray()));
        return Math.Max(1, (long)(bits >> DroppedBits));
    }
}
