using Microsoft.AspNetCore.Components.Rendering;
using MudBlazor;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>The library's button in the console's style. Its class is <c>button</c>, optionally with <c>primary</c>, <c>critical</c> or <c>quiet</c>.</summary>
/// <remarks>
/// The library replaces the click handler in every render, which on a live page is an update for each button and second. This class renders the element only
/// when an attribute changes. Otherwise it renders only the content.
/// </remarks>
public sealed class ConsoleButton : MudButton
{
    private readonly RenderFragment _slot;
    private RenderFragment? _content;
    private Slot? _shown;
    private (string?, string?, bool, string) _attributes;
    private bool _isChanged;

    public ConsoleButton() => (Class, Variant, Ripple, ClickPropagation, _slot) = ("button", Variant.Outlined, false, true, DrawSlot);

    protected override void OnParametersSet()
    {
        base.OnParametersSet();
        (_content, ChildContent) = (ChildContent == _slot ? _content : ChildContent, _slot);
        var attributes = (Class, Href, GetDisabledState(), string.Join('\n', UserAttributes));
        (_isChanged, _attributes) = (attributes != _attributes, attributes);
        if (!_isChanged)
        {
            _shown?.Refresh();
        }
    }

    protected override bool ShouldRender() => _isChanged;

    private void DrawSlot(RenderTreeBuilder builder)
    {
        builder.OpenComponent<Slot>(0);
        builder.AddComponentParameter(1, nameof(Slot.Button), this);
        builder.AddComponentReferenceCapture(2, slot => _shown = (Slot)slot);
        builder.CloseComponent();
    }

    private sealed class Slot : ComponentBase
    {
        [Parameter]
        public ConsoleButton Button { get; set; } = default!;

        public void Refresh() => StateHasChanged();

        protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, Button._content);
    }
}
