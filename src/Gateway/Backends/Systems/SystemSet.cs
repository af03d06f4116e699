using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Own;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Node;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The systems of a region: its own cluster, those that the configuration names, and those that were added over the API.</summary>
internal sealed class SystemSet : BackgroundService, IAsyncDisposable, IPayloadPolicies
{
    public const string NameRule = "1 to 64 letters, digits, '.', '_' or '-', other than 'quorate' and 'all'";

    /// <summary>The kind of a system whose connection string this gateway cannot read.</summary>
    public const string Unknown = "unknown";

    public const string WhyUnknown =
        "This gateway has a different Cluster:Secret or an earlier version than the gateway that added the system, "
        + "or lacks a file that the connection string names.";

    /// <summary>Connection strings, encrypted as cookies are.</summary>
    public static readonly SharedRecords<string> Kept = new(RecordBudget.Systems);

    /// <summary>How long requests to systems may delay the gateway's shutdown.</summary>
    private static readonly TimeSpan ShutdownGrace = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan MaxStateWait = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim _following = new(1);
    private readonly Dictionary<string, (long Revision, SystemWatch Watch)> _kept = [];
    private readonly ConcurrentDictionary<string, ReplayCheckpoints> _checkpoints = new();
    private readonly ConcurrentDictionary<string, OffsetChange> _unsavedOffsets = new();
    private readonly List<SystemWatch> _fixed;
    private readonly List<SystemWatch> _attached = [];
    private readonly ClusterClient _cluster;
    private readonly ChangeFeed _feed;
    private readonly LastPolicies _policies;
    private readonly ObservationStore<ReaderStall> _stalls;
    private readonly ObservationStore<ServerPast> _servers;
    private readonly MonitoringFaults _faults;
    private readonly IEnumerable<IBackend> _backends;
    private readonly TimeProvider _time;
    private (int Count, long Revision) _followed;

    /// <exception cref="StartupException">A name or a connection string is wrong; lists every error.</exception>
    public SystemSet(
        IConfiguration configuration, Region region, RegionSet regions, OwnCluster own, ChangeFeed feed, IDataProtectionProvider protection,
        IEnumerable<IBackend> backends, IHostApplicationLifetime lifetime, MonitoringFaults faults, TimeProvider time)
    {
        _time = time;
        _faults = faults;
        _policies = new(region.Cluster);
        _stalls = new(region.Cluster, "stalls", watch => watch.Tracker.Stalls);
        _servers = new(region.Cluster, "servers", watch => watch.Servers);
        lifetime.ApplicationStopping.Register(() => _stopping.CancelAfter(ShutdownGrace));
        (_cluster, _feed, _backends, Protector) = (region.Cluster, feed, backends, protection.CreateProtector("systems"));
        All = _fixed = [new(SystemView.Own, SystemView.Own, region.Id, [], isKept: false, _ => new(own), time)];
        var errors = new List<string>();
        foreach (var setting in configuration.GetSection(Secrets.Systems).GetChildren().Where(_ => region == regions.First))
        {
            try
            {
                _fixed.Add(IsName(setting.Key) ? Create(setting.Key, setting.Value ?? "", isKept: false)
                    : throw new FormatException($"needs a name of {NameRule}"));
            }
            catch (FormatException error)
            {
                errors.Add($"{setting.Path} {error.Message}.");
            }
        }

        if (errors.Count > 0)
        {
            throw new StartupException(errors);
        }
    }

    /// <summary>Raised before the first poll of a system.</summary>
    public event Action<SystemWatch>? Starting;

    public IDataProtector Protector { get; }

    public AppliedActions Applied { get; } = new();

    /// <summary>Our own cluster first.</summary>
    public IReadOnlyList<SystemWatch> All { get; private set; }

    /// <summary>All but our own cluster.</summary>
    public IEnumerable<SystemPicture> Others => All.Skip(1).Select(watch => watch.Picture);

    /// <summary>Whether <see cref="All"/> includes the systems that were added through the API.</summary>
    public bool HasStored { get; private set; }

    /// <summary>Whether the mirror has a change of the stored systems that <see cref="FollowAsync"/> has not applied.</summary>
    public bool IsOutdated => Kept.VersionOf(_cluster) != _followed;

    public static bool IsName(string name) => NodeOptions.IsName(name, 64) && name is not (SystemView.Own or "all");

    /// <summary>Creates a watch without starting it or adding it to the set.</summary>
    /// <exception cref="FormatException">The connection string is not valid.</exception>
    public SystemWatch Create(string name, string connectionString, bool isKept, bool isSimulated = false) =>
        SystemWatch.Of(
            name, connectionString, isKept, _backends, _time, _stopping.Token, isSimulated, _cluster.Deadlines);

    public SystemWatch? Find(string name) => All.FirstOrDefault(watch => watch.View.Name == name);

    /// <exception cref="RefusedRequestException">There is none.</exception>
    public SystemWatch Require(string name) => Find(name) ?? throw new RefusedRequestException(new ProblemResult(SystemProblems.NotFound, $"There is no system '{name}'."));

    /// <summary>Reads the decrypted connection string of a system that was added through the API. A quorum confirms the read.</summary>
    /// <returns>Null if there is none. The text is empty if this gateway cannot decrypt it.</returns>
    public async Task<Shared<string>?> ReadStoredAsync(string name, CancellationToken cancel)
    {
        await _cluster.ReadAsync(state => state.AppliedIndex, cancel);
        if (Kept.Read(_cluster).GetValueOrDefault(name) is not { } stored)
        {
            return null;
        }

        try
        {
            return stored with { Value = Protector.Unprotect(stored.Value) };
        }
        catch (CryptographicException)
        {
            return stored with { Value = "" };
        }
    }

    public string? PolicyOf(string system, string? otherwise) =>
        Find(system)?.View is { Kind: not Unknown } view ? view.Payloads : otherwise;

    public string? LastPolicyOf(string system, string? recorded) =>
        Find(system)?.View is { Kind: not Unknown } view ? view.Payloads : _policies.Of(system, recorded);

    public Task RecordPoliciesAsync(CancellationToken cancel) =>
        _policies.RecordAsync([.. Others.Select(picture => picture.View).Where(view => view.Kind != Unknown)], cancel);

    public ReplayCheckpoints CheckpointsOf(string name) => _checkpoints.GetOrAdd(name, system => new(_cluster, system, _time));

    public OffsetHistory OffsetHistoryOf(SystemView system) => new(_cluster, system, _unsavedOffsets);

    /// <summary>
    /// Adds a system for the lifetime of this process, unless its name is taken. Replaces one that was added in this way.
    /// </summary>
    /// <exception cref="FormatException">The connection string is not valid.</exception>
    public async Task AttachAsync(string name, string connectionString, CancellationToken cancel, bool isSimulated = false)
    {
        await _following.WaitAsync(cancel);
        try
        {
            if (_attached.Find(each => each.View.Name == name) is { } replaced)
            {
                _attached.Remove(replaced);
                All = [.. All.Where(each => each != replaced)];
                await replaced.DisposeAsync();
            }

            if (Find(name) is null)
            {
                var watch = Create(name, connectionString, isKept: false, isSimulated);
                _attached.Add(watch);
                All = [.. All, watch];
                Start(watch);
                Publish();
            }
        }
        finally
        {
            _following.Release();
        }
    }

    /// <summary>Takes in what was added, changed or removed at any gateway.</summary>
    public async Task FollowAsync()
    {
        await _following.WaitAsync();
        try
        {
            var version = Kept.VersionOf(_cluster);
            if (Kept.ReadCurrent(_cluster) is not { } stored)
            {
                return;
            }

            var wanted = stored.Where(each => !_fixed.Concat(_attached).Any(watch => watch.View.Name == each.Key)).ToDictionary();
            var gone = _kept.Where(each => wanted.GetValueOrDefault(each.Key) is not { } record || record.Revision != each.Value.Revision
                || (each.Value.Watch.View.Kind == Unknown && CanOpen(record.Value))).ToList();
            gone.ForEach(each => _kept.Remove(each.Key));
            var added = wanted.ExceptBy(_kept.Keys, each => each.Key).ToList().ConvertAll(each => _kept[each.Key] = (each.Value.Revision, Open(each.Key, each.Value.Value)));
            if (gone.Count + added.Count > 0)
            {
                foreach (var (name, former) in gone.Where(each => _kept.ContainsKey(each.Key)))
                {
                    _kept[name].Watch.Succeed(former.Watch);
                }

                All = [.. _fixed, .. _attached, .. _kept.Values.Select(each => each.Watch)];
                added.ForEach(each => Start(each.Watch));
                Publish();
                await Task.WhenAll(gone.Select(each => each.Value.Watch.DisposeAsync().AsTask()));
            }

            _checkpoints.RemoveWhere(each => Find(each.Key) is null && each.Value.IsSaved);
            HasStored = true;
            _followed = version;
        }
        finally
        {
            _following.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        Dispose();
        (var all, All) = (All, []);
        await Task.WhenAll(all.Select(watch => watch.DisposeAsync().AsTask()));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await AwaitStateAsync(stoppingToken);
        _fixed.ForEach(Start);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), _time.OnSharedTicks());
        var names = new KeyMemoryStore(_cluster, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await _faults.GuardAsync("attached systems", RoundAsync, stoppingToken);
        }

        async Task RoundAsync(CancellationToken stop)
        {
            await FollowAsync();
            await RecordPoliciesAsync(stop);
            await Task.WhenAll(_checkpoints.Values.Select(each => each.FlushAsync())).WaitAsync(stop);
            await names.SyncAsync(All.Skip(1)).WaitAsync(stop);
            foreach (var watch in All.Skip(1))
            {
                await _stalls.SyncAsync(watch, stop);
                await _servers.SyncAsync(watch, stop);
            }
        }
    }

    /// <summary>The first poll needs what the gateways have observed. Without a leader, it does not wait.</summary>
    private async Task AwaitStateAsync(CancellationToken stop)
    {
        var pause = TimeSpan.FromMilliseconds(50);
        for (var waited = TimeSpan.Zero; waited < MaxStateWait && IsLoading(); waited += pause)
        {
            await Task.Delay(pause, RealTime.Clock, stop);
        }

        bool IsLoading() => _fixed.Count > 1 && _cluster is { IsReplaying: true, HasLeader: true };
    }

    private void Start(SystemWatch watch)
    {
        _stalls.Connect(watch);
        _servers.Connect(watch);
        Starting?.Invoke(watch);
        watch.Start(Publish, OffsetHistoryOf(watch.View), CheckpointsOf(watch.View.Name));
    }

    /// <summary>One that this gateway cannot open is shown as down, with the reason.</summary>
    private SystemWatch Open(string name, string encrypted)
    {
        try
        {
            return Create(name, Protector.Unprotect(encrypted), isKept: true);
        }
        catch (Exception error) when (error is CryptographicException or FormatException)
        {
            return new(name, Unknown, "", [], isKept: true, _ => throw new SystemFailure(new("Connecting", WhyUnknown)), _time);
        }
    }

    private bool CanOpen(string encrypted)
    {
        try
        {
            SystemWatch.Parse(Protector.Unprotect(encrypted), _backends);
            return true;
        }
        catch (Exception error) when (error is CryptographicException or FormatException)
        {
            return false;
        }
    }

    private void Publish()
    {
        lock (_fixed)
        {
            var pictures = All.Select(watch => watch.Picture).ToList();
            var rows = pictures.SelectMany(picture => picture.Rows).SelectMany(facet => facet);
            _feed.Publish(new Page<SystemView>(new CountedSystems(pictures.Select(picture => picture.View), rows), null));
        }
    }
}
