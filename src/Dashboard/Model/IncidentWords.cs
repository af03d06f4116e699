namespace Quorate.Dashboard.Model;

/// <summary>The sentences of incidents and their timelines in the user's language.</summary>
internal static class IncidentWords
{
    /// <summary>A group as the overview describes it. A sentence that names one of several objects is followed by the number of the others.</summary>
    public static string Sentence(this Text text, ProblemGroupView group)
    {
        var (lead, sentence) = text.Describe(group);
        var kind = group.Items[0].Kind;
        var others = group.Count > 1 && text.Word("Board.Group", kind) == kind ? text.Count("Incident.SameProblem", group.Count - 1) : null;
        return string.Join(' ', new[] { lead, sentence, others }.OfType<string>());
    }

    /// <summary>Only an entry that is known to belong to the incident is presented as part of it.</summary>
    public static bool IsNearby(this IncidentEntry entry) => entry.Relation != IncidentRelations.Incident;

    public static string Kind(this Text text, IncidentEntry entry) => text.Word("IncidentEntry", entry.Kind);

    /// <summary>Rewords an audited action, whose message has the form <c>operationId resource: result (reason)</c>.</summary>
    public static string Message(this Text text, IncidentEntry entry)
    {
        if (entry.Event is not { Kind: "audit", Subject: { } resource }
            || entry.Event.Message.Split($" {resource}: ", 2) is not [{ Length: > 0 } operation, var outcome]
            || !operation.All(char.IsAsciiLetterOrDigit))
        {
            return text.Details(entry.Event);
        }

        var result = outcome.Split(' ')[0];
        var reason = Format.Name(outcome[result.Length..].TrimStart());
        var action = resource.Split('/') is ["systems", _, "actions", var name, .. var target]
            ? $"{text.Word("Act", name)}: {Format.Name(Uri.UnescapeDataString(string.Join('/', target)))}"
            : $"{AuditWords.Past(operation, result, text)}: {Format.Name(Uri.UnescapeDataString(resource))}";
        var error = AuditWords.IsError(result) ? $" · {result}" : null;
        return $"{char.ToUpperInvariant(action[0])}{action[1..]}{error} {reason}".TrimEnd();
    }
}
