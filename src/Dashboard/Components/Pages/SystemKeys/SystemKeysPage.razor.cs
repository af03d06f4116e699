namespace Quorate.Dashboard.Components.Pages.SystemKeys;

/// <summary>The keys of an attached Redis or etcd. A scan costs the system work, so it runs only when the user opens, filters or continues it.</summary>
public partial class SystemKeysPage
{
    private const string Any = "any";
    private const string Flat = "none";
    private const int PageRows = 100;

    /// <summary>The pages that one click reads at most while it finds too few rows.</summary>
    private const int MaxPages = 20;

    private static readonly string[] Delimiters = [":", "/", ".", "-", "_", Flat];

    private KeyScan _scan = new();
    private object? _scanned;
    private string? _failure;
    private bool _isScanning;

    [SupplyParameterFromQuery(Name = SystemPlaces.SystemField)]
    private string? SystemName { get; set; }

    [SupplyParameterFromQuery(Name = "prefix")]
    private string? Prefix { get; set; }

    [SupplyParameterFromQuery(Name = "pattern")]
    private string? Pattern { get; set; }

    [SupplyParameterFromQuery(Name = "type")]
    private string? Type { get; set; }

    [SupplyParameterFromQuery(Name = "delimiter")]
    private string? Delimiter { get; set; }

    [SupplyParameterFromQuery(Name = "key")]
    private string? Key { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Systems];

    /// <summary>Null for a user whose grant covers only some keys of the system. That user can still browse them.</summary>
    private SystemView? Attached => Store.Systems.FirstOrDefault(system => system.Name == SystemName);

    private bool IsEtcd => Attached?.Kind == "etcd";

    private bool IsOff => Attached is { } system && system.Capabilities?.Contains(SystemCapabilities.Keys) != true;

    private string Separator => Blank(Delimiter) ?? (IsEtcd ? "/" : ":");

    protected override Task OnParametersSetAsync() => ScanIfChangedAsync();

    protected override Task OnLiveAsync(LiveBatch batch) => ScanIfChangedAsync();

    protected override void Disposing() => _scan = new();

    private static string? Blank(string? value) => value is "" ? null : value;

    private Task ScanIfChangedAsync()
    {
        var (before, now) = (_scanned, _scanned = (SystemName, Blank(Prefix), Blank(Pattern), Blank(Type), Separator, IsOff));
        return now.Equals(before) || !RendererInfo.IsInteractive || IsOff || Blank(SystemName) is null ? Task.CompletedTask : RestartAsync();
    }

    private Task RestartAsync()
    {
        _scan = new();
        return ContinueAsync();
    }

    /// <summary>A search lists the matching keys of all subfolders. The loop ends when another scan replaces its own.</summary>
    private async Task ContinueAsync()
    {
        var (scan, wanted) = (_scan, _scan.Rows.Count + PageRows);
        var delimiter = Separator == Flat || Blank(Pattern) is not null ? null : Separator;
        (_isScanning, _failure) = (true, null);
        var failure = await Failures.OfAsync(
            async () =>
            {
                for (var page = 0; page < MaxPages && scan == _scan && !scan.IsComplete && scan.Rows.Count < wanted; page++)
                {
                    scan.Add(await Client.ListSystemKeysAsync(SystemName!, Blank(Prefix), Blank(Pattern), Blank(Type), delimiter, PageRows, scan.Cursor));
                    StateHasChanged();
                }
            },
            Text);
        if (scan == _scan)
        {
            (_isScanning, _failure) = (false, failure);
        }
    }

    private async Task ShowCreatedAsync(string key)
    {
        Navigation.Change(("key", key));
        await RestartAsync();
    }

    private void Search(string pattern) => Navigation.NavigateTo(Navigation.With(("pattern", pattern)), replace: true);

    private string AddressOf(KeyScanRow row) => row.Key switch
    {
        null => Navigation.With(("prefix", row.Name), ("key", null)),
        { IsNameCut: true } => null!,
        _ => Navigation.With(("key", row.Name)),
    };

    private string NameOf(KeyScanRow row) => row.Key?.IsNameCut == true ? $"{row.Name}…"
        : Prefix is not null && row.Name.Length > Prefix.Length && row.Name.StartsWith(Prefix, StringComparison.Ordinal) ? row.Name[Prefix.Length..]
        : row.Name;

    /// <summary>The open folder and those above it.</summary>
    private IEnumerable<(string Prefix, string Name)> Folders()
    {
        for (var start = 0; start < Prefix?.Length;)
        {
            var end = Prefix.IndexOf(Separator, start, StringComparison.Ordinal) is >= 0 and var at ? at + Separator.Length : Prefix.Length;
            yield return (Prefix[..end], Prefix[start..end]);
            start = end;
        }
    }
}
