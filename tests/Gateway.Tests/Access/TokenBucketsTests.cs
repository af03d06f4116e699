using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Access;

public sealed class TokenBucketsTests
{
    [Fact]
    public void Tokens_OfOneKey_RunOutForItAlone()
    {
        var buckets = new TokenBuckets<string>(2, TimeSpan.FromDays(1));

        Assert.Equal([true, true, false], Enumerable.Range(0, 3).Select(_ => buckets.Acquire("a").IsAcquired).ToList());
        Assert.Equal((true, false), (buckets.IsEmpty("a"), buckets.IsEmpty("b")));
        Assert.True(buckets.Acquire("b").IsAcquired);
    }

    [Fact]
    public async Task Buckets_AreReplenished_AndEvictedWhenFull()
    {
        var buckets = new TokenBuckets<string>(1, TimeSpan.FromMilliseconds(20));
        Assert.True(buckets.Acquire("a").IsAcquired);

        await Eventually.HoldsAsync(() => !buckets.IsEmpty("a"));
        await Eventually.HoldsAsync(() => buckets.Acquire("b").IsAcquired && buckets.Count == 1);
    }
}
