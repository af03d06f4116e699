using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Procedures = Api + "/procedures";

    public static string Procedure(string name) => $"{Procedures}/{Segment(name)}";
}

public static partial class AccessAreas
{
    /// <summary>Stored procedures, by name. Calling one needs write, and storing one needs manage.</summary>
    public const string Procedures = "procedures";
}

/// <param name="Source">JavaScript that declares <c>function run(tx, args)</c>. At most 65,536 bytes of UTF-8.</param>
/// <param name="Grants">
/// Up to 32 permissions that calls run with instead of the caller's. The author must hold them. Default: none; calls run with the caller's permissions.
/// </param>
/// <example>{ "source": "function run(tx, args) { const n = (tx.get(args.key) ?? 0) + 1; tx.put(args.key, n); return n; }" }</example>
public sealed record PutProcedureRequest(string Source, IReadOnlyList<AccessGrant>? Grants = null)
    : IDefinitionSettings;

/// <param name="Version">The current version, starting at 1.</param>
/// <param name="Revision">The log index that stored the version.</param>
/// <param name="Changed">False if the current version already had this source and these grants.</param>
public sealed record PutProcedureResponse(string Name, long Version, long Revision, bool Changed);

/// <summary>One version of a stored procedure.</summary>
/// <param name="Revision">The log index that stored the version.</param>
/// <param name="Grants">The permissions that calls run with. Empty: the caller's.</param>
/// <param name="Author">The account that stored the version; null if authentication was disabled, and in Byzantine mode.</param>
public sealed record ProcedureView(
    string Name, long Version, long Revision, string Source, IReadOnlyList<AccessGrant> Grants, string? Author,
    DateTimeOffset CreatedAt)
{
    /// <summary>
    /// The value for <c>If-Match</c> in a deletion. Unlike the version, it differs after the procedure was deleted and
    /// stored again.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ContentRevision { get; init; }
}

/// <summary>The current version of a stored procedure, without its source.</summary>
/// <param name="Grants">The permissions that calls run with. Empty: the caller's.</param>
/// <param name="Author">The account that stored the version; null if authentication was disabled, and in Byzantine mode.</param>
/// <param name="Total">The calls through the responding gateway since it started.</param>
/// <param name="LastMinute">The calls through the responding gateway in the last 60 seconds.</param>
public sealed record ProcedureSummary(
    string Name, long Version, IReadOnlyList<AccessGrant> Grants, string? Author, DateTimeOffset CreatedAt, ProcedureCounts Total, ProcedureCounts LastMinute)
    : RegionalItem;

/// <param name="Calls">Completed calls, including those that failed.</param>
/// <param name="Retries">Runs that were repeated after a conflict.</param>
/// <param name="Errors">Calls that failed.</param>
public sealed record ProcedureCounts(long Calls, long Retries, long Errors);

/// <param name="Args">Any JSON value, which the procedure receives as <c>args</c>. Default: an empty object.</param>
/// <example>{ "args": { "key": "visits" } }</example>
public sealed record CallProcedureRequest(JsonElement? Args = null);

/// <param name="Result">The procedure's return value; null if it returned nothing.</param>
/// <param name="Revision">The log index of the call's writes. If it wrote nothing, a log index at which it read.</param>
/// <param name="Version">The version that ran.</param>
public sealed record CallProcedureResponse(JsonElement? Result, long Revision, long Version);

/// <param name="Args">Any JSON value, which the procedure receives as <c>args</c>. Default: an empty object.</param>
/// <param name="Source">A draft to run instead of the current version. Requires <c>manage</c>.</param>
/// <param name="Grants">The grants of the draft. Allowed only with <c>source</c>.</param>
/// <example>{ "args": { "key": "visits" }, "source": "function run(tx, args) { return tx.get(args.key); }" }</example>
public sealed record DryRunProcedureRequest(JsonElement? Args = null, string? Source = null, IReadOnlyList<AccessGrant>? Grants = null);

/// <param name="Result">The procedure's return value; null if it returned nothing.</param>
/// <param name="Revision">The log index at which it read.</param>
/// <param name="Reads">What the procedure read. A call would commit only if these were unchanged.</param>
/// <param name="Writes">What a call would change.</param>
/// <param name="Statements">The number of statements that ran.</param>
public sealed record DryRunProcedureResponse(
    JsonElement? Result, long Revision, IReadOnlyList<ProcedureOperation> Reads, IReadOnlyList<ProcedureOperation> Writes, long Statements);

/// <summary>A read or write of a dry run.</summary>
/// <param name="Op">
/// One of <c>get</c>, <c>counter</c>, <c>fence</c>, <c>put</c>, <c>delete</c>, <c>setCounter</c>, <c>enqueue</c>, <c>transfer</c>, <c>postTransfer</c>,
/// <c>voidTransfer</c>. An addition to a counter appears as a read and a write.
/// </param>
/// <param name="Name">The key, counter, lock or queue, or the id of a transfer.</param>
/// <param name="Value">The value, fencing token, message or transfer; null for a missing or deleted key.</param>
public sealed record ProcedureOperation(string Op, string Name, JsonElement? Value);
