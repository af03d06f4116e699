using Quorate.Logs.Links;
using Quorate.Server.Cluster.Settings;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Cluster.Gateways;

/// <param name="ClientName">Its name in the nodes' roll calls, or among the writers of a log backend.</param>
/// <param name="Cluster">A restored backup has the gateways of another cluster.</param>
internal sealed record GatewayRegistration(
    string Version, DateTimeOffset StartedAt, string ClientName, string? Cluster, DateTimeOffset? MissingSince = null);

/// <summary>
/// Lists the gateways of a cluster. Each one registers at its start, and deregisters at an orderly stop. Their presence
/// comes from the nodes' roll calls or from the log backend's writers, so an idle cluster writes nothing for it.
/// </summary>
internal sealed class GatewayRegistry(
    Region region, GatewayId gateway, IHostApplicationLifetime lifetime, MonitoringFaults faults, TimeProvider time)
    : BackgroundService
{
    public static readonly SharedRecords<GatewayRegistration> Records = new(RecordBudget.Gateways);

    /// <summary>Crashed gateways must not fill the store, because a new one could then not register.</summary>
    private const int MaxMissing = 100;

    /// <summary>A shorter absence is a reconnection, or a roll call that precedes the gateway's start.</summary>
    private const int AbsentRounds = 5;

    /// <summary>Outlasts the leadership transfer of a node that stops at the same time.</summary>
    private static readonly TimeSpan MaxDeregistration = TimeSpan.FromSeconds(3);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private Dictionary<string, Absence> _absent = [];
    private bool _hasRegistered;

    /// <summary>Whether another gateway is connected to the nodes. This needs no mirror.</summary>
    public bool HasPeer => Present()?.Count > 1;

    private ClusterClient Cluster => region.Cluster;

    /// <summary>Embedded nodes serve one gateway. In Byzantine mode, the other gateways are the members.</summary>
    private bool IsAlone => region.Options is { EmbeddedNodes: > 0 } or { Consortium: not null };

    /// <returns>Null while the mirror replays the log.</returns>
    public List<GatewayView>? List()
    {
        var own = new GatewayView(gateway.Value, SettingsFeature.Version, _startedAt, GatewayStates.Up, null);
        if (region.Options.Consortium is not null)
        {
            return [own];
        }

        if (Records.ReadCurrent(Cluster) is not { } records)
        {
            return null;
        }

        var present = Present();
        var others = records.Where(each => each.Key != own.Id && each.Value.Value.Cluster == ClusterId())
            .Select(each => ViewOf(each.Key, each.Value.Value, present));
        return [.. others.Append(own).OrderBy(each => each.Id, StringComparer.Ordinal)];
    }

    /// <summary>The ids of the gateways beyond <see cref="MaxMissing"/>, which have been missing longest.</summary>
    public static HashSet<string> SurplusOf(Dictionary<string, Shared<GatewayRegistration>> records) =>
    [
        .. records.Where(each => each.Value.Value.MissingSince is not null)
            .OrderByDescending(each => each.Value.Revision).Skip(MaxMissing).Select(each => each.Key),
    ];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (IsAlone)
        {
            return;
        }

        // Open requests can use up the time of a shutdown, so the gateway deregisters at its beginning.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lifetime.ApplicationStopping);
        await faults.RepeatAsync("gateways", TimeSpan.FromSeconds(1), UpdateAsync, stop.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_hasRegistered)
        {
            // If this fails, the other gateways report this one as missing.
            await DeregisterAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task DeregisterAsync()
    {
        using var deadline = new CancellationTokenSource(MaxDeregistration);
        await Cluster.ExecuteAsync(Records.Put(gateway.Value, null), WriteOptions.None, deadline.Token);
    }

    private string? ClusterId() => Cluster.Peek(state => state.Nodes.Cluster.Value);

    private static GatewayView ViewOf(string id, GatewayRegistration registered, HashSet<string>? present)
    {
        var view = new GatewayView(id, registered.Version, registered.StartedAt, GatewayStates.Unknown, null);
        if (present?.Contains(registered.ClientName) == true)
        {
            return view with { State = GatewayStates.Up };
        }

        // An absence needs a record. Without a quorum, a restarted gateway cannot register its new name.
        if (registered.MissingSince is not null)
        {
            return view with { State = GatewayStates.Missing, MissingSince = registered.MissingSince };
        }

        return view;
    }

    /// <returns>The client names; null if no node reports them.</returns>
    private HashSet<string>? Present()
    {
        if (LogLink.Of(Cluster) is { } log)
        {
            return Cluster.IsCurrent() ? [.. log.Writers.Select(writer => writer.Last.Writer.Name)] : null;
        }

        var calls = Cluster.Links.OfType<TcpNodeLink>().Select(link => link.PresentClients)
            .OfType<IReadOnlyList<string>>().ToList();
        return calls.Count == 0 ? null : [.. calls.SelectMany(names => names)];
    }

    private async Task UpdateAsync(CancellationToken cancel)
    {
        if (Records.ReadCurrent(Cluster) is not { } records)
        {
            return;
        }

        records.Remove(gateway.Value, out var own);
        await RegisterAsync(own?.Value, cancel);
        ObserveAbsences(records.Values.Select(record => record.Value.ClientName));
        var surplus = SurplusOf(records);
        foreach (var (id, (other, revision)) in records)
        {
            var absence = _absent.GetValueOrDefault(other.ClientName);
            if (other.Cluster != ClusterId() || surplus.Contains(id))
            {
                await Records.TryPutAsync(Cluster, id, null, revision, cancel);
            }
            else if (other.MissingSince is null && absence?.Rounds >= AbsentRounds)
            {
                await Records.TryPutAsync(Cluster, id, other with { MissingSince = absence.Since }, revision, cancel);
            }
        }
    }

    private async Task RegisterAsync(GatewayRegistration? stored, CancellationToken cancel)
    {
        var name = LogLink.Of(Cluster) is null ? gateway.ClientName : gateway.Value;
        var own = new GatewayRegistration(SettingsFeature.Version, _startedAt, name, ClusterId());

        // Two gateways with copies of one data directory must not overwrite each other in turn.
        var isTaken = _hasRegistered && stored is { MissingSince: null } && stored.StartedAt > _startedAt;
        if (stored != own && !isTaken && Cluster.IsCurrent())
        {
            // A write that a stop interrupts can still be applied.
            _hasRegistered = true;
            await Records.TryPutAsync(Cluster, gateway.Value, own, expected: -1, cancel);
        }
    }

    private void ObserveAbsences(IEnumerable<string> names)
    {
        var present = Present();
        var absent = new Dictionary<string, Absence>();
        foreach (var name in names.Where(name => present?.Contains(name) == false))
        {
            var known = _absent.GetValueOrDefault(name) ?? new(time.GetUtcNow(), Rounds: 0);
            absent[name] = known with { Rounds = known.Rounds + 1 };
        }

        _absent = absent;
    }

    private sealed record Absence(DateTimeOffset Since, int Rounds);
}
