using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Regions;

[Collection(RegionsCollection.Name)]
public sealed class RegionAddressingTests(RegionsFixture regions)
{
    private readonly string _name = $"addressing-{Guid.NewGuid():N}";

    [Theory]
    [InlineData(null, "eu")]
    [InlineData("eu", "eu")]
    [InlineData("us", "us")]
    [InlineData("ap", "ap")]
    public async Task Document_WrittenInARegion_IsReadThereAndSaysWhereItWasWritten(string? region, string expected)
    {
        var query = region is null ? "" : $"?region={region}";
        (await regions.Api.PostAsync(Routes.Collections + query, $$"""{"name":"{{_name}}"}""")).Ok(HttpStatusCode.Created);
        (await regions.Api.PutAsync(Routes.Document(_name, "a") + query, """{"value":1}""")).Ok();

        var read = (await regions.Api.GetAsync(Routes.Document(_name, "a") + query)).Ok();

        Assert.Equal(expected, read["region"].GetString());
        Assert.True(read["clock"].GetProperty(expected).GetInt32() >= 1);
        Assert.Equal(1, (await regions.Api.GetAsync($"{Routes.Collection(_name)}{query}")).Ok()["documents"].GetInt32());
        (await regions.Api.DeleteAsync(Routes.Document(_name, "a") + query)).Ok();
        (await regions.Api.DeleteAsync(Routes.Collection(_name) + query)).Ok();
    }

    [Fact]
    public async Task AnUnknownRegion_IsRefusedByEveryEndpointOfDocumentsWithTheKnownOnes()
    {
        var (collection, document) = (Routes.Collection(_name), Routes.Document(_name, "a"));
        Answer[] answers =
        [
            await regions.Api.GetAsync(Routes.Collections + "?region=mars"),
            await regions.Api.PostAsync(Routes.Collections + "?region=mars", $$"""{"name":"{{_name}}"}"""),
            await regions.Api.GetAsync(collection + "?region=mars"),
            await regions.Api.DeleteAsync(collection + "?region=mars"),
            await regions.Api.GetAsync(Routes.Documents(_name) + "?region=mars"),
            await regions.Api.GetAsync(document + "?region=mars"),
            await regions.Api.PutAsync(document + "?region=mars", """{"value":1}"""),
            await regions.Api.DeleteAsync(document + "?region=mars"),
        ];

        foreach (var answer in answers)
        {
            var problem = answer.Problem(HttpStatusCode.NotFound, ErrorCodes.RegionNotFound, "region");
            Assert.Contains("eu, us, ap", problem["detail"].GetString(), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("mars", "eu")]
    [InlineData("us", "us")]
    public async Task WhatReplicationCannotTake_IsRefusedAndCounted(string addressed, string counting)
    {
        (await regions.Api.PostAsync(Routes.Collections + "?region=us", $$"""{"name":"{{_name}}"}""")).Ok(HttpStatusCode.Created);
        var before = await FailuresAsync(counting);
        var value = addressed == "us" ? new string('x', 1 << 20) : "small";

        var answer = await regions.Api.PutAsync(Routes.Document(_name, "a") + $"?region={addressed}", $$"""{"value":"{{value}}"}""");

        Assert.Equal(addressed == "us" ? HttpStatusCode.RequestEntityTooLarge : HttpStatusCode.NotFound, answer.Status);
        await Eventually.HoldsAsync(async () => await FailuresAsync(counting) > before);
    }

    private async Task<double> FailuresAsync(string region)
    {
        var name = $"sync_failures_total{{region=\"{region}\"}} ";
        var line = (await regions.Api.GetAsync(Routes.Metrics)).Text.Split('\n').First(line => line.StartsWith(name, StringComparison.Ordinal));
        return double.Parse(line.AsSpan(name.Length), System.Globalization.CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task AnUnknownRegion_IsRefusedByEveryEndpointOfBlobs()
    {
        var (blob, upload) = (Routes.Blob(_name), Routes.BlobUpload(_name));
        Answer[] answers =
        [
            await regions.Api.GetAsync(Routes.Blobs + "?region=mars"),
            await regions.Api.GetAsync(Routes.BlobTransfers + "?region=mars"),
            await regions.Api.GetAsync(blob + "?region=mars"),
            await regions.Api.SendAsync(HttpMethod.Put, blob + "?region=mars", new ByteArrayContent([1])),
            await regions.Api.DeleteAsync(blob + "?region=mars"),
            await regions.Api.GetAsync(upload + "?region=mars"),
            await regions.Api.DeleteAsync(upload + "?region=mars"),
        ];

        foreach (var answer in answers)
        {
            answer.Problem(HttpStatusCode.NotFound, ErrorCodes.RegionNotFound, "region");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Blob_UploadOfARegion_IsUnderWayThereAlone()
    {
        var part = new ByteArrayContent(new byte[1 << 20]);
        part.Headers.Add("Content-Range", $"bytes 0-{(1 << 20) - 1}/{3 << 20}");
        (await regions.Api.SendAsync(HttpMethod.Put, Routes.Blob(_name) + "?region=us", part)).Ok(HttpStatusCode.Accepted);

        Assert.Equal(1 << 20, (await regions.Api.GetAsync(Routes.BlobUpload(_name) + "?region=us")).Ok()["received"].GetInt64());
        (await regions.Api.GetAsync(Routes.BlobUpload(_name))).Problem(HttpStatusCode.NotFound, ErrorCodes.UploadNotFound);
        Assert.Contains(_name, (await regions.Api.GetAsync(Routes.BlobTransfers + "?region=us")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain(_name, (await regions.Api.GetAsync(Routes.BlobTransfers)).Text, StringComparison.Ordinal);
        (await regions.Api.DeleteAsync(Routes.BlobUpload(_name) + "?region=us")).Ok(HttpStatusCode.NoContent);
    }

    [Theory]
    [InlineData("", "eu")]
    [InlineData("?region=us", "us")]
    [InlineData("?region=ap", "ap")]
    public async Task EverythingElse_BelongsToTheRegionThatIsNamed(string query, string expected)
    {
        var topology = (await regions.Api.GetAsync(Routes.Cluster + query)).Ok();
        (await regions.Api.PutAsync(Routes.Key(_name) + query, """{"value":1}""")).Ok();

        Assert.All(topology["nodes"].EnumerateArray(), node => Assert.Equal(expected, node.GetProperty("region").GetString()));
        foreach (var region in (string[])["eu", "us", "ap"])
        {
            Assert.Equal(region == expected ? HttpStatusCode.OK : HttpStatusCode.NotFound, (await regions.Api.GetAsync(Routes.Key(_name) + $"?region={region}")).Status);
        }

        (await regions.Api.DeleteAsync(Routes.Key(_name) + query)).Ok();
    }

    [Fact]
    public async Task LiveFeed_OfARegion_TellsOfItsLocks()
    {
        var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => regions.Address, Region = () => "us" });
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await using var messages = feed.Subscribe([Topics.Locks], cancellation: patience.Token).GetAsyncEnumerator(patience.Token);
        Assert.True(await messages.MoveNextAsync());

        (await regions.Api.PostAsync($"{Routes.Lock("elsewhere")}/acquire", """{"owner":"a","ttlMs":60000}""")).Ok();
        (await regions.Api.PostAsync($"{Routes.Lock(_name)}/acquire?region=us", """{"owner":"a","ttlMs":60000}""")).Ok();

        Assert.True(await messages.MoveNextAsync());
        Assert.Equal([_name], messages.Current.Payload.Deserialize<LocksPayload>(ContractJson.Options)!.Items.Select(item => item.Name));
    }

    [Fact]
    public async Task List_OfAllRegions_HasOneOrderAndSaysWhereEachItemIs()
    {
        using var http = new HttpClient { BaseAddress = regions.Address };
        var client = new QuorateClient(http);
        foreach (var (region, name) in ((string, string)[])[("us", "a"), ("eu", "b"), ("ap", "c")])
        {
            await client.In(region).PutQueueAsync($"{_name}/{name}", new QueueConfiguration());
        }

        await client.In("us").EnqueueAsync($"{_name}/a", [new NewQueueMessage(JsonElement.Parse("1"))]);
        await client.EnqueueAsync($"{_name}/b", [new NewQueueMessage(JsonElement.Parse("1"))]);
        await client.In("ap").EnqueueAsync($"{_name}/c", [new NewQueueMessage(JsonElement.Parse("1"))]);
        await client.In("ap").EnqueueAsync($"{_name}/c", [new NewQueueMessage(JsonElement.Parse("2"))]);

        var byDepth = await client.In("all").ListQueuesAsync(prefix: _name, sort: "-ready");
        var backwards = await client.In("all").ListQueuesAsync(prefix: _name, sort: "-name", offset: 1, limit: 1);

        Assert.Equal([("c", "ap"), ("a", "us"), ("b", "eu")], byDepth.Items.Select(item => (item.Name[^1..], item.Region)));
        Assert.Equal(("b", "eu", 3L), (backwards.Items.Single().Name[^1..], backwards.Items.Single().Region, backwards.Total));
        Assert.Null(byDepth.Missing);
        Assert.Null((await client.ListQueuesAsync(prefix: _name)).Items.Single().Region);
    }

    [Fact]
    public async Task List_OfAllRegions_PageByPage_HasEveryItemOnce()
    {
        using var http = new HttpClient { BaseAddress = regions.Address };
        var client = new QuorateClient(http);
        foreach (var (region, key) in from region in (string[])["eu", "us", "ap"] from key in (string[])["a", "b", "c", region] select (region, key))
        {
            await client.In(region).PutKeyAsync($"{_name}/{key}", JsonElement.Parse("1"));
        }

        var found = new List<(string, string?)>();
        for (string? cursor = null; found.Count == 0 || cursor is not null;)
        {
            var page = await client.In("all").ListKeysAsync(_name, limit: 2, cursor: cursor);
            found.AddRange(page.Items.Select(item => (item.Key[(_name.Length + 1)..], item.Region)));
            cursor = page.NextCursor;
        }

        Assert.Equal(
            [("a", "eu"), ("a", "us"), ("a", "ap"), ("ap", "ap"), ("b", "eu"), ("b", "us"), ("b", "ap"), ("c", "eu"), ("c", "us"), ("c", "ap"), ("eu", "eu"), ("us", "us")],
            found);
    }

    [Fact]
    public async Task Documents_OfAllRegions_SayWhereTheyAre()
    {
        using var http = new HttpClient { BaseAddress = regions.Address };
        var client = new QuorateClient(http);
        await client.CreateCollectionAsync(_name);
        await client.PutDocumentAsync(_name, "a", JsonElement.Parse("1"));
        await Eventually.HoldsAsync(async () => (await client.In("all").ListDocumentsAsync(_name)).Items.Count == 3);

        Assert.Equal([("a", "eu"), ("a", "us"), ("a", "ap")], (await client.In("all").ListDocumentsAsync(_name)).Items.Select(item => (item.Key, item.Region)));
        Assert.Equal(["eu", "us", "ap"], (await client.In("all").ListCollectionsAsync(_name)).Items.Select(item => item.Region));
    }

    [Fact]
    public async Task Terms_OfAllRegions_AreListedNewestFirst()
    {
        var terms = (await regions.Api.GetAsync(Routes.Leaders + "?region=all")).Ok()["items"].EnumerateArray().ToList();

        Assert.Equal(["ap", "eu", "us"], terms.Select(term => term.GetProperty("region").GetString()).Distinct().Order());
        Assert.Equal(terms.Select(term => term.GetProperty("term").GetInt64()).OrderDescending(), terms.Select(term => term.GetProperty("term").GetInt64()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task List_OfAllRegions_NamesTheOneWithoutAQuorum()
    {
        var node = (await regions.Api.GetAsync(Routes.Cluster + "?region=ap")).Ok()["nodes"].EnumerateArray().Single().GetProperty("id").GetString();
        (await regions.Api.PostAsync($"{Routes.FaultInjection}/nodes/{node}/stop?region=ap", "{}")).Ok();
        try
        {
            var answer = (await regions.Api.GetAsync(Routes.Locks + "?region=all")).Ok();

            Assert.Equal("ap", Assert.Single(answer["missing"].EnumerateArray()).GetProperty("region").GetString());
            Assert.Equal("eu", (await regions.Api.GetAsync(Routes.Cluster)).Ok()["nodes"][0].GetProperty("region").GetString());
        }
        finally
        {
            (await regions.Api.PostAsync($"{Routes.FaultInjection}/nodes/{node}/start?region=ap", "{}")).Ok();
            await Eventually.HoldsAsync(async () => (await regions.Api.GetAsync(Routes.Locks + "?region=ap")).Status == HttpStatusCode.OK);
        }
    }

    [Fact]
    public async Task WhatIsNoList_CannotBeAskedOfAllRegions()
    {
        (await regions.Api.GetAsync(Routes.Cluster + "?region=all")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "region");
        (await regions.Api.PutAsync(Routes.Key(_name) + "?region=all", """{"value":1}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "region");
    }
}
