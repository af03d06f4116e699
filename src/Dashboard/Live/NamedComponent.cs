namespace Quorate.Dashboard.Live;

/// <summary>Shows one object that the gateway has by name. After a failed read, it keeps showing the last view.</summary>
public abstract class NamedComponent<TView> : PushedComponent
    where TView : class
{
    private string? _read;

    [Parameter, EditorRequired]
    public required string Name { get; set; }

    /// <summary>Null when there is none, or none is <see cref="Known"/> yet.</summary>
    protected TView? View { get; private set; }

    protected bool Known { get; private set; }

    /// <exception cref="QuorateException">Also when there is none.</exception>
    protected abstract override Task<TView> ReadAsync();

    protected override async Task OnParametersSetAsync()
    {
        if (_read != Name && RendererInfo.IsInteractive)
        {
            (View, Known) = (null, false);
            await RefreshNowAsync();
        }
    }

    private protected override async Task LoadAsync()
    {
        var name = _read = Name;
        var view = await ReadAsync().UnlessGoneAsync();
        if (name == Name)
        {
            (View, Known) = (view, true);
        }
    }
}
