namespace Quorate.Gateway.Api.Input;

/// <summary>
/// The options that one operation lacks, although Redis, Kafka or a similar route has them. They are rejected in its query and at every level of its body.
/// The tables are matched by stem.
/// </summary>
/// <param name="operation">The operation id.</param>
internal readonly struct UnsupportedOptions(string operation)
{
    private const string ValueConditions = "expected version revision fencingToken db database ";
    private const string ValueWrites = ValueConditions + "exat pxat get returnOld overwrite field element type base64";
    private const string Selections = "filter where pattern match exclude except ";
    private const string Actions = Selections + "max limit olderThan minIdle idle before after since until from db database headers shiftBy config";

    /// <summary>These also ask for something with 0, false or an empty string.</summary>
    private static readonly HashSet<string> WithAnyValue = NearMisses.StemsOf("expected overwrite success partition offset position start from upTo");

    private static readonly Dictionary<string, HashSet<string>> Stems = new Dictionary<string, string>
    {
        ["setSystemValue"] = ValueWrites,
        ["swapSystemValue"] = ValueWrites,
        ["deleteSystemValue"] = ValueConditions + "field element",
        ["publishToChannel"] = "retain durable persistent sharded pattern headers base64",
        ["acquireSystemLock"] = "waitMs blocking retries retryCount mode shared permits force steal autoRenew atLeast reentrant fair db database",
        ["renewSystemLock"] = "db database",
        ["releaseSystemLock"] = "force atLeast db database",
        ["produceRecords"] = "at timestamp id topic tombstone fields schema schemaId keySchemaId valueSchemaId idempotencyKey atomic transactional "
            + "transactionalId maxLen maxLength minId",
        ["consumeRecords"] = Selections + "key header field text partition position offset start from newest until to autoOffsetReset "
            + "autoAck noAck autoCommit commit peek isolationLevel deadLetter",
        ["ackRecords"] = "records position offset partition upTo count nack requeue success failed delete",
        ["previewSystemAction"] = Actions,
        ["actOnSystem"] = Actions,
        ["putSavedView"] = Selections + "locks queues topics elections areas kinds severity channels private roles",
        ["acknowledgeIncident"] = "alerts silence",
        ["addIncidentNote"] = "private resolve",
    }.ToDictionary(row => row.Key, row => NearMisses.StemsOf(row.Value));

    public static IEnumerable<string> Operations => Stems.Keys;

    /// <param name="value">Not <see cref="InputValue.Null"/>.</param>
    public bool Contains(string name, InputValue value) => Stems.TryGetValue(operation, out var stems)
        && NameSimilarity.Stem(name) is var stem && stems.Contains(stem) && (value == InputValue.Other || WithAnyValue.Contains(stem));

    /// <summary>
    /// Whether the option limits what a consume or an action affects. Two of these can resemble a returned object, as <c>before</c> and <c>after</c>
    /// resemble a change in a preview, so they are rejected even then. A message that is published again may keep its headers.
    /// </summary>
    public bool Narrows(string name, InputValue value) =>
        (operation is "consumeRecords" || (operation is "previewSystemAction" or "actOnSystem" && name != "headers")) && Contains(name, value);
}
