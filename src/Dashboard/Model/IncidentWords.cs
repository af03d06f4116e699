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

    /// <summary>
    /// Rewords an audited action, whose message is <c>operationId resource: result (reason)</c>. The resource is also the event's subject, and the
    /// operation and the result have no spaces. The parts stay separate, so that a name cannot pass for an error or a reason.
    /// </summary>
    public static (string Sentence, string? Error, string? Reason) Message(this Text text, IncidentEntry entry)
    {
        if (entry.Event is not { Topic: "system.audit.act", Subject: { } resource }
            || entry.Event.Message.Split(' ', 2) is not [{ Length: > 0 } operation, var rest]
            || !rest.StartsWith($"{resource}: ", StringComparison.Ordinal))
        {
            return (text.Details(entry.Event), null, null);
        }

        var outcome = rest[(resource.Length + 2)..].Split(' ', 2);
        var action = resource.Split('/') is ["systems", _, "actions", var name, .. var target]
            ? $"{text.Word("Act", name)}: {Format.Name(Uri.UnescapeDataString(string.Join('/', target)))}"
            : $"{AuditWords.Past(operation, outcome[0], text)}: {Format.Name(Uri.UnescapeDataString(resource))}";
        return (
            $"{char.ToUpperInvariant(action[0])}{action[1..]}",
            AuditWords.IsError(outcome[0]) ? outcome[0] : null,
            outcome is [_, ['(', .. var reason, ')']] ? reason : null);
    }
}
