namespace Quorate.Dashboard.Components.Pages.Conflicts;

/// <summary>Deletions that a region holds until somebody lets them through or refuses them.</summary>
public partial class DeletionGuardNotice
{
    private IReadOnlyList<DeletionGuardView> _guards = [];
    private long? _read;
    private DeletionGuardResponse? _done;
    private string? _failure;

    [Parameter, EditorRequired]
    public required string Region { get; set; }

    /// <summary>Deletions that wait; the guards are read again when it is another number.</summary>
    [Parameter, EditorRequired]
    public long Held { get; set; }

    /// <summary>Whether this gateway reaches the region; otherwise only the number is known.</summary>
    [Parameter, EditorRequired]
    public bool Reachable { get; set; }

    protected override async Task OnParametersSetAsync()
    {
        if (Reachable && _read != Held)
        {
            _read = Held;
            await ReadAsync();
        }
    }

    private async Task ReadAsync() => _failure = await Failures.OfAsync(async () => _guards = (await Client.ListDeletionGuardsAsync(Region)).Items, Text);
}
