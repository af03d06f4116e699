using System.Security.Cryptography;
using System.Text;
using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Regions;

public enum ConflictStatus : byte
{
    /// <summary>Waits for somebody to decide.</summary>
    Open = 1,

    /// <summary>The strategy decided.</summary>
    Automatic = 2,

    Overwritten = 3,
    Resolved = 4,
    Undone = 5,
}

/// <summary>A settlement with the change that carried it.</summary>
/// <param name="Result">What the document became.</param>
public sealed record SettlementRecord(Settlement Settlement, DocumentVersion Result)
{
    /// <summary>Whether each version was to live on under a name of its own.</summary>
    public bool IsFork => Result.IsDeletion && Settlement is { Chosen: null, Kind: SettlementKind.Resolved or SettlementKind.Undone };

    public bool Made(DocumentVersion version) => Result.Region == version.Region && Result.Dot == version.Dot;

    /// <summary>
    /// Combines two records of one write, in either order. A region can receive a version before the settlement that it
    /// carried, and then logs that version as an ordinary later write.
    /// </summary>
    /// <returns>This instance if the other record adds nothing.</returns>
    internal SettlementRecord Join(SettlementRecord other)
    {
        if (Settlement.Kind != SettlementKind.Overwritten)
        {
            return this;
        }

        if (other.Settlement.Kind != SettlementKind.Overwritten)
        {
            return other;
        }

        var known = VersionSet.Of(Settlement.Versions);
        var versions = other.Settlement.Versions.Aggregate(known, (set, version) => set.Join(version));
        var reason = Settlement.Reason ?? other.Settlement.Reason;

        // A version that survives a drop returns with a later time.
        var result = other.Result.At < Result.At ? other.Result : Result;
        if (ReferenceEquals(versions, known) && reason == Settlement.Reason && ReferenceEquals(result, Result))
        {
            return this;
        }

        return new SettlementRecord(Settlement with { Versions = versions.Versions, Reason = reason }, result);
    }

    internal static int CompareByTime(SettlementRecord left, SettlementRecord right) => DocumentVersion.CompareByTime(left.Result, right.Result);
}

/// <summary>Versions of a document of which none had seen another, and what was done about it.</summary>
/// <param name="Id">The same in every region; see <see cref="IdOf"/>.</param>
/// <param name="Live">The versions while they stand against each other; null since one change has seen all of them.</param>
/// <param name="Settlements">By time.</param>
public sealed record Conflict(
    string Id, string Collection, string Key, ConflictStrategy Strategy, VersionSet? Live, IReadOnlyList<SettlementRecord> Settlements)
{
    private const int IdBytes = 12;

    /// <summary>
    /// Whether it is open because its collection keeps losing versions. <see cref="ConflictTable"/> derives it.
    /// </summary>
    public bool IsKept { get; internal init; }

    /// <summary>What stands, or stood, against each other. Every loser is among them.</summary>
    public VersionSet Versions => Live ?? VersionSet.Of(Settlements.SelectMany(record => record.Settlement.Versions));

    /// <summary>When the latest of the versions was written.</summary>
    public HlcTimestamp At => Versions.Latest.At;

    public SettlementRecord? Last => Settlements.Count == 0 ? null : Settlements[^1];

    public ConflictStatus Status => this switch
    {
        { IsKept: true } => ConflictStatus.Open,
        { Live: not null } => Unsettled(ConflictStatus.Automatic),
        { Last.Settlement.Kind: SettlementKind.Undone } => Unsettled(ConflictStatus.Undone),
        { Last.Settlement.Kind: SettlementKind.Resolved } => ConflictStatus.Resolved,
        _ => ConflictStatus.Overwritten,
    };

    /// <summary>The writers of the versions, as <see cref="NameOf"/> shows them.</summary>
    public List<string> Writers => [.. Versions.Versions.Select(version => NameOf(version.Region)).Distinct()];

    /// <summary>Whether the document still has these versions, or waits for a decision about them again.</summary>
    public bool IsCurrent => Live is not null || Status == ConflictStatus.Open;

    public long Cost => Versions.Versions.Sum(version => version.Cost) + Settlements.Sum(record => record.Result.Cost);

    /// <summary>
    /// The name of the conflict between versions: a hash over collection, key, the clock of the last change that all of them had seen, and those
    /// versions in which changes of several regions came together since. Such a one may be a decision, and what stands against it is another
    /// conflict than the one that it ended: under one name the losers of the first would make room for those of the second.
    /// </summary>
    public static string IdOf(string collection, string key, VersionSet versions)
    {
        var common = versions.Versions.Select(version => version.Clock).Aggregate((left, right) => left.Common(right));
        var joined = versions.Versions.Select(version => version.Clock).Where(clock => clock.Counters.Count(pair => pair.Value > common[pair.Key]) > 1);
        var name = Encoding.UTF8.GetBytes($"{collection}\0{key}\0{common}{string.Concat(joined.Select(clock => $"\0{clock}"))}");
        return Convert.ToHexStringLower(SHA256.HashData(name).AsSpan(0, IdBytes));
    }

    /// <summary>
    /// The writer's region. If that region has versions from before and after a restore, the writer id tells them apart.
    /// </summary>
    public string NameOf(string writer)
    {
        var region = WriterId.RegionOf(writer);
        if (region == writer)
        {
            return region;
        }

        var writers = Versions.Versions.Select(version => version.Region)
            .Where(each => WriterId.RegionOf(each) == region);
        return writers.Distinct().Count() > 1 ? writer : region;
    }

    /// <summary>
    /// The latest version of the writer that <see cref="NameOf"/> shows by this name; null if it has none.
    /// </summary>
    public DocumentVersion? VersionOf(string name) => Versions.From(name)
        ?? Versions.Versions.Where(version => WriterId.RegionOf(version.Region) == name).Max(DocumentVersion.ByTime);

    /// <summary>
    /// Whether a version has lost that no standing decision has seen. An ordinary write is no decision.
    /// </summary>
    internal bool IsUndecided()
    {
        var decisions = Settlements.Where(record => record.Settlement.Kind != SettlementKind.Overwritten).ToList();
        if (Live is not null || decisions.Count == 0)
        {
            return true;
        }

        // An undo that nothing precedes selects the losing version, which is a decision too.
        var last = decisions[^1];
        if (last.Settlement.Kind == SettlementKind.Undone && !ReferenceEquals(last, Settlements[0]))
        {
            return true;
        }

        var seen = decisions.SelectMany(record => record.Settlement.Versions).ToList();
        return Versions.Versions.Any(
            version => !seen.Exists(each => version.Clock.CompareTo(each.Clock) is ClockOrder.Before or ClockOrder.Equal));
    }

    private ConflictStatus Unsettled(ConflictStatus status) => Strategy == ConflictStrategy.Manual ? ConflictStatus.Open : status;
}
