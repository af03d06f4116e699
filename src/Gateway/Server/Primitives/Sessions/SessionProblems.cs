namespace Quorate.Server.Primitives.Sessions;

/// <summary>The problems of sessions, and of writes that are to happen once.</summary>
internal static class SessionProblems
{
    private const int MinRetryAfterMs = 250;

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.SessionUnknown unknown => new(
            ApiProblems.SessionNotFound, $"There is no session '{unknown.Session}': it was never opened, was closed, or expired."),
        CommandResult.SequenceTooOld old => new ProblemResult(
                ApiProblems.SequenceTooOld, $"The result for this sequence number is no longer retained. The oldest retained is {old.OldestKept}.")
            .With("oldestKept", old.OldestKept),
        CommandResult.IdempotencyKeyReused => new(
            ApiProblems.IdempotencyKeyReused,
            "An earlier request with this Idempotency-Key was processed, and this one would write something else. "
                + "Nothing was changed. If this is a retry, read the object. Use a new key only for a new request.")
        {
            Field = Contracts.Headers.IdempotencyKey,
        },
        CommandResult.SequenceReused => new(
            ApiProblems.IdempotencyKeyReused,
                "The sequence number was already used for a different request, so this one was not applied. Use a new number for each request of a session.")
        {
            Field = Contracts.Headers.Sequence,
        },
        CommandResult.ResultUnavailable => ApiProblems.ResultNotRetained(),
        CommandResult.DeduplicationFull full => new(ApiProblems.Overloaded, DetailOf(full.Ids))
        {
            RetryAfterMs = (int)Math.Clamp(full.RetryAfterMs, MinRetryAfterMs, int.MaxValue / 2),
        },
        _ => null,
    };

    private static string DetailOf(DeduplicatedIds ids) => ids switch
    {
        DeduplicatedIds.TransferIds =>
            "The ids of the last 7 days' transfers fill their part of the state quota. Nothing was changed. "
                + "Retry when the oldest have expired, or raise the quota.",
        DeduplicatedIds.MessageIds =>
            "The queue remembers the maximum number of deduplication ids. Nothing was changed. "
                + "Retry when the oldest have expired, and shorten the queue's dedupWindowMs.",
        _ => "The table of idempotency keys is full. Nothing was changed. "
            + "Retry when the oldest have expired, or raise the state quota.",
    };
}
