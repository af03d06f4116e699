using System.Collections.Concurrent;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Hosting.Internal;
using Quorate.Client.Coordination;
using Quorate.Logs.Links;
using Quorate.Logs.Logs;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Api.Input;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Live;
using Quorate.Server.Primitives.Events;
using Quorate.Server.Primitives.Kv;
using Quorate.Server.Primitives.Locks;
using Quorate.Server.Primitives.Proposals;
using Quorate.Server.Primitives.Queues;
using Quorate.Server.Primitives.Sessions;
using Quorate.Server.Primitives.Workflows;
using Quorate.Server.Security.Access;
using Quorate.Server.Security.Approvals;

namespace Quorate.Server;

/// <summary>The gateway's API inside an application, which is its only caller: no HTTP port, no sign-in, no console, no archive.</summary>
/// <remarks>Compiling all routes takes longer than everything else of a start, so those of a feature are compiled when it is first called.</remarks>
internal sealed class InProcessServer
{
    private static readonly ConcurrentDictionary<string, MemoryEngine> Memories = new();

    private readonly WebApplication _app;
    private readonly Lock _compiling = new();
    private readonly Lazy<IHostedService[]> _background;
    private readonly Lazy<RequestDelegate> _everything;
    private readonly (PathString Path, Lazy<RequestDelegate> Routes)[] _features;

    private InProcessServer(WebApplication app, bool isInMemory)
    {
        _app = app;
        _background = new(() => StartBackground(isInMemory));
        _everything = Compile(
            routes =>
            {
                _ = _background.Value;
                app.Services.GetServices<FeatureRoutes>().ToList().ForEach(feature => feature.Map(routes));
            },
            otherwise: null);
        (string Path, Action<IEndpointRouteBuilder> Map)[] features =
        [
            (Routes.Locks, LockEndpoints.Map), (Routes.Kv, KvEndpoints.Map), (Routes.Queues, QueueEndpoints.Map),
            (Routes.Sessions, SessionEndpoints.Map), (Routes.Events, EventEndpoints.Map),
            (Routes.WatchEvents, WatchEndpoints.Map), (Routes.Workflows, WorkflowEndpoints.Map),
            (Routes.TaskQueues, TaskEndpoints.Map), (Routes.Proposals, ProposalEndpoints.Map),
            (Routes.Cluster, routes =>
            {
                _ = _background.Value;
                ClusterEndpoints.Map(routes);
            }),
        ];
        _features = Array.ConvertAll(features, feature => (new PathString(feature.Path), Compile(feature.Map, _everything)));
    }

    // The client calls Open and OpenInMemory by name if the application does not reference Quorate.Gateway.
    public static HttpClient Open(IConfiguration configuration, ILoggerFactory loggers) => Create(configuration, loggers, modules: []);

    public static HttpClient OpenInMemory(string? cluster, ILoggerFactory loggers) => CreateInMemory(cluster, loggers, modules: []);

    /// <summary>Runs on a log in memory.</summary>
    /// <param name="cluster">Gateways that give the same name share the log; null: it has its own.</param>
    public static HttpClient CreateInMemory(string? cluster, ILoggerFactory loggers, GatewayModule[] modules)
    {
        // Configured as for any other log, so that no nodes start. Nobody connects to the address.
        using var settings = new ConfigurationManager
        {
            [Secrets.Log] = "etcd://memory:2379",
            ["Cluster:DataDirectory"] = Path.Combine(Path.GetTempPath(), $"quorate-memory-{Guid.NewGuid():N}"),
        };
        return Create(settings, loggers, modules, cluster is null ? new() : Memories.GetOrAdd(cluster, _ => new()));
    }

    public static HttpClient Create(IConfiguration configuration, ILoggerFactory loggers, GatewayModule[] modules, MemoryEngine? memory = null)
    {
        // The formats of the log take as long to set up as the services do.
        _ = Task.Run(() => new ClusterState().WouldRefuse(new Batch([])));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddInMemoryCollection(OwnSettings(configuration));
        List<string> errors = [.. UnknownKeys.Errors(configuration, OwnKeys(configuration))];
        builder.Configuration[Deployment.ModeKey] = Deployment.Read(configuration, DeploymentMode.SingleNode, errors).Mode.ToString();
        if (errors.Count > 0)
        {
            throw new StartupException(errors);
        }

        builder.Configuration[GatewayConfiguration.ModeKey] = GatewayConfiguration.None;
        builder.Configuration[GatewaySettings.ArchiveEnabled.Key] = bool.FalseString;
        builder.Configuration[Deadlines.Setting] = configuration[Deadlines.Setting];
        Secrets.ReadFiles(builder.Configuration);
        builder.AddOwnAddress();
        builder.AddCluster(modules).AddFeatures(modules).AddAccess().AddApprovals().Services
            .AddSingleton<IServer, NoServer>().AddSingleton<IDataProtectionProvider, EphemeralDataProtectionProvider>()
            .AddRoutingCore().AddHandlers().AddRoutes(WatchEndpoints.Map);
        builder.Logging.AddProvider(new OwnLoggers(loggers)).SetMinimumLevel(LogLevel.Warning);
        if (memory is not null)
        {
            builder.Services.AddSingleton(_ => new LogLink(memory, new LogLinkOptions($"memory-{Guid.NewGuid():N}")).Cluster);
        }

        var gateway = new InProcessServer(BuildApart(builder), memory is not null);
        try
        {
            return gateway.Start();
        }
        catch
        {
            gateway.Stop();
            throw;
        }
    }

    /// <summary>A test factory would take a host that is built in its execution context for the application's.</summary>
    private static WebApplication BuildApart(WebApplicationBuilder builder)
    {
        Task<WebApplication> built;
        using (ExecutionContext.SuppressFlow())
        {
            built = Task.Factory.StartNew(builder.Build, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }

        return built.GetAwaiter().GetResult();
    }

    /// <summary>All other sections belong to the application.</summary>
    private static IEnumerable<string> OwnKeys(IConfiguration configuration) =>
        from section in (string[])["Cluster", "Deployment", "Consensus"]
        from pair in configuration.GetSection(section).AsEnumerable()
        where pair.Key.Contains(':')
        select pair.Key;

    /// <summary>A copy has one source, so each list is resolved first, while the order of the application's sources is known.</summary>
    private static IEnumerable<KeyValuePair<string, string?>> OwnSettings(IConfiguration configuration) =>
        from key in OwnKeys(configuration)
        where !(ListSetting.IsIndex(ConfigurationPath.GetSectionKey(key)) && configuration[key] is not null
            && GatewaySettings.Find(ConfigurationPath.GetParentPath(key)!) is ListSetting)
        select KeyValuePair.Create(key, GatewaySettings.TextOf(configuration, key));

    private HttpClient Start()
    {
        // Meanwhile, since most of what it costs is the framework's own start, whichever feature comes first.
        _ = Task.Run(() => _features[0].Routes.Value);
        var services = _app.Services;
        services.GetRequiredService<RegionSet>().Start();
        ((ApplicationLifetime)_app.Lifetime).NotifyStarted();
        if (services.GetRequiredService<ClusterOptions>().Grows)
        {
            _ = _background.Value;
        }

        var problems = new ProblemMiddleware(
            context => (Array.Find(_features, feature => context.Request.Path.StartsWithSegments(feature.Path)).Routes ?? _everything).Value(context),
            services.GetRequiredService<ILogger<ProblemMiddleware>>());
        var here = new Uri("http://localhost");
        return new HttpClient(new Client.FailoverHandler([here]) { InnerHandler = new InProcessHandler(problems.InvokeAsync, services, Stop) })
        {
            BaseAddress = here,
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    private void Stop() => Task.Run(async () =>
    {
        _app.Lifetime.StopApplication();
        await Task.WhenAll(_background.IsValueCreated ? _background.Value.Select(service => service.StopAsync(CancellationToken.None)) : []);
        await _app.DisposeAsync();
    }).GetAwaiter().GetResult();

    /// <summary>
    /// Starts the background services without the host, which would handle the process's signals.
    /// In memory, only the topology service runs, because the others write files.
    /// </summary>
    private IHostedService[] StartBackground(bool isInMemory)
    {
        IHostedService[] own = isInMemory
            ? [_app.Services.GetRequiredService<ClusterMonitor>()]
            : [.. _app.Services.GetServices<IHostedService>().Where(service => service.GetType().FullName!.StartsWith("Quorate.", StringComparison.Ordinal))];
        Task.WaitAll(own.Select(service => service.StartAsync(CancellationToken.None)));
        return own;
    }

    private Lazy<RequestDelegate> Compile(Action<IEndpointRouteBuilder> map, Lazy<RequestDelegate>? otherwise) => new(() =>
    {
        // All pipelines add their routes to one list of the framework's.
        using var alone = _compiling.EnterScope();
        var pipeline = new ApplicationBuilder(_app.Services).UseRouting()
            .Use(next => new JsonBodies(next, rejectsRepeats: false).InvokeAsync)
            .UseEndpoints(routes => map(InputCheck.ApplyTo(routes.MapGroup(""))));
        if (otherwise is not null)
        {
            pipeline.Run(context => otherwise.Value(context));
        }

        return pipeline.Build();
    });

    private sealed class NoServer : IServer
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
        }
    }

    /// <summary>The application's.</summary>
    private sealed class OwnLoggers(ILoggerFactory loggers) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => loggers.CreateLogger(categoryName);

        public void Dispose()
        {
        }
    }
}
