namespace Quorate.Dashboard.Model;

/// <summary>What is known about the value that a planned change would replace.</summary>
public enum CurrentValue
{
    /// <summary>The operation replaces no value, or it has already been decided.</summary>
    NotApplicable,
    Read,

    /// <summary>The user may not read it, or the read failed.</summary>
    Unreadable,
}

/// <summary>One operation of a change proposal or of a request that requires approval.</summary>
/// <param name="Kind">The operation and the kind of its target, such as <c>put.key</c>.</param>
/// <param name="Before">The current value; null if there is none or it was not read.</param>
/// <param name="After">The resulting value; null if there is none.</param>
public sealed record PlannedChange(string Kind, string Name, CurrentValue Current, JsonElement? Before, JsonElement? After)
{
    /// <summary>The operation's other members, so that a voter sees all of it.</summary>
    public string Options { get; init; } = "";

    /// <summary>Whether the write removes the key's TTL or detaches it from its session.</summary>
    public bool DropsLifetime { get; init; }
}
