using Quorate.Core.StateMachine.Cache;

namespace Quorate.Gateway.Cache;

/// <summary>The problems of the cache.</summary>
internal static class CacheProblems
{
    public static readonly ProblemKind CacheMiss = new(ErrorCodes.CacheMiss, StatusCodes.Status404NotFound, "The key is not in the cache");

    public static readonly ProblemResult Miss = new(CacheMiss, "No cache layer has the key: it was never written, or it was deleted, expired or evicted.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result is not CommandResult.CacheMismatch { Revision: var revision }
        ? null
        : new ProblemResult(ApiProblems.RevisionMismatch,
            revision is null ? "The key is not in the cache." : $"The cache key has revision {revision}. Read it again before retrying.")
            .With("current", revision is null ? null : new CurrentRevision(Value: null, revision.Value));

    public static ProblemResult TooLarge(int bytes) => new(
        ApiProblems.PayloadTooLarge, $"A cache value must have at most {CacheTable.MaxValueBytes} bytes, but this one has {bytes}.")
    {
        Field = "value",
    };
}
