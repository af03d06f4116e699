using Quorate.Dashboard.Live;

namespace Quorate.Dashboard.Tests.Live;

public class ShownRegionTests
{
    [Theory]
    [InlineData("/locks", null)]
    [InlineData("/locks?region=", null)]
    [InlineData("/locks?region=all", null)]
    [InlineData("http://localhost/locks?lock=a%26region%3Dap&region=us#content", "us")]
    [InlineData("/replication?view=regions&region=us", null)]
    public void Address_SaysWhichRegionIsShown(string address, string? region) => Assert.Equal(region, ShownRegion.Of(address));

    [Theory]
    [InlineData("/locks", null, "/locks")]
    [InlineData("/locks?lock=a", "us", "/locks?lock=a&region=us")]
    [InlineData("/locks?region=ap", "us", "/locks?region=ap")]
    [InlineData("/locks?region=all&lock=a", "us", "/locks?lock=a&region=us")]
    public void Keep_NamesTheRegionUnlessTheAddressDoes(string address, string? region, string expected) => Assert.Equal(expected, ShownRegion.Keep(address, region));
}
