using Microsoft.AspNetCore.Components.Rendering;

namespace Quorate.Dashboard.Components;

/// <summary>Renders <see cref="Root"/> once <see cref="PageLoad"/> has its data.</summary>
/// <remarks>Any render of a circuit's root component, even an empty one, removes its prerendered content.</remarks>
public sealed class DocumentBody : ComponentBase
{
    private bool _isLoading;

    [Parameter, EditorRequired]
    public required string Language { get; set; }

    [Parameter]
    public BrowserTraits? Traits { get; set; }

    [Inject]
    private PageLoad Load { get; set; } = default!;

    [Inject]
    private Browser Browser { get; set; } = default!;

    [Inject]
    private Text Text { get; set; } = default!;

    public override async Task SetParametersAsync(ParameterView parameters)
    {
        // A link that is followed before the circuit routes links sets the parameters again.
        if (_isLoading)
        {
            return;
        }

        _isLoading = true;
        parameters.SetParameterProperties(this);
        Text.Language = Language;
        Browser.Traits = Traits;
        if (RendererInfo.IsInteractive)
        {
            await Load.LoadCircuitAsync(StateHasChanged);
            return;
        }

        await Load.LoadDocumentAsync();
        StateHasChanged();
    }

    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.OpenComponent<Root>(0);
        builder.AddComponentParameter(1, nameof(Root.Language), Language);
        builder.AddComponentParameter(2, nameof(Root.TimeZone), Browser.Traits?.TimeZone);
        builder.CloseComponent();
    }
}
