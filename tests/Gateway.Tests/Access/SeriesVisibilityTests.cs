using Quorate.Gateway.Tests.Compatibility.Names;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Access;

public sealed class SeriesVisibilityTests
{
    [Theory]
    [InlineData("cluster:read: data:write:orders/", "quorate_election_has_leader{election=\"orders/x\"}", true)]
    [InlineData("cluster:read: data:write:orders/", "quorate_election_has_leader{election=\"billing/x\"}", false)]
    [InlineData("cluster:read: data:write:orders/", "quorate_workflow_failed_runs{workflow=\"billing/y\"}", false)]
    [InlineData("cluster:read: data:write:orders/", "quorate_node_up{node=\"n1\"}", true)]
    [InlineData("cluster:read: data:write:orders/", "dotnet_gc_collections_total{gc_heap_generation=\"gen0\"}", true)]
    [InlineData("cluster:read: data:write:orders/", "quorate_future{unclassified=\"x\"}", false)]
    [InlineData("cluster:read: data:read:", "quorate_future{unclassified=\"x\"}", true)]
    [InlineData("cluster:read: metrics:read:", "quorate_future{unclassified=\"x\"}", true)]
    [InlineData("cluster:read: data:write:events/", "quorate_system_depth{system=\"events\",source=\"orders.new\"}", false)]
    [InlineData("systems:read:events/orders.", "quorate_system_lag{system=\"events\",reader=\"mail\",source=\"orders.new\"}", true)]
    [InlineData("systems:read:events/orders.", "quorate_system_lag{system=\"events\",reader=\"orders.a\",source=\"billing\"}", false)]
    [InlineData("systems:read:events/orders.", "quorate_system_depth{system=\"events\",source=\"orders.a\",unclassified=\"x\"}", false)]
    [InlineData("systems:read:events/orders.", "quorate_system_server_keys{system=\"events\",server=\"orders.host\"}", false)]
    [InlineData("systems:read:events/orders.", "quorate_keys", false)]
    [InlineData("systems:read:events", "quorate_system_server_keys{system=\"events\",server=\"host\"}", true)]
    [InlineData("cluster:read: systems:read:events/orders.", "quorate_problems{kind=\"reader_stuck\"}", false)]
    [InlineData("cluster:read: systems:read:events/orders.", "quorate_problems{kind=\"no_quorum\"}", true)]
    public void Series_IsVisible_OnlyWithinTheGrants(string grants, string series, bool isVisible) =>
        Assert.Equal(isVisible, new Rights("team", [], [.. grants.Split(' ').Select(Rights.Parse)]).Sees(SeriesSelector.Parse(series)!));

    [Fact]
    public void EveryPublishedLabel_IsClassified()
    {
        var labels = NameList.All.Select(line => line.Split(' '))
            .Where(words => words is ["metric", _, "label", _] && !words[1].StartsWith("http_server_", StringComparison.Ordinal))
            .Select(words => words[3]).ToHashSet();

        Assert.Contains("workflow", labels);
        Assert.All(labels, label => Assert.True(ReadableSeries.IsClassified(label), $"Classify the label {label} in {nameof(ReadableSeries)}."));
    }
}
