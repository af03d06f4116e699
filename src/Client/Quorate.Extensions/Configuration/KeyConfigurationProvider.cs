using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Quorate.Extensions;

/// <summary>Loads the keys under a prefix, and reloads them after each change.</summary>
/// <param name="connect">Returns the client, and what to dispose with the provider.</param>
internal sealed class KeyConfigurationProvider(
    Func<(QuorateClient Client, IDisposable? Owned)> connect, string prefix, bool optional, Action<Exception>? failed)
    : ConfigurationProvider, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _starting = new();

    // One read at a time, so that an older one never replaces a newer one.
    private readonly SemaphoreSlim _reading = new(1);
    private (QuorateClient Client, IDisposable? Owned)? _connection;
    private IDisposable? _hosts;
    private ErrorReporter? _errors;
    private CancellationToken _hostStopping;
    private volatile bool _isStarted;

    /// <summary>Null if the provider loads at once.</summary>
    public InMemoryConfiguration? InMemory { get; init; }

    /// <summary>Why the settings may be outdated; null while they are current.</summary>
    public string? Failure { get; private set; }

    private string Activity => $"Loading the settings under '{prefix}'";

    private QuorateClient Client => _connection!.Value.Client;

    public static IEnumerable<KeyConfigurationProvider> Within(IConfiguration? configuration)
    {
        var providers = (configuration as IConfigurationRoot)?.Providers.ToList() ?? [];
        var chained = providers.OfType<ChainedConfigurationProvider>().SelectMany(each => Within(each.Configuration));
        return providers.OfType<KeyConfigurationProvider>().Concat(chained);
    }

    public override void Load()
    {
        _hosts ??= HostEvents.OnBuilt(Join);
        if (_isStarted)
        {
            LoadNow();
        }
        else if (InMemory is null)
        {
            Start(inMemory: null);
        }
    }

    public override bool TryGet(string key, out string? value)
    {
        StartOnRead();
        return base.TryGet(key, out value);
    }

    public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
    {
        StartOnRead();
        return base.GetChildKeys(earlierKeys, parentPath);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _hosts?.Dispose();
        _connection?.Owned?.Dispose();
    }

    private static IEnumerable<(string Path, string? Value)> Flatten(string path, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Flatten($"{path}:{member.Name}", member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany((item, place) => Flatten($"{path}:{place}", item)),
        JsonValueKind.Null or JsonValueKind.Undefined => [(path, null)],
        _ => [(path, value.ToString())],
    };

    private void StartOnRead()
    {
        if (!_isStarted && InMemory is { AwaitsHost: false })
        {
            Start(inMemory: null);
        }
    }

    private void Join(IHost host)
    {
        if (!Within(host.Services.GetService<IConfiguration>()).Contains(this))
        {
            return;
        }

        _hosts?.Dispose();
        if (!_isStarted)
        {
            Start(InMemoryConfiguration.ClientOf(host));
            OnReload();
        }

        _hostStopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var logger = Client.Logger ?? host.Services.GetService<ILoggerFactory>()?.CreateLogger(QuorateTelemetry.Name);
        _errors = Client.WithLogger(logger).ReporterFor(Activity, failed);
    }

    private void Start(QuorateClient? inMemory)
    {
        lock (_starting)
        {
            if (_isStarted)
            {
                return;
            }

            _connection ??= inMemory is null ? connect() : (inMemory, null);
            _errors = Client.ReporterFor(Activity, failed);
            LoadNow();
            _isStarted = true;
        }

        var route = $"{Routes.WatchKeys}?prefix={Uri.EscapeDataString(prefix)}";
        _ = Task.Run(() => Client.FollowAsync(route, _ => ReloadAsync(), new(Activity, Report), _stop.Token));
    }

    private void LoadNow()
    {
        try
        {
            Calls.Block(ReadAsync);
        }
        catch (Exception error) when (optional && Calls.IsOutage(error))
        {
            Report(error);
        }
    }

    private void Report(Exception error)
    {
        // A cluster in memory stops before the configuration is disposed.
        if (_hostStopping.IsCancellationRequested)
        {
            return;
        }

        // A watch resumes after an outage without a message, which could clear the failure. The health check reports outages.
        if (!Calls.IsOutage(error) || error is QuorateException { AwaitsNewToken: true })
        {
            Failure = $"The settings under '{prefix}' are no longer updated: {error.Message}";
        }

        _errors!.Report(error);
    }

    private async Task ReloadAsync()
    {
        var hasChanged = await ReadAsync();
        Failure = null;
        if (hasChanged)
        {
            OnReload();
        }
    }

    /// <returns>Whether anything changed.</returns>
    private async Task<bool> ReadAsync()
    {
        await _reading.WaitAsync(_stop.Token);
        try
        {
            var (before, data) = (Data, new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase));
            var keys = await Client.ReadKeysAsync(prefix, _stop.Token);
            foreach (var (path, value) in keys.SelectMany(key => Flatten(key.Key[prefix.Length..].Replace('/', ':'), key.Value ?? default)))
            {
                data[path.TrimStart(':')] = value;
            }

            Data = data;
            return data.Count != before.Count || !data.All(before.Contains);
        }
        finally
        {
            _reading.Release();
        }
    }
}
