using MudBlazor;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>The library's field as the console has it: with its label above, and telling every keystroke.</summary>
/// <remarks>In a <see cref="ConfirmButton"/>, a field whose <c>name</c> attribute is a request field shows the
/// gateway's error about that field.
/// A field with <c>Error</c> or <see cref="Rejection"/> keeps the dialog from being submitted.</remarks>
public sealed class TextField<T> : MudTextField<T>
{
    private Problem? _problem;
    private string? _rejected;
    private string? _shownRejection;
    private bool _isInvalid;

    public TextField() => (Variant, Margin, Immediate) = (Variant.Outlined, Margin.Dense, true);

    /// <summary>Why a preview has rejected the current value; null if it has not.</summary>
    [Parameter]
    public string? Rejection { get; set; }

    [CascadingParameter]
    private FormErrors? Errors { get; set; }

    [Inject]
    private Quorate.Dashboard.Resources.Text Texts { get; set; } = default!;

    public override Task SetParametersAsync(ParameterView parameters)
    {
        // The library turns a mistyped number into 0, and a browser's number field turns it into an empty text.
        if (typeof(T) != typeof(string) || parameters.GetValueOrDefault<InputType>(nameof(InputType)) == InputType.Number)
        {
            throw new NotSupportedException($"A text field edits only text. Use {nameof(NumberInput)} for a number.");
        }

        var isInvalid = parameters.GetValueOrDefault<bool>(nameof(Error))
            || parameters.GetValueOrDefault<string>(nameof(Rejection)) is not null;
        _isInvalid = isInvalid && !parameters.GetValueOrDefault<bool>(nameof(Disabled));
        return base.SetParametersAsync(parameters);
    }

    protected override async Task OnParametersSetAsync()
    {
        Errors?.SetInvalid(this, _isInvalid);
        await base.OnParametersSetAsync();
        if (Rejection != _shownRejection)
        {
            (_shownRejection, Validation) = (Rejection, new Func<T?, string?>(Check));
            await ValidateAsync();
        }

        if (Errors is null || UserAttributes.GetValueOrDefault("name") is not string name)
        {
            return;
        }

        Errors.Add(this, name);
        if (Errors.Of(name) is var problem && !ReferenceEquals(problem, _problem))
        {
            (_problem, _rejected, Validation) = (problem, null, new Func<T?, string?>(Check));
            await ValidateAsync();
        }
    }

    protected override ValueTask DisposeAsyncCore()
    {
        Errors?.Remove(this);
        return base.DisposeAsyncCore();
    }

    private string? Check(T? value) => Rejection ?? ErrorOf(value);

    /// <summary>The first value that is validated after an error is the rejected one. The error lasts until the user changes it.</summary>
    private string? ErrorOf(T? value)
    {
        var text = $"{value}";
        return _problem is null || (_rejected ??= text) != text ? null
            : string.IsNullOrWhiteSpace(text) ? Texts["Form.Required"]
            : Texts["Form.Invalid", _problem.Detail];
    }
}
