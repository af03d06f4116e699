namespace Quorate.Dashboard.Components.Pages;

/// <summary>Every queue: how deep, how fast, how old, and whether somebody must look.</summary>
public partial class QueuesPage(Ticker ticker)
{
    [SupplyParameterFromQuery(Name = SystemPlaces.SystemField)]
    private string? SystemName { get; set; }

    private FacetSummary? Summary { get; set; }

    private bool ShowsOwn => SystemName is null or "" or SystemPlaces.All or SystemView.Own;

    /// <summary>Whether the table can have job queues. The table is created again when this changes, so that its columns keep their order.</summary>
    private bool HasRedis => (Summary?.Systems ?? Store.Systems)
        .Any(system => system.Kind == "redis" && (SystemName is null or "" or SystemPlaces.All || SystemName == system.Name));

    protected override IReadOnlyCollection<string> Follows { get; } = [];

    private string Example => Curl.Write("PUT", Routes.Queue("orders/new"), """{"maxDeliveries":5}""");

    /// <summary>Rates and recent depths have no last known value: they describe the present.</summary>
    private static QueueView? Current(SystemQueue row) => row.State == SystemStates.Unknown ? null : row.Queue;

    private static long? Ready(SystemQueue row) => row.Queue?.Ready ?? row.Backlog ?? row.Depth;

    private static long? InFlight(SystemQueue row) => row.Queue?.InFlight ?? row.Jobs?.Active;

    private static long? Delayed(SystemQueue row) => row.Queue?.Delayed ?? row.Jobs?.Delayed;

    private static long? Dead(SystemQueue row) => row.Queue?.Dead ?? row.Jobs?.Failed;

    private static string? DeadClass(SystemQueue row) =>
        Dead(row) > 0 && !row.IsQuiet(ProblemKinds.JobsFailed) ? "dead" : null;

    /// <summary>Only Quorate's queues have rates. There is no room for them beside the queues of an attached system.</summary>
    private bool HasRates(SystemQueue row) => row.Queue is not null && (SystemName == SystemView.Own
        || !Store.Systems.Any(system => system.Name != SystemView.Own && system.Rows?.GetValueOrDefault(SystemFacets.Queues) > 0));

    private int? Consumers(SystemQueue row) =>
        Current(row) is { } queue ? QueueStory.ActiveConsumers(queue, Client.PointInTime ?? ticker.Now) : row.Jobs?.Workers;

    private Series Line(QueueView queue) => new(Text["Queue.Ready"], "ready", "", value => Format.Number(value), new QueueTrail(queue, ticker.Now).Depths);

    private async Task<string?> HeadlineAsync(FacetSummary summary)
    {
        var page = await Client.In(Shown.Listed).ListViewRowsAsync<SystemQueue>(
            Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), limit: 1, sort: "-ready", dormant: false);
        return page.Items is not [var deepest] ? null : Ready(deepest) switch
        {
            null => null,
            0 => Text.Count("Queues.Headline", summary.Total - (summary.Dormant?.Rows ?? 0)),
            long depth => Text.Count(deepest.Queue is null ? "Scope.Deepest" : "Queues.Deepest", depth, deepest.Name),
        };
    }
}
