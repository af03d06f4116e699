namespace Quorate.Gateway.Operations.Health;

/// <summary>The stored form of a custom rule, or of a changed built-in rule.</summary>
/// <param name="Expression">Null for the default of a built-in rule.</param>
internal sealed record WrittenRule(
    string Severity, string Advice, long ForMs = 0, string? Expression = null, bool Enabled = true);
