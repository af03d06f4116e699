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

    public DateTimeOffset? DetectedAt => Logged?.DetectedAt ?? Found!.DetectedAt;
}
