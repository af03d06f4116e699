using Microsoft.Extensions.Configuration;
using Quorate.Node.Access;
using Quorate.Server.Cluster.Settings;

namespace Quorate.Gateway.Tests.Settings;

public sealed class SettingsTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Settings_SayWhereTheyComeFrom_AndShowNoSecret()
    {
        const string Secret = "only-we-may-know-this";
        await using var cluster = await ClusterFixture.StartAsync(
            "--Cluster:HeartbeatMs=0.06s", $"--Cluster:Secret={Secret}", "--Gateway:Proxies:0=::1",
            "--Gateway:Proxies:1=10.0.0.1");

        var answer = (await cluster.Api.GetAsync(Routes.Settings)).Ok();

        Assert.DoesNotContain(Secret, answer.Text, StringComparison.Ordinal);
        Assert.Equal(("60", SettingSources.CommandLine), Of("Cluster:HeartbeatMs"));
        Assert.Equal((null, SettingSources.CommandLine), Of("Cluster:Secret"));
        Assert.Equal(("1000", SettingSources.Default), Of("Cache:StalenessMs"));
        Assert.Equal(("100000", SettingSources.Cluster), Of("sync.maxEntries"));
        Assert.Equal(("::1,10.0.0.1", SettingSources.CommandLine), Of("Gateway:Proxies"));

        (string? Value, string? Source) Of(string key)
        {
            var item = answer["items"].EnumerateArray().Single(each => each.GetProperty("key").GetString() == key);
            return (item.GetProperty("value").GetString(), item.GetProperty("source").GetString());
        }
    }

    /// <summary>An operator reads the format before a downgrade, which can be during an outage.</summary>
    [Fact]
    public async Task SettingsOfTheCluster_HaveNoValue_BeforeTheStateIsLoaded()
    {
        await using var unreached = ClusterClient.Connect($"n1=127.0.0.1:{FreePort.Next()}");

        var settings = SettingsFeature.All(new ConfigurationBuilder().Build(), unreached);

        var ofCluster = settings.Where(setting => setting.Source == SettingSources.Cluster).ToList();
        Assert.Contains(ofCluster, setting => setting.Key == "format");
        Assert.All(ofCluster, setting => Assert.Null(setting.Value));
    }
}
