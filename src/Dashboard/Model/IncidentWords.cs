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

    /// <summary>The same for an incident. The gateway describes resolved problems in the past tense.</summary>
    public static string Sentence(this Text text, IncidentView incident)
    {
        if (incident.FiringCount > 0)
        {
            return text.Sentence(incident.Group);
        }

        if (text.Language == Text.English)
        {
            return Format.Name(incident.Group.Message);
        }

        var sentence = text.Sentence(incident.Group);
        return incident.MostAtOnce is { } most ? $"{sentence} {text["Incident.InTurn", most]}" : sentence;
    }

    /// <returns>Null if it is known that no incident is open.</returns>
    public static ScopeHealth? Summary(this Text text, TabIncidents incidents) => incidents.Value switch
    {
        { Count: > 0 } open => new(
            incidents.IsStale ? RowSeverities.Unknown : open.Items[0].Severity,
            text.Count("Incident.OpenCount", open.Count)),
        { Missing: [var missing, ..] } =>
            new(RowSeverities.Unknown, text["Board.Unknown", text["Board.OfRegion", missing.Region]]),
        _ => incidents.IsComplete ? null : new(RowSeverities.Unknown, text["Problems.Unknown"]),
    };

    public static bool IsNearby(this IncidentEntry entry) => !entry.IsRelated && entry.Relation != IncidentRelations.Incident;

    public static string Kind(this Text text, IncidentEntry entry) => text.Word("IncidentEntry", entry.Kind);

    /// <summary>The parts of an action stay separate, so that a name cannot pass for an error or a reason.</summary>
    public static (string Sentence, string? Error, string? Reason) Message(this Text text, IncidentEntry entry)
    {
        if (AuditedAction.Of(entry.Event) is not { } action)
        {
            return (text.Details(entry.Event), null, null);
        }

        return (text.Counted(entry, action) ?? text.Sentence(action), action.Error, action.Reason);
    }

    /// <summary>A few words for a chart.</summary>
    public static string Brief(this Text text, IncidentEntry repair) => AuditedAction.Of(repair.Event) is { } action
        ? text.Counted(repair, action)?.Split(':', '：')[0] ?? text.Sentence(action).Split(':', '：')[0]
        : text.Mark(repair.Event) ?? BriefOfEvent(text, repair);

    public static string Of(this Text text, AlertEnding ending, HealthProblem problem) =>
        text.Translation("Ending", $"{ending.Code}.{problem.Kind}", problem.Subject)
        ?? text.Translated(ending)
        ?? ending.Message;

    public static string Of(this Text text, AlertFigure figure, Clock clock) => figure switch
    {
        { Time: { } time } => clock.Second(time),
        { Unit: "bytes" } => Format.Bytes((long?)figure.Value),
        { Unit: "seconds" } => text.Lag(figure.Value, figure.IsAtLeast),
        { IsAtLeast: true } => text["Lag.MoreThan", Format.Number((long?)figure.Value)],
        _ => figure.Text is null ? Format.Number((long?)figure.Value) : Format.Name(figure.Text),
    };

    private static string? Translated(this Text text, AlertEnding ending)
    {
        var words = text.Translation("Ending", ending.Code);
        var isCounted = words is not null && ending.Remaining is not null;
        return isCounted ? words + text["Failures.Remain", Format.Number(ending.Remaining)] : words;
    }

    private static string BriefOfEvent(Text text, IncidentEntry repair)
    {
        var key = $"Repair.{repair.Event.Topic}";
        return text.Has(key) ? text[key, repair.Event.Subject] : text.Kind(repair);
    }

    private static string? Counted(this Text text, IncidentEntry repair, AuditedAction action)
    {
        if (repair is not { Count: { } count, Unit: { } unit })
        {
            return null;
        }

        return text.Translation("RepairUnit", unit, Format.Number(count)) is { } counted
            ? $"{text.Sentence(action)}（{counted}）"
            : Format.Name(action.ToEnglish(count, unit));
    }
}
