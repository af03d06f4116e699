using System.Net;
using Quorate.Client;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Primitives.Limits;

namespace Quorate.Gateway.Tests.Limits;

[Collection(ClusterCollection.Name)]
public sealed class LimitTests(ClusterFixture cluster)
{
    private const long Minute = 60_000;

    private readonly string _name = $"limit-{Guid.NewGuid():N}/a b";
    private readonly QuorateClient _client = new(new HttpClient { BaseAddress = cluster.Address });

    [Fact]
    public async Task Limit_IsCreatedChangedShownAndDeleted()
    {
        Assert.Equal(new PutLimitResponse(_name, 10, Minute, Created: true),
            (await PutAsync(10, Minute)) with { Revision = null });
        Assert.Equal(new PutLimitResponse(_name, 20, Minute, Created: false),
            (await PutAsync(20, Minute)) with { Revision = null });
        await _client.AcquirePermitsAsync(_name, new(Permits: 3));
        await _client.AcquirePermitsAsync(_name, new(Permits: 2, Key: "ada"));

        var view = await _client.GetLimitAsync(_name);
        Assert.Equal((_name, 20, Minute, 5L, 1), (view.Name, view.Permits, view.WindowMs, view.Used + view.Held, view.Keys));
        Assert.Contains((await _client.ListLimitsAsync(_name)).Items, item => item.Name == _name);

        await _client.DeleteLimitAsync(_name);
        (await cluster.Api.GetAsync(Routes.Limit(_name))).Problem(HttpStatusCode.NotFound, ErrorCodes.LimitNotFound);
        (await cluster.Api.DeleteAsync(Routes.Limit(_name))).Problem(HttpStatusCode.NotFound, ErrorCodes.LimitNotFound);
    }

    [Fact]
    public async Task Acquire_MoreThanTheLimit_IsRefusedWithWhenToTryAgain()
    {
        await PutAsync(5, 60 * Minute);
        var remaining = new List<long>();
        for (var i = 0; i < 5; i++)
        {
            remaining.Add((await _client.AcquirePermitsAsync(_name)).Remaining);
        }

        var refused = (await AcquireAsync("{}")).Problem(HttpStatusCode.TooManyRequests, ErrorCodes.RateLimited);

        Assert.Equal([4, 3, 2, 1, 0], remaining);
        Assert.InRange(refused["retryAfterMs"].GetInt64(), 30 * Minute, 75 * Minute);
        Assert.InRange(refused.Headers.RetryAfter!.Delta!.Value.TotalMinutes, 30, 75);
        Assert.Equal(5, (await _client.AcquirePermitsAsync(_name, new(Permits: 5, Key: "ada"))).Granted);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Acquire_ThatWaits_IsAnsweredInOrderWhenTheWindowHasPassed()
    {
        await Eventually.SetUpWithinLeaseAsync(1000, async windowMs =>
        {
            var name = $"{_name}/{windowMs}";
            await _client.PutLimitAsync(name, new(2, windowMs));

            // After a slow commit, the block of permits has expired, and only a caller that waits gets the next one.
            await _client.AcquirePermitsAsync(name, new(Permits: 2, WaitMs: 600_000));

            using var gone = new CancellationTokenSource();
            var first = _client.AcquirePermitsAsync(name, new(Permits: 2, WaitMs: 600_000), gone.Token);
            await WaitingAsync(1);
            var second = _client.AcquirePermitsAsync(name, new(Permits: 2, WaitMs: 600_000));
            await WaitingAsync(2);
            var third = _client.AcquirePermitsAsync(name, new(WaitMs: 600_000));
            await gone.CancelAsync();
            if (await Record.ExceptionAsync(() => first) is not { } error)
            {
                return false;
            }

            Assert.IsAssignableFrom<OperationCanceledException>(error);
            Assert.Same(second, await Task.WhenAny(second, third));
            Assert.Equal((2, 1), ((await second).Granted, (await third).Granted));
            return true;

            Task WaitingAsync(int callers) => Eventually.HoldsAsync(() => first.IsCompleted || cluster.Service<LimitPermits>().Waiting(name) == callers);
        });
    }

    [Theory]
    [InlineData("""{"permits":0}""", "permits")]
    [InlineData("""{"permits":11}""", "permits")]
    [InlineData("""{"waitMs":-1}""", "waitMs")]
    [InlineData("""{"key":""}""", "key")]
    public async Task Acquire_WhatCannotBe_NamesTheField(string body, string field)
    {
        await PutAsync(10, Minute);

        (await AcquireAsync(body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
    }

    [Theory]
    [InlineData("""{"permits":0,"windowMs":1000}""", "permits")]
    [InlineData("""{"permits":1,"windowMs":999}""", "windowMs")]
    public async Task Put_OutOfRange_NamesTheField(string body, string field) =>
        (await cluster.Api.PutAsync(Routes.Limit(_name), body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Fact]
    public async Task Acquire_UnknownLimit_IsNotFoundAndWritesNothing()
    {
        var commands = cluster.Cluster.Commands;

        (await AcquireAsync("{}")).Problem(HttpStatusCode.NotFound, ErrorCodes.LimitNotFound);

        Assert.InRange(cluster.Cluster.Commands - commands, 0, 3);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Acquire_AtTwoGateways_GivesNoMoreThanTheLimit_AndWithoutAQuorumWhatIsHeld()
    {
        const long Long = 160_000;
        await using var first = await ClusterFixture.StartAsync();
        await using var second = await ClusterFixture.JoinAsync(first);
        ClusterFixture[] gateways = [first, second];
        await Eventually.HoldsAsync(async () => (await first.Api.PutAsync(Routes.Limit("shared"), $$"""{"permits":200,"windowMs":{{Long}}}""")).Status == HttpStatusCode.OK);
        (await first.Api.PutAsync(Routes.Limit("held"), $$"""{"permits":10000,"windowMs":{{Long}}}""")).Ok();

        var granted = (await Task.WhenAll(Enumerable.Range(0, 500).Select(call => gateways[call % 2].Api.PostAsync(Routes.Limit("shared") + "/acquire", "{}"))))
            .Count(answer => answer.Status == HttpStatusCode.OK);
        for (var i = 0; i < 20; i++)
        {
            (await first.Api.PostAsync(Routes.Limit("held") + "/acquire", "{}")).Ok();
        }

        first.UseProductionTimeout();
        first.Followers.Take(1).Append(first.Leader).ToList().ForEach(node => node.Stop());
        var answers = new List<Answer>();
        while (answers.Count < 10_000 && answers.LastOrDefault()?.Status is null or HttpStatusCode.OK)
        {
            answers.Add(await first.Api.PostAsync(Routes.Limit("held") + "/acquire", "{}"));
        }

        Assert.InRange(granted, 150, 200);
        Assert.True(answers.Count > 1, "nothing was served of what the gateway held");
        answers[^1].Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.NoQuorum);
    }

    private Task<Answer> AcquireAsync(string body) => cluster.Api.PostAsync($"{Routes.Limit(_name)}/acquire", body);

    /// <summary>A cluster that has just begun does not write the newest commands yet.</summary>
    private async Task<PutLimitResponse> PutAsync(int permits, long windowMs)
    {
        await Eventually.HoldsAsync(() => cluster.Cluster.Peek(state => state.Formats.Version) > 1);
        return await _client.PutLimitAsync(_name, new(permits, windowMs));
    }
}
