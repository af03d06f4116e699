using Quorate.Core.StateMachine.Cache;

namespace Quorate.Gateway.Cache;

/// <summary>The problems of the cache.</summary>
internal static class CacheProblems
{
    public static readonly ProblemKind CacheMiss = new(ErrorCodes.CacheMiss, StatusCodes.Status404NotFound, "The key is not in the cache");

    public static readonly ProblemResult Miss = new(CacheMiss, "No layer of the cache has the key: it was never written, was deleted, expired, or gave way to others.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result is not CommandResult.CacheMismatch { Revision: var revision }
        ? null
        : new ProblemResult(ApiProblems.RevisionMismatch, revision is null ? "The key is not in the cache." : $"The key has revision {revision} in the cache. Read it again and decide anew.")
            .With("current", revision is null ? null : new CurrentRevision(Value: null, revision.Value));

    public static ProblemResult TooLarge(int bytes) => new(
        ApiProblems.PayloadTooLarge, $"A value of the cache may have at most {CacheTable.MaxValueBytes} bytes, but this one has {bytes}.")
    {
        Field = "value",
    };
}
