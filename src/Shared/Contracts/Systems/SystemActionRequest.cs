using System.Text.Json.Serialization;
using static Quorate.Contracts.MemberContent;

namespace Quorate.Contracts;

/// <summary>The words that <c>to</c> accepts for <c>reset-offsets</c>.</summary>
public static class ResetTargets
{
    public const string Earliest = "earliest";
    public const string Latest = "latest";

    /// <summary>Undoes the last reset or deletion of the group's offsets in the topic.</summary>
    public const string Previous = "previous";
}

/// <param name="Topic">For <c>reset-offsets</c> and <c>delete-offsets</c>: the topic or stream.</param>
/// <param name="To">
/// For <c>reset-offsets</c>: <c>earliest</c>, <c>latest</c>, <c>previous</c> (undo), an offset, an entry id or a time.
/// For <c>replay</c>: the destination of the messages.
/// For <c>delete-records</c>: the first offset or the time to keep, or <c>latest</c> to delete all records.
/// Kafka also takes a cursor, or a position such as <c>0:17,1:4</c>. Other partitions then stay unchanged.
/// For <c>claim-entries</c>: the new consumer. For <c>rename-key</c>: the new name.
/// </param>
/// <param name="Partition">
/// For <c>reset-offsets</c>, <c>delete-records</c> and <c>publish</c>: restricts the action to this partition.
/// </param>
/// <param name="Count">
/// For <c>replay</c>: the maximum number of messages, 1 to 1,000. Default 100. For actions on pending entries: selects up to this number, oldest first.
/// </param>
/// <param name="Key">
/// For <c>publish</c>: the message key in a topic, or the field name in a stream. For actions on a key whose name is too long for the path: the whole name.
/// </param>
/// <param name="Value">
/// For <c>publish</c>: the message. For <c>edit-key</c>: the new value, or the new member of a set.
/// For <c>add-job</c> and <c>edit-job</c>: the job's data as JSON text, up to 256 KiB.
/// </param>
/// <param name="Preview">The id returned by the preview. Required to execute the action.</param>
/// <example>{ "topic": "orders", "to": "earliest" }</example>
public sealed record SystemActionRequest(
    [property: ActionMember(Setting)] string? Topic = null,
    [property: ActionMember(Setting)] string? To = null,
    [property: ActionMember(Setting)] int? Partition = null,
    [property: ActionMember(Setting)] int? Count = null,
    [property: ActionMember(Payload)] string? Key = null,
    [property: ActionMember(Payload)] string? Value = null,
    [property: ActionMember(Setting)] string? Preview = null)
{
    /// <summary>For <c>create-topic</c> and <c>add-partitions</c>: the total number of partitions, 1 to 10,000.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public int? Partitions { get; init; }

    /// <summary>For <c>create-topic</c>: the number of replicas of each partition. Default: the broker's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public int? ReplicationFactor { get; init; }

    /// <summary>For <c>create-topic</c> and <c>set-retention</c>: how long records are kept, in milliseconds; -1 for no limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public long? RetentionMs { get; init; }

    /// <summary>For <c>create-topic</c> and <c>set-retention</c>: the size limit of each partition, in bytes; -1 for no limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public long? RetentionBytes { get; init; }

    /// <summary>
    /// For <c>create-topic</c> and <c>configure-topic</c>: topic settings, such as <c>cleanup.policy</c>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>For <c>reset-offsets</c>: true to start a group that has no offsets in the topic yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public bool? NewGroup { get; init; }

    /// <summary>For <c>replay</c> in Redis: true to copy the messages instead of moving them. Kafka always copies.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public bool? KeepSource { get; init; }

    /// <summary>For <c>create-key</c>: the type of the key, such as <c>string</c> or <c>hash</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? KeyType { get; init; }

    /// <summary>For actions on jobs: the ids of 1 to 100 jobs. Give exactly one of <c>jobs</c>, <c>errorGroup</c> and <c>all</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public IReadOnlyList<string>? Jobs { get; init; }

    /// <summary>
    /// For <c>add-job</c>: the job's name, class or task. Alternatively, <c>jobs</c> names one existing job as the template.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? JobName { get; init; }

    /// <summary>For actions on jobs: selects all jobs in this error group.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Probe)]
    public string? ErrorGroup { get; init; }

    /// <summary>For actions on jobs: selects all jobs in <c>state</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public bool? All { get; init; }

    /// <summary>
    /// One of <see cref="JobStates"/>. For actions on jobs: the state of the jobs. It is required with <c>all</c>. The default for an error group is
    /// <c>failed</c>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? State { get; init; }

    /// <summary>For actions on jobs: restricts <c>all</c> or <c>errorGroup</c> to the jobs that a search for this string finds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Probe)]
    public string? Text { get; init; }

    /// <summary>
    /// For previews of actions on jobs: if true, a long count returns its progress in <c>count</c>. Repeat the request until the count
    /// is complete. By default, the response waits for the complete count.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public bool? ReportsCount { get; init; }

    /// <summary>
    /// For actions on a key: the version of the key or element that the caller read, <c>none</c> for a new element, or <c>*</c> for no check.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Probe)]
    public string? Version { get; init; }

    /// <summary>For <c>edit-key</c>: the hash field, list index, member or stream entry id.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Probe)]
    public string? Element { get; init; }

    /// <summary>One of <c>text</c>, <c>base64</c>. For <c>edit-key</c>: the encoding of <c>value</c>. Default: text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? Encoding { get; init; }

    /// <summary>For <c>edit-key</c>: the score of a member of a sorted set, such as <c>1.5</c> or <c>-inf</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Payload)]
    public string? Score { get; init; }

    /// <summary>For <c>edit-key</c>: removes the element. For <c>expire-key</c>: removes the expiry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public bool? Remove { get; init; }

    /// <summary>For <c>expire-key</c>: the time until the key expires, in milliseconds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public long? TtlMs { get; init; }

    /// <summary>For actions on pending entries: the consumer group.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? Group { get; init; }

    /// <summary>For actions on pending entries: selects only the entries of this consumer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? Consumer { get; init; }

    /// <summary>For actions on pending entries: 1 to 1,000 entry ids. Give either <c>ids</c> or <c>count</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public IReadOnlyList<string>? Ids { get; init; }

    /// <summary>For <c>configure-topic</c>: the names of the settings that return to their defaults.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public IReadOnlyList<string>? Defaults { get; init; }

    /// <summary>
    /// For <c>replay</c> of a topic or stream: selects the messages that a search finds with these filters.
    /// The names are <c>key</c>, <c>header</c>, <c>field</c> and <c>text</c>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Probe)]
    public IReadOnlyDictionary<string, string>? Filter { get; init; }

    /// <summary>For <c>quiet-worker</c>: the id of a Sidekiq process that serves the queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? Worker { get; init; }

    /// <summary>For <c>remove-schedule</c>: the id of a job scheduler of the queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public string? Schedule { get; init; }

    /// <summary>
    /// For <c>retry-jobs</c>, <c>run-jobs</c>, <c>kill-jobs</c> and <c>delete-jobs</c>: restricts <c>all</c> or <c>errorGroup</c> to the
    /// jobs that failed in this second or later. In a state other than <c>failed</c>, those are jobs with retries left.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public DateTimeOffset? FailedSince { get; init; }

    /// <summary>
    /// For <c>publish</c> and <c>replay</c>: by default, the request fails unless every message passes the check
    /// against the target topic's subjects. False asks for a raw write, which lists the findings in
    /// <c>consequences</c>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), ActionMember(Setting)]
    public bool? Strict { get; init; }
}

/// <summary>The changes that an action makes.</summary>
/// <param name="Id">Identifies the request and the state that the preview observed.</param>
public sealed record SystemPreview(string Id, IReadOnlyList<SystemChange> Changes)
{
    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides stored values from the caller. Absent if nothing is hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }

    /// <summary>Effects that the changes alone do not show, such as records that will be deleted; absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Consequences { get; init; }

    /// <summary>For actions on jobs: how many are selected. While the count is incomplete, the id is empty and cannot be executed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobPreviewCount? Count { get; init; }

    /// <summary>The progress of an executed action on jobs; otherwise absent. An action on many jobs continues after the response.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobOperation? Operation { get; init; }

    /// <summary>What the action leaves out, such as an offline partition; absent if nothing is skipped.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SystemGap>? Skipped { get; init; }

    /// <summary>
    /// How many messages or entries the action leaves because it reached a limit, such as <c>count</c>; absent if there
    /// are none. It is an upper bound in Kafka, and with a filter.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Remaining { get; init; }

    /// <summary>
    /// After <c>revoke-jobs</c>: sentences about what the action has achieved, and what it has not; otherwise absent.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Outcome { get; init; }

    /// <summary>After <c>revoke-jobs</c>: the workers of the queue that have confirmed; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ConfirmedBy { get; init; }
}

/// <param name="Subject">A partition, a member or a message.</param>
/// <param name="Before">The value before the action; null if there is none.</param>
/// <param name="After">The value after the action; null if there is none.</param>
public sealed record SystemChange(string Subject, string? Before, string? After)
{
    /// <summary>
    /// For <c>configure-topic</c>: where the old value is set. The current sources are <c>topic</c>, <c>broker</c> and
    /// <c>default</c>, which is built into Kafka.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? BeforeSource { get; init; }

    /// <summary>For <c>configure-topic</c>: where the new value is set.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AfterSource { get; init; }
}
