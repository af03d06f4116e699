using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Model;

/// <summary>A number in a form of a topic action. An empty field is valid, and is left out of the request.</summary>
internal sealed partial class NumberField(IReadOnlyDictionary<string, long> units)
{
    private const long Unlimited = -1;

    public string? Typed { get; set; }

    /// <summary>Null if the field is empty or not valid.</summary>
    public long? Value
    {
        get
        {
            var match = Quantity().Match(Typed?.Trim() ?? "");
            return units.Count > 1 && Typed?.Trim() == "-1" ? Unlimited
                : match.Success && units.TryGetValue(match.Groups[2].Value.ToLowerInvariant(), out var unit)
                    && decimal.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) is var number && number <= long.MaxValue / unit
                    && decimal.IsInteger(number * unit) ? (long)(number * unit)
                : null;
        }
    }

    public int? Count => Value is <= int.MaxValue and var count ? (int)count : null;

    public bool IsValid => string.IsNullOrWhiteSpace(Typed) || (units.Count > 1 ? Value : Count) is not null;

    public static NumberField Whole() => new(new Dictionary<string, long> { [""] = 1 });

    /// <summary>In milliseconds. The unit is required, because 7 meant as days would delete almost everything.</summary>
    public static NumberField Duration() =>
        new(new Dictionary<string, long> { ["ms"] = 1, ["s"] = 1000, ["min"] = 60_000, ["h"] = 3_600_000, ["d"] = 86_400_000 });

    /// <summary>In bytes. The unit is required.</summary>
    public static NumberField Size() => new(new Dictionary<string, long>
    {
        ["b"] = 1, ["kb"] = 1000, ["mb"] = 1_000_000, ["gb"] = 1_000_000_000, ["tb"] = 1_000_000_000_000,
        ["kib"] = 1L << 10, ["mib"] = 1L << 20, ["gib"] = 1L << 30, ["tib"] = 1L << 40,
    });

    [GeneratedRegex(@"^([0-9]{1,19}(?:\.[0-9]{1,6})?)\s*([A-Za-z]*)\z")]
    private static partial Regex Quantity();
}
