using System.Globalization;
using Microsoft.AspNetCore.WebUtilities;

namespace Quorate.Dashboard.Model.Records;

/// <summary>The records of a topic or stream that an address selects. A record must match every filter.</summary>
/// <param name="Start"><c>earliest</c>, <c>latest</c>, an offset, a position or a time. Null: the newest records or, with a filter, the oldest.</param>
internal sealed record RecordQuery(
    string? Start = null, string? Key = null, string? Header = null, string? Field = null, string? Contains = null, string? Partition = null)
{
    public const string Earliest = "earliest";
    public const string Latest = "latest";

    /// <summary>The address parameter with the position of the open record.</summary>
    public const string OpenField = "record";

    /// <summary>One of <see cref="RecordTypes"/>; null for the stored bytes or their schema.</summary>
    public string? KeyType { get; init; }

    /// <inheritdoc cref="KeyType"/>
    public string? ValueType { get; init; }

    /// <summary>The exact value, of the type <see cref="ValueType"/>.</summary>
    public string? Value { get; init; }

    public bool HasFilter => (Key ?? Header ?? Field ?? Contains ?? Value) is not null;

    public bool WantsNewest => Start is null && !HasFilter;

    /// <summary>Whether the query has no end.</summary>
    public bool Follows => WantsNewest || Start == Latest;

    public DateTimeOffset? From => Start?.Contains('T') == true
        && DateTimeOffset.TryParse(Start, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    public bool HasInvalidPartition => Partition is not null && NumberOf(Partition) is null;

    private int[] Named =>
        From is null && Start?.Contains(':') == true ? [.. Start.Split(',').Select(pair => NumberOf(pair.Split(':')[0])).OfType<int>()] : [];

    /// <summary>The partitions that are read; empty for all. A position such as <c>0:17</c> reads only the partitions that it names.</summary>
    public int[] Partitions => NumberOf(Partition) is { } only ? [only] : Named;

    /// <summary>The query in an address. Each member that is null removes its parameter.</summary>
    public (string Name, string? Value)[] Parameters =>
    [
        ("start", Start), ("key", Key), ("header", Header), ("field", Field), ("text", Contains), ("partition", Partition),
        ("keyType", KeyType), ("valueType", ValueType), ("value", Value),
    ];

    /// <summary>Why the query cannot run; null if it can. The gateway validates the rest.</summary>
    public string? Error(Text text) => HasInvalidPartition ? text["Records.InvalidPartition"]
        : Named is [_, ..] named && Partitions.Except(named).Any() ? text["Records.OtherPartition"]
        : null;

    public static RecordQuery Of(string address) => new(
        Parameter(address, "start"), Parameter(address, "key"), Parameter(address, "header"), Parameter(address, "field"), Parameter(address, "text"),
        Parameter(address, "partition"))
    {
        KeyType = Parameter(address, "keyType"),
        ValueType = Parameter(address, "valueType"),
        Value = Parameter(address, "value"),
    };

    /// <summary>A query without a start and filters, which shows records as this one does.</summary>
    public RecordQuery OnlyTypes() => new() { KeyType = KeyType, ValueType = ValueType };

    public TailOptions ToOptions(string? position, DateTimeOffset? from) =>
        new(position, from, Key, Header, Field, Contains, Encoding: RecordEncodings.Text)
        {
            KeyType = KeyType,
            ValueType = ValueType,
            Value = Value,
        };

    public static string? Parameter(string address, string name) =>
        QueryHelpers.ParseQuery(address.Split('#')[0].Split('?', 2).ElementAtOrDefault(1)).GetValueOrDefault(name).ToString() is [_, ..] value ? value : null;

    private static int? NumberOf(string? text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
