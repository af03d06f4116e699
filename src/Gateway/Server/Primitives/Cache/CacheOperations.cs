using Quorate.Core.StateMachine.Cache;
using Quorate.Server.Primitives.Kv;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Cache;

/// <summary>What transactions and batches do with the cache.</summary>
internal sealed class CacheOperations(ClusterClient cluster) : IOperations
{
    public Command? ToCommand(OperationBody operation) => operation.Op switch
    {
        not (OperationNames.Put or OperationNames.Delete) => null,
        _ when !operation.Has("cache") => null,

        // A cached value that was read has its name in 'key'.
        _ when (operation.Has("key") && (operation.Text("key") != operation.Text("cache") || !operation.Has("layer"))) || operation.Has("collection") =>
            throw operation.Invalid("cache", "cannot be combined with 'key' or 'collection'."),
        _ when operation.Has("ifRevision") => throw operation.Invalid("ifRevision", "applies only to a key or a counter."),
        OperationNames.Put => Put(operation),
        _ => new CacheDelete(operation.Name("cache")) { Expected = operation.Revision() },
    };

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.CacheWritten written => about.At(written.Revision),
        CommandResult.CacheDeleted deleted => about.Deleted(deleted.Existed).At(deleted.Revision),
        _ => null,
    };

    public ProblemResult? ProblemInBatch(CommandResult result) => CacheProblems.InBatch(result);

    private CachePut Put(OperationBody operation)
    {
        var (key, expiry) = (operation.Name("cache"), ExpiryMembers.Resolve(operation, cluster));
        return new CachePut(key, expiry.TtlMs, Value(operation))
        {
            Expected = operation.Revision(),
            ExpiresAtMs = expiry.AtMs,
        };
    }

    private static byte[] Value(OperationBody operation) => operation.RequireJson("value") is { Length: <= CacheTable.MaxValueBytes } value
        ? value
        : throw operation.Invalid("value", $"must have at most {CacheTable.MaxValueBytes} bytes.");
}
