namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The types that a caller has chosen for keys and values. A type takes the place of a schema.</summary>
internal sealed record ChosenTypes(FixedType? Key, FixedType? Value)
{
    public const string KeyField = "keyType";
    public const string ValueField = "valueType";

    /// <exception cref="InvalidArgumentException">A name is not one of <see cref="RecordTypes"/>.</exception>
    public static ChosenTypes Of(string? keyType, string? valueType) =>
        new(FixedType.Of(keyType, KeyField), FixedType.Of(valueType, ValueField));

    /// <summary>The name of a parameter that chose a type; null if none did.</summary>
    public string? Field => this switch
    {
        { Key: not null } => KeyField,
        { Value: not null } => ValueField,
        _ => null,
    };

    /// <summary>Call this for a system other than Kafka.</summary>
    /// <exception cref="InvalidArgumentException">A type was chosen.</exception>
    public void RequireNone()
    {
        if (Field is { } given)
        {
            throw new InvalidArgumentException(given, $"'{given}' applies only to the records of Kafka.");
        }
    }

    public DecodedRecord Decode(RawRecord record, DecodedRecord bySchema) => bySchema with
    {
        Key = Key is null ? bySchema.Key : Key.Decode(record.Key),
        Value = Value is null ? bySchema.Value : Value.Decode(record.Value),
    };

    /// <returns>The same view if no type was chosen.</returns>
    public SystemRecord AddTo(SystemRecord view, RawRecord record)
    {
        if (Field is null)
        {
            return view;
        }

        var decoded = Decode(record, new(view.DecodedKey, view.DecodedValue, 0));
        return view with { DecodedKey = decoded.Key, DecodedValue = decoded.Value };
    }
}
