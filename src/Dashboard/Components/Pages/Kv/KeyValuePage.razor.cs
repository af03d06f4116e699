namespace Quorate.Dashboard.Components.Pages.Kv;

/// <summary>Keys under a prefix, and one of them beside the list.</summary>
public partial class KeyValuePage(KeyDeletion deletion)
{
    private KeyChanges _changes = KeyChanges.None;
    private IReadOnlyList<KeyView> _written = [];
    private string? _created;
    private int _creations;

    [SupplyParameterFromQuery(Name = "prefix")]
    private string? Prefix { get; set; }

    [SupplyParameterFromQuery(Name = "key")]
    private string? KeyName { get; set; }

    [SupplyParameterFromQuery(Name = "create")]
    private string? Create { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Kv];

    private bool PanelIsOpen => KeyName is not null || (bool.TryParse(Create, out var creates) && creates);

    private string Example => Curl.Write("PUT", Routes.Key($"{Prefix}greeting"), """{"value":"hello"}""");

    protected override Task OnLiveAsync(LiveBatch batch)
    {
        // The feed is that of one region, which is also the panel's unless its address names another.
        if (Shown.Located is null)
        {
            _changes = KeyChanges.Of(batch);
        }

        if (!Shown.IsOpen)
        {
            _written = [.. batch.KeyChanges.SelectMany(change => change.Items)];
        }

        return Task.CompletedTask;
    }

    /// <summary>What is created stays in the panel where it was: more may have been typed there by now.</summary>
    private object? PanelKey => KeyName is null || KeyName == _created ? _creations : KeyName;

    private async Task<KeyView> WholeAsync(KeyView row, CancellationToken cancellation) =>
        row.Truncated ? await Client.In(row.Region).GetKeyAsync(row.Key, cancellation) with { Region = row.Region } : row;

    private void Created(string key)
    {
        _created = key;
        Open(key);
    }

    private void Begin()
    {
        (_created, _creations) = (null, _creations + 1);
        Open(null, create: true);
    }

    private void Open(string? key, bool create = false) => Navigation.Change(("key", key), ("create", create ? "true" : null));
}
