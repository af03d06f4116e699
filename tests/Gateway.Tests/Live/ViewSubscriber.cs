using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Live;

/// <summary>Follows one view in the background, and compares its rows with those of REST.</summary>
internal sealed class ViewSubscriber<TRow> : IAsyncDisposable
    where TRow : SystemRow
{
    /// <summary>These members advance with the clock, so no two reads agree on them.</summary>
    private static readonly string[] Timed =
    [
        "node", "follower", "trend", "recentDepths", "rates", "oldestAgeMs", "behindSeconds", "readAt", "lastReadAt",
        "nextAt", "statistics",
    ];

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;
    private volatile LiveView<TRow>? _latest;

    public ViewSubscriber(Func<CancellationToken, IAsyncEnumerable<LiveView<TRow>>> follow) =>
        _following = FollowAsync(follow(_stop.Token));

    public IReadOnlyList<TRow> Rows => _latest?.Rows ?? [];

    /// <summary>Waits until the subscriber's rows fulfill a condition, and equal those of REST in content and order.</summary>
    public async Task<LiveView<TRow>> MatchAsync(Func<Task<Page<TRow>>> list, Func<IReadOnlyList<TRow>, bool> holds)
    {
        LiveView<TRow>? view = null;
        var expected = "";
        var actual = "";
        var error = await Record.ExceptionAsync(() => Eventually.HoldsAsync(async () =>
        {
            var page = await list();
            view = _latest;
            expected = TextOf(page.Items, page.Total, page.Missing ?? []);
            actual = view is null ? "" : TextOf(view.Rows, view.Total, view.Missing);
            return _following.IsCompleted || (expected == actual && holds(page.Items));
        }));

        Assert.False(_following.IsCompleted, $"The subscription has ended: {_following.Exception}");
        Assert.True(error is null, $"{error?.Message}\nREST: {expected}\nLive: {actual}");
        return view!;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private static string TextOf(IReadOnlyList<TRow> rows, long? total, IReadOnlyList<MissingRegion> missing)
    {
        var json = JsonSerializer.SerializeToNode(new { rows, total, missing }, ContractJson.Options)!;
        RemoveTimed(json);
        return json.ToJsonString();
    }

    private static void RemoveTimed(JsonNode? node)
    {
        if (node is JsonObject members)
        {
            Array.ForEach(Timed, name => members.Remove(name));
            members.ToList().ForEach(member => RemoveTimed(member.Value));
        }
        else if (node is JsonArray items)
        {
            items.ToList().ForEach(RemoveTimed);
        }
    }

    private async Task FollowAsync(IAsyncEnumerable<LiveView<TRow>> views)
    {
        await foreach (var view in views)
        {
            _latest = view;
        }
    }
}
