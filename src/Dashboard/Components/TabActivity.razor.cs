using Microsoft.AspNetCore.Components.Routing;
using Microsoft.JSInterop;

namespace Quorate.Dashboard.Components;

/// <summary>Reports to <see cref="BrowserTab"/> whether the tab is hidden, and whether its page needs the topics of lists.</summary>
public sealed partial class TabActivity(BrowserTab tab, Browser browser, CurrentUser user, NavigationManager navigation, TimeProvider time) : IDisposable
{
    /// <summary>A user who only passes through the overview keeps the subscription.</summary>
    internal static readonly TimeSpan Dwell = TimeSpan.FromSeconds(3);

    /// <summary>Components start their reads within this time of a message, because they coalesce and throttle changes.</summary>
    private static readonly TimeSpan Reaction = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan RightsInterval = TimeSpan.FromSeconds(5);

    private DotNetObjectReference<TabActivity>? _reference;
    private ITimer? _rightsTimer;

    /// <summary>The topics that the account may read; null until its identity was requested.</summary>
    private volatile string? _readable;
    private bool _isOutdated;
    private int _visit;

    private bool IsHidden => tab.Hidden.IsSet;

    /// <summary>An account that cannot read the cluster may have no other topics than the lists.</summary>
    private bool NeedsLists =>
        navigation.ToBaseRelativePath(navigation.Uri).Split('?', '#')[0].Length > 0 || user.Identity is null || !LimitedAccess.ReadsCluster(user);

    /// <summary>Called by <c>visibility.js</c>.</summary>
    [JSInvokable]
    public async Task SetHiddenAsync(bool isHidden)
    {
        tab.Hidden.Set(isHidden);
        var (_, changes) = tab.Hidden.Read();
        _isOutdated |= isHidden;
        StateHasChanged();
        if (_isOutdated && !isHidden)
        {
            // First the snapshots of the feeds, then the requests that they and the ticker cause.
            await tab.WhenReadsEndAsync();
            await Task.Delay(Reaction, time, CancellationToken.None);
            await tab.WhenReadsEndAsync();
            _isOutdated &= changes.IsCancellationRequested;
            StateHasChanged();
        }
    }

    /// <summary>
    /// Completes when the circuit has processed the browser's earlier events, and the reads in progress have ended.
    /// Called by <c>visibility.js</c>.
    /// </summary>
    [JSInvokable]
    public Task WhenIdleAsync() => tab.WhenReadsEndAsync();

    public void Dispose()
    {
        navigation.LocationChanged -= OnMoved;
        user.Changed -= OnUserChanged;
        _rightsTimer?.Dispose();
        _reference?.Dispose();
    }

    protected override void OnInitialized()
    {
        tab.MayRead = topic => _readable is not null && LimitedAccess.ReadsTopic(user, topic);
        user.Changed += OnUserChanged;
        if (user.IsRead)
        {
            _readable = ReadableTopics();
        }
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender)
        {
            navigation.LocationChanged += OnMoved;
            _rightsTimer = time.CreateTimer(_ => RereadRights(), null, RightsInterval, RightsInterval);
            Reconsider();
            await browser.WatchVisibilityAsync(_reference = DotNetObjectReference.Create(this));
        }
    }

    private string ReadableTopics() =>
        string.Join(' ', ConsoleTopics.All.Append(Topics.Bus).Where(topic => LimitedAccess.ReadsTopic(user, topic)));

    private void OnUserChanged() => _ = InvokeAsync(() =>
    {
        var readable = ReadableTopics();
        if (readable != _readable)
        {
            _readable = readable;
            tab.Rights.Set(!tab.Rights.IsSet);
        }

        Reconsider();
    });

    /// <summary>
    /// The gateway announces new rights by ending the feed, but an account without a readable topic has no feed.
    /// </summary>
    private void RereadRights()
    {
        if (!LimitedAccess.ReadsLiveTopics(user))
        {
            _ = InvokeAsync(user.ReadAsync);
        }
    }

    private void OnMoved(object? sender, LocationChangedEventArgs moved) => Reconsider();

    private void Reconsider() => _ = InvokeAsync(async () =>
    {
        if (NeedsLists)
        {
            _visit++;
            tab.OmitsLists.Set(false);
            return;
        }

        var visit = _visit;
        await Task.Delay(Dwell, time);
        if (visit == _visit)
        {
            tab.OmitsLists.Set(true);
        }
    });
}
