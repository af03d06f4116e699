using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Timeline;

/// <summary>An event is listed at the time at which it happened.</summary>
public sealed class EventTimeTests
{
    private const string Collection = "orders";

    private static readonly string[] TwoRegions = ["--Regions:Embedded=eu,us", "--Regions:DeletionGuardMinimum=1"];

    [Fact]
    public async Task Entries_ThatAreAddedLate_AreListedByTheirTime_PageByPage()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        foreach (var minutes in (int[])[2, 1, 3])
        {
            var body = $$"""{"text":"{{minutes}}","at":"{{DateTime.UtcNow.AddMinutes(-minutes):O}}"}""";
            (await cluster.Api.PostAsync(Routes.Annotations, body)).Ok();
        }

        var path = $"{Routes.Timeline}?kind=annotation&limit=2";
        var first = (await cluster.Api.GetAsync(path)).Ok();
        var second = (await cluster.Api.GetAsync($"{path}&cursor={first["nextCursor"].GetString()}")).Ok();

        var entries = first["items"].EnumerateArray().Concat(second["items"].EnumerateArray());
        Assert.Equal(["1", "2", "3"], entries.Select(entry => entry.GetProperty("message").GetString()));
    }

    [Fact]
    public async Task Conflict_IsDetectedWhenItsVersionsMeet_AlsoAfterARestart()
    {
        await using var cluster = await ClusterFixture.StartAsync(TwoRegions);
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = await WithCollectionAsync(http);
        await client.CutLinkAsync("eu", "us");
        await client.PutDocumentAsync(Collection, "a", JsonElement.Parse("1"));
        await client.In("us").PutDocumentAsync(Collection, "a", JsonElement.Parse("2"));
        await client.HealLinkAsync("eu", "us");
        await Eventually.HoldsAsync(async () => (await client.GetTimelineAsync("conflict")).Total == 1);
        var foundAt = (await client.GetTimelineAsync("conflict")).Items[0].At;

        await cluster.RestartAsync();

        var conflict = (await cluster.Api.GetAsync(Routes.Conflicts)).Ok()["items"][0]
            .Deserialize<ConflictView>(ContractJson.Options)!;
        Assert.Equal(foundAt, conflict.DetectedAt);
        Assert.All(conflict.Versions, version => Assert.True(version.At < conflict.DetectedAt));
    }

    [Fact]
    public async Task DeletionGuard_ThatStillBlocks_IsNotReportedAgainAtARestart()
    {
        await using var cluster = await ClusterFixture.StartAsync(TwoRegions);
        using (var http = new HttpClient { BaseAddress = cluster.Address })
        {
            await BlockAsync(await WithCollectionAsync(http), Collection);
        }

        await cluster.RestartAsync();

        // The second guard shows that the restarted gateway has looked at the guards.
        using var restarted = new HttpClient { BaseAddress = cluster.Address };
        var client = await WithCollectionAsync(restarted, "later");
        await BlockAsync(client, "later");
        Assert.Single((await client.GetTimelineAsync("brake", subject: Collection)).Items);
    }

    private static async Task<QuorateClient> WithCollectionAsync(HttpClient http, string name = Collection)
    {
        var client = new QuorateClient(http);
        await client.CreateCollectionAsync(name, ConflictStrategies.Manual);
        await Eventually.HoldsAsync(async () => (await client.In("us").ListCollectionsAsync(name)).Items.Count == 1);
        return client;
    }

    private static async Task BlockAsync(QuorateClient client, string collection)
    {
        string[] keys = ["a", "b", "c", "d"];
        var us = client.In("us");
        var value = JsonElement.Parse("1");
        await us.RunBatchAsync(new([.. keys.Select(key => new Operation.PutDocument(collection, key, value))]));
        await Eventually.HoldsAsync(async () => (await client.ListDocumentsAsync(collection)).Items.Count == 4);
        await us.RunBatchAsync(new([.. keys.Select(key => new Operation.DeleteDocument(collection, key))]));
        await Eventually.HoldsAsync(
            async () => (await client.GetTimelineAsync("brake", subject: collection)).Total > 0);
    }
}
