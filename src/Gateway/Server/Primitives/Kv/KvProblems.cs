namespace Quorate.Server.Primitives.Kv;

/// <summary>The problems of keys.</summary>
internal static class KvProblems
{
    public static readonly ProblemKind KeyNotFound = new(ErrorCodes.KeyNotFound, StatusCodes.Status404NotFound, "The key does not exist");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.KvNotFound => new(KeyNotFound, "The key does not exist, or has expired."),
        CommandResult.KvMismatch { Current: { } current } => new ProblemResult(
                ApiProblems.RevisionMismatch, $"The key has revision {current.Revision}. Read it again before retrying.")
            .With("current", new CurrentRevision(JsonElement.Parse(current.Value.Span), current.Revision)),
        CommandResult.KvMismatch => new ProblemResult(ApiProblems.RevisionMismatch, "The key does not exist.").With<object?>("current", null),
        _ => null,
    };
}
