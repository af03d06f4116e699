using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Sessions = Api + "/sessions";

    public static string Session(string id) => $"{Sessions}/{Segment(id)}";
}

/// <param name="TtlMs">Milliseconds without a keepalive until the session expires: 100 to 86,400,000. Default 30,000.</param>
/// <param name="Name">A display name for operators, which need not be unique. At most 512 bytes of UTF-8.</param>
/// <example>{ "ttlMs": 10000, "name": "till-3" }</example>
public sealed record OpenSessionRequest(long? TtlMs = null, string? Name = null);

public sealed record SessionView(string Id, string? Name, long TtlMs, DateTimeOffset CreatedAt, DateTimeOffset ExpiresAt) : RegionalItem
{
    /// <summary>What ends with the session. Only the read of one session has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SessionHoldingsView? Holdings { get; init; }
}

/// <param name="Status">One of <see cref="OutcomeStatuses"/>; not committed: no write with this number has been applied (yet).</param>
/// <param name="Index">The log index at which the write was committed.</param>
/// <param name="Result">
/// The write's result, as a kind and its members. A grant that has since ended is reported as an error, such as <c>stale_token</c> for a lock.
/// </param>
public sealed record SessionOutcome(string SessionId, long Sequence, string Status, long? Index, JsonElement? Result);

public static class OutcomeStatuses
{
    public const string Committed = "committed";
    public const string NotCommitted = "not_committed";
}

/// <summary>What ends when a session is closed.</summary>
/// <param name="Locks">The number of locks that are held in the session.</param>
/// <param name="Keys">The number of keys that are attached to the session.</param>
/// <param name="Candidacies">The number of its candidates in elections.</param>
/// <param name="Revision">The value for <c>If-Match</c> when the session is closed. It covers those objects.</param>
public sealed record SessionHoldingsView(int Locks, int Keys, int Candidacies, long Revision);
