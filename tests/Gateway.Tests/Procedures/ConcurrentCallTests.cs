using System.Net;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Node.Access;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Procedures;
using static Quorate.Gateway.Tests.Procedures.ProcedureApi;

namespace Quorate.Gateway.Tests.Procedures;

[Collection(GuardedFixture.Name)]
public sealed class ConcurrentCallTests(GuardedFixture gateways)
{
    private ApiClient First => gateways.Plain.Api;

    private ApiClient Second => gateways.Strict.Api;

    [Fact]
    public Task Increments_ThroughOneGateway_HappenExactlyOnce() => IncrementConcurrentlyAsync("one-gateway", [First], clients: 8, calls: 25);

    [Theory]
    [InlineData("keys", Increment)]
    [InlineData("counters", "return tx.add(args.key, 1)")]
    [InlineData("large", "const n = (tx.get(args.key)?.n ?? 0) + 1; tx.put(args.key, { n, pad: 'x'.repeat(5000) }); return n")]
    [InlineData("heavy", "for (let i = 0; i < 3000; i++) {} " + Increment)]
    public Task Increments_ThroughTwoGateways_HappenExactlyOnce(string name, string body) =>
        IncrementConcurrentlyAsync($"two-gateways-{name}", [First, Second], clients: 8, calls: name == "keys" ? 25 : 5, body);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Calls_AreNotStarved_ByAnotherGatewayOrByQuickerCalls()
    {
        (await First.StoreAsync("flood", Increment)).Ok();
        (await First.StoreAsync("flood-slowly", "tx.get(args.key); for (let i = 0; i < 20000; i++) {} " + Increment)).Ok();
        var args = new { key = "flood" };

        await DuringAsync(() => First.CallAsync("flood", args), async () =>
        {
            for (var i = 0; i < 5; i++)
            {
                (await Second.CallAsync("flood", args)).Ok();
                (await First.CallAsync("flood-slowly", args)).Ok();
            }
        });
    }

    [Fact]
    public async Task Conflict_OfAnOlderCall_MakesYoungerCallsYield()
    {
        using var pipeline = new CommitPipeline(gateways.Plain.Cluster);
        var run = new ProcedureTransaction(pipeline.Read, new("blind", 1, 1, "", [], null, default), Rights.All, maxBytes: 100);
        run.Put("claimed", "1"u8.ToArray(), null);
        var (older, younger) = (new Contender(0, 1, Since: 4, 0), new Contender(0, 1, Since: 6, 0));
        (Task? Older, Task? Younger) obstacles = default;

        // This handler runs right after the pipeline's, so the claim has had no time to expire.
        void Look(MirrorChange change) => obstacles = change.Events.OfType<ProcedureAttempted>().Any()
            ? (pipeline.FindObstacle(run, older), pipeline.FindObstacle(run, younger))
            : obstacles;
        gateways.Plain.Cluster.Changed += Look;
        var reads = new Transaction([new KvCondition("claimed", KvField.Revision, Relation.Equal, 1)], [], []);
        await gateways.Strict.Cluster.ExecuteAsync(new ProcedureCommit("gone", default, 1, reads, [], default, new(7, 7, Since: 5, 2500)), new(), default);
        await gateways.Plain.Cluster.ReadAsync(state => state.AppliedIndex, default);
        gateways.Plain.Cluster.Changed -= Look;

        Assert.Null(obstacles.Older);
        Assert.NotNull(obstacles.Younger);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ReadOnlyCalls_SeeOneState_WhileOthersWrite()
    {
        (await First.StoreAsync("pair", "const a = tx.get('pair/a'); for (let i = 0; i < 500; i++) {} if (a !== tx.get('pair/b')) throw 'torn';")).Ok();
        var next = 0;

        await DuringAsync(WritePairAsync, async () =>
        {
            for (var i = 0; i < 30; i++)
            {
                (await Second.CallAsync("pair")).Ok();
            }
        });

        Task<Answer> WritePairAsync()
        {
            var value = Interlocked.Increment(ref next);
            return First.PostAsync(Routes.Transactions, Json(new { then = new[] { "pair/a", "pair/b" }.Select(key => new { op = "put", key, value }) }));
        }
    }

    [Fact]
    public async Task Calls_SeeEarlierWritesAndVersions_OfTheOtherGateway()
    {
        for (var i = 0; i < 20; i++)
        {
            (await First.StoreAsync("fresh", $"return {i} + tx.get('fresh')")).Ok();
            (await First.PutAsync(Routes.Key("fresh"), $$"""{"value":{{i}}}""")).Ok();

            Assert.Equal(2 * i, (await Second.CallAsync("fresh")).Ok()["result"].GetInt32());
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ReadOnlyCall_WithoutAQuorum_Fails()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        (await cluster.Api.StoreAsync("read", "return tx.get('k')")).Ok();
        cluster.UseProductionTimeout();
        cluster.Followers.ToList().ForEach(node => node.Stop());

        (await cluster.Api.CallAsync("read")).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.NoQuorum);
    }

    [Fact]
    public async Task IdempotencyKey_ReturnsTheFirstResult_AtEveryGateway_WhateverTheProcedureWouldDoNow()
    {
        var key = (Headers.IdempotencyKey, "take-once");
        (await First.StoreAsync("once", "if (tx.add('once', 1) > 1) throw 'Sold out'; return args")).Ok();

        var answers = (await Task.WhenAll(Enumerable.Range(0, 6).Select(i => (i % 2 == 0 ? First : Second).CallAsync("once", 7, key)))).ToList();
        (await Second.CallAsync("once", 8, key)).Problem(HttpStatusCode.UnprocessableEntity, ErrorCodes.IdempotencyKeyReused, Headers.IdempotencyKey);
        (await First.DeleteAsync(Routes.Procedure("once"))).Ok();
        answers.Add(await Second.CallAsync("once", 7, key));

        Assert.Single(answers.Select(answer => answer.Ok().Text).Distinct());
        Assert.Equal(1, (await First.GetAsync(Routes.Counter("once")))["value"].GetInt32());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task IdempotencyKey_ReturnsTheFirstResult_AfterARestart_AlsoOfARead()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        (await cluster.Api.StoreAsync("add", "return tx.add('n', args)")).Ok();
        var (read, written) = (await CallAsync(0), await CallAsync(5));

        await cluster.RestartAsync();

        Assert.Equal((read, written), (await CallAsync(0), await CallAsync(5)));
        Assert.Equal("6", (await cluster.Api.CallAsync("add", 1)).Result());

        async Task<string> CallAsync(int delta) => (await cluster.Api.CallAsync("add", delta, (Headers.IdempotencyKey, $"add-{delta}"))).Ok().Text;
    }

    /// <summary>Keeps eight requests in flight until the test is done.</summary>
    private static async Task DuringAsync(Func<Task<Answer>> request, Func<Task> test)
    {
        using var done = new CancellationTokenSource();
        var load = Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            while (!done.IsCancellationRequested)
            {
                (await request()).Ok();
            }
        }));
        try
        {
            await test();
        }
        finally
        {
            await done.CancelAsync();
            await load;
        }
    }
}
