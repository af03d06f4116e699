namespace Quorate.Dashboard.Model;

/// <summary>An entry of the conflict log, or a conflict that the log does not have: one in an external system, or one in a region without a quorum.</summary>
/// <param name="Logged">Null if <paramref name="Found"/> is set.</param>
public sealed record ConflictRow(ConflictView? Logged, SystemConflict? Found) : RegionalItem
{
    /// <summary>The id of a document conflict; null for an external system.</summary>
    public string? ConflictId => Logged?.Id ?? Found!.ConflictId;

    public string Key => ConflictId ?? Found!.Id;

    public string Name => Logged?.Key ?? Found!.Name;

    public IReadOnlyList<string> Parties => Logged?.Regions ?? Found!.Claims;

    /// <summary>The region whose version won, even if it was overwritten later. An open conflict has no winner yet.</summary>
    internal string? Winner => Logged is null or { Status: ConflictStatuses.Open } ? null : Logged.Winner ?? OverwrittenWinner(Logged)?.Region;

    public DateTimeOffset? DetectedAt => Logged?.DetectedAt ?? Found!.DetectedAt;

    /// <summary>Whether the conflict's time is that of its last write, because its detection is not known.</summary>
    internal static bool IsDatedByWrite(ConflictView? conflict) =>
        conflict is not null && conflict.Versions.Any(version => version.At >= conflict.DetectedAt);

    /// <summary>The version that had the document's key until a later write replaced it: the latest one. Null for a conflict in another state.</summary>
    internal static ConflictVersionView? OverwrittenWinner(ConflictView conflict) => conflict.Status != ConflictStatuses.Overwritten
        ? null
        : conflict.Versions.Where(version => conflict.Strategy != ConflictStrategies.Fork || !version.Deleted)
            .OrderBy(version => HybridClock.Parse(version.Hlc)).ThenBy(version => version.Region, StringComparer.Ordinal).LastOrDefault();
}
