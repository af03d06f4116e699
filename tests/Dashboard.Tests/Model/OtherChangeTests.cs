using Quorate.Dashboard.Model;

namespace Quorate.Dashboard.Tests.Model;

public class OtherChangeTests
{
    [Theory]
    [InlineData("abc", "cxa", "cxa")]
    [InlineData("abcx", "bc", "bcx")]
    [InlineData("axc", "abcy", "axcy")]
    [InlineData("abcx", "abcx", "abcx")]
    [InlineData("cba", "xab", "xba")]
    public void List_KeepsTheEditsOfBothSides(string mine, string theirs, string merged)
    {
        var change = new OtherChange<string>("abc", theirs);

        Assert.Equal(merged, string.Concat(change.MergeList(mine.ToList(), text => text.ToList())));
    }

    [Fact]
    public void ConnectionString_IsMergedByOption()
    {
        const string Before = "redis://a:1?locks=x&queues=q&allow=delete-key";
        var mine = SystemForm.Of("redis://a:1?locks=mine&queues=q&allow=delete-key,release-lock");

        var merged = mine.Merge(Before, "redis://b:1?locks=theirs&payloads=granted");

        Assert.Equal("redis://b:1?locks=mine&allow=release-lock&payloads=granted", merged.ConnectionString);
    }
}
