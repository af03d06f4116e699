using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Audit = "/api/v1/audit";

    /// <summary>All entries that match, as lines of JSON.</summary>
    public const string AuditExport = Audit + "/export";

    public const string AuditVerification = Audit + "/verification";
}

public static partial class AccessAreas
{
    /// <summary>Who did what.</summary>
    public const string Audit = "audit";
}

/// <summary>An audit log entry: an action that was performed or denied.</summary>
/// <param name="Id">An increasing number assigned by the responding gateway.</param>
/// <param name="Account">The acting account; empty if it is unknown.</param>
/// <param name="Credential">The credential used: a token id or the identity provider.</param>
/// <param name="Level">One of <see cref="AccessLevels"/>: the access level that the action required; null if it required none.</param>
/// <param name="OperationId">The operation's id in the OpenAPI document.</param>
/// <param name="Resource">The request path, relative to <c>/api/v1/</c>.</param>
/// <param name="Parts">
/// The distinct paths of other affected resources: operations of a transaction, batch or proposal, names in the body, and generated ids. Null if there are
/// none.
/// </param>
/// <param name="Result">The outcome: <c>done</c> or an error code.</param>
/// <param name="Revision">The action's log index, which is also the revision of what it changed.</param>
/// <param name="Region">The region whose log contains the action; null if regions are not configured.</param>
/// <param name="Address">The client's network address.</param>
/// <param name="Trace">The trace of the request, as supplied by the client.</param>
/// <param name="Count">The number of identical events, within about one second, that were merged into this entry.</param>
/// <param name="PreviousRevision">The key's revision before a single-key write or delete; null if there is none.</param>
public sealed record AuditEntry(
    long Id,
    DateTimeOffset At,
    string Account,
    string Credential,
    string? Level,
    string OperationId,
    string Resource,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? Parts,
    string Result,
    long Revision,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Region,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Reason,
    string Address,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Trace,
    int Count = 1,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? PreviousRevision = null)
{
    /// <summary>The member that signed the entry. The account is that member's own claim. Present only in Byzantine mode.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Member { get; init; }

    /// <summary>
    /// Those <c>parts</c> that a transaction, batch, proposal or procedure has deleted. Absent if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Deleted { get; init; }
}

/// <summary>How far back the audit log reaches, regardless of the filters.</summary>
/// <param name="At">No record before this time is available.</param>
/// <param name="CompleteFrom">Records before this time can be missing, such as those of ordinary writes that were not archived.</param>
/// <param name="IsArchiveUnavailable">The archive did not respond, so the times describe only the gateway's files. <c>nextCursor</c> tries it again.</param>
/// <param name="Detail">The same facts in English.</param>
public sealed record AuditEnd(DateTimeOffset At, DateTimeOffset CompleteFrom, bool IsArchiveUnavailable, string Detail);

/// <summary>The result of an integrity check of the audit log files.</summary>
/// <param name="Entries">The number of entries checked.</param>
/// <param name="From">The time of the oldest entry; null if there are no entries.</param>
/// <param name="Problem">The integrity violation and its location; null if the hash chain is intact.</param>
public sealed record AuditVerification(long Entries, DateTimeOffset? From, string? Problem);
