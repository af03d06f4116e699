using System.Text;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Applies the filters of <see cref="TailOptions"/> to records.</summary>
/// <exception cref="InvalidArgumentException">A filter is not valid.</exception>
internal sealed class RecordFilter(TailOptions options)
{
    private const int MaxDepth = 1000;

    private readonly (string Name, string? Value)? _header = Split("header", options.Header);
    private readonly (string Path, string? Value)? _field = Split("field", options.Field);
    private readonly JsonElement? _key = AsJson(options.Key);
    private readonly string? _typedKey = TypedKeyOf(options);
    private readonly string? _typedValue = TypedValueOf(options);

    /// <summary>The caller decodes records with these types before it compares them.</summary>
    public ChosenTypes Types { get; } = ChosenTypes.Of(options.KeyType, options.ValueType);

    /// <summary>The records that did not match, but might if they could be decoded.</summary>
    public long Undecoded { get; private set; }

    /// <summary>The position and the error of the last of them.</summary>
    public string? UndecodedReason { get; private set; }

    public IEnumerable<SystemGap> Gaps => Undecoded == 0 ? []
        : [new(Types.Field is null ? "Schema Registry" : "Decoding", $"Records that could not be decoded and searched: {Undecoded}. "
            + $"The last was {UndecodedReason}")];

    /// <exception cref="InvalidArgumentException">A filter is not valid.</exception>
    public static TailOptions Require(TailOptions options)
    {
        _ = new RecordFilter(options);
        return options;
    }

    /// <summary>The filters of an action's member <c>filter</c>, which has been validated.</summary>
    public static RecordFilter? Of(IReadOnlyDictionary<string, string>? given)
    {
        if (given is null)
        {
            return null;
        }

        return new(new(
            Key: given.GetValueOrDefault("key"), Header: given.GetValueOrDefault("header"),
            Field: given.GetValueOrDefault("field"), Text: given.GetValueOrDefault("text")));
    }

    public bool Matches(RawRecord stored, DecodedRecord decoded = default) =>
        Matches(stored, decoded.AddTo(RecordFormat.ViewOf(stored)));

    /// <param name="record">The view of <paramref name="stored"/> in the default encoding.</param>
    public bool Matches(RawRecord stored, SystemRecord record)
    {
        if ((options.Partition is { } partition && partition != record.Partition) || !HasHeader(stored))
        {
            return false;
        }

        var (keyError, valueError) = (record.DecodedKey?.Error, record.DecodedValue?.Error);
        return Passes(HasKey(record), keyError, out var keyDoubt) && Passes(HasField(record) && HasValue(record), valueError, out var fieldDoubt)
            && Passes(HasText(stored, record), valueError ?? keyError, out var textDoubt)
            && IsCertain(record, keyDoubt ?? fieldDoubt ?? textDoubt);
    }

    /// <summary>A filter that fails on data with a decoding error does not rule the record out.</summary>
    private static bool Passes(bool matches, string? error, out string? doubt) => (doubt = matches ? null : error) is not null || matches;

    private static string? TypedKeyOf(TailOptions given) =>
        given.Key is null ? null : FixedType.Of(given.KeyType, ChosenTypes.KeyField)?.Require(given.Key, "key");

    private static string? TypedValueOf(TailOptions given)
    {
        var type = FixedType.Of(given.ValueType, ChosenTypes.ValueField);
        if (type is not null && given.Field is not null)
        {
            throw new InvalidArgumentException("field", "'field' cannot be combined with 'valueType'. Use 'value'.");
        }

        if (given.Value is null)
        {
            return null;
        }

        return type?.Require(given.Value, "value")
            ?? throw new InvalidArgumentException("value", "'value' needs 'valueType'. For other data, use 'field' or 'text'.");
    }

    /// <summary>The bytes of a number are no text, although some of them look like digits.</summary>
    private static byte[]? UnlessTyped(byte[]? stored, DecodedData? decoded) =>
        decoded is { Type: not null, Error: null } ? null : stored;

    private static bool IsTyped(DecodedData? decoded, string wanted) => decoded?.Json is { } json && TextOf(json) == wanted;

    private static JsonElement? AsJson(string? key) => key is null ? null : RecordFormat.AsJson(Encoding.UTF8.GetBytes(key));

    private static bool AreEqual(JsonElement left, JsonElement right)
    {
        try
        {
            return JsonElement.DeepEquals(left, right);
        }
        catch (ArgumentOutOfRangeException)
        {
            // A number's exponent exceeds 32 bits.
            return false;
        }
    }

    private bool IsCertain(SystemRecord record, string? doubt)
    {
        if (doubt is not null)
        {
            (Undecoded, UndecodedReason) = (Undecoded + 1, $"{record.Position}: {doubt}");
        }

        return doubt is null;
    }

    private bool HasValue(SystemRecord record) => _typedValue is null || IsTyped(record.DecodedValue, _typedValue);

    private bool HasKey(SystemRecord record) =>
        _typedKey is null ? HasUntypedKey(record) : IsTyped(record.DecodedKey, _typedKey);

    private bool HasUntypedKey(SystemRecord record) => options.Key is null || (record.Key is { } key && TextOf(key) == options.Key)
        || (record.DecodedKey?.Json is { } decoded && (_key is { } wanted ? AreEqual(decoded, wanted) : IsEqual(decoded, options.Key, record.DecodedKey)));

    private bool HasHeader(RawRecord record)
    {
        if (_header is not { } wanted)
        {
            return true;
        }

        var values = record.Headers.Where(header => header.Key == wanted.Name).Select(header => header.Value ?? []);
        return values.Any(value => wanted.Value is null || Encoding.UTF8.GetString(value) == wanted.Value
            || (!RecordFormat.IsText(value) && Convert.ToBase64String(value) == wanted.Value));
    }

    private bool HasField(SystemRecord record)
    {
        if (_field is not { } wanted)
        {
            return true;
        }

        try
        {
            return Find(record.DecodedValue?.Json ?? record.Value, wanted.Path) is { } found
                && (wanted.Value is null || IsEqual(found, wanted.Value, record.DecodedValue));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A string only began like JSON, or has half of a surrogate pair.
            return false;
        }
    }

    private bool HasText(RawRecord stored, SystemRecord record)
    {
        if (options.Text is not { } text)
        {
            return true;
        }

        // The headers of a stream entry are its fields, so their names are a part of its content.
        var isEntry = stored.Id is not null;
        return TextFilter.IsIn(text, UnlessTyped(stored.Value, record.DecodedValue))
            || TextFilter.IsIn(text, UnlessTyped(stored.Key, record.DecodedKey))
            || TextFilter.IsIn(text, record.DecodedValue?.Json) || TextFilter.IsIn(text, record.DecodedKey?.Json)
            || stored.Headers.Any(header => TextFilter.IsIn(text, header.Value))
            || (isEntry && stored.Headers.Any(header => TextFilter.IsIn(text, header.Key)));
    }

    private static (string, string?)? Split(string field, string? filter) => filter?.Split('=', 2) switch
    {
        null => null,
        ["", ..] => throw new InvalidArgumentException(field, $"'{field}' must be a name, or name=value, but is '{filter}'."),
        var parts => (parts[0], parts.ElementAtOrDefault(1)),
    };

    /// <summary>
    /// A field of a stream entry can contain JSON. So can a value that is too deep to be shown as JSON.
    /// </summary>
    private static JsonElement? Opened(JsonElement? value)
    {
        if (value is { ValueKind: JsonValueKind.String } text
            && text.GetString().AsSpan().TrimStart() is ['{' or '[', ..])
        {
            return JsonElement.Parse(text.GetString()!, new JsonDocumentOptions { MaxDepth = MaxDepth });
        }

        return value;
    }

    private static JsonElement? Find(JsonElement? value, string path) => path.Split('.').Aggregate(value, Child);

    private static JsonElement? Child(JsonElement? parent, string step) => Opened(parent) switch
    {
        { ValueKind: JsonValueKind.Object } owner when owner.TryGetProperty(step, out var member) => member,
        { ValueKind: JsonValueKind.Array } items when int.TryParse(step, NumberStyles.None, null, out var i) && i < items.GetArrayLength() => items[i],
        _ => null,
    };

    private static bool IsEqual(JsonElement found, string expected, DecodedData? source) => TextOf(found) == expected
        || (AsJson(expected) is { } json && AreEqual(found, json))
        || (source?.Decimals?.Contains(TextOf(found)) == true && WithoutTrailingZeros(TextOf(found)) == WithoutTrailingZeros(expected))
        || (found.ValueKind == JsonValueKind.Number && found.TryGetDecimal(out var number)
            && decimal.TryParse(expected, NumberStyles.Float, CultureInfo.InvariantCulture, out var wanted) && number == wanted);

    /// <summary>A decimal can have more digits than <see cref="decimal"/>, so it is compared as text.</summary>
    private static string WithoutTrailingZeros(string number) => number.Contains('.') ? number.TrimEnd('0').TrimEnd('.') : number;

    private static string TextOf(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
}
