using System.Buffers;
using System.Numerics;
using System.Text.Encodings.Web;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>The JSON of one key or value. It limits the depth and the work, because a few bytes can describe an array of 2^60 nulls.</summary>
/// <param name="budget">The initial limit of <see cref="Cost"/>.</param>
internal sealed class BoundedJson(int budget) : IDisposable
{
    /// <summary>The result must fit into a response that clients parse to a depth of 64.</summary>
    public const int MaxDepth = 48;

    public const int MaxCost = 16 << 20;
    public const long MaxSafeInteger = (1L << 53) - 1;

    /// <summary>Formatting a number takes quadratic time.</summary>
    private const int MaxDecimalBytes = 128;
    private const int MaxScale = 300;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private int _limit = Math.Min(budget, MaxCost);
    private int _steps;

    /// <summary>The strings that were written for decimals; null if there are none.</summary>
    public HashSet<string>? Decimals { get; private set; }

    /// <summary>Whether to write <see cref="DecodedData.ExactJson"/> instead of the plain form.</summary>
    public bool IsExact { get; init; }

    /// <summary>Set by a decoder if the plain form has lost something that the exact form keeps.</summary>
    public bool NeedsExact { get; set; }

    /// <summary>The schema's name of the field that a decoder has entered last.</summary>
    public string? Field { get; set; }

    /// <summary>The first date, time or duration that is outside the range of its type.</summary>
    public RecordFault? InvalidTime { get; private set; }

    public Utf8JsonWriter Writer => field ??= new(_bytes, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    /// <summary>The written bytes, plus the work that wrote none.</summary>
    public int Cost => (int)Writer.BytesCommitted + Writer.BytesPending + _steps;

    /// <returns>The time in RFC 3339 without a zone; null outside the years 1 to 9999.</returns>
    public static string? TimeOf(long unixSeconds, long nanos) => unixSeconds is >= -62_135_596_800 and <= 253_402_300_799 && nanos is >= 0 and < 1_000_000_000
        ? DateTimeOffset.FromUnixTimeSeconds(unixSeconds).ToString("s", CultureInfo.InvariantCulture) + FractionOf(nanos)
        : null;

    /// <summary>Has 0, 3, 6 or 9 digits.</summary>
    public static string FractionOf(long nanos) => nanos == 0 ? "" : $".{nanos:D9}"[..(nanos % 1_000_000 == 0 ? 4 : nanos % 1000 == 0 ? 7 : 10)];

    /// <param name="unscaled">In two's complement, big-endian.</param>
    /// <returns>Null if the number is too large to format.</returns>
    public string? DecimalOf(ReadOnlySpan<byte> unscaled, long scale)
    {
        if (unscaled.Length > MaxDecimalBytes || scale is < -MaxScale or > MaxScale)
        {
            return null;
        }

        var number = new BigInteger(unscaled, isBigEndian: true) * BigInteger.Pow(10, (int)Math.Max(-scale, 0));
        var digits = BigInteger.Abs(number).ToString(CultureInfo.InvariantCulture).PadLeft((int)Math.Max(scale, 0) + 1, '0');
        var text = (number.Sign < 0 ? "-" : "") + (scale > 0 ? digits.Insert(digits.Length - (int)scale, ".") : digits);
        Decimals ??= [];
        Decimals.Add(text);
        return text;
    }

    public void NoteInvalidTime(string type) =>
        InvalidTime ??= new($"has a {type} outside its range" + (Field is null ? "" : $" in the field '{Field}'"));

    /// <summary>Raises the limit for output that stands for no bytes of the data, such as the zero value of an absent field.</summary>
    public void Allow(int cost) => _limit = Math.Min(_limit + cost, MaxCost);

    /// <summary>Every loop and every recursion of a decoder must call this.</summary>
    /// <exception cref="InvalidDataException">A limit is reached.</exception>
    public void Step(int cost = 1)
    {
        _steps += cost;
        if (Cost > _limit || Writer.CurrentDepth > MaxDepth)
        {
            throw new InvalidDataException(
                Cost > _limit ? $"The decoded data exceeds its limit of {_limit} bytes." : $"The data is nested more than {MaxDepth} levels deep.");
        }
    }

    /// <summary>Writes a primitive. Numbers that JavaScript would round, or that JSON lacks, become strings. Bytes become base64.</summary>
    public void Write(object? value)
    {
        switch (value)
        {
            case null:
                Writer.WriteNullValue();
                break;
            case bool flag:
                Writer.WriteBooleanValue(flag);
                break;
            case long number and >= -MaxSafeInteger and <= MaxSafeInteger:
                Writer.WriteNumberValue(number);
                break;
            case ulong number and <= (ulong)MaxSafeInteger:
                Writer.WriteNumberValue(number);
                break;
            case float number when float.IsFinite(number):
                Writer.WriteNumberValue(number);
                break;
            case double number when double.IsFinite(number):
                Writer.WriteNumberValue(number);
                break;
            case ReadOnlyMemory<byte> bytes:
                Writer.WriteBase64StringValue(bytes.Span);
                break;
            default:
                Writer.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture));
                break;
        }
    }

    /// <exception cref="JsonException">An object repeats a name.</exception>
    public JsonElement ToElement()
    {
        Step();
        Writer.Flush();
        return JsonElement.Parse(_bytes.WrittenSpan, new() { AllowDuplicateProperties = false });
    }

    public void Dispose() => Writer.Dispose();
}
