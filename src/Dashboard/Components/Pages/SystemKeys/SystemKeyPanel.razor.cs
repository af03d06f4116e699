namespace Quorate.Dashboard.Components.Pages.SystemKeys;

/// <summary>One page of a key's content. It is read only on request, so an action is checked against exactly what the user has seen.</summary>
public partial class SystemKeyPanel
{
    private const int PageElements = 50;

    /// <summary>The cursors that led to the shown page, the last one on top.</summary>
    private readonly Stack<string> _cursors = [];

    private SystemKeyContent? _content;
    private DateTimeOffset _loadedAt;
    private string? _element;
    private string? _failure;
    private bool _isKnown;
    private bool _isReading;

    [Parameter, EditorRequired]
    public required string SystemName { get; set; }

    /// <summary>Null if the user may not see the system as a whole.</summary>
    [Parameter]
    public SystemView? Attached { get; set; }

    [Parameter, EditorRequired]
    public required string Name { get; set; }

    /// <summary>Reports the key after each read; null if it does not exist.</summary>
    [Parameter]
    public EventCallback<SystemKey?> OnRead { get; set; }

    /// <summary>Receives the key's new name.</summary>
    [Parameter]
    public EventCallback<string> OnRenamed { get; set; }

    private SystemView? Writable => Attached?.Kind == "redis" ? Attached : null;

    protected override Task OnInitializedAsync() => RendererInfo.IsInteractive ? ReadAsync() : Task.CompletedTask;

    private Task RestartAsync() => OpenAsync(_element);

    private Task OpenAsync(string? element) => ReadAsync(element, null, _cursors.Clear);

    private Task NextAsync() => _content?.NextCursor is { } next ? ReadAsync(_element, next, () => _cursors.Push(next)) : Task.CompletedTask;

    private Task PreviousAsync() => ReadAsync(_element, _cursors.ElementAtOrDefault(1), () => _cursors.TryPop(out _));

    private Task ReadAsync() => ReadAsync(_element, _cursors.FirstOrDefault(), null);

    /// <param name="moved">Records the new position. After a failure, the position and the content stay as they were.</param>
    private async Task ReadAsync(string? element, string? cursor, Action? moved)
    {
        if (_isReading && moved is not null)
        {
            return;
        }

        _isReading = true;
        _failure = await Failures.OfAsync(
            async () =>
            {
                var began = Clock.Now;
                _content = await Client.GetSystemKeyContentAsync(SystemName, Name, element, PageElements, cursor).UnlessGoneAsync();
                _loadedAt = began;
                (_element, _isKnown) = (element, true);
                moved?.Invoke();
                await OnRead.InvokeAsync(_content?.Key);
            },
            Text);
        _isReading = false;
    }
}
