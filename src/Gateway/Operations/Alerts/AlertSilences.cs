using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>
/// Decides which silences of a region apply. A silence of an incident applies while that incident is open, also after it reopens.
/// </summary>
internal sealed class AlertSilences(AlertLedger ledger, IIncidentLookup incidents, TimeProvider time)
{
    private readonly RetentionTime _retention = new(time);

    public static bool Matches(SilenceView silence, AlertView alert) =>
        silence.Rule == alert.Rule && (silence.Subject is null || IsNameOf(alert.Problem, silence.Subject));

    public bool CanDelete(SilenceView silence) => HasEnded(silence, _retention.Read());

    public IEnumerable<SilenceView> Active() => ledger.ReadSilences().Values
        .Where(silence => !HasEnded(silence, time.GetUtcNow()))
        .Where(silence => silence.IncidentId is null || IncidentOf(silence) is { End: null });

    /// <summary>Returns a function that finds the longest of the active silences that cover an alert.</summary>
    public Func<AlertView, SilenceView?> Covering()
    {
        var active = Active().ToList();
        var byRule = active.Where(silence => silence.IncidentId is null).ToLookup(silence => silence.Rule);
        var byAlert = active.SelectMany(
            silence => IncidentOf(silence)?.Alerts ?? [], (silence, alert) => (Silence: silence, alert.Id))
            .ToLookup(each => each.Id, each => each.Silence);
        return alert => byRule[alert.Rule].Concat(byAlert[alert.Id]).Where(silence => Covers(silence, alert))
            .MaxBy(silence => silence.Until);
    }

    /// <summary>Before an alert exists, a caller knows the object's name, but not the alert's subject.</summary>
    private static bool IsNameOf(HealthProblem problem, string subject) =>
        subject == problem.Subject || subject == problem.Target.Name;

    private static bool Covers(SilenceView silence, AlertView alert) => silence.Severity is { } worst
        ? ProblemGrouping.Order(alert.Problem.Severity) >= ProblemGrouping.Order(worst)
        : Matches(silence, alert);

    /// <summary>
    /// A problem that returns at the end of the window fires only after its delay, so the silence is kept for longer.
    /// </summary>
    private bool HasEnded(SilenceView silence, DateTimeOffset now) =>
        silence.Until <= now || now - IncidentOf(silence)?.End > 3 * IncidentScope.ReopenWindow;

    private IncidentScope? IncidentOf(SilenceView silence) => silence.IncidentId is { } id ? incidents.ScopeOf(id) : null;
}
