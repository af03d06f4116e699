using System.Net;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Cluster;

/// <summary>Nodes that come and go, as operators see it at another gateway than the one that they asked.</summary>
public sealed class MembersTests
{
    [Fact]
    public async Task Member_AddedRemovedAndAddedAgain_IsShownOnlyWhileItIsOne()
    {
        await using var first = await ClusterFixture.StartAsync();
        (await first.Api.PostAsync(Routes.Members, """{"id":"n4"}""")).Ok(HttpStatusCode.Accepted);
        await Eventually.HoldsAsync(() => IsHealthyAsync(first, "n4"));
        await using var second = await ClusterFixture.JoinAsync(first);
        await Eventually.HoldsAsync(() => IsHealthyAsync(second, "n4"));

        Assert.True((await first.Api.DeleteAsync(Routes.Member("n4"))).Status is HttpStatusCode.OK or HttpStatusCode.Accepted);
        foreach (var gateway in (ClusterFixture[])[first, second])
        {
            await Eventually.HoldsAsync(async () => !(await gateway.Api.GetAsync(Routes.Cluster)).Text.Contains("n4", StringComparison.Ordinal));
            Assert.DoesNotContain("node=\"n4\"", (await gateway.Api.GetAsync(Routes.Metrics)).Text, StringComparison.Ordinal);
        }

        (await first.Api.PostAsync(Routes.Members, """{"id":"n4"}""")).Ok(HttpStatusCode.Accepted);
        await Eventually.HoldsAsync(() => IsHealthyAsync(first, "n4"));
    }

    [Fact]
    public async Task Member_RemovedAtAnotherGateway_CanBeAddedAgainWhereItRan()
    {
        await using var first = await ClusterFixture.StartAsync();
        await using var second = await ClusterFixture.JoinAsync(first);
        var node = first.Followers.First();
        await Eventually.HoldsAsync(() => IsHealthyAsync(second, node.Id.Value));
        Assert.True((await second.Api.DeleteAsync(Routes.Member(node.Id.Value))).Status is HttpStatusCode.OK or HttpStatusCode.Accepted);
        await Eventually.HoldsAsync(() => node.Host?.Status.Failure is not null);

        (await first.Api.PostAsync(Routes.Members, $$"""{"id":"{{node.Id}}"}""")).Ok(HttpStatusCode.Accepted);

        await Eventually.HoldsAsync(() => IsHealthyAsync(first, node.Id.Value));
    }

    /// <summary>As happens to one that is added again, between its start and its entry in the log.</summary>
    [Fact]
    public async Task EmbeddedMember_WhoseLinkWasDropped_IsReachedAgain()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        (await cluster.Api.PostAsync(Routes.Members, """{"id":"n4"}""")).Ok(HttpStatusCode.Accepted);

        await cluster.Cluster.RemoveLinkAsync(new("n4"));

        await Eventually.HoldsAsync(() => cluster.Cluster.Links.Any(link => link is { Id.Value: "n4", Status: not null }));
    }

    [Fact]
    public async Task Remove_TheLastVoter_HasOneReasonAgainstIt()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");

        var change = (await cluster.Api.DeleteAsync($"{Routes.Member("n1")}?dryRun=true")).Ok();

        Assert.Equal("n1 is the last voter: without it there is no cluster.", Assert.Single(change["warnings"].EnumerateArray()).GetString());
    }

    [Fact]
    public async Task Add_AtTheAddressOfAnother_IsRefused()
    {
        await using var cluster = await ClusterFixture.StartAsync();

        (await cluster.Api.PostAsync(Routes.Members, $$"""{"id":"n4","address":"{{cluster.Nodes[1].Address}}"}"""))
            .Problem(HttpStatusCode.Conflict, ErrorCodes.NodeAddressTaken, "address");

        Assert.Equal(3, (await cluster.Api.GetAsync(Routes.Members)).Ok()["items"].GetArrayLength());
    }

    private static async Task<bool> IsHealthyAsync(ClusterFixture gateway, string id) =>
        (await gateway.Api.GetAsync(Routes.Cluster)).Ok()["nodes"].EnumerateArray()
            .Any(node => node.GetProperty("id").GetString() == id && node.GetProperty("health").GetString() == NodeHealths.Healthy && node.GetProperty("voter").GetBoolean());
}
