using System.Globalization;

namespace Quorate.Dashboard.Model;

/// <summary>A number in a form of a topic action. An empty field is valid, and is left out of the request.</summary>
/// <param name="parse">Returns null for invalid text.</param>
internal sealed class NumberField(Func<string, long?> parse)
{
    private const long Unlimited = -1;

    public string? Typed { get; set; }

    /// <summary>Null if the field is empty or not valid.</summary>
    public long? Value => parse(Typed?.Trim() ?? "");

    public int? Count => Value is <= int.MaxValue and var count ? (int)count : null;

    public bool IsValid => string.IsNullOrWhiteSpace(Typed) || Value is not null;

    public static NumberField Whole() =>
        new(text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null);

    /// <summary>In milliseconds. The unit is required, because 7 meant as days would delete almost everything.</summary>
    public static NumberField Duration() => Limit(text => Quantity.Whole(Quantity.Duration(text)));

    /// <summary>In bytes. The unit is required.</summary>
    public static NumberField Size() => Limit(Quantity.Size);

    private static NumberField Limit(Func<string, long?> parseLimit) =>
        new(text => text == "-1" ? Unlimited : parseLimit(text));
}
