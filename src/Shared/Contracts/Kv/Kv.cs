using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Kv = Api + "/kv";
    public const string WatchKeys = Api + "/kv:watch";

    public const string KvFolders = Api + "/kv:folders";

    public static string Key(string key) => $"{Kv}/{Segment(key)}";

    public static string KeyHistory(string key) => $"{Key(key)}/history";
}

/// <param name="Value">Any JSON value.</param>
/// <param name="TtlMs">Milliseconds until the key expires: 1 to 31,536,000,000. Without it or <c>expiresAt</c>, the key does not expire.</param>
/// <param name="SessionId">Binds the key to a session, so that it is deleted when the session ends. Null removes any existing binding.</param>
/// <example>{ "value": { "stock": 7 }, "ttlMs": 60000 }</example>
public sealed record PutKeyRequest(JsonElement? Value, long? TtlMs = null, string? SessionId = null)
{
    /// <summary>When the key expires, as a read returned it. At most 365 days from now. <c>ttlMs</c> overrides it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The remaining lifetime in milliseconds, as a read returned it. <c>ttlMs</c> and <c>expiresAt</c> override it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ExpiresInMs { get; init; }
}

/// <param name="Revision">Log index of the write; every later write of any key has a higher one.</param>
public sealed record PutKeyResponse(string Key, long Revision, bool Created);

public sealed record DeleteKeyResponse(string Key, long Revision);

/// <summary>A key with its value.</summary>
/// <param name="Value">The JSON value; null in lists and live messages when it is larger than 4 KiB (see <paramref name="Truncated"/>).</param>
/// <param name="Revision">Revision of the last write.</param>
/// <param name="CreateRevision">Revision of the write that created the key.</param>
/// <param name="Version">The number of writes since the key was created, starting at 1.</param>
/// <param name="Size">Bytes of the value as UTF-8 JSON.</param>
/// <param name="ExpiresInMs">
/// The key's remaining lifetime in milliseconds, by the cluster's monotonic clock. Unlike <paramref name="ExpiresAt"/>, it is unaffected by clock skew. Null in
/// lists and live messages, and if the key does not expire.
/// </param>
/// <param name="SessionId">The session that the key is bound to; null if there is none.</param>
public sealed record KeyView(
    string Key,
    JsonElement? Value,
    long Revision,
    long CreateRevision,
    long Version,
    DateTimeOffset ModifiedAt,
    DateTimeOffset? ExpiresAt,
    int Size,
    bool Truncated = false,
    long? ExpiresInMs = null,
    string? SessionId = null) : RegionalItem;

/// <summary>One revision of a key.</summary>
/// <param name="Change">One of <see cref="KeyChangeKinds"/>.</param>
/// <param name="At">When the revision was written.</param>
/// <param name="Value">The JSON value; null for a deletion or expiry, and in lists if it is larger than 64 KiB (see <paramref name="Truncated"/>).</param>
/// <param name="Version">The number of writes since the key was created, starting at 1; 0 for a deletion or expiry.</param>
/// <param name="Size">Bytes of the value as UTF-8 JSON.</param>
/// <param name="Reason">The X-Reason header of the write.</param>
public sealed record KeyRevisionView(
    long Revision, string Change, DateTimeOffset At, JsonElement? Value, long Version, int Size, string? Reason, bool Truncated = false)
{
    /// <summary>Whether the value had neither a TTL nor a session. Omitted for a deletion or expiry, and if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Permanent { get; init; }
}

/// <summary>What a write made of a key.</summary>
public static class KeyChangeKinds
{
    public const string Put = "put";
    public const string Deleted = "deleted";
    public const string Expired = "expired";
}

/// <summary>A group of keys with a common prefix.</summary>
/// <param name="Prefix">The common prefix, including its trailing slash.</param>
public sealed record KeyFolderView(string Prefix);
