using System.Globalization;
using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages;

/// <summary>Who holds what, who waits for it, and since when.</summary>
public partial class LocksPage
{
    private const string LocksView = "locks";
    private const string WaitsView = "waits";

    [SupplyParameterFromQuery(Name = "lock")]
    private string? Name { get; set; }

    [SupplyParameterFromQuery(Name = "view")]
    private string? View { get; set; }

    [SupplyParameterFromQuery(Name = "deadlock")]
    private long? Deadlock { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [];

    private bool ShowsWaits => View == WaitsView;

    private IEnumerable<Choice> Views =>
    [
        new(LocksView, Text["Conflicts.List"], Addresses.Locks),
        new(WaitsView, Text["Waits.Title"], Addresses.With(Addresses.Locks, ("view", WaitsView))),
    ];

    private string Example => Curl.Write(
        "POST", $"{Routes.Lock("orders/nightly")}/acquire", """{"owner":"me","ttlMs":60000}""");

    private async Task<Page<LockRow>> ReadAsync(TableRead read, CancellationToken cancellation)
    {
        var page = await Client.In(Shown.Listed).ListLocksAsync(null, read.Limit, read.Cursor, read.Search, read.Sort, read.Offset, cancellation);
        return new Page<LockRow>([.. page.Items.Select(LockRow.Of)], page.NextCursor, page.Total) { Missing = page.Missing };
    }

    private string StateWord(LockRow row) =>
        row.Waiters > 0 ? Text["Lock.State.contended"]
        : row.Owner is null ? Text["Lock.State.free"]
        : Text["Lock.State.held"];

    private static string StateIcon(LockRow row) => row.Waiters > 0 ? "waiting" : row.Owner is null ? "unknown" : "lock";

    private void GoWaits(long? deadlock) => Navigation.Change(("deadlock", deadlock?.ToString(CultureInfo.InvariantCulture)));

    private Task<string?> HeadlineAsync() => Headlines.OfListAsync(
        Client.In(Shown.Listed).ListLocksAsync(limit: 1, sort: "-waiters"), Text, "Locks.Headline",
        most => most.Waiters.Count > 0 ? Text.Count("Locks.Awaited", most.Waiters.Count, most.Name) : null);
}
