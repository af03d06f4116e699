using System.Net;

namespace Quorate.Gateway.Tests.Limits;

[Collection(ClusterCollection.Name)]
public sealed class LimitChangeTests(ClusterFixture cluster)
{
    private const long Hour = 3_600_000;

    private readonly string _path = Routes.Limit($"limit-{Guid.NewGuid():N}");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Acquire_AfterAUsedUpLimitWasRaisedOrRecreated_IsGranted(bool recreate)
    {
        await PutAsync(1);
        (await AcquireAsync()).Ok();
        await RefusedAsync();

        if (recreate)
        {
            (await cluster.Api.DeleteAsync(_path)).Ok();
        }

        await PutAsync(recreate ? 1 : 100);

        (await AcquireAsync()).Ok();
    }

    [Fact]
    public async Task Acquire_AtAnotherGateway_FollowsTheChangeToo()
    {
        await using var other = await ClusterFixture.JoinAsync(cluster);
        await PutAsync(1);
        (await AcquireAsync(at: other)).Ok();
        (await AcquireAsync(at: other)).Problem(HttpStatusCode.TooManyRequests, ErrorCodes.RateLimited);

        await PutAsync(100);

        // A linearizable read, after which that gateway has applied the change.
        (await other.Api.GetAsync(_path)).Ok();
        (await AcquireAsync(at: other)).Ok();
    }

    [Fact]
    public async Task Acquire_AfterTheLimitWasLoweredOrDeleted_DoesNotUseTheHeldPermits()
    {
        await PutAsync(1_000_000);
        for (var i = 0; i < 5; i++)
        {
            (await AcquireAsync()).Ok();
        }

        await PutAsync(2);
        await RefusedAsync();

        (await cluster.Api.DeleteAsync(_path)).Ok();
        (await AcquireAsync()).Problem(HttpStatusCode.NotFound, ErrorCodes.LimitNotFound);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task RetryAfter_IsForTheCallersOwnNumberOfPermits()
    {
        const long Window = 64_000;
        await PutAsync(2, Window);
        (await AcquireAsync()).Ok();

        // The next permit falls into a later 64th of the window, and so becomes free later.
        var first = cluster.Cluster.Lease.Ms;
        await Eventually.HoldsAsync(() => cluster.Cluster.Lease.Ms > first + (3 * Window / 64));
        (await AcquireAsync()).Ok();

        var (forOne, forBoth) = (await RefusedAsync(), await RefusedAsync(permits: 2));
        var again = await RefusedAsync();

        Assert.InRange(forOne, again, Window);
        Assert.True(forBoth > again + 1000, $"{forBoth} ms for two permits, {again} ms for one");
    }

    private async Task PutAsync(int permits, long windowMs = Hour) =>
        (await cluster.Api.PutAsync(_path, $$"""{"permits":{{permits}},"windowMs":{{windowMs}}}""")).Ok();

    private Task<Answer> AcquireAsync(int permits = 1, ClusterFixture? at = null) =>
        (at ?? cluster).Api.PostAsync(_path + "/acquire", $$"""{"permits":{{permits}}}""");

    private async Task<long> RefusedAsync(int permits = 1) =>
        (await AcquireAsync(permits)).Problem(HttpStatusCode.TooManyRequests, ErrorCodes.RateLimited)["retryAfterMs"].GetInt64();
}
