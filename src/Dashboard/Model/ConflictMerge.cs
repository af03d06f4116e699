namespace Quorate.Dashboard.Model;

/// <summary>A merge of the versions of a conflict: field by field from one of them, then as text that can be edited.</summary>
public sealed class ConflictMerge
{
    private readonly int _first;
    private Dictionary<string, int> _picks = [];

    /// <summary>The picks from which the text was built.</summary>
    private Dictionary<string, int> _used = [];

    private ConflictMerge(VersionDiff diff, int first)
    {
        (Diff, _first) = (diff, first);
        Rebuild();
    }

    public VersionDiff Diff { get; }

    public JsonText Text { get; private set; } = new("");

    /// <summary>Whether the text was typed in.</summary>
    public bool Edited { get; private set; }

    /// <summary>Whether a pick waits for the user's consent to replace the typed text.</summary>
    public bool HasUnusedPicks => _picks.Any(pick => pick.Value != _used.GetValueOrDefault(pick.Key, _first));

    /// <summary>Begins with the version that is shown now. Deletions have no fields to pick.</summary>
    public static ConflictMerge Of(ConflictView conflict)
    {
        var living = Living(conflict);
        return new ConflictMerge(VersionDiff.Of(Values(living)), Math.Max(0, living.ToList().FindIndex(version => version.IsWinner)));
    }

    /// <summary>Versions with a value, in the order in which fields are picked from them.</summary>
    public static IReadOnlyList<ConflictVersionView> Living(ConflictView conflict) => [.. conflict.Versions.Where(version => !version.Deleted)];

    /// <summary>A value that is JSON's null arrives as none.</summary>
    public static IReadOnlyList<JsonElement?> Values(IEnumerable<ConflictVersionView> versions) => [.. versions.Select(version => version.Deleted ? (JsonElement?)null : version.Value ?? Null)];

    private static readonly JsonElement Null = JsonSerializer.SerializeToElement<object?>(null);

    /// <summary>Index of the version that a field is taken from.</summary>
    public int Picked(string path) => _picks.GetValueOrDefault(path, _first);

    public void Pick(string path, int version) => _picks[path] = version;

    /// <summary>Applies the picks, unless that would replace typed text.</summary>
    public void FollowPicks()
    {
        if (!Edited)
        {
            Rebuild();
        }
    }

    public void ForgetPicks() => _picks = new(_used);

    public void Rebuild()
    {
        Text = new JsonText(KeyEditor.Write(JsonSerializer.SerializeToElement(Diff.Merge(Picked))));
        Edited = false;
        _used = new(_picks);
    }

    public void Edit(JsonText text) => (Text, Edited) = (text, true);
}
