using Quorate.Server.Primitives.Cache;

namespace Quorate.Gateway.Tests.Cache;

public sealed class ReadCountsTests
{
    [Fact]
    public void ANewPrefix_IsCounted_AfterManyOthersWereUsed()
    {
        var counts = new ReadCounts();
        for (var i = 0; i < 3000; i++)
        {
            counts.Add($"gone{i}:key", ReadEnd.Miss);
            counts.Add("steady:key", ReadEnd.Local);
        }

        counts.Add("new:key", ReadEnd.Miss);
        counts.Add("new:key", ReadEnd.Local);

        var reads = counts.ByPrefix().ToDictionary(each => each.Prefix, each => each.Reads);
        Assert.Equal(2, reads["new"].Reads);
        Assert.Equal(3000, reads["steady"].Local);
        Assert.InRange(reads["*"].Misses, 2000, 3000);
    }
}
