using System.Text.Json.Serialization;
using Quorate.Gateway.Operations.Upgrades;

namespace Quorate.Gateway.Operations.Health;

/// <summary>The stored form of a custom rule, or of a changed built-in rule.</summary>
/// <param name="Expression">Null for the default of a built-in rule.</param>
internal sealed record WrittenRule(
    string Severity, string Advice, long ForMs = 0, string? Expression = null, bool Enabled = true)
{
    public const int CurrentVersion = 1;

    /// <summary>0 if a release before 0.10.0 has stored it. See <see cref="OldDelays"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Version { get; init; }
}

/// <summary>The stored form of an <see cref="AlertOverrideView"/>.</summary>
internal sealed record WrittenOverride(
    string Rule, string Match, string Subject, bool Enabled = true, double? Threshold = null, long? ForMs = null,
    string[]? ExpectedErrors = null, string? By = null, string? Reason = null, int Version = 0)
{
    public static WrittenOverride Of(AlertOverrideView view) => new(
        view.Rule, view.Match, view.Subject, view.Enabled, view.Threshold, view.ForMs, view.ExpectedErrors?.ToArray(), view.By,
        view.Reason, WrittenRule.CurrentVersion);

    public AlertOverrideView ToView() => new(Rule, Match, Subject, Enabled)
    {
        Threshold = Threshold,
        ForMs = ForMs is { } delay ? OldDelays.Of(Rule, delay, Version) : null,
        ExpectedErrors = ExpectedErrors,
        By = By,
        Reason = Reason,
    };
}
