using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Layout;

public class LoadingBannerTests : ConsoleContext
{
    [Fact]
    public void Banner_ShowsTheProgress_UntilTheStateIsLoaded()
    {
        var layout = Render<MainLayout>(parameters => parameters.Add(each => each.Body, (RenderFragment)(builder => builder.AddContent(0, "page"))));

        ShowCluster(Examples.Cluster() with { Loading = new(0, null) });
        Eventually(layout, () => Assert.Contains("waiting for a quorum", Find(layout, "loading-progress").TextContent));

        ShowCluster(Examples.Cluster() with { Loading = new(36_864, 50_001) });
        Eventually(layout, () => Assert.Contains("36,864 of 50,001 log entries", Find(layout, "loading-progress").TextContent));

        ShowCluster(Examples.Cluster());
        Eventually(layout, () => Assert.Empty(All(layout, "loading-banner")));
    }
}
