using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// A decimal number without rounding: <c>Digits × 10^Exponent</c>, with no trailing zero in the digits.
/// </summary>
internal readonly partial record struct ExactNumber(BigInteger Digits, int Exponent)
{
    /// <summary>
    /// Parsing takes quadratic time. The longest decimal that a decoder shows has about 620 characters.
    /// </summary>
    private const int MaxLength = 800;

    public int Precision => BigInteger.Abs(Digits).ToString(CultureInfo.InvariantCulture).Length;

    /// <returns>Null if the text is not a decimal number.</returns>
    public static ExactNumber? Parse(string text)
    {
        if (text.Length > MaxLength || Syntax().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var fraction = match.Groups["fraction"].Value;
        var all = match.Groups["whole"].Value + fraction;
        var digits = all.TrimEnd('0');
        if (digits is "" or "-")
        {
            return default(ExactNumber);
        }

        var power = match.Groups["power"];
        var exponent = power.Success ? int.Parse(power.Value, CultureInfo.InvariantCulture) : 0;
        return new(BigInteger.Parse(digits, CultureInfo.InvariantCulture),
            exponent - fraction.Length + all.Length - digits.Length);
    }

    /// <returns>The number times 10 to the power of the scale; null if that is not an integer.</returns>
    public BigInteger? Scaled(int scale)
    {
        if (Digits.IsZero)
        {
            return BigInteger.Zero;
        }

        var shift = (long)Exponent + scale;
        return shift is >= 0 and <= 2 * MaxLength ? Digits * BigInteger.Pow(10, (int)shift) : null;
    }

    /// <summary>
    /// Whether a binary number prints as this one, with as many digits. 0.1 does, and 16777217 as a float does not.
    /// </summary>
    public bool IsHeldBy<T>(T binary)
        where T : IBinaryFloatingPointIeee754<T>
    {
        var rounded = binary.ToString($"E{Precision - 1}", CultureInfo.InvariantCulture);
        var shortest = binary.ToString("R", CultureInfo.InvariantCulture);

        // JavaScript and Python print a float as the double that equals it.
        var widened = double.CreateChecked(binary).ToString("R", CultureInfo.InvariantCulture);
        return this == Parse(rounded) || this == Parse(shortest) || this == Parse(widened);
    }

    [GeneratedRegex(@"^(?<whole>-?[0-9]+)(\.(?<fraction>[0-9]+))?([eE](?<power>[-+]?[0-9]{1,3}))?\z")]
    private static partial Regex Syntax();
}
