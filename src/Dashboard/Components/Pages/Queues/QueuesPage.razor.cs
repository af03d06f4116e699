namespace Quorate.Dashboard.Components.Pages.Queues;

/// <summary>Every queue: how deep, how fast, how old, and whether somebody must look.</summary>
public partial class QueuesPage(Ticker ticker)
{
    private IReadOnlyList<SystemQueue> _rows = [];
    private NamedRows? _deepest;

    [SupplyParameterFromQuery(Name = SystemPlaces.SystemField)]
    private string? SystemName { get; set; }

    private FacetSummary? Summary { get; set; }

    private bool ShowsOwn => SystemName is null or "" or SystemPlaces.All or SystemView.Own;

    /// <summary>Whether the table can have job queues. The table is created again when this changes, so that its columns keep their order.</summary>
    private bool HasRedis => (Summary?.Systems ?? Store.Systems)
        .Any(system => system.Kind == "redis" && (SystemName is null or "" or SystemPlaces.All || SystemName == system.Name));

    protected override IReadOnlyCollection<string> Follows { get; } = [];

    private string Example => Curl.Write("PUT", Routes.Queue("orders/new"), """{"maxDeliveries":5}""");

    /// <summary>Active consumers have no last known value: they describe the present.</summary>
    private static QueueView? Current(SystemQueue row) => row.State == SystemStates.Unknown ? null : row.Queue;

    private static long? InFlight(SystemQueue row) => row.Queue?.InFlight ?? row.Jobs?.Active;

    private static long? Delayed(SystemQueue row) => row.Queue?.Delayed ?? row.Jobs?.Delayed;

    private static long? Dead(SystemQueue row) => row.Queue?.Dead ?? row.Jobs?.Failed;

    private static string? DeadClass(SystemQueue row) =>
        Dead(row) > 0 && !row.IsQuiet(ProblemKinds.JobsFailed) ? "dead" : null;

    private int? Consumers(SystemQueue row) =>
        Current(row) is { } queue ? QueueStory.ActiveConsumers(queue, Client.PointInTime ?? ticker.Now) : row.Jobs?.Workers;

    private async Task<IReadOnlyList<SystemQueue>> FirstAsync(string sort)
    {
        var page = await Client.In(Shown.Listed).ListViewRowsAsync<SystemQueue>(
            Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), limit: 2, sort: sort, dormant: false);
        return page.Items;
    }

    private async Task<SystemQueue?> FastestAsync() => (await FirstAsync("-growth")).ElementAtOrDefault(0);

    /// <summary>Only selects the rows. <see cref="Headline"/> words them whenever the table changes.</summary>
    private async Task<string?> ReadDeepestAsync(FacetSummary summary)
    {
        var system = SystemName;
        var rows = await FirstAsync("-ready");
        SystemQueue? fastest = null;
        if (rows is [{ Waiting: > 0, Trend: not null }, ..])
        {
            fastest = await FastestAsync();
        }

        _deepest = new NamedRows(system, rows, fastest);
        return null;
    }

    private string? Growing(NamedRows selection) =>
        TrendWords.Growing(TrendWords.AsShown(selection.Fastest, _rows), Text);

    private string? Headline()
    {
        if (Summary is null || _deepest is null || _deepest.SystemName != SystemName)
        {
            return null;
        }

        // The table can have a later reading, in which another queue is the deepest.
        var candidates = TrendWords.AllAsShown(_deepest.Rows, _rows).Cast<SystemQueue>();
        if (candidates.Concat(_rows.Where(row => !row.IsDormant)).MaxBy(row => row.Waiting) is not { } deepest)
        {
            return null;
        }

        return Growing(_deepest) ?? deepest.Waiting switch
        {
            null => null,
            0 => Text.Count("Queues.Headline", Summary.Total - (Summary.Dormant?.Rows ?? 0)),
            long depth => Text.Count(deepest.Queue is null ? "Scope.Deepest" : "Queues.Deepest", depth, deepest.Name),
        };
    }

    /// <summary>The rows that a headline can name, with the system filter under which they were read.</summary>
    private sealed record NamedRows(string? SystemName, IReadOnlyList<SystemQueue> Rows, SystemQueue? Fastest);
}
