using Quorate.Dashboard.Hosting;

namespace Quorate.Dashboard.Tests.Model;

public sealed class TypedTimeTests
{
    [Theory]
    [InlineData("2027-01-01T08:00:00", "2027-01-01T08:00:00.0000000+01:00")]
    [InlineData(" 2027-07-01 08:00", "2027-07-01T08:00:00.0000000+02:00")]
    [InlineData("2027-01-01T08:00:00Z", "2027-01-01T08:00:00Z")]
    [InlineData("2027-01-01T08:00:00-05:00", "2027-01-01T08:00:00-05:00")]
    [InlineData("2027-1", "2027-1")]
    [InlineData("latest ", "latest")]
    public void TimeWithoutAZone_GetsThatOfTheViewer(string typed, string sent)
    {
        var clock = new Clock(TimeProvider.System);
        clock.UseZone("Europe/Berlin");

        Assert.Equal(sent, clock.WithZone(typed));
    }
}
