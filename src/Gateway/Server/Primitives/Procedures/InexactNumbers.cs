using System.Text;
using Jint;
using Jint.Native;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Descriptors;
using Jint.Runtime.Interop;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The numbers in the JSON of one run whose digits a 64-bit float would change.</summary>
/// <remarks>
/// Such a number keeps its digits while it stays in its object or array. A script that reads it gets the nearest float, as in
/// JavaScript.
/// An integer beyond 2⁵³ may be an id, so its rounded copy cannot be stored, returned or converted to text.
/// </remarks>
internal sealed class InexactNumbers(Engine engine, ScriptBudget budget)
{
    /// <summary>A float holds every number of this many digits, unless the exponent is out of range.</summary>
    private const int ExactDigits = 15;

    private const int MaxShownDigits = 60;

    /// <summary>From here on, one float stands for several integers.</summary>
    private const long FirstUnsafeInteger = 1L << 53;

    private static readonly JsonReaderOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    private readonly JsValue _rawJson = engine.GetValue("JSON").Get("rawJSON");
    private Dictionary<ObjectInstance, Dictionary<string, Original>>? _originals;

    /// <summary>The rounded integers that the script has read, with their digits.</summary>
    private Dictionary<double, string>? _rounded;

    /// <summary>The long integers of the run's JSON that a float holds, and whether the JSON spelled all their digits.</summary>
    private Dictionary<double, bool>? _exact;

    /// <summary>Whether Jint would print all digits of a number, where ECMA-262 prints only those that identify it, followed by zeros.</summary>
    public static bool IsLongInteger(JsValue value) => value is JsNumber && IsLong(value.AsNumber());

    public void Clear()
    {
        _originals = null;
        _rounded = null;
        _exact = null;
    }

    /// <summary>Whether the text of a number must come from <see cref="Spelled"/>.</summary>
    public bool NeedsSpelling(JsValue value) =>
        IsLongInteger(value) || (value is JsNumber && _rounded?.ContainsKey(value.AsNumber()) == true);

    /// <summary>Replaces a long integer with its text. One that the run's JSON spelled with all digits keeps them.</summary>
    public JsValue Spelled(JsValue value)
    {
        if (!IsLongInteger(RequireUnrounded(value)) || _exact?.GetValueOrDefault(value.AsNumber()) == true)
        {
            return value;
        }

        var shortest = value.AsNumber().ToString(CultureInfo.InvariantCulture);
        return decimal.Parse(shortest, NumberStyles.Float, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Finds the inexact numbers of a value that has just been parsed.</summary>
    public JsValue Track(ReadOnlySpan<byte> json, JsValue parsed)
    {
        var reader = new Utf8JsonReader(json, AnyDepth);
        while (reader.Read())
        {
            if (InexactOf(ref reader) is not null)
            {
                var root = new JsObject(engine);
                root.CreateDataProperty("", parsed);
                reader = new Utf8JsonReader(json, AnyDepth);
                reader.Read();
                Visit(ref reader, root, "");
                return root.Get("");
            }
        }

        return parsed;
    }

    /// <summary>What to serialize for an object or array: a shallow copy if it has digits to restore.</summary>
    public ObjectInstance WithDigits(ObjectInstance holder)
    {
        if (_originals?.GetValueOrDefault(holder) is not { } originals)
        {
            return holder;
        }

        ObjectInstance copy = holder is JsArray array ? new JsArray(engine, length: array.Length) : new JsObject(engine);
        foreach (var key in holder.GetOwnPropertyKeys(Types.String))
        {
            budget.Require(0);
            if (holder.GetOwnProperty(key) is { Enumerable: true } property)
            {
                var isKept = originals.TryGetValue(key.ToString(), out var original) && original.Parsed.Equals(property.Get ?? property.Value);
                copy.CreateDataProperty(key, isKept ? Verbatim(original.Digits) : holder.Get(key));
            }
        }

        return copy;
    }

    /// <summary>A value that is serialized as exactly these digits.</summary>
    public JsValue Verbatim(string digits)
    {
        budget.Reserve(2L * digits.Length);
        return engine.Call(_rawJson, digits);
    }

    /// <summary>
    /// Throws for a rounded integer that the script has read, and for a long integer that it may have computed from one.
    /// </summary>
    public JsValue RequireUnrounded(JsValue value)
    {
        if (_rounded is null || value is not JsNumber)
        {
            return value;
        }

        var number = value.AsNumber();
        if (_rounded.TryGetValue(number, out var digits))
        {
            throw LosesDigits(digits);
        }

        return IsLong(number) && _exact?.ContainsKey(number) != true ? throw LosesDigits(_rounded.Values.First()) : value;
    }

    private static bool IsLong(double number) => Math.Abs(number) is > 1L << 53 and < long.MaxValue;

    /// <summary>The reader's token, if it is a number that could be printed with other digits.</summary>
    private static string? InexactOf(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.Number || (reader.ValueSpan.Length <= ExactDigits && !reader.ValueSpan.ContainsAny("eE"u8)))
        {
            return null;
        }

        var number = double.Parse(reader.ValueSpan, CultureInfo.InvariantCulture);
        return PrintsAs(number, "R", reader.ValueSpan) && !IsLong(number) ? null : Encoding.UTF8.GetString(reader.ValueSpan);
    }

    private static bool PrintsAs(double number, string format, ReadOnlySpan<byte> digits)
    {
        Span<byte> printed = stackalloc byte[32];
        number.TryFormat(printed, out var length, format, CultureInfo.InvariantCulture);
        ReadOnlySpan<byte> left = Significand(printed[..length]), right = Significand(digits);
        while (!left.IsEmpty && !right.IsEmpty && left[0] == right[0])
        {
            left = left[1..].TrimStart((byte)'.');
            right = right[1..].TrimStart((byte)'.');
        }

        return left.IsEmpty && right.IsEmpty;

        static ReadOnlySpan<byte> Significand(ReadOnlySpan<byte> text) => (text.IndexOfAny("eE"u8) is >= 0 and var end ? text[..end] : text).Trim("-0."u8);
    }

    /// <param name="holder">Null within a member that a later one of the same name has replaced.</param>
    private void Visit(ref Utf8JsonReader reader, ObjectInstance? holder, JsValue key)
    {
        budget.Require(0);
        if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            var inner = holder?.GetOwnProperty(key).Value as ObjectInstance;
            for (var index = 0; reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); index++)
            {
                JsValue name = index;
                if (reader.TokenType == JsonTokenType.PropertyName)
                {
                    name = reader.GetString();
                    reader.Read();
                }

                Visit(ref reader, inner, name);
            }
        }
        else if (InexactOf(ref reader) is { } digits && holder?.GetOwnProperty(key).Value is JsNumber parsed
            && parsed.AsNumber() is var number && number == double.Parse(digits, CultureInfo.InvariantCulture))
        {
            var isInFull = IsLong(number) && PrintsAs(number, "F0", reader.ValueSpan);

            // C's "%.17g" prints the float 0.1 as 0.10000000000000001. A copy of that loses nothing.
            var isFloat = isInFull || PrintsAs(number, "R", reader.ValueSpan) || (digits.Contains('.') && PrintsAs(number, "E16", reader.ValueSpan));
            if (isFloat && IsLong(number))
            {
                _exact ??= [];
                _exact[number] = isInFull || _exact.GetValueOrDefault(number);
            }

            var isRoundedInteger = !isFloat && Math.Abs(number) >= FirstUnsafeInteger;
            _originals ??= new(ReferenceEqualityComparer.Instance);
            var originals = _originals.GetValueOrDefault(holder) ?? (_originals[holder] = []);
            originals[key.ToString()] = new(digits, isRoundedInteger ? NoteReads(holder, key, parsed, digits) : parsed);
        }
    }

    private ClrFunction NoteReads(ObjectInstance holder, JsValue key, JsNumber parsed, string digits)
    {
        var read = new ClrFunction(engine, "", (_, _) =>
        {
            _rounded ??= [];
            _rounded[parsed.AsNumber()] = digits;
            return parsed;
        });
        var replace = new ClrFunction(engine, "", (self, value) => self is ObjectInstance target && target.CreateDataProperty(key, value.At(0)));
        holder.DefineOwnProperty(key, new GetSetPropertyDescriptor(read, replace, enumerable: true, configurable: true));
        return read;
    }

    private JavaScriptException LosesDigits(string digits) => new(
        engine.Intrinsics.TypeError,
        $"The number {(digits.Length > MaxShownDigits ? digits[..MaxShownDigits] + "…" : digits)} would lose digits as a JavaScript number. "
            + "Leave it in its object or array, or use a string.");

    /// <param name="Parsed">The number or getter that the member has until the script replaces it.</param>
    private readonly record struct Original(string Digits, JsValue Parsed);
}
