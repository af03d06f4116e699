using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Quorate.Node.Replication;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>Followers inside the gateway's process, as real as anywhere else: each has its own copy on disk, and pulls over HTTP.</summary>
public sealed class EmbeddedFollowers : BackgroundService
{
    /// <summary>If the gateway has no token after this time, the replicas start without one, so that they log the failure.</summary>
    private static readonly TimeSpan TokenWait = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan TokenPoll = TimeSpan.FromMilliseconds(50);

    private readonly OwnToken _token;
    private readonly List<FollowerWorker> _workers = [];
    private readonly HttpClient _http;
    private readonly OwnAddress _gateway = new();
    private readonly IServer _server;
    private readonly IHostApplicationLifetime _lifetime;

    /// <exception cref="StartupException">A data directory cannot be used.</exception>
    public EmbeddedFollowers(ClusterOptions options, IServer server, IHostApplicationLifetime lifetime, ILoggerFactory loggers, OwnToken token)
    {
        (_server, _lifetime, _token) = (server, lifetime, token);
        _http = Followers.Client(() => token.Value);
        foreach (var id in options.Followers)
        {
            var logger = loggers.CreateLogger($"Quorate.Follower.{id}");
            _workers.Add(Followers.Create(id, Path.Combine(options.DataDirectory, "followers", id), _http, () => _gateway.Url, logger));
        }
    }

    /// <summary>Rounds that failed, of all of them.</summary>
    public long Failures => _workers.Sum(worker => worker.Failures);

    public FollowerWorker? Find(string id) => _workers.Find(worker => worker.Id == id);

    public override void Dispose()
    {
        base.Dispose();
        _workers.ForEach(worker => worker.Store.Dispose());
        _http.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var listening = _lifetime.ApplicationStarted.Register(() => started.TrySetResult());
        await started.Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        for (var waited = TimeSpan.Zero; _workers.Count > 0 && _token.IsAwaited && waited < TokenWait; waited += TokenPoll)
        {
            await Task.Delay(TokenPoll, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (stoppingToken.IsCancellationRequested || _workers.Count == 0)
        {
            return;
        }

        _gateway.Set(_server.Features.Get<IServerAddressesFeature>()!.Addresses);
        await Task.WhenAll(_workers.Select(worker => Task.Run(() => worker.RunAsync(stoppingToken), CancellationToken.None)));
    }
}
