using System.Text.Json;

namespace Quorate.Contracts;

/// <summary>A string key of an attached Redis.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">A JSON object or array, a string, or bytes in base64.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>.</param>
/// <param name="TtlMs">Milliseconds until the key expires; null if it does not expire.</param>
public sealed record SystemValue(string Key, JsonElement Value, string Encoding, long? TtlMs);

/// <param name="Value">A string is stored as text, and any other value as JSON. It must not be null.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>. Default: text for a string, and otherwise JSON.</param>
/// <param name="TtlMs">Milliseconds until the key expires. Default: the key does not expire, even if it did before.</param>
/// <param name="KeepTtl">Keeps the key's current expiry. It cannot be combined with <c>ttlMs</c>.</param>
/// <example>{ "value": "text", "ttlMs": 60000 }</example>
public sealed record SetSystemValueRequest(JsonElement Value, string? Encoding = null, long? TtlMs = null, bool? KeepTtl = null);

/// <param name="Expected">The current value; null if the key must not exist. A JSON object or array is compared as JSON, and all else as bytes.</param>
/// <param name="Value">A string is stored as text, and any other value as JSON. It must not be null.</param>
/// <param name="ExpectedEncoding">One of <see cref="RecordEncodings"/>. Default: text for a string, and otherwise JSON.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>. Default: text for a string, and otherwise JSON.</param>
/// <param name="TtlMs">Milliseconds until the key expires. Default: the key does not expire, even if it did before.</param>
/// <param name="KeepTtl">Keeps the key's current expiry. It cannot be combined with <c>ttlMs</c>.</param>
/// <example>{ "expected": "old", "value": "new" }</example>
public sealed record SwapSystemValueRequest(
    JsonElement Expected, JsonElement Value, string? ExpectedEncoding = null, string? Encoding = null, long? TtlMs = null, bool? KeepTtl = null);

/// <param name="Key">The key that was written.</param>
public sealed record SystemValueWritten(string Key);

/// <param name="Value">A string is sent as text, and any other value as JSON. It must not be null.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>. Default: text for a string, and otherwise JSON.</param>
/// <example>{ "value": "text" }</example>
public sealed record PublishToChannelRequest(JsonElement Value, string? Encoding = null);

/// <param name="Receivers">The connections that received the message. A gateway counts once. In a Redis Cluster, only one server counts.</param>
public sealed record PublishToChannelResponse(long Receivers);

/// <param name="Value">A JSON object or array, a string, or bytes in base64.</param>
/// <param name="Encoding">One of <see cref="RecordEncodings"/>.</param>
public sealed record SystemChannelMessage(JsonElement Value, string Encoding);

/// <summary>One event of a subscription to a channel. The first has no messages, and confirms the subscription.</summary>
/// <param name="Messages">In the order of their publication.</param>
/// <param name="Missed">The number of messages before these that were dropped, because the subscriber was too slow.</param>
/// <param name="IsInterrupted">True if the subscription was interrupted since the previous event, so an unknown number of messages is lost.</param>
/// <param name="Warning">Why no messages can be received now; null if they can. The subscription continues.</param>
public sealed record SystemChannelEvent(IReadOnlyList<SystemChannelMessage> Messages, long Missed, bool IsInterrupted, string? Warning);

/// <param name="Owner">Identifies the holder.</param>
/// <param name="TtlMs">Milliseconds until the lock expires: 1 to 86,400,000. Default 30,000.</param>
/// <example>{ "owner": "worker-1", "ttlMs": 30000 }</example>
public sealed record AcquireSystemLockRequest(string Owner, long? TtlMs = null);

/// <param name="Owner">The holder.</param>
/// <param name="FencingToken">The token of the acquisition.</param>
/// <param name="TtlMs">Milliseconds from now until the lock expires: 1 to 86,400,000. Default 30,000.</param>
/// <example>{ "owner": "worker-1", "fencingToken": 1780000000000000, "ttlMs": 30000 }</example>
public sealed record RenewSystemLockRequest(string Owner, long FencingToken, long? TtlMs = null);

/// <param name="Owner">The holder.</param>
/// <param name="FencingToken">The token of the acquisition.</param>
/// <example>{ "owner": "worker-1", "fencingToken": 1780000000000000 }</example>
public sealed record ReleaseSystemLockRequest(string Owner, long FencingToken);

/// <summary>A held lock of an attached Redis.</summary>
/// <param name="Name">The lock's key.</param>
/// <param name="Owner">The holder.</param>
/// <param name="FencingToken">Greater than the token of every earlier holder, unless Redis lost writes and its clock moved back.</param>
/// <param name="TtlMs">The lifetime in milliseconds. Count it from the moment at which the request was sent.</param>
public sealed record SystemLockGrant(string Name, string Owner, long FencingToken, long TtlMs);

/// <param name="Name">The key of the released lock.</param>
public sealed record SystemLockReleased(string Name);
