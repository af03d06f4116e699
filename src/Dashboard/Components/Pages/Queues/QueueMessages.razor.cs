using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Queues;

/// <summary>Messages of one state, looked at without consuming them, and what an operator may do with them.</summary>
public partial class QueueMessages(TimeProvider time)
{
    private const int PageSize = 50;

    /// <summary>
    /// The gateway cannot filter dead letters by time, so one read of a wave scans at most these pages.
    /// </summary>
    private const int ScannedPages = 20;
    private const int ScanSize = 1000;

    private DataTable<QueueMessageView> _table = default!;
    private (long? Message, QueueCounts Counters, long Count)? _asked;
    private QueueMessageView? _chosen;
    private (long? Message, string State)? _gone;
    private string? _failure;
    private DateTimeOffset? _readAt;

    [Parameter, EditorRequired]
    public required QueueView View { get; set; }

    /// <summary>One of <see cref="MessageStates"/>.</summary>
    [Parameter, EditorRequired]
    public required string State { get; set; }

    /// <summary>The message whose panel is open.</summary>
    [Parameter, EditorRequired]
    public long? Message { get; set; }

    /// <summary>Limits the dead letters to those since this time.</summary>
    [Parameter]
    public DateTimeOffset? Wave { get; set; }

    /// <summary>Limits the dead letters to one group of errors.</summary>
    [Parameter]
    public string? ErrorGroup { get; set; }

    private bool IsFiltered => Wave is not null || ErrorGroup is not null;

    private bool CanRequeue => State is MessageStates.Delayed or MessageStates.InFlight;

    private long Count => State switch
    {
        MessageStates.Ready => View.Ready,
        MessageStates.Delayed => View.Delayed,
        MessageStates.InFlight => View.InFlight,
        _ => View.Dead,
    };

    private string Example => State == MessageStates.InFlight
        ? Curl.Write("POST", $"{Routes.Queue(View.Name)}/dequeue", """{"max":1,"consumer":"worker-1"}""")
        : Curl.Write("POST", $"{Routes.Queue(View.Name)}/messages", State == MessageStates.Delayed
            ? """{"messages":[{"body":{"order":17},"delayMs":60000}]}"""
            : """{"messages":[{"body":{"order":17},"priority":5}]}""");

    /// <summary>One that is gone is not asked for again: the gateway would search the whole queue each time.</summary>
    protected override Task OnParametersSetAsync() => _asked != (Message, View.Counters, Count) && _gone != (Message, State) ? ReadChosenAsync() : Task.CompletedTask;

    private Task ReloadAsync() => Task.WhenAll(_table.ReloadAsync(), ReadChosenAsync());

    private async Task ReadChosenAsync() => _failure = await Failures.OfAsync(
        async () =>
        {
            var id = Message;
            _asked = (id, View.Counters, Count);
            var found = id is null ? null : await Client.GetMessageAsync(View.Name, id.Value, State).UnlessGoneAsync();
            _gone = found is null ? (id, State) : null;
            _chosen = id == Message ? found : _chosen;
        },
        Text);

    private async Task<QueueMessageView> WholeAsync(QueueMessageView row, CancellationToken cancellation) =>
        row.Truncated ? await Client.GetMessageAsync(View.Name, row.Id, State, cancellation) : row;

    private async Task<Page<QueueMessageView>> ReadAsync(string? cursor)
    {
        var page = await ((Wave, ErrorGroup) switch
        {
            (not null, _) => ReadWaveAsync(cursor),
            (_, { } group) => Client.BrowseDeadLettersAsync(View.Name, group, PageSize, cursor),
            _ => Client.BrowseQueueAsync(View.Name, State, PageSize, cursor),
        });
        _readAt = time.GetUtcNow();
        StateHasChanged();
        return page;
    }

    private async Task<Page<QueueMessageView>> ReadWaveAsync(string? cursor)
    {
        for (var pages = 1; ; pages++)
        {
            var page = await Client.BrowseQueueAsync(View.Name, State, ScanSize, cursor);
            var found = page.Items.Where(message => message.Since >= Wave).ToList();
            cursor = page.NextCursor;
            if (found.Count > 0 || cursor is null || pages == ScannedPages)
            {
                return page with { Items = found };
            }
        }
    }

    private void Open(long? id) => Navigation.NavigateTo(Addresses.With(
        JobPlaces.InWave(Addresses.Queue(View.Name, State, id), Wave), (QueuePage.ErrorParameter, ErrorGroup)));
}
