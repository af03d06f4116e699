using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Client;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Tests.Systems;
using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Live;

[Collection(GuardedFixture.Name)]
public sealed class ViewTopicTests(GuardedFixture gateways) : IDisposable
{
    private readonly string _name = $"view{Guid.NewGuid():N}";
    private readonly CancellationTokenSource _limit = new(Eventually.Deadline);

    private QuorateClient Admin => gateways.Admin;

    public void Dispose() => _limit.Dispose();

    [Fact]
    public async Task Topic_AfterItsSnapshot_SendsOnlyChangedAndRemovedRows()
    {
        await AcquireAsync("a", "c");
        await using var hub = await ConnectAsync(gateways.Plain.Token);
        await using var messages = Subscribe(hub, $"systems:locks?search={_name}&limit=2");
        var snapshot = await NextAsync(messages, LiveKinds.Snapshot);
        Assert.Equal(("a,c", 2, false), (NamesOf(snapshot), snapshot.Total, snapshot.IsTruncated));

        await AcquireAsync("b");

        var delta = await NextAsync(messages, LiveKinds.Delta);
        Assert.Equal(("b", 3, true), (NamesOf(delta), delta.Total, delta.IsTruncated));
        Assert.Equal([1], delta.Positions);
        Assert.Equal([new RowIdentity($"{SystemView.Own}/{_name}/c", null)], delta.Removed);
    }

    [Fact]
    public async Task Topic_WithEqualPermissions_IsReadOnce_AndOnlyWhileItHasSubscribers()
    {
        await AcquireAsync("a", "b");
        var topics = gateways.Plain.Service<ViewTopics>();
        var topic = $"systems:locks?search={_name}";
        await Eventually.HoldsAsync(() => topics.Count == 0);
        await using (var hub = await ConnectAsync(gateways.Plain.Token))
        await using (var limited = await ConnectAsync(await TokenAsync(new(AccessAreas.Locks, AccessLevels.Read, $"{_name}/a"))))
        {
            await using var first = Subscribe(hub, topic);
            await using var part = Subscribe(limited, topic);
            Assert.Equal("a,b", NamesOf(await NextAsync(first, LiveKinds.Snapshot)));
            var visible = await NextAsync(part, LiveKinds.Snapshot);
            Assert.Equal(("a", 1), (NamesOf(visible), visible.Total));

            await using var resumed = Subscribe(hub, topic, first.Current.Version);
            await using var unknown = Subscribe(hub, topic, part.Current.Version);
            Assert.True(await unknown.MoveNextAsync());
            Assert.Equal(LiveKinds.Missed, unknown.Current.Kind);
            Assert.Equal("a,b", NamesOf(await NextAsync(unknown, LiveKinds.Snapshot)));
            await AcquireAsync("c");
            Assert.Equal("c", NamesOf(await NextAsync(resumed, LiveKinds.Delta)));
            Assert.Equal(2, topics.Count);

            await using var queues = Subscribe(limited, "systems:queues");
            await Assert.ThrowsAsync<HubException>(async () => await queues.MoveNextAsync());
        }

        await Eventually.HoldsAsync(() => topics.Count == 0);
    }

    [Fact]
    public async Task Account_WithItsShareOfSubscriptions_IsRefused_AndOthersAreNot()
    {
        var topics = gateways.Plain.Service<ViewTopics>();
        await Eventually.HoldsAsync(() => topics.Count == 0);
        var grants = Rights.All.View.Grants;
        var opened = Enumerable.Range(0, 256).Select(number => Open("greedy", number)).ToList();
        try
        {
            Assert.Throws<RefusedRequestException>(() => Open("greedy", 256));
            opened.Add(Open("other", 256));
            opened[0].Dispose();
            opened[0] = Open("other", 257);
        }
        finally
        {
            opened.ForEach(topic => topic.Dispose());
        }

        Assert.Equal(0, topics.Count);

        IDisposable Open(string account, int number)
        {
            var parameter = $"locks?search={_name}{number}";
            return (IDisposable)topics.Open(Topics.SystemRows + parameter, parameter, new Rights(account, [], grants));
        }
    }

    [Theory]
    [InlineData("queues", "at=2026-05-01T12:30:00Z", "at")]
    [InlineData("queues", "cursor=a", "cursor")]
    [InlineData("queues", "serach=a", "serach")]
    [InlineData("queues", "limit=1001", "limit")]
    [InlineData("queues", "limit=", "limit")]
    [InlineData("queues", "sort=waiters", "sort")]
    [InlineData("queues", "dormant=yes", "dormant")]
    [InlineData("queues", "system=a&system=b", "system")]
    [InlineData("locks", "hasJobs=true", "hasJobs")]
    public async Task Query_ThatIsInvalid_IsRefusedByName(string facet, string query, string field)
    {
        Assert.Contains($"'{field}'", await RefusalAsync($"systems:{facet}?{query}"));
        (await gateways.Plain.Api.GetAsync($"{Routes.WatchSystemRows(facet)}?{query}"))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
    }

    [Fact]
    public async Task Query_ThatNamesNothing_IsRefused()
    {
        Assert.Contains("'region'", await RefusalAsync("systems:lag?region=none"));
        Assert.Contains("no system 'none'", await RefusalAsync("systems:lag?system=none"));
        await GuardedFixture.RefusedAsync(
            ErrorCodes.SystemNotFound, Admin.WatchViewAsync<SystemLag>(new() { System = "none" }).FirstAsync().AsTask());
    }

    [Fact]
    public async Task SavedView_ThatIsDeleted_EndsItsSubscriptionsWithAnError()
    {
        await AcquireAsync("a", "b");
        (await gateways.Plain.Api.PutAsync(Routes.SavedView(_name), $$"""{"prefixes":["{{_name}}/a"]}""")).Ok();
        await using var hub = await ConnectAsync(gateways.Plain.Token);
        await using var messages = Subscribe(hub, $"systems:locks?view={_name}");
        await using var watch = Admin.WatchViewAsync<SystemLock>(new() { View = _name }, _limit.Token).GetAsyncEnumerator();
        Assert.Equal("a", NamesOf(await NextAsync(messages, LiveKinds.Snapshot)));
        Assert.True(await watch.MoveNextAsync());

        await Admin.DeleteSavedViewAsync(_name);

        var error = await Assert.ThrowsAsync<HubException>(async () => await messages.MoveNextAsync());
        Assert.Contains($"no saved view '{_name}'", error.Message);
        await GuardedFixture.RefusedAsync(ErrorCodes.ViewNotFound, watch.MoveNextAsync().AsTask());
    }

    [Fact]
    public async Task Clients_OverBothTransports_StayCurrentThroughAnOutage()
    {
        using var relay = new Relay(gateways.Plain.Address);
        using var http = new HttpClient { BaseAddress = relay.Address };
        var client = new QuorateClient(http, gateways.Plain.Token);
        var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => relay.Address, AccessToken = () => gateways.Plain.Token });
        var filter = new ViewFilter { System = SystemView.Own, Search = _name, Sort = "-fencingToken", Limit = 2 };
        await using var overHub = new ViewSubscriber<SystemLock>(stop => feed.SubscribeToView<SystemLock>(filter, stop));
        await using var overEvents = new ViewSubscriber<SystemLock>(stop => client.WatchViewAsync<SystemLock>(filter, stop));
        await AcquireAsync("a", "b");
        await MatchAsync("b", isTruncated: false);

        relay.Cut();
        await AcquireAsync("c");
        relay.Heal();

        await MatchAsync("c", isTruncated: true);
        await AcquireAsync("d");
        await MatchAsync("d", isTruncated: true);

        async Task MatchAsync(string newest, bool isTruncated)
        {
            foreach (var subscriber in (ViewSubscriber<SystemLock>[])[overHub, overEvents])
            {
                var view = await subscriber.MatchAsync(
                    () => Admin.ListSystemRowsAsync<SystemLock>(filter.System, filter.Limit, search: filter.Search, sort: filter.Sort),
                    rows => rows.Count == 2 && rows[0].Name == $"{_name}/{newest}");
                Assert.Equal(isTruncated, view.IsTruncated);
            }
        }
    }

    [Fact]
    public async Task Clients_WithoutAFilter_FollowEachView()
    {
        await Task.WhenAll(
            FirstAsync<SystemMember>(), FirstAsync<SystemLeader>(), FirstAsync<SystemLock>(),
            FirstAsync<SystemQueue>(), FirstAsync<SystemLag>(), FirstAsync<SystemConflict>());
        Assert.Empty((await Admin.WatchViewAsync<SystemQueue>(new() { Id = _name, HasJobs = true, Dormant = false }).FirstAsync()).Rows);
        Assert.NotEmpty((await Admin.WatchViewAsync<SystemLeader>(new() { Region = "all", CollapseTopics = true }).FirstAsync()).Rows);

        async Task FirstAsync<TRow>()
            where TRow : SystemRow
        {
            var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => gateways.Plain.Address, AccessToken = () => gateways.Plain.Token });
            LiveView<TRow>[] views =
                [await feed.SubscribeToView<TRow>().FirstAsync(_limit.Token), await Admin.WatchViewAsync<TRow>().FirstAsync(_limit.Token)];
            Assert.All(views, view => Assert.Equal(Math.Min(view.Total, 1000), view.Rows.Count));
        }
    }

    [RedisFact]
    public async Task LockHolders_AreRevealedOnlyWithTheGrant_AndAuditedForEachSubscriber()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET lock:a holder-1 PX 600000");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?payloads={PayloadPolicies.Granted}");
        await system.RowAsync<SystemLock>("lock:a", _ => true);
        var topic = $"systems:locks?system={system.Name}";
        await using var viewer = await ConnectAsync(await gateways.TokenAsync($"{_name}-viewer", "viewer"));
        await using var first = await ConnectAsync(await gateways.TokenAsync($"{_name}-first", "operator"));
        await using var second = await ConnectAsync(await gateways.TokenAsync($"{_name}-second", "operator"));

        await using var hidden = Subscribe(viewer, topic);
        await using var revealed = Subscribe(first, topic);
        await using var shared = Subscribe(second, topic);

        Assert.DoesNotContain("holder-1", Assert.Single((await NextAsync(hidden, LiveKinds.Snapshot)).Items).Holders);
        Assert.Equal(["holder-1"], Assert.Single((await NextAsync(revealed, LiveKinds.Snapshot)).Items).Holders);
        Assert.Equal(["holder-1"], Assert.Single((await NextAsync(shared, LiveKinds.Snapshot)).Items).Holders);
        await Eventually.HoldsAsync(async () => await IsAuditedAsync("first") && await IsAuditedAsync("second"));
        Assert.False(await IsAuditedAsync("viewer"));

        async Task<bool> IsAuditedAsync(string account) =>
            (await gateways.Plain.Api.GetAsync($"{Routes.Audit}?account={_name}-{account}")).Ok().Text.Contains($"systems/{system.Name}/locks");
    }

    [Theory]
    [InlineData("")]
    [InlineData("_")]
    public async Task Elections_Total_CountsOnlyWhatTheCallerMayRead(string prefix)
    {
        await Admin.CampaignAsync($"_system/{_name}", new("a", TtlMs: 60_000));
        await Admin.CampaignAsync($"_{_name}", new("a", TtlMs: 60_000));
        await using var hub = await ConnectAsync(await TokenAsync(new(AccessAreas.Elections, AccessLevels.Read, prefix)));

        await using var messages = Subscribe(hub, Topics.Elections);

        Assert.True(await messages.MoveNextAsync());
        var payload = messages.Current.Payload.Deserialize<ElectionsPayload>(ContractJson.Options)!;
        Assert.Contains(payload.Items, election => election.Name == $"_{_name}");
        Assert.Equal(payload.Items.Count, payload.Total);
    }

    private static async Task<RowsPayload<SystemLock>> NextAsync(IAsyncEnumerator<LiveMessage> messages, string kind)
    {
        Assert.True(await messages.MoveNextAsync());
        Assert.Equal(kind, messages.Current.Kind);
        return messages.Current.Payload.Deserialize<RowsPayload<SystemLock>>(ContractJson.Options)!;
    }

    private static string NamesOf(RowsPayload<SystemLock> payload) => string.Join(',', payload.Items.Select(row => row.Name.Split('/')[1]));

    private async Task AcquireAsync(params string[] names)
    {
        foreach (var name in names)
        {
            await Admin.AcquireLockAsync($"{_name}/{name}", new AcquireLockRequest("worker", TtlMs: 120_000));
        }

        await Eventually.HoldsAsync(
            async () => (await Admin.ListSystemRowsAsync<SystemLock>(search: $"{_name}/{names[^1]}")).Total == 1);
    }

    private async Task<string> TokenAsync(AccessGrant grant)
    {
        await Admin.PutRoleAsync(_name, [grant]);
        return await gateways.TokenAsync(_name, _name);
    }

    private async Task<HubConnection> ConnectAsync(string? token)
    {
        var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(gateways.Plain.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult(token))
            .Build();
        await hub.StartAsync();
        return hub;
    }

    private IAsyncEnumerator<LiveMessage> Subscribe(HubConnection hub, string topic, long? version = null)
    {
        var resumeFrom = version is { } seen ? new Dictionary<string, long> { [topic] = seen } : null;
        return hub.StreamAsync<LiveMessage>("Subscribe", new[] { topic }, resumeFrom).GetAsyncEnumerator(_limit.Token);
    }

    private async Task<string> RefusalAsync(string topic)
    {
        await using var hub = await ConnectAsync(gateways.Plain.Token);
        await using var messages = Subscribe(hub, topic);
        return (await Assert.ThrowsAsync<HubException>(async () => await messages.MoveNextAsync())).Message;
    }
}
