using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The data operations that the option <c>allow</c> of a connection string can enable.</summary>
public static class SystemCapabilities
{
    /// <summary>Lists the keys of a Redis or an etcd.</summary>
    [Allow(Redis = AllowGroup.ReadData, Etcd = AllowGroup.BrowseKeys)]
    public const string Keys = "keys";

    [Allow(Redis = AllowGroup.ReadData)]
    public const string Get = "get";

    [Allow(Redis = AllowGroup.ReadData, Kafka = AllowGroup.TailRecords)]
    public const string Tail = "tail";

    [Allow(Redis = AllowGroup.ServeData)]
    public const string Set = "set";

    [Allow(Redis = AllowGroup.ServeData)]
    public const string Delete = "delete";

    [Allow(Redis = AllowGroup.ServeData)]
    public const string CompareAndSwap = "cas";

    /// <summary>Publishes to channels, and subscribes to them.</summary>
    [Allow(Redis = AllowGroup.ServeData)]
    public const string PubSub = "pubsub";

    [Allow(Redis = AllowGroup.ServeData)]
    public const string Lock = "lock";

    [Allow(Redis = AllowGroup.ServeData, Kafka = AllowGroup.ServeRecords)]
    public const string Produce = "produce";

    [Allow(Redis = AllowGroup.ServeData, Kafka = AllowGroup.ServeRecords)]
    public const string Consume = "consume";

    /// <summary>
    /// Lists Celery's workers, running tasks and failed tasks. It sends commands to workers, and writes an index.
    /// </summary>
    [Allow(Redis = AllowGroup.WatchCelery)]
    public const string WatchCelery = "watch-celery";
}

/// <summary>How the bytes of a record's key or value are written in JSON.</summary>
public static class RecordEncodings
{
    /// <summary>A string, stored as UTF-8.</summary>
    public const string Text = "text";

    /// <summary>Any JSON value, stored as its JSON text.</summary>
    public const string Json = "json";

    /// <summary>A string with the bytes in base64.</summary>
    public const string Base64 = "base64";
}

/// <param name="Records">1 to 1,000 records. Records for one partition are written in this order.</param>
/// <example>{ "records": [{ "key": "k", "value": "text" }] }</example>
public sealed record ProduceRequest(IReadOnlyList<NewRecord> Records)
{
    /// <summary>The member of a problem that lists why a strict request was rejected.</summary>
    internal const string FindingsMember = "findings";

    /// <summary>
    /// By default, nothing is sent unless every record passes the check against the topic's subjects in the Schema
    /// Registry. False asks for a raw write: the records are sent, and <c>warning</c> has the findings.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Strict { get; init; }
}

/// <param name="Value">A string is stored as text, and any other value as JSON. Null is a tombstone.</param>
/// <param name="Key">Stored like the value. Records with the same key go to the same partition.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>. Default: text for a string, and otherwise JSON.</param>
/// <param name="KeyEncoding">One of <see cref="RecordEncodings"/>. Default: text for a string, and otherwise JSON.</param>
/// <param name="Headers">Headers with text values.</param>
/// <param name="RawHeaders">Further headers, whose names can repeat and whose values can be binary or null.</param>
/// <param name="Partition">Default: chosen by the key.</param>
public sealed record NewRecord(
    JsonElement Value,
    JsonElement? Key = null,
    string? Encoding = null,
    string? KeyEncoding = null,
    IReadOnlyDictionary<string, string>? Headers = null,
    IReadOnlyList<RawRecordHeader>? RawHeaders = null,
    int? Partition = null)
{
    /// <summary>
    /// Encodes the JSON value with a schema of the system's Schema Registry, in Confluent's wire format.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SchemaChoice? Schema { get; init; }

    /// <summary>Encodes the key in the same way.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SchemaChoice? KeySchema { get; init; }

    /// <summary><see cref="SystemEntry.Bytes"/>, if the caller has sent an entry back.</summary>
    [JsonInclude]
    [JsonPropertyName("bytes")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal JsonElement? EntryBytes { get; init; }

    /// <summary><see cref="SystemEntry.KeyBase64"/> of such an entry.</summary>
    [JsonInclude]
    [JsonPropertyName("keyBase64")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal JsonElement? EntryKey { get; init; }
}

/// <param name="Name">The header's name.</param>
/// <param name="Base64">The value's bytes in base64; null for a header without a value.</param>
public sealed record RawRecordHeader(string Name, string? Base64 = null);

/// <param name="Results">One result for each record, in the order of the request.</param>
/// <param name="Failed">The number of results with an error.</param>
public sealed record ProduceResponse(IReadOnlyList<ProduceResult> Results, int Failed)
{
    /// <summary>What does not fit the topic's subjects, or was not checked. Absent if there is nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }
}

/// <param name="Position">Where the record is stored, as <c>partition:offset</c> or the id of a stream entry; null after an error.</param>
/// <param name="Error">Why the broker did not acknowledge the record; null if it did.</param>
/// <param name="MayBeWritten">True if the record may be stored despite the error. A retry with the same idempotency key does not send it again.</param>
public sealed record ProduceResult(string? Position, string? Error = null, bool MayBeWritten = false);

/// <summary>A record of a topic in an attached system.</summary>
/// <param name="Position">As <c>partition:offset</c>, or the id of a stream entry.</param>
/// <param name="Partition">The partition that stores the record.</param>
/// <param name="At">The record's timestamp; null if it has none.</param>
/// <param name="Key">Null if the record has no key.</param>
/// <param name="KeyEncoding">One of <see cref="RecordEncodings"/>; null without a key.</param>
/// <param name="Value">Null for a tombstone.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>; null for a tombstone.</param>
/// <param name="Headers">The headers that occur once and contain text.</param>
public sealed record SystemRecord(
    string Position,
    int Partition,
    DateTimeOffset? At,
    JsonElement? Key,
    string? KeyEncoding,
    JsonElement? Value,
    string? Encoding,
    IReadOnlyDictionary<string, string> Headers)
{
    /// <summary>All other headers. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RawRecordHeader>? RawHeaders { get; init; }

    /// <summary>The key according to <c>keyType</c>, or to its schema in the Schema Registry. Absent without either.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DecodedData? DecodedKey { get; init; }

    /// <summary>The value according to <c>valueType</c>, or to its schema in the Schema Registry. Absent without either.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DecodedData? DecodedValue { get; init; }
}

/// <summary>A range of a partition that was not delivered.</summary>
/// <param name="From">The position at which reading should have continued.</param>
/// <param name="To">The position at which reading continues.</param>
/// <param name="Cause">
/// One of <c>deleted</c>, <c>truncated</c>, <c>slow</c>: the records are no longer retained, the partition ends before
/// <c>from</c> or the topic was created again, or the viewer fell behind.
/// </param>
public sealed record MissedRecords(string From, string To, string Cause);

/// <param name="Group">The consumer group. A partition without a committed offset starts at its oldest record.</param>
/// <param name="Max">The maximum number of records: 1 to 1,000. Default 100. A batch ends with the record that reaches 1 MiB.</param>
/// <param name="WaitMs">Milliseconds to wait for the first record: 0 (default) to 600,000.</param>
/// <param name="VisibilityMs">Milliseconds after which an unacknowledged batch is delivered again: 1 to 3,600,000. Default 30,000.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>. Default <c>json</c>. Other bytes fall back to <c>text</c>, and then to <c>base64</c>.</param>
/// <example>{ "group": "billing", "max": 100, "waitMs": 0 }</example>
public sealed record ConsumeRecordsRequest(string Group, int? Max = null, long? WaitMs = null, long? VisibilityMs = null, string? Encoding = null)
    : IWaitingRequest
{
    /// <summary>One of <see cref="RecordTypes"/>: decodes the keys of Kafka records into <c>decodedKey</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyType { get; init; }

    /// <summary>One of <see cref="RecordTypes"/>: decodes their values into <c>decodedValue</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ValueType { get; init; }
}

/// <param name="Records">In order within each partition. Empty if none were available.</param>
/// <param name="Receipt">Acknowledges the whole batch on any gateway; null if there is nothing to acknowledge.</param>
/// <param name="Missed">Ranges that the group can no longer read.</param>
/// <param name="Warning">
/// Names the partitions that cannot be read now, or only up to an open transaction; null if all can.
/// </param>
public sealed record ConsumedRecords(IReadOnlyList<SystemRecord> Records, string? Receipt, IReadOnlyList<MissedRecords> Missed, string? Warning);

/// <param name="Receipt">The receipt of a consumed batch. It identifies the group.</param>
/// <example>{ "receipt": "5f1c~0:7~0:9~billing" }</example>
public sealed record AckRecordsRequest(string Receipt);

/// <param name="Group">The consumer group.</param>
/// <param name="Position">The positions after the batch, as <c>partition:offset</c> with commas between partitions, or as a stream id.</param>
public sealed record AckRecordsResponse(string Group, string Position);

/// <summary>Where a tail starts, and which records it delivers. A record must match every filter.</summary>
/// <param name="Position">
/// <c>latest</c>, <c>earliest</c>, an offset for all partitions, or the cursor or position of an earlier message.
/// Default: latest, or earliest if the tail has an end.
/// </param>
/// <param name="From">Starts at the first record at or after this time, instead of a position.</param>
/// <param name="Key">Only records with exactly this key.</param>
/// <param name="Header">Only records with this header: <c>name</c> or <c>name=value</c>.</param>
/// <param name="Field">Only records whose JSON value has this field: <c>customer.id</c> or <c>customer.id=7</c>.</param>
/// <param name="Text">Only records that contain this string, ignoring case.</param>
/// <param name="Partition">Only records of this partition.</param>
/// <param name="Newest">
/// Starts at the 1 to 1,000 records with the latest timestamps, instead of a position. The filters then apply.
/// </param>
/// <param name="Until">Ends the tail at this position. <c>end</c> is the end of the topic when the tail starts. Default: the tail does not end.</param>
/// <param name="To">Only records before this time, and not before <c>from</c>. The tail ends after the last of them.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>. Default <c>json</c>. With <c>text</c> or <c>base64</c>, values keep their exact bytes.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record TailOptions(
    string? Position = null,
    DateTimeOffset? From = null,
    string? Key = null,
    string? Header = null,
    string? Field = null,
    string? Text = null,
    int? Partition = null,
    int? Newest = null,
    string? Until = null,
    DateTimeOffset? To = null,
    string? Encoding = null)
{
    /// <summary>The value of <see cref="Until"/> for the end of the topic when the tail starts.</summary>
    public const string End = "end";

    /// <summary>One of <see cref="RecordTypes"/>: decodes the keys of Kafka records into <c>decodedKey</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyType { get; init; }

    /// <summary>One of <see cref="RecordTypes"/>: decodes their values into <c>decodedValue</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ValueType { get; init; }

    /// <summary>Only records with exactly this value. It needs <see cref="ValueType"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Value { get; init; }
}

/// <summary>One message of a tail. The first has no records, and confirms the start position.</summary>
/// <param name="Records">The matching records, in order within each partition.</param>
/// <param name="Position">Resumes the tail after this message.</param>
/// <param name="Missed">Ranges that were skipped before these records.</param>
/// <param name="Warning">Why the topic, or a part of it, cannot be read now; null if it can. The tail continues.</param>
public sealed record TailMessage(IReadOnlyList<SystemRecord> Records, string Position, IReadOnlyList<MissedRecords> Missed, string? Warning)
{
    /// <summary>How far the tail has read. While it reads records that do not match, it sends this about once a second.</summary>
    public TailProgress Progress { get; init; } = new(0, 0, null, false, 0, null);

    /// <summary>
    /// The position with the identity of its topic. Send it as <c>position</c> to resume: the tail then reports a topic that was
    /// created again. Absent for a Redis stream, and for brokers from before Kafka 0.10.1.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cursor { get; init; }
}

/// <param name="Scanned">The records that were compared with the filters since the tail started.</param>
/// <param name="Remaining">The offsets up to <c>until</c>, or else up to the end of the topic when the tail started. An upper bound on the records.</param>
/// <param name="Until">The position at which the tail ends; null if it does not end. Send it as <c>until</c> to resume.</param>
/// <param name="IsComplete">True in the last message of a tail that has reached <c>until</c>. Check <c>unreached</c> too.</param>
/// <param name="Undecoded">The scanned records that were left out, but might match, because their key or value could not be decoded.</param>
/// <param name="UndecodedReason">The position and the error of the last such record; null if there is none.</param>
public sealed record TailProgress(
    long Scanned, long Remaining, string? Until, bool IsComplete, long Undecoded, string? UndecodedReason)
{
    /// <summary>
    /// What the tail cannot reach, such as records behind an open transaction. Its result is then partial. Absent if there is
    /// nothing.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unreached { get; init; }
}
