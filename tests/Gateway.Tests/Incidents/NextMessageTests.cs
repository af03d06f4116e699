using System.Text.Json;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Rounds;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>What a channel receives next. The states are literals, because released gateways store them.</summary>
public sealed class NextMessageTests
{
    private const string Escalation = "firing again";

    [Theory]

    // The first message.
    [InlineData("People", null, "", "firing")]
    [InlineData("People", "pending", "", "firing")]
    [InlineData("People", "partly_resolved", "", "firing")]
    [InlineData("Webhook", "resolved", "", "firing")]
    [InlineData("Pager", null, "acknowledged", "firing")]
    [InlineData("People", null, "silenced", null)]
    [InlineData("People", null, "excluded", null)]
    [InlineData("Alertmanager", null, "silenced", null)]

    // Repetitions.
    [InlineData("People", "firing", "", null)]
    [InlineData("Webhook", "firing", "", null)]
    [InlineData("Alertmanager", "firing", "", "firing")]
    [InlineData("Alertmanager", "firing", "silenced", "firing")]
    [InlineData("People", "firing", "moved", "firing")]
    [InlineData("Pager", "acknowledged", "moved", "firing")]
    [InlineData("People", "firing", "moved silenced", null)]

    // Acknowledgements.
    [InlineData("Pager", "firing", "acknowledged", "acknowledged")]
    [InlineData("Pager", "firing", "acknowledged silenced", "acknowledged")]
    [InlineData("Pager", "acknowledged", "acknowledged", null)]
    [InlineData("People", "firing", "acknowledged", null)]

    // A record of release 0.5.0 has no grades.
    [InlineData("People", "raised", "", Escalation)]
    [InlineData("Pager", "raised", "acknowledged", Escalation)]
    [InlineData("People", "raised", "silenced", null)]
    [InlineData("People", "raised", "excluded", null)]
    public void FiringAlert(string role, string? told, string facts, string? expected) =>
        Assert.Equal(expected, Next(Alert("warning", null), role, told, facts));

    [Theory]
    [InlineData("warning", null, "raised", "info", Escalation)]
    [InlineData("critical", null, "raised", "warning", Escalation)]
    [InlineData("critical", null, "firing", "warning", Escalation)]
    [InlineData("critical", null, "firing", "warning critical", null)]
    [InlineData("warning", null, "firing", "critical", null)]
    [InlineData("critical", "busy", "raised", "critical out_of_memory", Escalation)]
    [InlineData("critical", "busy", "acknowledged", "critical out_of_memory", Escalation)]
    [InlineData("critical", "busy", "firing", "critical out_of_memory busy", null)]
    [InlineData("critical", "out_of_memory", "raised", "critical out_of_memory", null)]
    [InlineData("critical", null, "firing", "critical out_of_memory", null)]
    [InlineData("warning", "out_of_memory", "firing", "warning", null)]
    [InlineData("warning", "records_lost", "raised", "warning", Escalation)]
    [InlineData("warning", "records_lost", "firing", "warning records_lost", null)]
    public void EachCause_AndEachHigherSeverity_IsSentOnce(
        string severity, string? cause, string told, string sent, string? expected)
    {
        var alert = Alert(severity, cause);

        Assert.All(["People", "Pager", "Webhook"], role => Assert.Equal(expected, Next(alert, role, told, "", sent)));
        Assert.Equal("firing", Next(alert, "Alertmanager", told, "", sent));
    }

    [Theory]
    [InlineData("People", null, "", null)]
    [InlineData("People", "resolved", "", null)]
    [InlineData("People", "firing", "", "resolved")]
    [InlineData("People", "pending", "", "resolved")]
    [InlineData("People", "raised", "", "resolved")]
    [InlineData("People", "firing", "silenced excluded", "resolved")]
    [InlineData("Pager", "acknowledged", "", "resolved")]

    // The incident has other alerts.
    [InlineData("People", "firing", "Open", "partly_resolved")]
    [InlineData("People", "firing", "Ending", null)]
    [InlineData("People", "partly_resolved", "Open", null)]
    [InlineData("People", "partly_resolved", "", "resolved")]
    [InlineData("Pager", "firing", "Open", "resolved")]
    [InlineData("Pager", "firing", "Open successor", null)]
    [InlineData("Webhook", "firing", "Open successor", "resolved")]
    [InlineData("Alertmanager", "firing", "Ending", "resolved")]

    // The problem comes and goes.
    [InlineData("People", "firing", "held", null)]
    [InlineData("Pager", "firing", "held", null)]
    public void ResolvedAlert(string role, string? told, string facts, string? expected) =>
        Assert.Equal(expected, Next(Alert("warning", null) with { State = AlertStates.Resolved }, role, told, facts));

    [Fact]
    public void PendingAlert_IsNotSent() =>
        Assert.Null(Next(Alert("critical", null) with { State = AlertStates.Pending }, "Webhook", null, ""));

    [Fact]
    public void Escalations_HaveDifferentIdempotencyKeys()
    {
        var messages = ((string[])["busy", "save_failed"])
            .Select(cause => new Notification([Alert("critical", cause)], "", [], null, null) { IsRaised = true });

        Assert.Distinct(messages.Select(message => message.Id));
    }

    [Fact]
    public void Grades_AreStoredBesideTheReleasedStates()
    {
        var alert = Alert("critical", "busy");
        var record = new AlertRecord(alert, "g1", []).WithDelivery("chat", AlertStates.Firing, alert.Problem);

        var json = JsonSerializer.Serialize(record, ContractJson.Options);

        Assert.EndsWith(""","told":{"chat":"firing"},"sent":{"chat":["critical","busy"]}}""", json);
        Assert.Equal(["critical", "busy"],
            JsonSerializer.Deserialize<AlertRecord>(json, StoredJson.Options)!.Sent!["chat"]);
    }

    private static AlertView Alert(string severity, string? cause)
    {
        var alert = IncidentModelTests.Alert("a1", ProblemKinds.SystemDegraded, "cache/writes", severity);
        return alert with { Problem = alert.Problem with { Cause = cause } };
    }

    private static string? Next(AlertView alert, string role, string? told, string facts, string? sent = null)
    {
        var words = facts.Split(' ');
        var delivery = new DeliveryState(Enum.Parse<ChannelRole>(role), told)
        {
            Sent = sent?.Split(' ') ?? OldAlerts.GradesOf(told),
            IsAccepted = !words.Contains("excluded"),
            IsAcknowledged = words.Contains("acknowledged"),
            HasMoved = words.Contains("moved"),
            IsHeld = words.Contains("held"),
            AwaitsSuccessor = words.Contains("successor"),
            Others = Enum.GetValues<OtherAlerts>().FirstOrDefault(others => words.Contains(others.ToString())),
        };
        var silencedUntil = words.Contains("silenced") ? DateTimeOffset.MaxValue : (DateTimeOffset?)null;
        var next = NextMessage.Of(alert with { SilencedUntil = silencedUntil }, delivery);
        return next is { IsEscalation: true } ? $"{next.State} again" : next?.State;
    }
}
