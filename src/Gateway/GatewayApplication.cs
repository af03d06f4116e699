using Quorate.Dashboard;
using Quorate.Server;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Security.Access;
using Quorate.Server.Security.Approvals;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway;

/// <summary>The gateway as it runs: API, live feed and console in one application.</summary>
internal static class GatewayApplication
{
    /// <param name="args">As on the command line, with the names of the settings.</param>
    /// <param name="application">The assembly with which the console's files were published; null: this one.</param>
    /// <exception cref="StartupException">The configuration is wrong; lists every error.</exception>
    public static WebApplicationBuilder CreateBuilder(string[] args, string? application = null)
    {
        var builder = GatewayHostExtensions.CreateBuilder(args, application);
        var address = builder.AddOwnAddress();
        builder.AddCluster();
        builder.AddFeatures();
        builder.AddAccess().AddSharedKeys();
        builder.AddAudit();
        builder.AddApprovals();
        builder.AddLive();
        builder.Services.AddQuorateApi(GatewayFeatures.Modules);
        builder.Services.AddDashboard(options =>
        {
            options.GatewayUrl = address;
            options.AccessToken = AccessFeature.TokenOfCircuit;
            options.Provider = ProviderConfiguration.AuthorityOf(builder.Configuration, ProviderConfiguration.Oidc)?.Host;
            options.TokenDirectory = GatewayConfiguration.AsksWhoItIs(builder.Configuration) ? GatewayConfiguration.DataDirectory(builder.Configuration) : null;
            options.IsDemo = GatewaySettings.DemoEnabled.Read(builder.Configuration);
            options.DemoLacksRedis = options.IsDemo && Operations.Demo.DemoRedisServer.Find() is null;
            options.MaxPayloadBytes = (int)GatewaySettings.MaxPayloadBytes.Read(builder.Configuration);
        });
        builder.Services.AddOptions<DashboardOptions>().Configure<RegionsOptions>((options, regions) => options.Regions = regions.AreOff ? [] : [regions.Served[0], .. regions.All.Where(region => region != regions.Served[0])]);
        builder.Services.AddOptions<DashboardOptions>().Configure<ClusterOptions>((options, cluster) => options.HasPasswords = cluster.Consortium is null);
        if (GatewaySettings.WarmUpConsole.Read(builder.Configuration))
        {
            builder.Services.AddHostedService<ConsoleWarmUp>();
        }

        return builder;
    }

    public static WebApplication BuildGateway(this WebApplicationBuilder builder)
    {
        var app = builder.Build();
        app.UseQuorateProblems();
        app.UseBrowserGuard();
        app.UseAccess();
        app.UseAudit();
        app.UseBodyBudget();
        app.MapQuorateApi();
        app.MapLive();
        app.MapDashboard();
        app.CheckApprovals();
        return app;
    }
}
