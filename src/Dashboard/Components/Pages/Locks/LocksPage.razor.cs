using System.Globalization;
using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Locks;

/// <summary>Who holds what, who waits for it, and since when.</summary>
public partial class LocksPage
{
    private const string LocksView = "locks";
    private const string WaitsView = "waits";

    private Page<SystemLock>? _firstRows;

    [SupplyParameterFromQuery(Name = "lock")]
    private string? Name { get; set; }

    [SupplyParameterFromQuery(Name = "view")]
    private string? View { get; set; }

    [SupplyParameterFromQuery(Name = "deadlock")]
    private string? Deadlock { get; set; }

    [SupplyParameterFromQuery(Name = SystemPlaces.SystemField)]
    private string? SystemName { get; set; }

    private FacetSummary? Summary { get; set; }

    private bool ShowsOwn => SystemName is null or "" or SystemPlaces.All or SystemView.Own;

    protected override IReadOnlyCollection<string> Follows { get; } = [];

    private bool ShowsWaits => View == WaitsView;

    private IEnumerable<Choice> Views =>
    [
        new(LocksView, Text["Conflicts.List"], Addresses.Locks),
        new(WaitsView, Text["Waits.Title"], Addresses.With(Addresses.Locks, ("view", WaitsView))),
    ];

    private string Example => Curl.Write(
        "POST", $"{Routes.Lock("orders/nightly")}/acquire", """{"owner":"me","ttlMs":60000}""");

    /// <summary>A headline from a request of its own can be seconds older or newer than the rows. The default order has the most waiters first.</summary>
    private string? HeadlineOfRows => ShowsWaits || Summary is null || _firstRows is not { Items.Count: > 0, Total: { } total } rows ? null
        : rows.Items.MaxBy(row => row.Waiters) is { Waiters: long waiters and > 0 } most ? Text.Count("Locks.Awaited", waiters, most.Name)
        : SystemPlaces.ShowsOnlyOwn(Navigation.Uri, Summary) ? Text.Count("Locks.Headline", total)
        : Text["Facet.locks.Well"];

    private static DateTimeOffset? HeldSince(SystemLock row) => row.Lock?.Holders.Min(holder => (DateTimeOffset?)holder.AcquiredAt);

    /// <summary>A wait that was last seen before an outage may have ended.</summary>
    private static DateTimeOffset? WaitingSince(SystemLock row) =>
        row.State == SystemStates.Unknown ? null : row.WaitingSince;

    private long? LongestWaitMs(SystemLock row) =>
        (long?)((Client.PointInTime ?? Clock.Now) - WaitingSince(row))?.TotalMilliseconds;

    private static string Holders(SystemLock row) => string.Join(", ", row.Holders);

    private string LossOf(LockView view) => Text[
        "Lock.BulkLoses", view.Name, string.Join(", ", view.Holders.Select(holder => holder.Owner)),
        view.WaiterCount ?? view.Waiters.Count];

    internal static string AddressOf(RecentDeadlock deadlock, string? region) => Addresses.With(
        Addresses.Locks, ("view", WaitsView), ("deadlock", Format.Id(deadlock.Index)), ("region", region));

    private void GoWaits(long? deadlock) => Navigation.Change(("deadlock", deadlock?.ToString(CultureInfo.InvariantCulture)));

    /// <summary>Some kinds of external locks do not expose their waiters.</summary>
    private async Task<string?> HeadlineAsync(FacetSummary summary)
    {
        if (!summary.States.ContainsKey(SystemStates.Contended) && !summary.States.ContainsKey(SystemStates.Stuck))
        {
            return summary.Total == 0 ? null
                : SystemPlaces.ShowsOnlyOwn(Navigation.Uri, summary) ? Text.Count("Locks.Headline", summary.Total)
                : Text["Facet.locks.Well"];
        }

        var page = await Client.In(Shown.Listed)
            .ListViewRowsAsync<SystemLock>(Navigation.SavedView(), SystemPlaces.Chosen(Navigation.Uri), limit: 1, sort: "-waiters");
        return page.Items is [{ Waiters: long waiters and > 0 } most] ? Text.Count("Locks.Awaited", waiters, most.Name) : null;
    }
}
