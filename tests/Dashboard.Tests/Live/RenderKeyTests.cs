using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Live;

public sealed class RenderKeyTests : ConsoleContext
{
    [Fact]
    public void Topology_ThatChangesNothingShown_CausesNoRender()
    {
        Live.Start();
        var banner = Framed<QuotaBanner>(builder =>
        {
            builder.OpenComponent<QuotaBanner>(0);
            builder.CloseComponent();
        });
        var cluster = Examples.Cluster();
        ShowCluster(cluster);
        Assert.Empty(All(banner, "quota-banner"));
        var renders = banner.RenderCount;

        Feed.Delta(Topics.Topology, cluster with { Term = cluster.Term + 1 });
        Assert.Empty(All(banner, "quota-banner"));
        Assert.Equal(renders, banner.RenderCount);

        Feed.Delta(Topics.Topology, cluster with { State = new StateRoom(10, 10, RoomLevels.Full, []) });
        Assert.Equal(RoomLevels.Full, Find(banner, "quota-banner").GetAttribute("data-level"));
    }
}
