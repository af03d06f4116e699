using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>
/// An alert as gateways share it. An earlier release drops the members that it lacks when it writes a record.
/// </summary>
/// <param name="Gateway">The gateway that evaluates the alert.</param>
/// <param name="Told">The state that each channel has received; pending for one that could not be reached.</param>
internal sealed record AlertRecord(AlertView View, string Gateway, ImmutableDictionary<string, string> Told)
{
    /// <summary>
    /// In <see cref="Told"/>: a channel that follows incidents has also received the acknowledgement.
    /// </summary>
    public const string Acknowledged = "acknowledged";

    /// <summary>
    /// In <see cref="Told"/>: people know that the alert has ended, and still await the end of its incident.
    /// </summary>
    public const string PartlyResolved = "partly_resolved";

    /// <summary>In <see cref="Told"/>: the alert has become worse since the channel received it.</summary>
    public const string Raised = "raised";

    /// <summary>The <see cref="AlertGrades"/> that each channel has received.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableDictionary<string, string[]>? Sent { get; init; }

    /// <summary>The <see cref="AlertGrades"/> that the alert had before those of its view.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? EarlierGrades { get; init; }

    /// <summary>When the alert last reached a new grade, which ends the earlier acknowledgements.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RaisedAt { get; init; }

    /// <summary>A digest of the rule's expression and delay, as they were when the alert was last confirmed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Condition { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ProblemNote? Note { get; init; }

    /// <summary>
    /// When the alert fired. It is later than that of every alert that its gateway knew then. Null if an earlier
    /// release wrote the record.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? FiredAt { get; init; }

    /// <summary>The pagers' keys that have been acknowledged, each after the name of its channel.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? AcknowledgedKeys { get; init; }

    /// <summary>The value of <see cref="Condition"/>; null without a rule.</summary>
    public static string? ConditionOf(HealthRule? rule) => rule is null ? null : RecordRow.KeyOf(rule.Condition);

    public bool HasAcknowledged(string channel, string key) =>
        Told.GetValueOrDefault(channel) == Acknowledged && AcknowledgedKeys?.Contains($"{channel} {key}") == true;

    public AlertRecord WithAcknowledged(string channel, IEnumerable<string> keys) =>
        this with { AcknowledgedKeys = [.. keys.Select(key => $"{channel} {key}").Union(AcknowledgedKeys ?? [])] };

    public string[] Grades() => AlertGrades.With(EarlierGrades, View.Problem);

    /// <summary>Whether a problem has a grade that the alert has never had.</summary>
    public bool IsWorsenedBy(HealthProblem current) => !AlertGrades.Cover(Grades(), current);

    /// <summary>Records the state that a channel has received.</summary>
    /// <param name="problem">The problem as the message described it.</param>
    public AlertRecord WithDelivery(string channel, string state, HealthProblem problem)
    {
        var delivered = this with { Told = Told.SetItem(channel, state) };
        if (state != AlertStates.Firing)
        {
            return delivered;
        }

        var sent = Sent ?? ImmutableDictionary<string, string[]>.Empty;
        var grades = AlertGrades.With(sent.GetValueOrDefault(channel), problem);
        return delivered with { Sent = sent.SetItem(channel, grades) };
    }
}
