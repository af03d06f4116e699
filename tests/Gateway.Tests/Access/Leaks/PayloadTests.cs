using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Client;
using Quorate.Gateway.Backends.Systems;
using static Quorate.Gateway.Tests.Access.Leaks.PlantedWorld;

namespace Quorate.Gateway.Tests.Access.Leaks;

/// <summary>Who has the grant on payloads, the writes that would reveal them, and the audit of reads.</summary>
[Collection(nameof(PlantedWorld))]
public sealed class PayloadTests(PlantedWorld world)
{
    private static readonly string Key = NameOf(Red, "string");
    private static readonly string Value = Routes.OfSystem(RedisSystem, "values", Key);
    private static readonly AccessGrant Manage = new(AccessAreas.Systems, AccessLevels.Manage);

    [PlantedFact]
    public async Task Grant_ComesFromItsOwnAreaOrEverything_NeverFromData()
    {
        (string Role, AccessGrant[] Grants, bool Reads)[] cases =
        [
            ("operator", [], true),
            ("developer", [], false),
            ("viewer", [new(AccessAreas.Data, AccessLevels.Manage)], false),
            ("viewer", [new(AccessAreas.Everything, AccessLevels.Read)], true),
            ("viewer", [new(AccessAreas.Payloads, AccessLevels.Read, RedisSystem)], true),
            ("viewer", [new(AccessAreas.Payloads, AccessLevels.Read, $"{RedisSystem}/{Red}.")], true),
            ("viewer", [new(AccessAreas.Payloads, AccessLevels.Read, $"{RedisSystem}/{Blue}.")], false),
            ("viewer", [new(AccessAreas.Payloads, AccessLevels.Read, KafkaSystem)], false),
            ("metrics", [new(AccessAreas.Payloads, AccessLevels.Read)], false),
        ];
        foreach (var (role, grants, reads) in cases)
        {
            using var api = await AsAsync(role, grants);
            Assert.Equal(reads ? HttpStatusCode.OK : HttpStatusCode.Forbidden, (await api.GetAsync(Value)).Status);
        }
    }

    [PlantedFact]
    public async Task OperatorsGrant_IsListed_AndNeededToCreateAnOperator()
    {
        string[] areas = [AccessAreas.Data, AccessAreas.Cluster, AccessAreas.Access];
        using var api = await AsAsync("viewer", [.. areas.Select(area => Manage with { Area = area })]);

        Assert.Contains(AccessAreas.Payloads, (await api.GetAsync(Routes.Roles))["items"].EnumerateArray()
            .Single(role => role.GetProperty("name").GetString() == "operator").GetRawText());
        AssertDenied(await api.PutAsync(Routes.Account("new"), """{"roles":["operator"]}"""));
    }

    [PlantedFact]
    public async Task PrefixGrant_DoesNotRevealTheSlowLog()
    {
        using var api = await AsAsync("viewer", new AccessGrant(AccessAreas.Payloads, AccessLevels.Read, $"{RedisSystem}/127."));

        var log = (await api.GetAsync(Routes.OfSystem(RedisSystem, "slowlog", world.Redis.Address))).Ok();

        Assert.Contains("SISMEMBER", log.Text);
        Assert.DoesNotContain(PayloadMark, log.Text);
    }

    [PlantedFact]
    public async Task Viewer_SeesCountsAndStates_AndNoDigestOfContent()
    {
        using var viewer = await AsAsync("viewer");
        var failures = Routes.OfSystem(RedisSystem, "job-failures", $"sidekiq:{NameOf(Red, "mail")}");
        var content = $"{Routes.OfSystem(RedisSystem)}/keys:content?key={Key}";
        var group = (await world.Gateway.Api.GetAsync(failures))["groups"][0].GetProperty("id").GetString()!;
        var version = (await world.Gateway.Api.GetAsync(content))["version"].GetString()!;

        var hidden = (await viewer.GetAsync(failures)).Ok();

        Assert.Equal(1, hidden["groups"][0].GetProperty("count").GetInt32());
        Assert.Equal(PayloadPolicies.Granted, hidden["payloadsHidden"].GetString());
        Assert.DoesNotContain(group, hidden.Text);
        Assert.DoesNotContain(version, (await viewer.GetAsync(content)).Ok().Text);
        AssertDenied(await viewer.GetAsync($"{Routes.OfSystem(RedisSystem, "jobs", $"sidekiq:{NameOf(Red, "mail")}")}?errorGroup={group}"));
    }

    /// <summary>Both systems have the same address, so only the secret can make their ids differ.</summary>
    [PlantedFact]
    [Trait("Category", "Slow")]
    public async Task None_WithoutAuthentication_HidesValuesAndSaltsPreviews()
    {
        var redis = $"redis://{world.Redis.Address}?allow=delete-key";
        await using var other = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1", $"--Systems:open={redis}&payloads=open",
            $"--Systems:hidden={redis}&payloads=none");
        await Eventually.HoldsAsync(() => other.Service<SystemSet>().Others.All(system => system.View.ReadAt is not null));

        Assert.NotEqual(await IdAsync("open"), await IdAsync("hidden"));
        Assert.Equal(await IdAsync("hidden"), await IdAsync("hidden"));
        Assert.DoesNotContain(PayloadMark, (await other.Api.GetAsync(Routes.OfSystem("hidden", "keys", Key))).Ok().Text);
        Assert.Contains(PayloadMark, (await other.Api.GetAsync(Routes.OfSystem("open", "keys", Key))).Ok().Text);

        async Task<string?> IdAsync(string system) =>
            (await other.Api.PostAsync(Routes.OfSystem(system, "previews", SystemActions.DeleteKey, Key), "{}")).Ok()["id"].GetString();
    }

    [PlantedFact]
    public async Task Writer_WithoutTheGrant_WritesButCannotConsumeOrCompare()
    {
        var token = await world.TokenAsync("developer");
        using var api = new ApiClient(world.Gateway.Address, token: token);
        await using var hub = await ConnectAsync(token);
        var key = Routes.OfSystem(RedisSystem, "values", "scratch");

        (await api.PostAsync($"{key}/cas", """{"expected":null,"value":"a"}""")).Ok();
        (await api.PutAsync(key, """{"value":"b"}""")).Ok();

        AssertDenied(await api.PostAsync($"{key}/cas", """{"expected":"b","value":"c"}"""));
        AssertDenied(await api.PostAsync(Routes.OfSystem(RedisSystem, "records", NameOf(Red, "stream"), "consume"), """{"group":"new"}"""));
        var swap = await Assert.ThrowsAsync<HubException>(() => hub.InvokeAsync("SwapValue", RedisSystem, "scratch", new { expected = "b", value = "c" }));
        Assert.Contains("payloads=granted", swap.Message);
        Assert.Equal("b", await world.Redis.SayAsync("GETDEL scratch"));
    }

    [PlantedFact]
    public async Task Action_ThatSelectsByContentOrCopiesItIntoView_IsDenied()
    {
        using var api = await AsAsync("viewer", Manage, new(AccessAreas.Payloads, AccessLevels.Read, $"{RedisSystem}/{Blue}."));
        (string Action, string Target, string Body)[] previews =
        [
            (SystemActions.RetryJobs, $"sidekiq:{NameOf(Red, "mail")}", """{"all":true,"state":"failed","text":"z"}"""),
            (SystemActions.RetryJobs, $"sidekiq:{NameOf(Red, "mail")}", """{"errorGroup":"0123456789abcdef"}"""),
            (SystemActions.EditKey, NameOf(Red, "set"), """{"element":"z","remove":true}"""),
            (SystemActions.DeleteKey, Key, """{"version":"0.0"}"""),
            (SystemActions.Replay, NameOf(Red, "stream"), $$"""{"to":"{{NameOf(Blue, "stream")}}"}"""),
        ];

        foreach (var (action, target, body) in previews)
        {
            AssertDenied(await api.PostAsync(Routes.OfSystem(RedisSystem, "previews", action, target), body));
        }
    }

    [PlantedFact]
    public async Task Approver_WithoutTheGrant_SeesTheRequestWithoutItsPayloads()
    {
        using var api = await AsAsync("viewer", Manage);

        var approvals = (await api.GetAsync(Routes.Approvals)).Ok();

        Assert.DoesNotContain(PayloadMark, approvals.Text);
        Assert.Equal("""{"key":"(hidden)","value":"(hidden)","preview":"1"}""", approvals["items"][0].GetProperty("body").GetString());
    }

    [PlantedFact]
    public async Task Reads_OverRestAndTheHub_AreAuditedOncePerObject_WithoutContent()
    {
        var token = await world.TokenAsync("operator");
        using var api = new ApiClient(world.Gateway.Address, token: token);
        using var http = new HttpClient { BaseAddress = world.Gateway.Address };
        await using var hub = await ConnectAsync(token);
        var channel = NameOf(Red, "channel");
        var account = (await api.GetAsync(Routes.Identity))["account"].GetString();

        (await api.GetAsync(Value)).Ok();
        (await api.GetAsync(Value)).Ok();
        await hub.InvokeAsync<JsonElement>("GetValue", RedisSystem, Key, null);
        await hub.InvokeAsync<JsonElement>("GetValue", RedisSystem, NameOf(Blue, "string"), null);
        (await api.GetAsync(Routes.OfSystem(RedisSystem, "keys"))).Ok();
        (await api.GetAsync(Routes.OfSystem(RedisSystem, "values", "absent"))).Ok(HttpStatusCode.NotFound);
        (await api.GetAsync($"{Routes.OfSystem(RedisSystem)}/keys:content?key={NameOf(Red, "hash")}")).Ok();
        var messages = new QuorateClient(http, token).SubscribeToChannelAsync(RedisSystem, channel).SelectMany(each => each.Messages);
        Assert.Contains(PayloadMark, (await messages.FirstAsync().AsTask().WaitAsync(Eventually.Deadline)).Value.ToString());

        var audit = $"{Routes.Audit}?account={account}";
        await Eventually.HoldsAsync(async () => (await world.Gateway.Api.GetAsync(audit)).Text.Contains(channel));
        var log = await world.Gateway.Api.GetAsync(audit);
        var records = log["items"].EnumerateArray().Select(record => $"{record.GetProperty("operationId")} {record.GetProperty("resource")}");
        string[] objects = [$"channels/{channel}/subscribe", $"keys/{NameOf(Red, "hash")}", $"values/{NameOf(Blue, "string")}", $"values/{Key}"];
        Assert.Equal(objects.Select(each => $"readPayloads systems/{RedisSystem}/{each}"), records.Order(StringComparer.Ordinal));
        Assert.DoesNotContain(PayloadMark, log.Text);
    }

    [PlantedFact]
    public async Task ConnectionString_WithAWrongOrLaxerPolicy_IsRejected()
    {
        foreach (var option in (string[])["", "payloads=open", "payloads=None", "payloads=", "payloads=none&payloads=open"])
        {
            var body = $$"""{"connectionString":"redis://{{world.Redis.Address}}?{{option}}"}""";
            var answer = await world.Gateway.Api.PutAsync(Routes.OfSystem("again"), body);
            Assert.Contains("payloads", answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "connectionString")["detail"].GetString());
        }
    }

    private static void AssertDenied(Answer answer) =>
        Assert.Equal(AccessAreas.Payloads, answer.Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden)["area"].GetString());

    private async Task<ApiClient> AsAsync(string role, params AccessGrant[] grants) =>
        new(world.Gateway.Address, token: await world.TokenAsync(role, grants));

    private async Task<HubConnection> ConnectAsync(string token)
    {
        var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(world.Gateway.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult<string?>(token))
            .Build();
        await hub.StartAsync();
        return hub;
    }
}
