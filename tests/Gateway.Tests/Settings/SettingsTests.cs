using System.Text.RegularExpressions;
using Quorate.Gateway.Settings;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Settings;

public sealed partial class SettingsTests
{
    [Fact]
    public async Task Settings_SayWhereTheyComeFrom_AndShowNoSecret()
    {
        const string Secret = "only-we-may-know-this";
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:HeartbeatMs=60", $"--Cluster:Secret={Secret}");

        var answer = (await cluster.Api.GetAsync(Routes.Settings)).Ok();

        Assert.DoesNotContain(Secret, answer.Text, StringComparison.Ordinal);
        Assert.Equal(("60", SettingSources.CommandLine), Of("Cluster:HeartbeatMs"));
        Assert.Equal((null, SettingSources.CommandLine), Of("Cluster:Secret"));
        Assert.Equal(("1000", SettingSources.Default), Of("Cache:StalenessMs"));
        Assert.Equal(("100000", SettingSources.Cluster), Of("sync.maxEntries"));

        (string? Value, string? Source) Of(string key)
        {
            var item = answer["items"].EnumerateArray().Single(each => each.GetProperty("key").GetString() == key);
            return (item.GetProperty("value").GetString(), item.GetProperty("source").GetString());
        }
    }

    [Fact]
    public void Settings_AreThoseOfTheManual()
    {
        var manual = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "docs/reference/settings.md"));
        var keys = manual.Split('\n').Where(line => line.StartsWith("| `", StringComparison.Ordinal)).SelectMany(line => Key().Matches(line.Split('|')[1])).Select(match => match.Groups["key"].Value);

        // Files stand for their secrets, and what follows is no gateway.
        Assert.Equal(
            keys.Where(key => !key.EndsWith("File", StringComparison.Ordinal)).Except(["Replication:Follow", "Replication:Follower"]).Order(StringComparer.Ordinal),
            SettingsFeature.Known.Select(setting => setting.Key).Order(StringComparer.Ordinal));
    }

    [GeneratedRegex("`(?<key>urls|[A-Z][A-Za-z0-9]+(:[A-Za-z0-9]+)+)`")]
    private static partial Regex Key();
}
