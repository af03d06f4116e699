using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using MudBlazor;
using MudBlazor.Services;

namespace Quorate.Dashboard;

public static class DashboardServiceCollectionExtensions
{
    /// <summary>
    /// Live pages reach the default of 10 whenever the browser is briefly busy, and the framework then defers renders. A deferred navigation can be rendered
    /// while the framework enumerates the subscribers of query parameters, which ends the circuit.
    /// </summary>
    private const int MaxUnacknowledgedRenders = 100;

    /// <summary>How often a quiet circuit says that it is there: several times in what <c>dashboard.js</c> takes for silence.</summary>
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(2);

    /// <summary>Registers the console; <see cref="DashboardEndpointExtensions.MapDashboard"/> serves it.</summary>
    public static IServiceCollection AddDashboard(this IServiceCollection services, Action<DashboardOptions> configure)
    {
        services.Configure(configure);
        services.TryAddSingleton(TimeProvider.System);
        var components = services.AddRazorComponents();
        components.AddInteractiveServerComponents(circuit => circuit.MaxBufferedUnacknowledgedRenderBatches = MaxUnacknowledgedRenders).AddHubOptions(options =>
        {
            var console = new DashboardOptions();
            configure(console);
            options.KeepAliveInterval = KeepAlive;
            options.MaximumReceiveMessageSize = console.MaxMessageBytes;
        });
        services.AddAntiforgery();
        services.AddScoped<PageLoad>();
        services.AddSingleton<AssetVersion>();
        return services.AddGatewayConnections().AddCircuitState();
    }

    /// <summary>The client and the live feeds of each circuit.</summary>
    internal static IServiceCollection AddGatewayConnections(this IServiceCollection services)
    {
        services.AddSingleton<GatewayHttp>();
        services.AddScoped(provider => provider.GetRequiredService<GatewayHttp>().CreateClient(provider, Region(provider)));
        services.AddScoped<Func<ILiveFeed>>(provider => () => OfTab(provider, Region(provider)));
        services.AddScoped<Func<string, ILiveFeed>>(provider => region => OfTab(provider, () => region));
        services.AddScoped(provider => provider.GetRequiredService<Func<ILiveFeed>>()());
        return services;

        static TabFeed OfTab(IServiceProvider circuit, Func<string?> region) =>
            new(Feed(circuit, region), circuit.GetRequiredService<BrowserTab>(), circuit.GetRequiredService<TimeProvider>());

        static LiveFeed Feed(IServiceProvider circuit, Func<string?> region)
        {
            var options = circuit.GetRequiredService<IOptions<DashboardOptions>>().Value;
            return new LiveFeed(
                new LiveFeedOptions
                {
                    GatewayUrl = options.GatewayUrl,
                    Region = region,
                    AccessToken = () => options.AccessToken(circuit),
                    // Pages use a message of locks or elections only as the signal to read again.
                    MaxWaiters = 0,
                    MaxHolders = 0,
                },
                circuit.GetRequiredService<TimeProvider>());
        }

        static Func<string?> Region(IServiceProvider circuit) => () => ShownRegion.FilterOf(circuit.GetRequiredService<NavigationManager>().Uri);
    }

    /// <summary>What belongs to one operator's circuit.</summary>
    internal static IServiceCollection AddCircuitState(this IServiceCollection services) => services
        .AddScoped<LiveState>()
        .AddScoped<ShownRegion>()
        .AddScoped(provider => new RegionScope(
            provider.GetRequiredService<ShownRegion>().Id, provider.GetRequiredService<LiveState>(), provider.GetRequiredService<QuorateClient>(), provider.GetRequiredService<Curl>()))
        .AddCascadingValue(provider => provider.GetRequiredService<RegionScope>())
        .AddScoped<OtherRegions>()
        .AddScoped<TabIncidents>()
        .AddScoped<CurrentUser>()
        .AddScoped<Ticker>()
        .AddScoped<Text>()
        .AddScoped<Browser>()
        .AddScoped<BrowserTab>()
        .AddScoped<CarriedReads>()
        .AddScoped<Curl>()
        .AddScoped<Clock>()
        .AddScoped<KeyDeletion>()
        .AddScoped<EnableOffers>()
        .AddScoped<MudLocalizer, LibraryWords>()
        .AddLocalizationInterceptor(provider => new DefaultLocalizationInterceptor(provider.GetRequiredService<ILoggerFactory>(), provider.GetRequiredService<MudLocalizer>())
        {
            // Otherwise the language of the process decides, and not that of the circuit.
            IgnoreDefaultEnglish = true,
        })
        .AddMudServices(options => options.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomCenter);
}
