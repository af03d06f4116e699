using Quorate.Dashboard.Components.Systems;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class SystemRowPanelTests : ConsoleContext
{
    [Fact]
    public void Group_WithManyPartitions_ListsThoseFurthestBehind_AndSaysThatOthersAreOmitted()
    {
        var parts = Enumerable.Range(0, 60).Select(partition => new SystemPosition(partition, 100 - partition, 100));
        var group = KafkaExamples.Lag(SystemStates.Ok) with { Parts = [.. parts] };
        Gateway.Rows<SystemLag>(() => [group]);

        var panel = Show(group.Id);

        var rows = Find(panel, "lag-parts").QuerySelectorAll("tbody tr");
        Assert.Equal(50, rows.Length);
        Assert.Equal("59", rows[0].Children[0].TextContent);
        Assert.Contains("50 of 60", Find(panel, "system-row-panel").TextContent);
    }

    [Fact]
    public void Row_ThatCannotBeRead_ShowsTheError_AndDoesNotLookAsIfItWereLoading()
    {
        var panel = Show("events/billing/orders");

        Find(panel, "system-row-error");
        Assert.Empty(All(panel, "skeleton"));
    }

    private IRenderedComponent<SystemRowPanel<SystemLag>> Show(string id)
    {
        SystemView[] systems = [KafkaExamples.Kafka()];
        return Framed<SystemRowPanel<SystemLag>>(builder =>
        {
            builder.OpenComponent<SystemRowPanel<SystemLag>>(0);
            builder.AddComponentParameter(1, nameof(SystemRowPanel<>.Name), id);
            builder.AddComponentParameter(2, nameof(SystemRowPanel<>.Systems), systems);
            builder.CloseComponent();
        });
    }
}
