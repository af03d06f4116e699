using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Client;
using Quorate.Gateway.Tests.CliCommands;

namespace Quorate.Gateway.Tests.RedisData;

[Collection(GuardedFixture.Servers)]
public sealed class RedisValueTests(GuardedFixture gateways) : RedisDataTestBase(gateways)
{
    [RedisFact]
    public async Task Values_ArePlainKeysOfTheConfiguredDatabase()
    {
        var redis = await StartAsync(path: "/2");
        await redis.SayAsync("SET a/b zero", "-n 2 RPUSH list 1", """-n 2 SET doc {"b":2,"a":1.0}""");

        (await Api.GetAsync(Routes.OfSystem(Name, "values", "a/b"))).Problem(HttpStatusCode.NotFound, ErrorCodes.KeyNotFound);
        (await Api.PutAsync(Routes.OfSystem(Name, "values", "a/b"), """{"value":"Tromsø","ttlMs":600000}""")).Ok();
        Assert.InRange((await Api.GetAsync(Routes.OfSystem(Name, "values", "a/b"))).Ok()["ttlMs"].GetInt64(), 1, 600_000);
        Assert.Equal(("zero", "7"), (await redis.SayAsync("GET a/b"), await redis.SayAsync("-n 2 STRLEN a/b")));
        await Client.SetSystemValueAsync(Name, "a/b", new(Json("AP8="), RecordEncodings.Base64));
        Assert.True(await Client.GetSystemValueAsync(Name, "a/b") is { Encoding: RecordEncodings.Base64, TtlMs: null } found && $"{found.Value}" == "AP8=");
        await SetAsync("empty", "");
        Assert.Equal("", await GetAsync("empty"));
        await RefusedAsync(ErrorCodes.ValueMismatch, Client.SwapSystemValueAsync(Name, "empty", new(Json(null), Json("x"))));
        await RefusedAsync(ErrorCodes.ValueMismatch, Client.SwapSystemValueAsync(Name, "absent", new(Json(""), Json("x"))));
        await Client.SwapSystemValueAsync(Name, "doc", new(Json(new { a = 1, b = 2 }), Json("swapped")));
        Assert.Equal("swapped", await redis.SayAsync("-n 2 GET doc"));
        Assert.Equal((true, false), ((await Client.DeleteSystemValueAsync(Name, "doc")).Existed, (await Client.DeleteSystemValueAsync(Name, "doc")).Existed));

        await RefusedAsync(ErrorCodes.ActionRefused, GetAsync("list"));
        await RefusedAsync(ErrorCodes.ActionRefused, SetAsync("list", "x"));
        await RefusedAsync(ErrorCodes.ActionRefused, Client.DeleteSystemValueAsync(Name, "list"));
        await RefusedAsync(ErrorCodes.ActionRefused, SetAsync("quorate:fencing-token", "0"));
        await redis.SayAsync("-n 2 SETRANGE huge 2000000 x");
        await RefusedAsync(ErrorCodes.PayloadTooLarge, GetAsync("huge"));

        await redis.SayAsync("ACL SETUSER quorate -select", "CLIENT KILL USER quorate");
        await RefusedAsync(ErrorCodes.SystemUnavailable, SetAsync("a/b", "lost"));
        await RefusedAsync(ErrorCodes.SystemUnavailable, SetAsync("a/b", "lost"));
        Assert.Equal("zero", await redis.SayAsync("GET a/b"));
    }

    [RedisFact]
    public async Task Value_WrittenBack_KeepsItsBytesAndItsExpiry()
    {
        await StartAsync();
        var route = Routes.OfSystem(Name, "values", "k");
        (await Api.PutAsync(route, """{"value":"AP8=","encoding":"base64","ttlMs":600000}""")).Ok();

        (await Api.PutAsync(route, (await Api.GetAsync(route)).Ok().Text)).Ok();

        var read = (await Api.GetAsync(route)).Ok();
        Assert.Equal(("AP8=", "base64"), (read["value"].GetString(), read["encoding"].GetString()));
        Assert.InRange(read["ttlMs"].GetInt64(), 1, 600_000);
    }

    [RedisFact]
    public async Task Writes_ToTheKeysOfAJobLibrary_AreRefused_BeforeAPollHasSeenThem()
    {
        var redis = await StartAsync();
        await redis.SayAsync("HSET bull:mail:meta version bullmq:5.0.0", "SET bull:mail:id 7", "XADD bull:mail:events * event added");

        await RefusedAsync(ErrorCodes.ActionRefused, SetAsync("bull:mail:id", "0"));
        await RefusedAsync(ErrorCodes.ActionRefused, Client.DeleteSystemValueAsync(Name, "bull:mail:id"));
        await RefusedAsync(ErrorCodes.ActionRefused, Client.SwapSystemValueAsync(Name, "bull:mail:id", new(Json("7"), Json("0"))));
        await RefusedAsync(ErrorCodes.ActionRefused, Client.AcquireSystemLockAsync(Name, "bull:mail:8:lock", new("a")));
        await RefusedAsync(ErrorCodes.ActionRefused, ProduceAsync("bull:mail:events", "v"));
        await RefusedAsync(ErrorCodes.ActionRefused, Client.ConsumeRecordsAsync(Name, "bull:mail:events", new("g")));

        Assert.Equal(("7", "3"), (await GetAsync("bull:mail:id"), await redis.SayAsync("DBSIZE")));
    }

    [RedisFact]
    public async Task InvalidInput_NamesItsField_AndWritesNothing()
    {
        var redis = await StartAsync();
        foreach (var (route, body, field) in ((string, string, string)[])
        [
            ("values/k/cas", """{"value":"v"}""", "expected"), ("values/k/cas", """{"expected":null,"value":null}""", "value"),
            ("values/k/cas", """{"expected":null,"value":"v","ttlMs":0}""", "ttlMs"), ("channels/c", """{"value":"!","encoding":"base64"}""", "value"),
            ("locks/k/acquire", "{}", "owner"), ("locks/k/acquire", """{"owner":"a","ttlMs":86400001}""", "ttlMs"),
            ("locks/k/acquire", """{"owner":"a","waitMs":500}""", "waitMs"), ("locks/k/acquire", """{"owner":"a","mode":"shared"}""", "mode"),
            ("locks/k/acquire", """{"owner":"a","permits":3}""", "permits"),
            ("values/k/cas", """{"expected":null,"value":"v","ttlMs":5,"keepTtl":true}""", "keepTtl"),
            ("locks/k/release", """{"owner":"a"}""", "fencingToken"), ("records/s/ack", """{"receipt":"5f1c~0:7~0:9~billing"}""", "receipt"),
            ("records/s", """{"records":[{"value":"v"},{"value":"v","headers":{"value":"w"}}]}""", "records[1].headers"),
            ("records/s", """{"records":[{"value":"v","partition":1}]}""", "records[0].partition"),
        ])
        {
            (await Api.PostAsync($"{Routes.OfSystem(Name)}/{route}", body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        }

        (await Api.PutAsync(Routes.OfSystem(Name, "values", "k"), """{"value":"v"}""", ("If-None-Match", "*")))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "If-None-Match");
        (await Api.PutAsync(Routes.OfSystem(Name, "values", "k"), """{"value":"v","expected":""}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "expected");
        (await Api.DeleteAsync($"{Routes.OfSystem(Name, "values", "k")}?expected=old"))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "expected");
        Assert.Equal("0", await redis.SayAsync("DBSIZE"));
    }

    [RedisFact]
    public async Task CompareAndSwap_OnTwoGateways_LosesNoIncrement_AndARetryWritesOnce()
    {
        await StartAsync();
        QuorateClient[] clients = [Client, await SecondGatewayAsync()];
        await Client.SwapSystemValueAsync(Name, "n", new(Json(null), Json(0)), $"{Name}-create");

        await Task.WhenAll(Enumerable.Range(0, 12).Select(async i =>
        {
            for (var isDone = false; !isDone;)
            {
                var seen = (await clients[i % 2].GetSystemValueAsync(Name, "n"))!.Value;
                var error = await Record.ExceptionAsync(() => clients[i % 2].SwapSystemValueAsync(Name, "n", new(seen, Json(int.Parse($"{seen}") + 1))));
                Assert.True((isDone = error is null) || error is QuorateException { Code: ErrorCodes.ValueMismatch }, error?.Message);
            }
        }));

        await clients[1].SwapSystemValueAsync(Name, "n", new(Json(null), Json(0)), $"{Name}-create");
        Assert.Equal("12", await GetAsync("n"));
    }

    [RedisFact]
    public async Task Lock_HasOneHolder_GrowingTokens_AndExcludesOtherClients()
    {
        var redis = await StartAsync();
        await redis.SayAsync("SET foreign someone NX");
        await RefusedAsync(ErrorCodes.LockHeld, Client.AcquireSystemLockAsync(Name, "foreign", new("a")));
        var first = await Client.AcquireSystemLockAsync(Name, "lock:a", new("a", 600_000));
        (await Api.PostAsync(Routes.OfSystem(Name, "locks", "lock:a", "acquire"), """{"owner":"b"}""")).Problem(HttpStatusCode.Conflict, ErrorCodes.LockHeld);
        await RefusedAsync(ErrorCodes.StaleToken, Client.ReleaseSystemLockAsync(Name, "lock:a", new("b", first.FencingToken)));

        await Client.RenewSystemLockAsync(Name, "lock:a", new("a", first.FencingToken, 1));
        await Eventually.HoldsAsync(async () => await redis.SayAsync("EXISTS lock:a") == "0");
        var second = await Client.AcquireSystemLockAsync(Name, "lock:a", new("a", 600_000));

        Assert.True(second.FencingToken > first.FencingToken);
        (await Api.PostAsync(Routes.OfSystem(Name, "locks", "lock:a", "renew"), $$"""{"owner":"a","fencingToken":{{first.FencingToken}}}"""))
            .Problem(HttpStatusCode.Conflict, ErrorCodes.StaleToken);
        await RefusedAsync(ErrorCodes.StaleToken, Client.ReleaseSystemLockAsync(Name, "lock:a", new("a", first.FencingToken)));
        await Client.ReleaseSystemLockAsync(Name, "lock:a", new("a", second.FencingToken));
        Assert.Equal("0", await redis.SayAsync("EXISTS lock:a"));
    }

    [RedisFact]
    public async Task Hub_OffersEveryOperation_WithinTheCallersPrefix_AndIsAudited()
    {
        await StartAsync();
        var write = new AccessGrant(AccessAreas.Systems, AccessLevels.Write, $"{Name}/app:");
        await Client.PutRoleAsync(Name, [write, new(AccessAreas.Payloads, AccessLevels.Read, write.Prefix)]);
        var token = await Gateways.TokenAsync(Name, Name);
        var (hub, large) = (await HubAsync(token), new string('x', 200_000));

        await hub.InvokeAsync("SetValue", Name, "app:k", new { value = large });
        Assert.Equal(large, (await hub.InvokeAsync<SystemValue>("GetValue", Name, "app:k")).Value.GetString());
        await hub.InvokeAsync("SwapValue", Name, "app:k", new { expected = large, value = "b" });
        await FailsAsync(ErrorCodes.ValueMismatch, hub.InvokeAsync("SwapValue", Name, "app:k", new { expected = "a", value = "c" }));
        await FailsAsync("'ttl'", hub.InvokeAsync("SetValue", Name, "app:k", new { value = "c", ttl = 5 }));
        await hub.InvokeAsync("SetValue", Name, "app:k", await hub.InvokeAsync<JsonElement>("GetValue", Name, "app:k"));
        Assert.True((await hub.InvokeAsync<DeletedResponse>("DeleteValue", Name, "app:k")).Existed);
        Assert.Null(await hub.InvokeAsync<SystemValue?>("GetValue", Name, "app:k"));
        var grant = await hub.InvokeAsync<SystemLockGrant>("AcquireLock", Name, "app:l", new { owner = "a", ttlMs = 600_000 });
        await hub.InvokeAsync("RenewLock", Name, "app:l", grant);
        await hub.InvokeAsync("ReleaseLock", Name, "app:l", grant);
        var events = Own(hub.StreamAsync<SystemChannelEvent>("SubscribeToChannel", Name, "app:c", Deadline).GetAsyncEnumerator());
        await events.MoveNextAsync();
        await hub.InvokeAsync("PublishToChannel", Name, "app:c", new { value = new { id = 7 } });
        Assert.Equal(JsonValueKind.Object, (await NextAsync(events, each => each.Messages.Count > 0)).Messages[0].Value.ValueKind);

        await FailsAsync(ErrorCodes.Forbidden, hub.InvokeAsync("SetValue", Name, "other", new { value = "v" }));
        await FailsAsync(ErrorCodes.Forbidden, hub.InvokeAsync("GetValue", Name, "other"));
        await Assert.ThrowsAsync<HubException>(async () => await hub.StreamAsync<SystemChannelEvent>("SubscribeToChannel", Name, "other").FirstAsync());
        await RefusedAsync(ErrorCodes.Forbidden, Gateways.At(Gateways.Plain, token).DeleteSystemValueAsync(Name, "other"));
        await Eventually.HoldsAsync(async () => (await Client.ListAuditAsync(Name, "releaseSystemLock")).Items is [{ Result: "done" } entry]
            && entry.Resource == $"systems/{Name}/locks/app%3Al/release");

        static async Task FailsAsync(string phrase, Task call) => Assert.Contains(phrase, (await Assert.ThrowsAsync<HubException>(() => call)).Message);
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task CommandLine_ChangingAValue_KeepsItsExpiry()
    {
        var redis = await StartAsync();
        await redis.SayAsync("SET kept a EX 600", "SET dropped a EX 600");
        using var shell = new Shell(Gateways.Plain);

        (await shell.RunAsync($"""
            quorate system set {Name} kept b
            quorate system cas {Name} kept c --expected b
            quorate system set {Name} dropped b --no-ttl
            quorate system set {Name} new a
            """)).Succeeded();

        Assert.True(await Client.GetSystemValueAsync(Name, "kept") is { TtlMs: > 0 and <= 600_000 } kept && kept.Value.GetString() == "c");
        Assert.Equal(("-1", "-1"), (await redis.SayAsync("PTTL dropped"), await redis.SayAsync("PTTL new")));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task CommandLine_RunsEveryOperation()
    {
        await StartAsync();
        using var shell = new Shell(Gateways.Plain);

        var outcome = await shell.RunAsync($$"""
            printf '{ "a": 1 }' | quorate system set {{Name}} k --ttl 10m
            quorate system get {{Name}} k
            quorate system cas {{Name}} k new --if-absent || echo $?
            quorate system delete {{Name}} k
            token=$(quorate system acquire {{Name}} l --owner a --ttl 10m)
            quorate system release {{Name}} l --owner a --fencing-token "$token"
            quorate system subscribe {{Name}} c --count 1 >received &
            until [ "$(quorate system publish {{Name}} c hello)" = 1 ]; do kill -0 $!; done
            wait
            cat received
            """);

        Assert.Equal("OK\n{ \"a\": 1 }\n65\n1\nOK\nhello\n", outcome.Succeeded());
    }
}
