namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Counters = Api + "/counters";

    public static string Counter(string name) => $"{Counters}/{Segment(name)}";
}

/// <summary>A named 64-bit integer. A counter that does not exist has value 0 and revision 0.</summary>
/// <param name="Revision">Log index of the last change.</param>
/// <param name="ModifiedAt">The time of the last change; null if the counter does not exist.</param>
public sealed record CounterView(string Name, long Value, long Revision, DateTimeOffset? ModifiedAt) : RegionalItem;

/// <param name="Delta">The amount to add (required). May be negative; 0 only reads the counter.</param>
/// <param name="Min">The minimum allowed result. Null: the minimum of a 64-bit integer.</param>
/// <param name="Max">The maximum allowed result. Null: the maximum of a 64-bit integer.</param>
/// <param name="IfValue">The value that the counter must currently have. Null: no condition.</param>
/// <example>{ "delta": -1, "min": 0 }</example>
public sealed record AddToCounterRequest(long? Delta, long? Min = null, long? Max = null, long? IfValue = null);

/// <param name="Value">The new value (required).</param>
/// <param name="IfValue">The value that the counter must currently have. Null: no condition.</param>
/// <example>{ "value": 100 }</example>
public sealed record SetCounterRequest(long? Value, long? IfValue = null);

/// <param name="Value">The counter's value after the operation.</param>
/// <param name="Revision">Log index of its last change.</param>
public sealed record CounterResponse(string Name, long Value, long Revision);

/// <param name="Deleted">Whether the counter existed.</param>
/// <param name="Value">The counter's last value.</param>
public sealed record DeleteCounterResponse(string Name, bool Deleted, long Value);
