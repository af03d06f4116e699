namespace Quorate.Dashboard.Model;

/// <summary>The sentences of incidents and their timelines in the user's language.</summary>
internal static class IncidentWords
{
    /// <summary>A group as the overview describes it.</summary>
    public static string Sentence(this Text text, ProblemGroupView group)
    {
        var (lead, sentence) = text.Describe(group);
        return lead is null ? sentence : $"{lead} {sentence}";
    }

    /// <summary>Only an entry that is known to belong to the incident is presented as part of it.</summary>
    public static bool IsNearby(this IncidentEntry entry) => entry.Relation != IncidentRelations.Incident;

    public static string Kind(this Text text, IncidentEntry entry) => text.Word("IncidentEntry", entry.Kind);

    /// <summary>The message of an audited action begins with the operation's id, which is replaced by words.</summary>
    public static string Message(this Text text, IncidentEntry entry)
    {
        var message = text.Details(entry.Event);
        return entry.OperationId is { } operation && message.StartsWith(operation + " ", StringComparison.Ordinal)
            ? AuditWords.Of(operation, text) + message[operation.Length..]
            : message;
    }
}
