namespace Quorate.Dashboard.Components.Pages.Kv;

/// <summary>The key space as a tree. A folder is read when it is unfolded; the open one, whose keys are listed, is unfolded with those above it.</summary>
public partial class KeyFolders
{
    /// <summary>Of one folder as many are listed; others are found by their prefix.</summary>
    private const int MaxFolders = 500;

    /// <summary>What lies directly below a folder, by that folder. The root is the empty string.</summary>
    private readonly Dictionary<string, IReadOnlyList<string>> _levels = new(StringComparer.Ordinal);

    private readonly HashSet<string> _unfolded = new(StringComparer.Ordinal);
    private IReadOnlyList<KeyView> _seen = [];
    private string? _open;

    [Parameter, EditorRequired]
    public required string Prefix { get; set; }

    /// <summary>Keys that have just been written: a new folder is listed at once.</summary>
    [Parameter]
    public IReadOnlyList<KeyView> Written { get; set; } = [];

    /// <summary>The prefix up to its last slash: somebody may be typing a name.</summary>
    private string Open => Prefix[..(Prefix.LastIndexOf('/') + 1)];

    /// <summary>The open folder and those above it, the root first.</summary>
    private IEnumerable<string> Path => Open.Index().Where(each => each.Item == '/').Select(each => Open[..(each.Index + 1)]).Prepend("");

    protected override async Task OnParametersSetAsync()
    {
        if (!RendererInfo.IsInteractive)
        {
            return;
        }

        IReadOnlyList<KeyView> written = ReferenceEquals(Written, _seen) ? [] : Written;
        var moved = _open != Open;
        (_seen, _open) = (Written, Open);
        if (moved)
        {
            _unfolded.UnionWith(Path);
        }

        // On the way to another folder may be some that have been emptied since.
        foreach (var folder in Path.Where(folder => moved || !_levels.ContainsKey(folder)).Union(_levels.Keys.Where(folder => Lacks(folder, written))).ToList())
        {
            await ReadAsync(folder);
        }
    }

    private bool Lacks(string folder, IReadOnlyList<KeyView> written) =>
        _levels[folder] is { Count: < MaxFolders } known && written.Any(key => ChildOf(folder, key.Key) is { } child && !known.Contains(child));

    private async Task UnfoldAsync(string folder, bool unfolds)
    {
        if (unfolds)
        {
            _unfolded.Add(folder);
            await ReadAsync(folder);
        }
        else
        {
            _unfolded.Remove(folder);
        }
    }

    /// <summary>What cannot be read stays as it was: the list of keys beside it has the same trouble, and says so.</summary>
    private async Task ReadAsync(string folder)
    {
        try
        {
            _levels[folder] = [.. (await Client.In(Shown.Listed).ListKeyFoldersAsync(folder, MaxFolders)).Items.Select(child => child.Prefix).Distinct()];
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
        }
    }

    /// <summary>Also the way to the open folder, which may have no keys.</summary>
    private IEnumerable<string> Below(string folder)
    {
        var children = _levels.GetValueOrDefault(folder, []);
        return ChildOf(folder, Open) is { } open && !children.Contains(open) ? children.Append(open) : children;
    }

    /// <returns>Null for a key elsewhere, or directly in the folder.</returns>
    private static string? ChildOf(string folder, string key) =>
        key.StartsWith(folder, StringComparison.Ordinal) && key.IndexOf('/', folder.Length) is >= 0 and var slash ? key[..(slash + 1)] : null;

    private static string NameOf(string folder) => folder[(folder[..^1].LastIndexOf('/') + 1)..];
}
