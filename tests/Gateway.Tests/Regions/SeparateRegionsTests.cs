using System.Net;
using System.Net.NetworkInformation;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Regions;

/// <summary>Regions that reach each other over HTTP/2 only, as in processes of their own.</summary>
[Trait("Category", "Slow")]
public sealed class SeparateRegionsTests
{
    private const string Collection = "orders";

    [Fact]
    public async Task Regions_WithASecretBetweenThem_ExchangeDocumentsBothWays()
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us, "a shared secret");
        using var ownHttp = new HttpClient { BaseAddress = first.Address };
        var own = new QuorateClient(ownHttp);
        await own.CreateCollectionAsync(Collection);
        await own.PutDocumentAsync(Collection, "a", JsonElement.Parse("1"));
        await using (var second = await StartAsync("us", us, "eu", eu, "a shared secret"))
        {
            using var otherHttp = new HttpClient { BaseAddress = second.Address };
            var other = new QuorateClient(otherHttp);
            await Eventually.HoldsAsync(async () => (await second.Api.GetAsync(Routes.Document(Collection, "a"))).Status == HttpStatusCode.OK);
            await other.PutDocumentAsync(Collection, "a", JsonElement.Parse("2"));
            await Eventually.HoldsAsync(async () => (await own.GetDocumentAsync(Collection, "a")).Region == "us");

            var regions = await other.GetRegionsAsync();
            Assert.Equal(("eu", true, false), (regions.Coordinator, regions.Regions.Single(region => region.Id == "us").Local, regions.Regions.Single(region => region.Id == "eu").Local));
            await Eventually.HoldsAsync(async () => (await other.GetRegionsAsync()).Regions.All(region => region.Phase == RegionPhases.Streaming));
            // The coordinator hears what the other does, and how far it is.
            await Eventually.HoldsAsync(async () => await ElsewhereAsync(own) is { Phase: RegionPhases.Streaming } seen
                && seen.Clock.GetValueOrDefault("us") == 1 && seen.Clock.GetValueOrDefault("eu") == 2);
        }

        await Eventually.HoldsAsync(async () => (await ElsewhereAsync(own)).Phase == RegionPhases.Disconnected);
        Assert.DoesNotContain(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners(), listener => listener.Port == us);
    }

    [Fact]
    public async Task Region_ThatIsDownWhenTheCoordinatorStarts_IsDisconnected()
    {
        await using var first = await StartAsync("eu", FreePort.Next(), "us", FreePort.Next(), "a shared secret");
        using var http = new HttpClient { BaseAddress = first.Address };
        var client = new QuorateClient(http);

        await Eventually.HoldsAsync(async () => (await ElsewhereAsync(client)).Phase == RegionPhases.Disconnected);

        var links = (await client.GetRegionsAsync()).Links;
        Assert.NotEmpty(links);
        Assert.All(links, link => Assert.Equal(RegionLinkStates.Down, link.State));
    }

    [Fact]
    public async Task Requests_ForTheOtherRegion_AreAnsweredByIt()
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us, "a shared secret");
        using var http = new HttpClient { BaseAddress = first.Address };
        var client = new QuorateClient(http);
        await client.PutKeyAsync("a", JsonElement.Parse("1"));
        await using (var second = await StartAsync("us", us, "eu", eu, "a shared secret"))
        {
            await client.In("us").PutKeyAsync("b", JsonElement.Parse($"\"{new string('x', 100_000)}\""));
            (await first.Api.GetAsync(Routes.Key("b"))).Problem(HttpStatusCode.NotFound, ErrorCodes.KeyNotFound);
            (await first.Api.GetAsync(Routes.Key("a") + "?region=us")).Problem(HttpStatusCode.NotFound, ErrorCodes.KeyNotFound);
            Assert.Equal([("a", "eu"), ("b", "us")], (await client.In("all").ListKeysAsync()).Items.Select(item => (item.Key, item.Region)));
            Assert.Equal("us", (await client.In("us").GetClusterAsync()).Nodes.Single().Region);

            var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => first.Address, Region = () => "us" });
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            await using var messages = feed.Subscribe([Topics.Kv], cancellation: patience.Token).GetAsyncEnumerator(patience.Token);
            Assert.True(await messages.MoveNextAsync());
            Assert.Equal("b", messages.Current.Payload.Deserialize<KvPayload>(ContractJson.Options)!.Items.Single().Key);

            // The link in a notification names no region. A region that responds slowly is left out of the list.
            await Incidents.IncidentTests.AddDeadLetterAsync(second, "mail");
            IReadOnlyList<IncidentView> incidents = [];
            await Eventually.HoldsAsync(async () => (incidents = (await client.ListIncidentsAsync(search: "mail")).Items).Count > 0);
            await Eventually.HoldsAsync(async () => (await first.Api.GetAsync(Routes.Incident(incidents[0].Id))).Status == HttpStatusCode.OK);
            await Eventually.HoldsAsync(
                async () => (await client.GetOpenIncidentsAsync()).Items.Any(row => row.Incident.Id == incidents[0].Id));
            var ofEurope = await client.In("eu").GetOpenIncidentsAsync();
            Assert.DoesNotContain(ofEurope.Items, row => row.Incident.Id == incidents[0].Id);
            Assert.Single((await client.In(incidents[0].Region).AddIncidentNoteAsync(incidents[0].Id, "Looking.")).Notes);
            Assert.Contains("Looking.", await client.In("us").GetIncidentReportAsync(incidents[0].Id), StringComparison.Ordinal);
        }

        var problem = (await first.Api.GetAsync(Routes.Locks + "?region=us")).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.RegionUnavailable);
        Assert.Contains("It last responded", problem["detail"].GetString(), StringComparison.Ordinal);
        var listed = await client.In("all").ListKeysAsync();
        Assert.Equal(("a", "us"), (listed.Items.Single().Key, listed.Missing!.Single().Region));
        await Eventually.HoldsAsync(async () => await client.GetOpenIncidentsAsync() is { Missing: [{ Region: "us" }] });
    }

    /// <summary>The other gateway believes this one: what it would have to look into itself must not get there.</summary>
    [Fact]
    public async Task Requests_ForTheOtherRegion_MayDoThereWhatTheCallerMayDoHere()
    {
        const string Both = """{"then":[{"op":"put","key":"a","value":1},{"op":"add","counter":"c","delta":1}]}""";
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us, "a shared secret", "--Auth:Mode=Tokens");
        await using var second = await StartAsync("us", us, "eu", eu, "a shared secret", "--Auth:Mode=Tokens", "--Approvals:Operations=forceReleaseLock");
        await Eventually.HoldsAsync(() => first.Service<OwnToken>().Value is not null && second.Service<OwnToken>().Value is not null);
        using var http = new HttpClient { BaseAddress = first.Address };
        var admin = new QuorateClient(http, first.Service<OwnToken>().Value);
        await admin.PutRoleAsync("orders", [new AccessGrant(AccessAreas.Keys, AccessLevels.Write, "orders/")]);

        Assert.Equal(HttpStatusCode.OK, await TransactAsync("developer"));
        Assert.Equal(HttpStatusCode.Forbidden, await TransactAsync("orders"));

        await admin.In("us").PutAccountAsync("here", ["viewer"]);
        Assert.Contains((await admin.ListAccountsAsync()).Items, account => account.Name == "here");

        await admin.In("us").PublishEventAsync("orders.new", JsonSerializer.SerializeToElement(1));
        await admin.In("us").PublishEventAsync("payroll.new", JsonSerializer.SerializeToElement(1));
        await admin.PutRoleAsync("listener", [new AccessGrant(AccessAreas.Events, AccessLevels.Read, "orders.")]);
        await admin.PutAccountAsync("listener", ["listener"]);
        var listener = new QuorateClient(http, (await admin.IssueTokenAsync("listener")).Token);
        Assert.Equal(["orders.new"], (await listener.In("us").ListEventsAsync()).Items.Select(item => item.Topic));
        Assert.Equal(["orders.new"], (await listener.In("all").ListEventsAsync()).Items.Select(item => item.Topic));

        // The region that would do it keeps the approval, and people here agree.
        await admin.PutAccountAsync("second", ["operator"]);
        var voter = new QuorateClient(http, (await admin.IssueTokenAsync("second")).Token).In("us");
        await voter.AcquireLockAsync("l", new AcquireLockRequest("worker", TtlMs: 300_000));
        await GuardedFixture.RefusedAsync(QuorateException.ApprovalNeeded, admin.In("us").ForceReleaseLockAsync("l"));
        await voter.ApproveAsync(Assert.Single((await voter.ListApprovalsAsync()).Items).Id);
        Assert.Single((await admin.In("us").ForceReleaseLockAsync("l")).Released);

        // Who proposes has no account there.
        var proposal = await voter.ProposeAsync(new("far", ["admin"], new(Then: [new Operation.Put("far", JsonSerializer.SerializeToElement(1))])));
        Assert.Equal(ProposalStatuses.Committed, (await admin.In("us").VoteAsync(proposal.Id, new(true))).Status);

        async Task<HttpStatusCode> TransactAsync(string role)
        {
            await admin.PutAccountAsync(role, [role]);
            using var request = new HttpRequestMessage(HttpMethod.Post, Routes.Transactions + "?region=us") { Content = new StringContent(Both, System.Text.Encoding.UTF8, "application/json") };
            request.Headers.Authorization = new("Bearer", (await admin.IssueTokenAsync(role)).Token);
            return (await http.SendAsync(request)).StatusCode;
        }
    }

    [Theory]
    [InlineData("eu")]
    [InlineData("us")]
    public async Task Blob_WrittenInTheCoordinatorsRegionOrTheOther_ComesOverTheLink(string writer)
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us, "a shared secret");
        await using var second = await StartAsync("us", us, "eu", eu, "a shared secret");
        using var ownHttp = new HttpClient { BaseAddress = writer == "eu" ? first.Address : second.Address };
        using var otherHttp = new HttpClient { BaseAddress = writer == "eu" ? second.Address : first.Address };
        var (own, other) = (new QuorateClient(ownHttp), new QuorateClient(otherHttp));
        var content = new byte[(3 << 20) + 7];
        Random.Shared.NextBytes(content);

        var written = await own.PutBlobAsync("a", new MemoryStream(content));

        await Eventually.HoldsAsync(async () => (await other.ListBlobsAsync("a")).Items.FirstOrDefault()?.Sha256 == written.Sha256);
        Assert.Equal(content, await otherHttp.GetByteArrayAsync(Routes.Blob("a")));
        Assert.Equal(4, (await other.GetBlobStatusAsync()).FetchedFromRegions);
    }

    [Fact]
    public async Task Regions_WithDifferentSecrets_ExchangeNothingAndSayWhy()
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us, "a shared secret");
        await using var second = await StartAsync("us", us, "eu", eu, "another secret");
        using var http = new HttpClient { BaseAddress = second.Address };

        RegionView? region = null;
        await Eventually.HoldsAsync(async () =>
            (region = (await new QuorateClient(http).GetRegionsAsync()).Regions.Single(item => item.Id == "us")).Failures > 0);

        Assert.Equal(RegionPhases.Disconnected, region!.Phase);
        Assert.Contains("secret", region.Error, StringComparison.OrdinalIgnoreCase);
    }

    private static async Task<RegionView> ElsewhereAsync(QuorateClient client) =>
        (await client.GetRegionsAsync()).Regions.Single(region => region.Id == "us");

    private static Task<ClusterFixture> StartAsync(string self, int listen, string other, int peer, string secret, params string[] more) => ClusterFixture.StartAsync(
    [
        "--Cluster:Embedded:Nodes=1",
        $"--Regions:Self={self}",
        $"--Regions:Listen=127.0.0.1:{listen}",
        $"--Regions:Peers={other}=http://127.0.0.1:{peer}",
        "--Regions:Coordinator=eu",
        $"--Regions:Secret={secret}",
        .. more,
    ]);
}
