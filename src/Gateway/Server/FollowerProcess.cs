using Quorate.Node;
using Quorate.Node.Replication;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Api.Input;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Blobs;
using Quorate.Server.Replication.Documents;
using Quorate.Server.Replication.ReadReplicas;

namespace Quorate.Server;

/// <summary>
/// A follower as a process of its own: pulls from a gateway, and serves documents and blobs from its copy. Writes
/// belong to the gateway.
/// </summary>
internal static class FollowerProcess
{
    private const string FollowKey = "Replication:Follow";
    private const string FollowerKey = "Replication:Follower";
    private const string TokenKey = "Replication:Token";

    public static bool IsAsked(string[] args) =>
        !CommandLine.AsksForHelp(args)
        && args.Any(arg => arg.Split('=')[0] is var name && (name == "--follow" || name.Equals($"--{FollowKey}", StringComparison.OrdinalIgnoreCase)));

    public static async Task<int> RunAsync(string[] args)
    {
        try
        {
            await using var app = Build(CommandLine.Translate(args));
            Listeners.Check(app.Services);
            await app.StartListeningAsync();
            var worker = app.Services.GetRequiredService<FollowerWorker>();
            Console.Out.WriteLine($"Quorate follower {worker.Id} (read replica) of {app.Configuration[FollowKey]} at {app.Urls.First()}. "
                + Banner.StopHint);
            return await GatewayProcess.WaitForExitAsync(app);
        }
        catch (StartupException error)
        {
            Console.Error.WriteLine(error.Message);
            return GatewayProcess.ConfigurationError;
        }
    }

    internal static WebApplication Build(string[] args)
    {
        var builder = GatewayHostExtensions.CreateBuilder(args);

        // A replica has no sign-in and no TLS, whatever settings it shares with a gateway. Its source checks tokens.
        builder.Configuration[GatewayConfiguration.ModeKey] = GatewayConfiguration.None;
        builder.Configuration[GatewayConfiguration.BehindProxyKey] = bool.FalseString;
        if (Listeners.ServeOthers(builder.Configuration))
        {
            throw new StartupException("A read replica serves only this machine: listen on localhost, 127.0.0.1 or [::1].");
        }

        var (source, id) = Read(builder.Configuration);
        var directory = GatewayConfiguration.DataDirectory(builder.Configuration);
        var services = builder.Services;
        services.ConfigureHttpJsonOptions(json => ContractJson.ConfigureUnescaped(json.SerializerOptions));
        services.Configure<RouteHandlerOptions>(handlers => handlers.ThrowOnBadRequest = true);
        services.AddHttp();
        services.AddSingleton(provider => Create(id, source, directory, builder.Configuration[TokenKey], provider.GetRequiredService<ILoggerFactory>()));
        services.Configure<GatewayOptions>(options => options.AllowedOrigins = AllowedOrigins.Read(builder.Configuration, []));
        services.AddSingleton<IDocumentReader, FollowerDocuments>();
        services.AddSingleton<BlobSource>(
            provider => new ReplicaBlobSource(provider.GetRequiredService<FollowerWorker>().Blobs!.Chunks));
        services.AddHostedService<FollowerService>();
        var token = builder.Configuration[TokenKey];
        if (!string.IsNullOrEmpty(token))
        {
            services.AddSingleton(provider => new ReplicaReaders(
                source, token, directory, TimeProvider.System, provider.GetRequiredService<ILogger<ReplicaReaders>>()));
            services.AddHostedService(provider => provider.GetRequiredService<ReplicaReaders>());
        }

        var app = builder.Build();
        app.UseQuorateProblems();
        app.UseBrowserGuard();
        if (!string.IsNullOrEmpty(token))
        {
            app.UseMiddleware<ReplicaGuard>();
        }

        var reads = app.MapGroup("").AnswersHead().AddEndpointFilter((context, next) => context.HttpContext.Request.Query.ContainsKey(RegionSet.Parameter)
            ? throw new UnknownRegionException("A read replica serves only the region that it follows. Omit 'region'.")
            : next(context));
        InputCheck.ApplyTo(reads);
        CollectionEndpoints.MapReads(reads);
        DocumentEndpoints.MapReads(reads);
        BlobReadEndpoints.Map(reads.MapGroup("").Needs(AccessAreas.Blobs));
        reads.MapGet(Routes.SyncStatus, (FollowerWorker worker) => TypedResults.Ok(new { worker.Id, Sequence = worker.Store.Position, Source = source, worker.Snapshots, worker.Error }))
            .Needs(AccessAreas.Cluster);
        reads.MapGet(Routes.Live, (FollowerWorker worker) => TypedResults.Ok(Health(worker, HealthStatuses.Live, detail: null)));
        reads.MapGet(Routes.Ready, (FollowerWorker worker) => worker.HasCopy
            ? TypedResults.Json(Health(worker, HealthStatuses.Ready, worker.Error))
            : TypedResults.Json(Health(worker,
                HealthStatuses.NotReady, worker.Error ?? "The initial snapshot is being loaded."), statusCode: StatusCodes.Status503ServiceUnavailable));
        app.MapFallback("/api/{**path}", () => new ProblemResult(
            ApiProblems.ReadOnly,
            $"This read replica of {source} serves only reads of collections, documents and blobs. "
            + "Send other requests to the source, including those for a collection's changes.")).NeedsAccount();
        return app;
    }

    /// <exception cref="StartupException">The configuration is wrong; lists every error.</exception>
    private static (Uri Source, string Id) Read(IConfiguration configuration)
    {
        var errors = new List<string>();
        if (!Uri.TryCreate(configuration[FollowKey], UriKind.Absolute, out var source) || source.Scheme is not ("http" or "https"))
        {
            errors.Add($"{FollowKey} (--follow) must be the http:// or https:// address of a gateway, but is '{configuration[FollowKey]}'.");
        }

        var id = configuration[FollowerKey] ?? "";
        if (!NodeOptions.IsName(id, Core.Raft.NodeId.MaxLength))
        {
            errors.Add($"{FollowerKey} (--follower) must be an id of 1 to 64 letters, digits, '.', '_' or '-', but is '{id}'.");
        }

        return errors.Count == 0 ? (source!, id) : throw new StartupException(errors);
    }

    private static FollowerWorker Create(string id, Uri source, string directory, string? token, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger($"Quorate.Follower.{id}");
        return Followers.Create(id, directory, Followers.Client(() => token), () => source, logger);
    }

    private static HealthReport Health(FollowerWorker worker, string status, string? detail) => new(status, detail, Leader: null, worker.Store.Position);

    /// <summary>Reads of a follower's copy: what it has by now.</summary>
    private sealed class FollowerDocuments(FollowerWorker worker) : IDocumentReader
    {
        public string Follower => worker.Id;

        public Task<T> ReadAsync<T>(Func<Core.StateMachine.ClusterState, T> query, CancellationToken cancel) => Task.FromResult(worker.Store.Read(query));
    }

    private sealed class FollowerService(FollowerWorker worker) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => worker.RunAsync(stoppingToken);

        public override void Dispose()
        {
            base.Dispose();
            worker.Store.Dispose();
        }
    }
}
