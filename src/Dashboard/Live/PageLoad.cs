using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Live;

/// <summary>
/// Fetches what the first render needs, once for the document and once for its circuit. The browser shows the document
/// until the circuit's first render replaces it.
/// </summary>
internal sealed class PageLoad(
    CarriedReads reads,
    PersistentComponentState state,
    CurrentUser user,
    LiveState live,
    OtherRegions others,
    TabIncidents incidents,
    Browser browser,
    INavigationInterception links,
    Clock clock,
    IOptions<DashboardOptions> options,
    TimeProvider time) : IDisposable
{
    private const string StateKey = "reads";
    private const long MaxCarriedBytes = 256 << 10;

    /// <summary>A read can depend on an earlier one. After this time the document has what has arrived.</summary>
    private static readonly TimeSpan ReadsLimit = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan FeedLimit = TimeSpan.FromSeconds(1.5);

    /// <summary>A region that does not answer must not delay every page for long.</summary>
    private static readonly TimeSpan OtherFeedLimit = TimeSpan.FromMilliseconds(500);

    /// <summary>A browser can restore an old document. Its responses are then read again.</summary>
    private static readonly TimeSpan MaxCarriedAge = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _deadline = new(Timeout.InfiniteTimeSpan, time);
    private readonly TaskCompletionSource _rendered = new();
    private PersistingComponentStateSubscription _persisting;

    /// <summary>Completes after the circuit's first render.</summary>
    public Task Rendered => _rendered.Task;

    public async Task LoadDocumentAsync()
    {
        await LoadFeedsAsync();
        _deadline.CancelAfter(ReadsLimit);
        reads.Record(_deadline.Token);
        clock.LoadedAt = clock.Now;
        _persisting = state.RegisterOnPersisting(PersistAsync, RenderMode.InteractiveServer);
    }

    /// <param name="render">Renders the page. The document's responses answer only the reads of this call.</param>
    public async Task LoadCircuitAsync(Action render)
    {
        // The router would request this only after its first render. The browser handles the calls in order.
        _ = links.EnableNavigationInterceptionAsync();
        var traits = browser.ReadTraitsAsync();
        await LoadFeedsAsync();
        await traits;

        // Outside of the framework's batch, a render includes all descendants before it returns.
        await Task.Yield();

        // The identity was read above, so the permissions never come from the document.
        state.TryTakeFromJson<Carried>(StateKey, out var carried);
        if (carried is not null && (clock.Now - carried.At).Duration() < MaxCarriedAge)
        {
            reads.Replay(carried.Reads.Select(read => read.Decompress()));
            clock.LoadedAt = carried.At;
        }

        render();
        reads.End();
        clock.LoadedAt = null;
        _rendered.SetResult();
    }

    public void Dispose()
    {
        _persisting.Dispose();
        _deadline.Cancel();
        _deadline.Dispose();
    }

    private async Task LoadFeedsAsync()
    {
        await user.StartAsync().WaitAsync(FeedLimit, time).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var isDisposed = _deadline.IsCancellationRequested;
        if (isDisposed || user.Identity is null || !LimitedAccess.ReadsLiveTopics(user))
        {
            return;
        }

        var elsewhere = others.Feeds.Select(feed => feed.LoadAsync(MayRead, OtherFeedLimit));
        await Task.WhenAll([live.LoadAsync(MayRead, FeedLimit), incidents.Live.LoadAsync(MayRead, FeedLimit), .. elsewhere]);

        bool MayRead(string topic) => LimitedAccess.ReadsTopic(user, topic);
    }

    /// <summary>The framework encrypts the state, and encodes it twice. The browser returns it in one message.</summary>
    private Task PersistAsync()
    {
        var room = Math.Min(MaxCarriedBytes, options.Value.MaxMessageBytes / 4);
        state.PersistAsJson(StateKey, new Carried(clock.LoadedAt!.Value, reads.Take(room)));
        return Task.CompletedTask;
    }

    private sealed record Carried(DateTimeOffset At, List<CarriedRead> Reads);
}
