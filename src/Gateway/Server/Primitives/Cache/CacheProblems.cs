using Quorate.Core.StateMachine.Cache;

namespace Quorate.Server.Primitives.Cache;

/// <summary>The problems of the cache.</summary>
internal static class CacheProblems
{
    public static readonly ProblemKind CacheMiss = new(ErrorCodes.CacheMiss, StatusCodes.Status404NotFound, "The key is not in the cache");

    public static readonly ProblemResult Miss = new(CacheMiss, "No cache layer has the key: it was never written, or it was deleted, expired or evicted.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.CacheMismatch { Revision: { } revision } =>
            Mismatch(revision).With("current", new CurrentRevision(Value: null, revision)),
        CommandResult.CacheMismatch => new ProblemResult(ApiProblems.RevisionMismatch, "The key is not in the cache.")
            .With<object?>("current", null),
        _ => null,
    };

    /// <summary>In a batch, <c>current</c> has a value. A mismatch knows only the revision, so it omits it.</summary>
    public static ProblemResult? InBatch(CommandResult result) =>
        result is CommandResult.CacheMismatch { Revision: { } revision } ? Mismatch(revision) : null;

    public static ProblemResult TooLarge(int bytes) => new(
        ApiProblems.PayloadTooLarge, $"A cache value must have at most {CacheTable.MaxValueBytes} bytes, but this one has {bytes}.")
    {
        Field = "value",
    };

    private static ProblemResult Mismatch(long revision) =>
        new(ApiProblems.RevisionMismatch, $"The cache key has revision {revision}. Read it again before retrying.");
}
