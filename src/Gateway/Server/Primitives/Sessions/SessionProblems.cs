namespace Quorate.Gateway.Sessions;

/// <summary>The problems of sessions, and of writes that are to happen once.</summary>
internal static class SessionProblems
{
    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.SessionUnknown unknown => new(
            ApiProblems.SessionNotFound, $"There is no session '{unknown.Session}': it was never opened, was closed, or expired."),
        CommandResult.SequenceTooOld old => new ProblemResult(
                ApiProblems.SequenceTooOld, $"The result for this sequence number is no longer retained. The oldest retained is {old.OldestKept}.")
            .With("oldestKept", old.OldestKept),
        CommandResult.IdempotencyKeyReused => new(
            ApiProblems.IdempotencyKeyReused, "The Idempotency-Key was already used for a different request. Use a new key for each new request.")
        {
            Field = Contracts.Headers.IdempotencyKey,
        },
        CommandResult.SequenceReused => new(
            ApiProblems.IdempotencyKeyReused,
                "The sequence number was already used for a different request, so this one was not applied. Use a new number for each request of a session.")
        {
            Field = Contracts.Headers.Sequence,
        },
        _ => null,
    };
}
