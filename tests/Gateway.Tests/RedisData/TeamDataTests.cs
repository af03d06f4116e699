using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Client;
using Quorate.Gateway.Backends.Streaming;

namespace Quorate.Gateway.Tests.RedisData;

/// <summary>Two teams use one Redis, each with a grant on its own prefix.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class TeamDataTests(GuardedFixture gateways) : RedisDataTestBase(gateways)
{
    private const string Actions = "keys,replay,publish,delete-key,ack-entries,failover,delete-jobs";

    [RedisFact]
    public async Task Team_ReadsAndChangesItsOwnObjects_AndNoOthers()
    {
        var redis = await AttachAllAsync();
        await redis.SayAsync(
            "XADD orders:dead * v 1", "XADD orders:new * v 2", "XADD billing:new * v 3", "XGROUP CREATE orders:new mail 0", "SET orders:k 1");
        var team = At(await TokenAsync("orders:", AccessLevels.Manage));

        Assert.Single((await team.InspectSystemAsync(Name, "messages", "orders:new")).Items);
        Assert.Single((await team.InspectSystemAsync(Name, "keys", "orders:k")).Items);
        Assert.Single((await team.GetSystemStreamAsync(Name, "orders:new")).Groups);
        Assert.Empty((await team.ListPendingEntriesAsync(Name, "orders:new", "mail")).Items);
        var keys = await team.ListSystemKeysAsync(Name);
        Assert.Equal((3, 3L, null), (keys.Keys.Count, keys.Scanned, keys.Total));
        await RefusedAsync(ErrorCodes.Forbidden, team.InspectSystemAsync(Name, "messages", "billing:new"));
        await RefusedAsync(ErrorCodes.Forbidden, team.InspectSystemAsync(Name, "slowlog", redis.Address));
        await RefusedAsync(ErrorCodes.Forbidden, team.GetSystemStreamAsync(Name, "billing:new"));
        await RefusedAsync(ErrorCodes.Forbidden, team.ListJobsAsync(Name, "bull:billing", JobStates.Ready));
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(team, SystemActions.Replay, "orders:dead", new(To: "billing:new")));
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(team, SystemActions.Replay, "billing:new", new(To: "orders:new")));
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(team, SystemActions.Failover, "orders:primary", new()));

        await ActAsync(team, SystemActions.Replay, "orders:dead", new(To: "orders:new"));
        Assert.Equal(2, (long)await redis.ExecuteAsync("XLEN", "orders:new"));
        Assert.Equal(1, (long)await redis.ExecuteAsync("XLEN", "billing:new"));
        await AuditedAsync("actions/replay/orders%3Adead", "messages/orders%3Anew");

        var reader = At(await TokenAsync("orders:", AccessLevels.Read));
        await reader.PreviewSystemActionAsync(Name, SystemActions.DeleteKey, "orders:k", new());
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(reader, SystemActions.DeleteKey, "orders:k", new()));
    }

    [RedisFact]
    public async Task Team_CountsAndDeletesOnlyItsOwnJobs_InASetThatAllQueuesShare()
    {
        const string Queue = "sidekiq:orders";
        var redis = await AttachAllAsync();
        foreach (var (index, queue) in ((string[])["orders", "orders", "billing", "billing", "billing"]).Index())
        {
            await redis.SayAsync($"SADD queues {queue}");
            await redis.ExecuteAsync("ZADD", "dead", index, $$"""{"class":"A","args":[],"jid":"j{{index}}","queue":"{{queue}}"}""");
        }

        await Attached.RowAsync<SystemQueue>(Queue, row => row.Jobs?.Failed == 2);
        var team = At(await TokenAsync(Queue, AccessLevels.Manage));

        Assert.Equal(2, (await team.ListJobsAsync(Name, Queue, JobStates.Failed)).Scanned);
        Assert.Equal(2, (await team.GetJobFailuresAsync(Name, Queue)).Total);
        await RefusedAsync(ErrorCodes.NotFound, team.GetJobAsync(Name, Queue, "j2"));
        await ActAsync(team, SystemActions.DeleteJobs, Queue, new() { Jobs = ["j0"] });
        await Attached.ActAsync(SystemActions.DeleteJobs, "sidekiq:billing", new() { All = true, State = JobStates.Failed });

        Assert.Equal(Queue, Assert.Single((await team.ListJobOperationsAsync(Name)).Items).Queue);
        await AuditedAsync("actions/delete-jobs/sidekiq%3Aorders", "jobs/sidekiq%3Aorders/j0");
        await AuditedAsync("actions/delete-jobs/sidekiq%3Abilling", "jobs/sidekiq%3Abilling?all=true&state=failed");
    }

    [RedisFact]
    public async Task Audit_NamesTheKeyAndTheGroup_ThatWereChanged()
    {
        var redis = await AttachAllAsync();
        var longKey = new string('k', 600);
        await redis.SayAsync($"SET {longKey} 1", "SET user:1:orders 1", "XADD s * v 1");

        await Attached.PreviewFailsAsync(ErrorCodes.InvalidArgument, SystemActions.DeleteKey, "user:1", new(Key: "user:1:orders"));
        await Attached.ActAsync(SystemActions.DeleteKey, "k", new(Key: longKey));
        await AuditedAsync("actions/delete-key/k", $"keys/{longKey}");

        await Client.ConsumeRecordsAsync(Name, "s", new("mail"));
        await AuditedAsync("records/s/consume", "streams/s/groups/mail");
        await Attached.ActAsync(SystemActions.AckEntries, "s", new(Count: 5) { Group = "mail" });
        await AuditedAsync("actions/ack-entries/s", "streams/s/groups/mail/pending?count=5");
    }

    [RedisFact]
    public async Task Receipt_BelongsToItsAccount_UnlessItWasIssuedWithoutAuthentication()
    {
        var redis = await AttachAllAsync();
        var ids = await ProduceAsync("orders:new", "a");
        var owner = At(await TokenAsync("orders:", AccessLevels.Write));
        var other = At(await TokenAsync("orders:", AccessLevels.Write));
        var receipt = (await owner.ConsumeRecordsAsync(Name, "orders:new", new("mail"))).Receipt!;

        await RefusedAsync(ErrorCodes.Forbidden, other.AckRecordsAsync(Name, "orders:new", receipt));
        await RefusedAsync(ErrorCodes.StaleReceipt, other.AckRecordsAsync(Name, "orders:new", receipt.Remove(16, 16)));
        await owner.AckRecordsAsync(Name, "orders:new", receipt);
        await Client.AckRecordsAsync(Name, "orders:new", (await owner.ConsumeRecordsAsync(Name, "orders:new", new("managed"))).Receipt!);

        const string Lease = "0123456789abcdef:9999999999999";
        await redis.SayAsync("XGROUP CREATE orders:new old 0", $"XREADGROUP GROUP old quorate:{Lease} STREAMS orders:new >");
        await other.AckRecordsAsync(Name, "orders:new", $"{Lease}~{ids[0]}~{ids[0]}~1~old");
        Assert.Empty((await Client.ListPendingEntriesAsync(Name, "orders:new", "old")).Items);
    }

    [RedisFact]
    public async Task Tails_OfOneAccount_LeaveRoomForOthers_OverRestAndTheHub()
    {
        await AttachAllAsync();
        var token = await TokenAsync("orders:", AccessLevels.Read);
        var hub = await HubAsync(token);
        for (var i = 0; i < SystemTopics.MaxTailedTopics; i++)
        {
            Assert.True(await Own(TailAsync(hub, $"orders:{i}").GetAsyncEnumerator()).MoveNextAsync());
        }

        var rejected = await Assert.ThrowsAsync<HubException>(async () => await TailAsync(hub, "orders:more").FirstAsync());
        Assert.Contains("share", rejected.Message);
        using var api = new ApiClient(Gateways.Plain.Address, token: token);
        var answer = await api.GetAsync(Routes.OfSystem(Name, "records", "orders:more", "tail"));
        Assert.Equal(System.Net.HttpStatusCode.TooManyRequests, answer.Status);
        Assert.Empty((await Client.TailRecordsAsync(Name, "billing:new", new(), Deadline).FirstAsync()).Records);
    }

    [RedisFact]
    public async Task Hub_HasTheSizeLimitsOfRest()
    {
        await AttachAllAsync();
        var hub = await HubAsync();
        var large = new { value = new string('x', 1 << 20) };
        var filter = new TailOptions(Text: new string('x', 513));

        await RefusedAsync(ErrorCodes.PayloadTooLarge, SetAsync("k", large.value));
        var tooLarge = await Assert.ThrowsAsync<HubException>(() => hub.InvokeAsync<SystemValueWritten>("SetValue", Name, "k", large));
        var tooLong = await Assert.ThrowsAsync<HubException>(
            async () => await hub.StreamAsync<TailMessage>("Tail", Name, "s", filter, Deadline).FirstAsync());

        Assert.Contains(ErrorCodes.PayloadTooLarge, tooLarge.Message);
        Assert.Contains("'text'", tooLong.Message);
        Assert.Null(await GetAsync("k"));
    }

    private IAsyncEnumerable<TailMessage> TailAsync(HubConnection hub, string stream) =>
        hub.StreamAsync<TailMessage>("Tail", Name, stream, new TailOptions(), Deadline);

    private async Task<RedisServer> AttachAllAsync()
    {
        var redis = Own(await RedisServer.StartAsync());
        await AttachAsync(redis.Address, $"{string.Join(',', All)},{Actions}");
        return redis;
    }

    private QuorateClient At(string token) => Gateways.At(Gateways.Plain, token);

    private async Task<string> TokenAsync(string prefix, string level)
    {
        var team = $"t{Guid.NewGuid():N}";
        var objects = $"{Name}/{prefix}";
        await Client.PutRoleAsync(
            team, [new(AccessAreas.Systems, level, objects), new(AccessAreas.Payloads, AccessLevels.Read, objects)]);
        return await Gateways.TokenAsync(team, team);
    }

    private async Task ActAsync(QuorateClient client, string action, string target, SystemActionRequest request)
    {
        var preview = await client.PreviewSystemActionAsync(Name, action, target, request);
        await client.ActOnSystemAsync(Name, action, target, request with { Preview = preview.Id }, "a test");
    }

    private async Task AuditedAsync(string resource, string part)
    {
        AuditEntry? found = null;
        await Eventually.HoldsAsync(async () =>
        {
            var page = await Client.ListAuditAsync(resource: $"systems/{Name}/{resource}");
            found = page.Items.FirstOrDefault(entry => entry is { Result: "done", OperationId: not "readPayloads" });
            return found is not null;
        });
        Assert.Equal([$"systems/{Name}/{part}"], found!.Parts!);
    }
}
