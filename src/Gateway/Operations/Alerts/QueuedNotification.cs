using Quorate.Gateway.Operations.Notifications;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>A change of an alert that a channel has not received.</summary>
/// <param name="View">Has the incident's id, and the alert's current values or its outcome.</param>
/// <param name="Told">The state that the channel last received.</param>
/// <param name="Next">The state that it receives now.</param>
internal sealed record DueAlert(AlertLedger Ledger, AlertView View, string? Told, string Next)
{
    public string Name => AlertLedger.NameOf(View.Rule, View.Problem.Subject);

    /// <summary>Its <see cref="AlertRecord.Gateway"/> during the round.</summary>
    public string? Owner { get; init; }

    /// <summary>Whether the channel has the alert, but not its present severity or cause.</summary>
    public bool IsEscalation { get; init; }

    /// <summary>The <see cref="AlertGrades"/> that the channel has received.</summary>
    public IReadOnlyList<string> Sent { get; init; } = [];

    /// <inheritdoc cref="TrackedAlert.IsOld"/>
    public bool IsOld { get; init; }

    /// <summary>When the alert fired or was renewed; null if release 0.6.0 raised it.</summary>
    public DateTimeOffset? RaisedAt { get; init; }

    /// <summary>Whether the errors of its failed jobs are about to be read.</summary>
    public bool AwaitsErrors { get; init; }

    /// <summary>Whether it reports a new fault under an alert that the channel has.</summary>
    public bool IsRenewal => IsEscalation && AlertGrades.LackRenewal(Sent, View.Problem);

    public bool IsRepeat => Told == Next && !IsEscalation;

    /// <summary>
    /// Identifies the message among those of its alert. It is part of a stored claim.
    /// </summary>
    public string Message => Next switch
    {
        AlertStates.Firing when IsEscalation || AlertGrades.CauseOf(View.Problem) is not null =>
            $"{Next} {AlertGrades.LabelOf(View.Problem)}",
        AlertRecord.Acknowledged => string.Join(' ', Sent.Order(StringComparer.Ordinal).Prepend(Next)),
        _ => Next,
    };

    /// <summary>The actions on the object of a resolved alert, without their accounts.</summary>
    public IReadOnlyList<IncidentEntry> Repairs { get; init; } = [];

    public int EpisodeCount { get; init; } = 1;

    /// <summary>What a reader must know so as not to conclude that all is well, or that every change is reported.</summary>
    public IReadOnlyList<string> Caveats { get; init; } = [];
}

/// <param name="Alerts">They have the same <see cref="DueAlert.Next"/>. Cause first.</param>
internal sealed record QueuedNotification(AlertChannel Channel, ProblemGroup Group, IReadOnlyList<DueAlert> Alerts)
{
    /// <summary>The other ids under which the channel may know the incident.</summary>
    public IReadOnlyList<string> FormerIds { get; init; } = [];

    /// <summary>The keys for which a pager has already received this event.</summary>
    public IReadOnlyList<string> DoneKeys { get; init; } = [];

    /// <summary>Replaces the incident's id at a channel that follows incidents, so that a worse problem pages again.</summary>
    public string? Key { get; init; }

    /// <summary>Whether it is only recorded, because the channel keeps the incident open for another alert.</summary>
    public bool IsQuiet { get; init; }
}
