namespace Quorate.Gateway.Sessions;

/// <summary>The problems of sessions, and of writes that are to happen once.</summary>
internal static class SessionProblems
{
    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.SessionUnknown unknown => new(
            ApiProblems.SessionNotFound, $"There is no session '{unknown.Session}': it was never opened, was closed, or expired."),
        CommandResult.SequenceTooOld old => new ProblemResult(
                ApiProblems.SequenceTooOld, $"The answer to this sequence number is not kept any more; the oldest kept is {old.OldestKept}.")
            .With("oldestKept", old.OldestKept),
        CommandResult.IdempotencyKeyReused => new(
            ApiProblems.IdempotencyKeyReused, "The Idempotency-Key came with a different request before. Use a new key for a new request.")
        {
            Field = Contracts.Headers.IdempotencyKey,
        },
        CommandResult.SequenceReused => new(
            ApiProblems.IdempotencyKeyReused, "The sequence number came with a different request before, and this one was not carried out. Each request of a session has a number of its own.")
        {
            Field = Contracts.Headers.Sequence,
        },
        _ => null,
    };
}
