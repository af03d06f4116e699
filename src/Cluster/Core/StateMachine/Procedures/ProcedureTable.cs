using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.StateMachine.Procedures;

/// <summary>One version of a stored procedure.</summary>
/// <param name="Version">Starts at 1.</param>
/// <param name="Revision">The log index that stored it. Unlike the version number, it is not reused after a deletion.</param>
/// <param name="Grants">As in <see cref="ProcedureDefine"/>.</param>
public sealed record Procedure(string Name, long Version, long Revision, string Source, IReadOnlyList<string> Grants, string? Author, HlcTimestamp CreatedAt);

/// <summary>Stored procedures with their latest versions, ordered by name (ordinal). The source is opaque here.</summary>
public sealed class ProcedureTable : StateTable
{
    public const int KeptVersions = 20;

    // Newest first. An array is replaced and never changed, because snapshots share it.
    private readonly CowTree<string, Procedure[]> _procedures = new(
        StringComparer.Ordinal, versions => versions.Sum(each => SizeOf(each.Name, each.Source, each.Grants)));

    internal override long Size => _procedures.Bytes;

    internal override StateFormat? Format => ProcedureFormat.Declare;

    /// <summary>The current version.</summary>
    public Procedure? Get(string name) => _procedures.TryGet(name, out var versions) ? versions[0] : null;

    /// <summary>The retained versions, newest first.</summary>
    public IReadOnlyList<Procedure> Versions(string name) => _procedures.TryGet(name, out var versions) ? versions : [];

    /// <summary>The current versions of the procedures with a prefix, after <paramref name="from"/>. The table must not change meanwhile.</summary>
    public IEnumerable<Procedure> Range(string prefix, string? from = null) => _procedures
        .From(from is not null && string.CompareOrdinal(from, prefix) > 0 ? from : prefix)
        .TakeWhile(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Where(pair => pair.Key != from)
        .Select(pair => pair.Value[0]);

    internal override IEnumerable<SnapshotRecord> Freeze() => _procedures.Freeze().All()
        .SelectMany(pair => pair.Value)
        .Select(version => new SnapshotRecord(ProcedureFormat.VersionTag, writer => ProcedureFormat.Write(writer, version)));

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != ProcedureFormat.VersionTag)
        {
            return false;
        }

        var version = ProcedureFormat.ReadVersion(ref reader);
        _procedures.Set(version.Name, [.. Versions(version.Name), version]);
        return true;
    }

    internal CommandResult Apply(ProcedureDefine define, in ApplyContext context)
    {
        if (Unchanged(define) is { } result)
        {
            return result;
        }

        var number = (Get(define.Name)?.Version ?? 0) + 1;
        var version = new Procedure(define.Name, number, context.Index, define.Source, define.Grants, define.Author, context.Time);
        _procedures.Set(define.Name, [version, .. Versions(define.Name).Take(KeptVersions - 1)]);
        return new ProcedureResult.Defined(number, context.Index, Changed: true);
    }

    internal CommandResult Apply(ProcedureDelete delete) => _procedures.Remove(delete.Name) ? new ProcedureResult.Deleted() : new ProcedureResult.NotFound();

    internal long Growth(ProcedureDefine define) => Unchanged(define) is not null
        ? 0
        : SizeOf(define.Name, define.Source, define.Grants)
            - Versions(define.Name).Skip(KeptVersions - 1).Sum(evicted => SizeOf(evicted.Name, evicted.Source, evicted.Grants));

    internal override string Area => "procedures";

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => writer.OptionalInt64(Get(item.Name)?.Revision);

    private static long SizeOf(string name, string source, IReadOnlyList<string> grants) =>
        StateSize.Of(name) + (2L * source.Length) + grants.Sum(grant => 2L * grant.Length);

    /// <summary>The result of a definition that stores nothing; null if it stores a version.</summary>
    internal ProcedureResult? Unchanged(ProcedureDefine define) => Get(define.Name) switch
    {
        var current when !KvTable.AsExpected(current?.Version ?? 0, define.Expected) => new ProcedureResult.Mismatch(current?.Version ?? 0),
        { } current when current.Source == define.Source && current.Grants.SequenceEqual(define.Grants) =>
            new ProcedureResult.Defined(current.Version, current.Revision, Changed: false),
        _ => null,
    };
}
