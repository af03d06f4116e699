using System.Collections.Concurrent;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Tests.Compatibility.Names;
using Quorate.Server;
using Quorate.Server.Cluster.Settings;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

[assembly: HostingStartup(typeof(SettingRecorder))]

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>The configuration keys that a gateway, a read replica and an application look up. <c>Section:*</c> is an enumerated section.</summary>
internal static class SettingNames
{
    /// <summary>Sections that ASP.NET Core and other libraries read for themselves.</summary>
    private static readonly string[] Framework = ["Logging", "Kestrel", "Authentication", "Metrics", "OpenTelemetry"];

    public static async Task<IEnumerable<string>> ReadAsync(ObservedGateway gateway)
    {
        // These are configured but never started.
        string[] common = [SettingRecorder.Argument, $"--Cluster:DataDirectory={Path.Combine(gateway.DataDirectory, "unused")}"];
        string[] links = [$"--Regions:Listen=127.0.0.1:{FreePort.Next()}", $"--Regions:Peers=us={gateway.Http.BaseAddress}"];
        GatewayApplication.CreateBuilder([.. common, "--Regions:Self=eu", "--Regions:Coordinator=eu", .. links]);
        await FollowerProcess.Build([.. common, $"--Replication:Follow={gateway.Http.BaseAddress}", "--Replication:Follower=reader"]).DisposeAsync();
        var recorded = new ConfigurationBuilder().Add(new SettingRecorder()).Build();
        new ServiceCollection().AddQuorate(recorded);

        // Only a gateway behind a proxy makes this call.
        GatewayConfiguration.Proxies(recorded, []);

        // Only the program's banner reads this key.
        GatewaySettings.SignInLink.Find(recorded);

        var keys = SettingRecorder.Keys.Keys.Where(key => key == "urls" || (key.Contains(':') && !Framework.Contains(key.Split(':')[0]))).ToList();
        keys.RemoveAll(key => key.Split(':') is ["Systems", not "*", ..] or ["Auth", "Groups", not "*", ..]);

        // Only test fixtures use this key, so it carries no promise.
        keys.Remove(Node.Access.Deadlines.Setting);

        // A single value is enumerated only to reject an array.
        keys.RemoveAll(key => key.EndsWith(":*", StringComparison.Ordinal) && GatewaySettings.Find(key[..^2]) is TextSetting);

        // A key that is shown but was not read is either ignored by the gateway, or needs a configuration that is missing above.
        var shown = (await gateway.Http.GetFromJsonAsync<SettingsView>(Routes.Settings, ContractJson.Options))!.Items.Select(setting => setting.Key);
        var unread = shown.Where(key => key.Contains(':') && !key.StartsWith("Auth:Groups:", StringComparison.Ordinal)).Except(keys).ToList();
        Assert.True(unread.Count == 0, $"{Routes.Settings} shows keys that nothing reads: {string.Join(", ", unread)}");
        return keys;
    }
}

/// <summary>A configuration source without values that records every lookup. ASP.NET Core adds it to a host that is given <see cref="Argument"/>.</summary>
internal sealed class SettingRecorder : ConfigurationProvider, IConfigurationSource, IHostingStartup
{
    public static string Argument => $"--{WebHostDefaults.HostingStartupAssembliesKey}={typeof(SettingRecorder).Assembly.GetName().Name}";

    public static ConcurrentDictionary<string, bool> Keys { get; } = new();

    public void Configure(IWebHostBuilder builder) => builder.ConfigureAppConfiguration(configuration => configuration.Add(this));

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public override bool TryGet(string key, out string? value)
    {
        Record(key);
        return base.TryGet(key, out value);
    }

    public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
    {
        Record($"{parentPath}:*");
        return base.GetChildKeys(earlierKeys, parentPath);
    }

    private static void Record(string key)
    {
        // These look up every declared or configured key, even one that has no effect.
        string[] inspectors = [nameof(SettingsFeature), nameof(SettingsCheck), nameof(UnknownKeys)];
        if (!Keys.ContainsKey(key) && !inspectors.Any(Environment.StackTrace.Contains))
        {
            Keys[key] = true;
        }
    }
}
