namespace Quorate.Dashboard.Components.Pages.Replication;

/// <summary>The outbox of one region: what waits, in which state, and why.</summary>
public partial class RegionPanel
{
    public const int PageSize = 50;

    private SyncQueueView? _queue;
    private IReadOnlyList<SyncQueueItemView> _items = [];
    private string? _next;
    private object? _read;
    private long? _retried;
    private string? _failure;

    [Parameter, EditorRequired]
    public required RegionView Region { get; set; }

    /// <summary>One of <see cref="SyncQueueStates"/>; null: all.</summary>
    [Parameter, EditorRequired]
    public string? State { get; set; }

    [Parameter, EditorRequired]
    public EventCallback<string?> OnState { get; set; }

    [Parameter, EditorRequired]
    public EventCallback OnClose { get; set; }

    private ReadAges.Part ReadAge => field ??= Ticker.Reads.Add();

    public void Dispose()
    {
        ReadAge.Dispose();
        GC.SuppressFinalize(this);
    }

    protected override async Task OnParametersSetAsync()
    {
        var of = (State, Region.QueueSize, Region.QueueBytes, Region.Failures);
        if (Region.Local && RendererInfo.IsInteractive && !of.Equals(_read))
        {
            _read = of;
            await ReadAsync();
        }
    }

    private async Task ReadAsync()
    {
        _failure = await ReadAge.ReadAsync(ReadFirstPageAsync, Text);
        if (_failure is not null)
        {
            // The next update retries, even if the outbox has not changed.
            _read = null;
        }
    }

    private async Task ReadFirstPageAsync()
    {
        _queue = await Client.GetSyncQueueAsync(Region.Id, State, PageSize);
        (_items, _next) = (_queue.Items, _queue.NextCursor);
    }

    private Task MoreAsync() => GuardAsync(async () =>
    {
        var page = await Client.GetSyncQueueAsync(Region.Id, State, PageSize, _next);
        (_items, _next) = ([.. _items, .. page.Items], page.NextCursor);
    });

    private async Task GuardAsync(Func<Task> act) => _failure = await Failures.OfAsync(act, Text);

    private static long CountOf(SyncQueueView queue, string state) => state switch
    {
        SyncQueueStates.InFlight => queue.InFlight,
        SyncQueueStates.Retrying => queue.Retrying,
        SyncQueueStates.Parked => queue.Parked,
        _ => queue.Priorities.Sum(priority => priority.Pending),
    };

    private static string Share(long pending, SyncQueueView queue) =>
        ChartScale.Figure(pending / (double)Math.Max(1, queue.Priorities.Max(priority => priority.Pending)) * 100);
}
