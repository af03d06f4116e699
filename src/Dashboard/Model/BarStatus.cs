namespace Quorate.Dashboard.Model;

/// <summary>The few words of the top bar: the open incidents, or else a fault that has no incident yet.</summary>
/// <param name="Tone">One of <see cref="RowSeverities"/>.</param>
internal sealed record BarStatus(string Tone, string Words, string Address)
{
    /// <param name="health">The health of the cluster and of the attached systems.</param>
    public static BarStatus Of(QuorumSentence health, ProblemsView? problems, Text text)
    {
        var open = IncidentRows.Summary(problems, text);
        if (problems is not null && IncidentRows.Count(problems, ProblemSeverities.Critical) > 0)
        {
            return new(RowSeverities.Critical, open!.Sentence, Addresses.Alerts);
        }

        if (health.Severity is Severity.Critical or Severity.Unknown || (open is null && health.Severity != Severity.Healthy))
        {
            return new(health.Severity.Name(), health.Brief ?? health.Sentence, Addresses.Overview);
        }

        if (problems is null)
        {
            return new(RowSeverities.Unknown, text["Problems.Unknown"], Addresses.Alerts);
        }

        return new(open?.Severity ?? RowSeverities.Healthy, open?.Sentence ?? text["Incident.NoneOpen"], Addresses.Alerts);
    }

    /// <param name="open">The incidents that the list shows under a saved view.</param>
    public static BarStatus InView(long open, bool isCritical, Text text)
    {
        if (open == 0)
        {
            return new(RowSeverities.Healthy, text["Incident.NoneInView"], Addresses.Alerts);
        }

        var tone = isCritical ? RowSeverities.Critical : RowSeverities.Warning;
        return new(tone, text.Count("Incident.OpenCount", open), Addresses.Alerts);
    }
}
