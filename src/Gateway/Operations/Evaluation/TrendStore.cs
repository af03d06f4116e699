using System.IO.Compression;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Archive;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Records;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// Keeps a region's tracks and leader changes across a restart. It saves them each minute and at a stop, in a file and
/// in a shared archive. A gateway with an empty data directory thus takes them from another gateway.
/// </summary>
internal sealed partial class TrendStore : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Region _region;
    private readonly SystemSet _systems;
    private readonly TrendSet _own;
    private readonly ArchiveIntake _intake;
    private readonly ArchiveStore _archive;
    private readonly GatewayId _gateway;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LocalCopy<byte[]> _file;

    /// <summary>Systems that were added through the API start only when the gateway has loaded the state.</summary>
    private volatile List<SavedSystem> _saved = [];

    /// <summary>Until the shared archive has been read, a record of this gateway would hide the earlier ones.</summary>
    private volatile bool _hasArchived;

    public TrendStore(
        Region region, SystemSet systems, TrendSet own, ArchiveIntake intake, ArchiveStore archive, GatewayId gateway,
        IHostApplicationLifetime lifetime, TimeProvider time, ILogger<TrendStore> logger)
    {
        _region = region;
        _systems = systems;
        _own = own;
        _intake = intake;
        _archive = archive;
        _gateway = gateway;
        _time = time;
        _logger = logger;
        _file = new(Path.Combine(region.Options.DataDirectory, "trends.json"), [], Report, isDisposable: true);
        systems.Starting += Restore;
        Adopt(_file.Value);
        lifetime.ApplicationStopping.Register(Save);
    }

    /// <inheritdoc cref="_hasArchived"/>
    public bool HasReadArchive => _hasArchived;

    private bool IsShared => _intake.Options is { Enabled: true, Connection: not null };

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.WhenAll(AdoptArchivedAsync(stoppingToken), SavePeriodicallyAsync(stoppingToken));
    }

    private async Task SavePeriodicallyAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Save();
            if (_systems.HasStored)
            {
                _saved = [];
            }
        }
    }

    /// <summary>The database can start later than the gateway, and a first query can time out.</summary>
    private async Task AdoptArchivedAsync(CancellationToken stop)
    {
        for (var failures = 0; IsShared && !_hasArchived; failures++)
        {
            _hasArchived = await TryAdoptArchivedAsync(stop);
            if (!_hasArchived)
            {
                await Task.Delay(Backoff.After(failures, TimeSpan.FromSeconds(1), Interval), _time, stop);
            }
        }
    }

    /// <returns>False if the database is unavailable.</returns>
    private async Task<bool> TryAdoptArchivedAsync(CancellationToken stop)
    {
        // A wrong clock can have dated a record in the future.
        var present = (_time.GetUtcNow() + Interval).ToUnixTimeMilliseconds();
        var newest = new RecordQuery(RecordKinds.Trends, _region.Id, 0, present)
        {
            NewestFirst = true,
            Limit = 1,
        };
        try
        {
            var records = await _archive.ReadAsync((database, limit) => database.RecordsAsync(newest, limit), stop);
            foreach (var record in records)
            {
                Adopt(record.Read<byte[]>());
            }
        }
        catch (RefusedRequestException)
        {
            // The archive reports its own outage.
            return false;
        }

        return true;
    }

    private void Adopt(byte[] packed)
    {
        if (packed.Length == 0)
        {
            return;
        }

        try
        {
            using var json = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
            _saved = JsonSerializer.Deserialize<List<SavedSystem>>(json, StoredJson.Options) ?? [];
        }
        catch (Exception error) when (error is InvalidDataException or JsonException)
        {
            Report(error);
        }

        _own.Restore(_saved.Find(system => system.Name == SystemView.Own)?.Tracks ?? []);
        foreach (var watch in _systems.All.Skip(1))
        {
            Restore(watch);
        }
    }

    private void Restore(SystemWatch watch)
    {
        if (_saved.Find(system => system.Name == watch.View.Name) is { } saved)
        {
            watch.Restore(saved);
        }
    }

    private void Save()
    {
        List<SavedSystem> systems = [new(SystemView.Own, null, null, _own.Save(), null)];
        systems.AddRange(_systems.All.Skip(1).Select(watch => watch.Save()));
        if (!_systems.HasStored)
        {
            systems = [.. systems.UnionBy(_saved, system => system.Name)];
        }

        using var packed = new MemoryStream();
        using (var compressor = new GZipStream(packed, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(compressor, systems, StoredJson.Options);
        }

        var bytes = packed.ToArray();
        _file.Update(_ => bytes);
        if (_hasArchived)
        {
            _intake.Add(RecordRow.Of(RecordKinds.Trends, _region.Id, _time.GetUtcNow(), _gateway.Value, bytes));
        }
    }

    private void Report(Exception error) => Unusable(_logger, error.Message);

    [LoggerMessage(3382, LogLevel.Warning,
        "Cannot save or restore the trends and leader changes: {Problem} They begin again after a restart.")]
    private static partial void Unusable(ILogger logger, string problem);
}
