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
            Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), TrendWords.MaxNamed, sort: sort, dormant: false);
        return page.Items;
    }

    private async Task<string?> GrowingAsync() =>
        TrendWords.Growing((await FirstAsync("-growth")).ElementAtOrDefault(0), Text);

    private async Task<string?> NameTroubledAsync(FacetSummary summary)
    {
        var worst = summary.Troubled == 0 ? [] : await FirstAsync("-state");
        if (TrendWords.Attention(worst, summary.Troubled, Text, Client.PointInTime ?? ticker.Now) is not { } attention)
        {
            return null;
        }

        var growing = await GrowingAsync();
        return growing is null ? attention : $"{attention} · {growing}";
    }

    private async Task<string?> HeadlineAsync(FacetSummary summary)
    {
        var deepestFirst = await FirstAsync("-ready");
        if (deepestFirst is not [var deepest, ..])
        {
            return null;
        }

        var growing = deepest is { Waiting: > 0, Trend: not null } ? await GrowingAsync() : null;
        return growing ?? deepest.Waiting switch
        {
            null => null,
            0 => Text.Count("Queues.Headline", summary.Total - (summary.Dormant?.Rows ?? 0)),
            long depth => Text.Count(deepest.Queue is null ? "Scope.Deepest" : "Queues.Deepest", depth, deepest.Name),
        };
    }
}
