using System.Collections.Immutable;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// The browser sessions that were signed out and have not expired yet. Each gateway keeps the whole set in a file, so
/// a sign-out needs no quorum. It exchanges that set with the cluster every second.
/// </summary>
internal sealed partial class EndedSessions(
    ClusterClient cluster, IConfiguration configuration, TimeProvider time, ILogger<EndedSessions> logger)
    : BackgroundService
{
    /// <summary>A cookie expires this long after its last renewal.</summary>
    public static readonly TimeSpan CookieLifetime = TimeSpan.FromDays(14);

    /// <summary>The expiry of each session, by its id.</summary>
    public static readonly SharedRecords<Stamp> Records = new(RecordBudget.EndedSessions);

    /// <summary>Covers differing clocks, and a renewal at a gateway that did not know of the sign-out yet.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly RetentionTime _retention = new(time);
    private readonly Pulse _due = new();
    private readonly FaultNews _warnings = new();
    private readonly LocalCopy<ImmutableDictionary<string, DateTimeOffset>> _expiries = new(
        Path.Combine(GatewayConfiguration.DataDirectory(configuration), "signed-out.json"),
        [],
        error => SignOutsNotSaved(logger, error.Message));

    private volatile bool _isRefused;

    public event Action? Changed;

    /// <summary>Whether sign-outs pass between this gateway and the others.</summary>
    public bool IsShared => cluster.IsCurrent() && !_isRefused;

    public bool Contains(SignedIn? credential) =>
        credential?.Session is { } id && (_expiries.Value.ContainsKey(id) || Records.Find(cluster, id) is not null);

    /// <summary>New requests fail at once. Open requests end with the next exchange.</summary>
    public void Add(SignedIn credential)
    {
        var expiry = time.GetUtcNow() + CookieLifetime;
        if (credential.Until < expiry)
        {
            expiry = credential.Until.Value;
        }

        if (credential.Session is { } id && !Contains(credential))
        {
            _expiries.Update(known => known.SetItem(id, expiry + Margin));
        }
    }

    public void ExchangeNow() => _due.Beat();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var watch = Records.Watch();
        var announced = _expiries.Value;
        Dictionary<string, Shared<Stamp>> shared = [];
        var publishing = Task.CompletedTask;
        while (!stoppingToken.IsCancellationRequested)
        {
            var due = _due.Next;
            shared = watch(cluster) ?? shared;
            _expiries.Update(known => Merge(known, shared));
            if (announced != _expiries.Value)
            {
                announced = _expiries.Value;
                Changed?.Invoke();
            }

            // A write that waits for a quorum must not delay the next announcement.
            if (publishing.IsCompleted && cluster.IsCurrent())
            {
                publishing = PublishAsync(announced, shared, stoppingToken);
            }

            await Task.WhenAny(due, Task.Delay(Interval, stoppingToken));
        }
    }

    private ImmutableDictionary<string, DateTimeOffset> Merge(
        ImmutableDictionary<string, DateTimeOffset> known, Dictionary<string, Shared<Stamp>> shared)
    {
        var now = _retention.Read();
        var expired = known.Where(each => each.Value <= now).Select(each => each.Key);
        var added = shared.Where(each => each.Value.Value.At > now && !known.ContainsKey(each.Key));
        return known.RemoveRange(expired).AddRange(added.ToDictionary(each => each.Key, each => each.Value.Value.At));
    }

    private async Task PublishAsync(
        ImmutableDictionary<string, DateTimeOffset> known,
        Dictionary<string, Shared<Stamp>> shared,
        CancellationToken cancel)
    {
        foreach (var (id, record) in shared.Where(each => !known.ContainsKey(each.Key)))
        {
            await Records.TryPutAsync(cluster, id, null, record.Revision, cancel);
        }

        // A gateway whose clock is ahead deletes a record early. Writing it again would never end.
        var now = time.GetUtcNow();
        foreach (var (id, expiry) in known.Where(each => each.Value - Margin > now && !shared.ContainsKey(each.Key)))
        {
            var result = await Records.TryPutAsync(cluster, id, new(expiry), expected: 0, cancel);
            if (result is null)
            {
                ReportRefusal();
                return;
            }
        }

        _isRefused = false;
    }

    private void ReportRefusal()
    {
        _isRefused = true;
        if (_warnings.IsNews(nameof(SignOutNotShared)))
        {
            SignOutNotShared(logger);
        }
    }

    [LoggerMessage(3247, LogLevel.Warning,
        "The cluster has not stored a sign-out, because it has no quorum or no space for it. "
            + "Other gateways accept that session until a retry succeeds.")]
    private static partial void SignOutNotShared(ILogger logger);

    [LoggerMessage(3248, LogLevel.Warning,
        "Cannot use signed-out.json: {Problem} A restart loses the sign-outs that the cluster has not stored.")]
    private static partial void SignOutsNotSaved(ILogger logger, string problem);
}
