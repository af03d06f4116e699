using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health.Recency;

namespace Quorate.Gateway.Tests.Health;

public class FaultStartsTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Theory]
    [InlineData(SystemStates.Unknown, false)]
    [InlineData(SystemStates.Ok, true)]
    public void UnreachableBroker_IsNews_UnlessItWasSilentFromTheFirstReading(string firstState, bool isNews)
    {
        var faults = new FaultStarts();

        faults.Observe([PictureAt(0, firstState)]);
        faults.Observe([PictureAt(30, SystemStates.Unreachable)]);
        var newest = faults.Observe([PictureAt(300, SystemStates.Unreachable)]);

        Assert.Equal(isNews, newest["events"] > Start);
    }

    private static SystemPicture PictureAt(int second, string state)
    {
        Dictionary<string, int> none = [];
        var view = new SystemView(
            "events", "kafka", "", SystemFreshness.Partial, Start.AddSeconds(second), [], [], false, none, none, 0);
        SystemRow[] rows = [new SystemMember("broker-1", "broker", state, "") { Caveats = [SystemCaveats.NoResponse] }];
        return new(view, rows.ToLookup(_ => SystemFacets.Members));
    }
}
