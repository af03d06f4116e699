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

/// <summary>Something that somebody did, or was not allowed to do.</summary>
/// <param name="Id">Counted by the gateway that answers: higher than that of every earlier entry.</param>
/// <param name="Account">Who did it; empty: nobody who is known.</param>
/// <param name="Credential">What the account was proved with: the id of a token, or who vouched for it.</param>
/// <param name="Level">One of <see cref="AccessLevels"/>: what it took to be allowed to do it; null: nothing.</param>
/// <param name="OperationId">The operation, by its id in this description.</param>
/// <param name="Resource">What it was about: the path of the request behind <c>/api/v1/</c>.</param>
/// <param name="Parts">What else it was about, each thing once and by its path: the parts of a transaction, a batch or a proposal, names in the body, ids that were given out. Null: nothing.</param>
/// <param name="Result">What came of it: <c>done</c>, or the code of the problem.</param>
/// <param name="Revision">The number of its entry in the log, which is the revision of what it changed.</param>
/// <param name="Region">The region whose log that is; null where there are no regions.</param>
/// <param name="Address">The network address that the request came from.</param>
/// <param name="Trace">The trace that the request belonged to, as its client said.</param>
/// <param name="Count">How often it happened alike, within a second or so.</param>
/// <param name="PreviousRevision">The revision that a key had before it was written or deleted by itself; null: none.</param>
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
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? PreviousRevision = null);

/// <summary>Whether the audit's files are as they were written.</summary>
/// <param name="Entries">Entries that were read.</param>
/// <param name="From">When the oldest of them was written; null when there is none.</param>
/// <param name="Problem">What is wrong, and where; null when the chain is whole.</param>
public sealed record AuditVerification(long Entries, DateTimeOffset? From, string? Problem);
