using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Elections = Api + "/elections";

    public static string ElectionOf(string name) => $"{Elections}/{Segment(name)}";
}

/// <summary>A named election with its leader and waiting candidates.</summary>
/// <param name="Leader">The current leader; null if there are no candidates.</param>
/// <param name="Waiting">The waiting candidates, in order of succession.</param>
/// <param name="FencingToken">The highest fencing token issued so far.</param>
/// <param name="Terms">Past terms, newest first: at most 100, and at most 5 in lists and live messages.</param>
/// <param name="TermCount">The number of past terms retained.</param>
public sealed record ElectionView(
    string Name,
    ElectionLeader? Leader,
    IReadOnlyList<ElectionCandidate> Waiting,
    long FencingToken,
    IReadOnlyList<ElectionTerm> Terms,
    int TermCount) : RegionalItem
{
    /// <summary>The number of waiting candidates, including those that are not listed. Present only if the request sets <c>maxWaiters</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? WaitingCount { get; init; }
}

/// <param name="Value">The value that the leader publishes; null if there is none.</param>
/// <param name="FencingToken">
/// The term's fencing token, strictly increasing per election. Send it with writes so that the receiver can reject a former leader.
/// </param>
/// <param name="Since">When the candidate became leader.</param>
/// <param name="ExpiresAt">When the lease expires; null if it is bound to a session instead of a TTL.</param>
public sealed record ElectionLeader(
    string Candidate, JsonElement? Value, long FencingToken, DateTimeOffset Since, DateTimeOffset? ExpiresAt, string? SessionId);

/// <param name="Since">When the candidate entered the election.</param>
/// <param name="Position">The position in the queue, starting at 1.</param>
public sealed record ElectionCandidate(
    string Candidate, JsonElement? Value, DateTimeOffset Since, DateTimeOffset? ExpiresAt, int Position, string? SessionId);

/// <summary>A past leadership term.</summary>
/// <param name="Value">The last value that the leader published.</param>
/// <param name="Cause">One of <see cref="TermEnds"/>.</param>
/// <param name="Reason">The X-Reason header of the request that ended the term.</param>
public sealed record ElectionTerm(
    string Leader, JsonElement? Value, long FencingToken, DateTimeOffset From, DateTimeOffset To, string Cause, string? Reason);

/// <summary>Why a leadership ended.</summary>
public static class TermEnds
{
    public const string Resigned = "resigned";
    public const string Expired = "expired";
    public const string SessionEnded = "session_ended";
}

/// <param name="Candidate">The candidate's name: 1 to 512 bytes of UTF-8. Campaigning again with the same name renews the lease and keeps the position.</param>
/// <param name="Value">A JSON value of at most 4,096 bytes, visible to all observers.</param>
/// <param name="TtlMs">Milliseconds until the candidacy expires unless renewed: 100 to 86,400,000. Default 30,000; no limit with a session.</param>
/// <param name="WaitMs">Milliseconds to wait to be elected: 0 (default) to 600,000. The candidacy continues after the wait times out.</param>
/// <param name="SessionId">Binds the candidacy to a session. The candidacy ends when the session ends.</param>
/// <example>{ "candidate": "worker-1", "value": { "host": "10.0.0.7" }, "ttlMs": 10000, "waitMs": 0 }</example>
public sealed record CampaignRequest(
    string Candidate,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Value = default,
    long? TtlMs = null,
    long? WaitMs = null,
    string? SessionId = null) : IWaitingRequest;

/// <param name="Elected">Whether the candidate is the leader.</param>
/// <param name="FencingToken">The term's fencing token, if the candidate is the leader.</param>
/// <param name="Position">The candidate's position in the queue, starting at 1; 0 for the leader.</param>
/// <param name="Leader">The current leader.</param>
public sealed record CampaignResponse(
    string Election, string Candidate, bool Elected, long? FencingToken, int Position, string Leader,
    DateTimeOffset? ExpiresAt)
{
    /// <summary>
    /// Whether the election and the lock of the same name exclude each other. Only a campaign returns it. It is omitted
    /// while the cluster's log format is held back.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ExcludesLock { get; init; }
}

/// <param name="Candidate">The leader's candidate name.</param>
/// <param name="FencingToken">The term's fencing token, as returned by campaign.</param>
/// <example>{ "candidate": "worker-1", "fencingToken": 40 }</example>
public sealed record RenewTermRequest(string Candidate, long? FencingToken)
{
    /// <summary>A renewal cannot change the TTL. A value other than that of the campaign is ignored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? TtlMs { get; init; }
}

/// <param name="Candidate">The leader's candidate name.</param>
/// <param name="FencingToken">The term's fencing token, as returned by campaign.</param>
/// <param name="Value">The value to publish: any JSON of at most 4,096 bytes.</param>
/// <example>{ "candidate": "worker-1", "fencingToken": 40, "value": { "host": "10.0.0.7" } }</example>
public sealed record ProclaimRequest(
    string Candidate,
    long? FencingToken,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Value = default);

/// <param name="Candidate">The name of the candidate to remove.</param>
/// <param name="FencingToken">
/// Resigns only from the term with this token. Null: resigns unconditionally, whether the candidate is the leader or waiting.
/// </param>
/// <example>{ "candidate": "worker-1" }</example>
public sealed record ResignRequest(string Candidate, long? FencingToken = null);

/// <param name="Led">Whether the candidate was the leader.</param>
/// <param name="Leader">The current leader; null if there are no candidates.</param>
public sealed record ResignResponse(string Election, string Candidate, bool Led, string? Leader);
