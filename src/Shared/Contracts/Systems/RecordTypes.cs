namespace Quorate.Contracts;

/// <summary>The types as which a caller can read the keys or values of Kafka records. Numbers are big-endian.</summary>
public static class RecordTypes
{
    /// <summary>2 bytes, as Kafka's <c>ShortSerializer</c> writes them.</summary>
    public const string JavaShort = "short";

    /// <summary>4 bytes, as Kafka's <c>IntegerSerializer</c> writes them.</summary>
    public const string JavaInteger = "integer";

    /// <summary>8 bytes, as Kafka's <c>LongSerializer</c> writes them.</summary>
    public const string JavaLong = "long";

    /// <summary>4 bytes, as Kafka's <c>FloatSerializer</c> writes them.</summary>
    public const string JavaFloat = "float";

    /// <summary>8 bytes, as Kafka's <c>DoubleSerializer</c> writes them.</summary>
    public const string JavaDouble = "double";

    /// <summary>36 characters, as Kafka's <c>UUIDSerializer</c> writes them.</summary>
    public const string UuidText = "uuid-text";

    /// <summary>16 bytes, the most significant first.</summary>
    public const string UuidBytes = "uuid-bytes";

    internal static readonly string[] All =
        [JavaShort, JavaInteger, JavaLong, JavaFloat, JavaDouble, UuidText, UuidBytes];
}
