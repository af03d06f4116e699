using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;

namespace Quorate.Gateway.Operations.Rounds;

/// <summary>The kinds of channels that receive different messages.</summary>
internal enum ChannelRole
{
    /// <summary>Chat, Teams and mail.</summary>
    People,

    /// <summary>It keeps one item for each incident, which is opened, acknowledged and resolved.</summary>
    Pager,

    /// <summary>It receives every transition.</summary>
    Webhook,

    /// <summary>It resolves an alert that is not repeated.</summary>
    Alertmanager,
}

/// <summary>The other alerts of an incident, as one channel knows them.</summary>
internal enum OtherAlerts
{
    None,

    /// <summary>This gateway resolves all of them within seconds.</summary>
    Ending,

    /// <summary>At least one fires, or may return.</summary>
    Open,
}

/// <summary>What one channel has received about an alert and its incident.</summary>
/// <param name="Told">Its entry in <see cref="AlertRecord.Told"/>; null if it has none.</param>
internal sealed record DeliveryState(ChannelRole Role, string? Told)
{
    /// <summary>Its entry in <see cref="AlertRecord.Sent"/>; null if it has none.</summary>
    public IReadOnlyList<string>? Sent { get; init; }

    /// <summary>Whether the alert is within the channel's view and minimum severity.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>Whether an acknowledgement of the incident covers the alert.</summary>
    public bool IsAcknowledged { get; init; }

    /// <summary>
    /// Whether people know the alert only from an earlier incident, whose end they have not received.
    /// </summary>
    public bool HasMoved { get; init; }

    /// <summary>Whether the problem comes and goes, and has not stayed away for long enough.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Whether the channel is about to receive another alert of the incident.</summary>
    public bool AwaitsSuccessor { get; init; }

    public OtherAlerts Others { get; init; }
}

/// <summary>
/// What a channel receives next about an alert. <see cref="Of"/> is the only place that decides this.
/// </summary>
/// <param name="State">The channel's entry in <see cref="AlertRecord.Told"/> after the delivery.</param>
/// <param name="IsEscalation">Whether the channel has the alert, but not its present severity or cause.</param>
internal sealed record NextMessage(string State, bool IsEscalation = false)
{
    private static readonly NextMessage Firing = new(AlertStates.Firing);
    private static readonly NextMessage Escalation = new(AlertStates.Firing, IsEscalation: true);
    private static readonly NextMessage Acknowledgement = new(AlertRecord.Acknowledged);
    private static readonly NextMessage PartialResolution = new(AlertRecord.PartlyResolved);
    private static readonly NextMessage Resolution = new(AlertStates.Resolved);

    /// <returns>Null if the channel receives nothing now.</returns>
    public static NextMessage? Of(AlertView alert, DeliveryState delivery) => alert.State switch
    {
        AlertStates.Firing => WhileFiring(alert, delivery),
        AlertStates.Resolved => AfterTheEnd(delivery),
        _ => null,
    };

    private static NextMessage? WhileFiring(AlertView alert, DeliveryState delivery)
    {
        var isSilenced = alert.SilencedUntil is not null;
        var receivesNews = delivery.IsAccepted && !isSilenced;
        if (delivery.Told is not (AlertStates.Firing or AlertRecord.Acknowledged or AlertRecord.Raised))
        {
            return receivesNews ? Firing : null;
        }

        // The repetition continues during a silence, and always has the present severity and cause.
        if (delivery.Role == ChannelRole.Alertmanager)
        {
            return Firing;
        }

        if (LacksGrade(alert.Problem, delivery))
        {
            return receivesNews ? Escalation : null;
        }

        if (delivery.HasMoved && !isSilenced)
        {
            return Firing;
        }

        var lacksAcknowledgement = delivery.IsAcknowledged && delivery.Told != AlertRecord.Acknowledged;
        return delivery.Role == ChannelRole.Pager && lacksAcknowledgement ? Acknowledgement : null;
    }

    private static bool LacksGrade(HealthProblem problem, DeliveryState delivery) =>
        delivery.Sent is { } sent && !AlertGrades.Cover(sent, problem);

    private static NextMessage? AfterTheEnd(DeliveryState delivery)
    {
        if (delivery.Told is null or AlertStates.Resolved || delivery.IsHeld)
        {
            return null;
        }

        // The pager would close the incident, and page again for its next alert.
        if (delivery is { Role: ChannelRole.Pager, AwaitsSuccessor: true })
        {
            return null;
        }

        // People read "resolved" only when the whole incident is.
        if (delivery.Role != ChannelRole.People || delivery.Others == OtherAlerts.None)
        {
            return Resolution;
        }

        var isNews = delivery.Others == OtherAlerts.Open && delivery.Told != AlertRecord.PartlyResolved;
        return isNews ? PartialResolution : null;
    }
}
