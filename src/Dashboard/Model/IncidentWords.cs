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

    /// <summary>The gateway words an operator action in English. Other languages put the operation before that text.</summary>
    public static string Message(this Text text, IncidentEntry entry) => entry is { Kind: IncidentEntryKinds.Action, OperationId: { } operation }
        && text.Language != Text.English ? $"{AuditWords.Of(operation, text)} · {text.Details(entry.Event)}" : text.Details(entry.Event);
}
