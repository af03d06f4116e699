namespace Quorate.Dashboard.Model;

/// <summary>What is about to be done with a conflict.</summary>
/// <param name="Kind"><c>take</c>, <c>merge</c>, <c>fork</c>, <c>undo</c> a decision, or <c>flip</c> what a strategy decided.</param>
/// <param name="Region">Whose version is taken; null for the others.</param>
/// <param name="Request">Null for the last two, which take something back.</param>
/// <param name="Results">What stands afterwards: key and value, null when it is deleted.</param>
public sealed record Resolution(string Kind, string? Region, ResolveConflictRequest? Request, IReadOnlyList<(string Key, string? Value)> Results)
{
    public static Resolution Take(ConflictView conflict, ConflictVersionView version) => new(
        "take", version.Region, new ResolveConflictRequest(Region: version.Region, Rev: RevOf(conflict)),
        [(conflict.Key, Write(version))]);

    public static Resolution Merge(ConflictView conflict, JsonElement value) => new(
        "merge", null, new ResolveConflictRequest(Value: value, Rev: RevOf(conflict)), [(conflict.Key, KeyEditor.Write(value))]);

    /// <summary>The latest keeps the name; each other is a copy.</summary>
    public static Resolution Fork(ConflictView conflict) => new(
        "fork", null, new ResolveConflictRequest(ConflictStrategies.Fork, Rev: RevOf(conflict)),
        [.. ByTime(conflict).Where(version => !version.Deleted).Reverse().Select((version, index) => (index == 0 ? conflict.Key : version.Copy ?? Format.Unknown, Write(version)))]);

    /// <summary>What somebody decided is taken back by the version that was shown before: the latest. What the last writer won, by the other one.</summary>
    public static Resolution Undo(ConflictView conflict)
    {
        var byTime = ByTime(conflict).ToList();
        var flips = conflict.Settlements.Count == 0 && conflict.Strategy == ConflictStrategies.LastWriterWins;
        return new Resolution(flips ? "flip" : "undo", null, null, [(conflict.Key, Write(flips ? byTime[0] : byTime[^1]))]);
    }

    private static IEnumerable<ConflictVersionView> ByTime(ConflictView conflict) =>
        conflict.Versions.OrderBy(version => version.At).ThenBy(version => version.Region, StringComparer.Ordinal);

    private static string? Write(ConflictVersionView version) => version.Deleted ? null : KeyEditor.Write(version.Value);

    private static string? RevOf(ConflictView conflict) => conflict.Rev ?? conflict.Current?.Rev;
}
