using Microsoft.AspNetCore.Components.Rendering;
using MudBlazor;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>The library's choice of one value as the console has it: with its label above. <see cref="MudSelect{T}.ToStringFunc"/> has the words of a value.</summary>
public sealed class SelectField<T> : MudSelect<T>
{
    public SelectField() => (Variant, Margin, Dense, ChildContent) = (Variant.Outlined, Margin.Dense, true, DrawValues);

    [Parameter, EditorRequired]
    public required IEnumerable<T> Values { get; set; }

    /// <summary>Whether the choice is kept with the draft of its form. In a <see cref="ConfirmButton"/> it always is.</summary>
    [Parameter]
    public bool InForm { get; set; }

    [CascadingParameter]
    private FormErrors? Dialog { get; set; }

    /// <summary>Adds a hidden field through which <c>drafts.js</c> reads and restores the choice.</summary>
    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.AddContent(0, (RenderFragment)base.BuildRenderTree);
        if (InForm || Dialog is not null)
        {
            builder.OpenElement(1, "input");
            builder.AddAttribute(2, "type", "hidden");
            builder.AddAttribute(3, "value", $"{ReadValue}");
            builder.AddAttribute(4, "data-choice", $"{UserAttributes.GetValueOrDefault("data-testid")}");
            builder.AddAttribute(5, "oninput", EventCallback.Factory.Create<ChangeEventArgs>(this, RestoreAsync));
            builder.CloseElement();
        }
    }

    private Task RestoreAsync(ChangeEventArgs draft) =>
        Values.Where(value => $"{value}" == draft.Value as string).Take(1).ToList() is [var chosen] ? ValueChanged.InvokeAsync(chosen) : Task.CompletedTask;

    private void DrawValues(RenderTreeBuilder builder)
    {
        foreach (var value in Values)
        {
            builder.OpenComponent<MudSelectItem<T>>(0);
            builder.SetKey(value);
            builder.AddComponentParameter(1, nameof(MudSelectItem<>.Value), value);
            builder.AddComponentParameter(2, "data-testid", "select-value");
            builder.AddComponentParameter(3, "data-key", value?.ToString());
            builder.CloseComponent();
        }
    }
}
