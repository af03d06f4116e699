using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Core.Raft;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Node.Access;
using Quorate.Node.Hosting;
using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Tests.Cluster;

/// <summary>Nodes that come and go, as operators see it at another gateway than the one that they asked.</summary>
public sealed class MembersTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Member_AddedRemovedAndAddedAgain_IsShownOnlyWhileItIsOne()
    {
        await using var first = await ClusterFixture.StartAsync();
        (await first.Api.PostAsync(Routes.Members, """{"id":"n4"}""")).Ok(HttpStatusCode.Accepted);
        await Eventually.HoldsAsync(() => IsHealthyAsync(first, "n4"));
        await using var second = await ClusterFixture.JoinAsync(first);
        await Eventually.HoldsAsync(() => IsHealthyAsync(second, "n4"));

        await RemoveAsync(first, "n4");
        foreach (var gateway in (ClusterFixture[])[first, second])
        {
            await Eventually.HoldsAsync(async () => !(await gateway.Api.GetAsync(Routes.Cluster)).Text.Contains("n4", StringComparison.Ordinal));
            Assert.DoesNotContain("node=\"n4\"", (await gateway.Api.GetAsync(Routes.Metrics)).Text, StringComparison.Ordinal);
        }

        (await first.Api.PostAsync(Routes.Members, """{"id":"n4"}""")).Ok(HttpStatusCode.Accepted);
        await Eventually.HoldsAsync(() => IsHealthyAsync(first, "n4"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Member_RemovedAtAnotherGateway_CanBeAddedAgainWhereItRan()
    {
        await using var first = await ClusterFixture.StartAsync();
        await using var second = await ClusterFixture.JoinAsync(first);
        var node = first.Followers.First();
        await Eventually.HoldsAsync(() => IsHealthyAsync(second, node.Id.Value));
        await RemoveAsync(second, node.Id.Value);
        await Eventually.HoldsAsync(() => node.Host?.Status.Failure is not null);

        (await first.Api.PostAsync(Routes.Members, $$"""{"id":"{{node.Id}}"}""")).Ok(HttpStatusCode.Accepted);

        await Eventually.HoldsAsync(() => IsHealthyAsync(first, node.Id.Value));
    }

    /// <summary>As happens to one that is added again, between its start and its entry in the log.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task EmbeddedMember_WhoseLinkWasDropped_IsReachedAgain()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        (await cluster.Api.PostAsync(Routes.Members, """{"id":"n4"}""")).Ok(HttpStatusCode.Accepted);

        await cluster.Cluster.RemoveLinkAsync(new("n4"));

        await Eventually.HoldsAsync(() => cluster.Cluster.Links.Any(link => link is { Id.Value: "n4", Status: not null }));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Remove_TheLastVoter_HasOneReasonAgainstIt()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");

        var change = (await cluster.Api.DeleteAsync($"{Routes.Member("n1")}?dryRun=true")).Ok();

        Assert.Equal("n1 is the last voter and cannot be removed.", Assert.Single(change["warnings"].EnumerateArray()).GetString());
        Assert.Equal("""[{"code":"membership.last_voter","arguments":{"node":"n1"}}]""", change["codedWarnings"].GetRawText());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Add_AtTheAddressOfAnother_IsRefused()
    {
        await using var cluster = await ClusterFixture.StartAsync();

        (await cluster.Api.PostAsync(Routes.Members, $$"""{"id":"n4","address":"{{cluster.Nodes[1].Address}}"}"""))
            .Problem(HttpStatusCode.Conflict, ErrorCodes.NodeAddressTaken, "address");

        Assert.Equal(3, (await cluster.Api.GetAsync(Routes.Members)).Ok()["items"].GetArrayLength());
    }

    [Fact]
    public async Task Topology_WhileALinkIsAdded_ShowsTheLinksOfOneMoment()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        var link = new FakeLink("a");
        await using var client = new ClusterClient([link], new ClusterClientOptions());
        using var monitor = ActivatorUtilities.CreateInstance<ClusterMonitor>(cluster.Service<IServiceProvider>(), client);
        link.StatusRead = () => client.AddLink(new FakeLink("b"));

        Assert.Equal("a", Assert.Single(monitor.Current.Nodes).Id);
        Assert.Equal(2, client.Links.Count);
    }

    /// <summary>A gateway rejects a removal while it sees too few healthy voters, as it does for a moment after every election.</summary>
    private static Task RemoveAsync(ClusterFixture gateway, string id) => Eventually.HoldsAsync(async () =>
    {
        var answer = await gateway.Api.DeleteAsync(Routes.Member(id));
        if (answer.Status is HttpStatusCode.OK or HttpStatusCode.Accepted)
        {
            return true;
        }

        answer.Problem(HttpStatusCode.Conflict, ErrorCodes.UnsafeChange);
        return false;
    });

    private static async Task<bool> IsHealthyAsync(ClusterFixture gateway, string id) =>
        (await gateway.Api.GetAsync(Routes.Cluster)).Ok()["nodes"].EnumerateArray()
            .Any(node => node.GetProperty("id").GetString() == id && node.GetProperty("condition").GetString() == NodeConditions.Healthy && node.GetProperty("voter").GetBoolean());

    /// <summary>A link to a node that never answers.</summary>
    private sealed class FakeLink(string id) : INodeLink
    {
        public Action? StatusRead { get; set; }

        public NodeId Id => new(id);

        public string Address => "";

        public NodeStatus? Status
        {
            get
            {
                StatusRead?.Invoke();
                return null;
            }
        }

        public void Attach(ILinkEvents events) { }

        public void Flush(bool crowded = false) { }

        public void Propose(Term term, ReadOnlyMemory<byte> command, long number) { }

        public void ReadIndex(long number) { }

        public void Follow(LogIndex after) { }

        public void Unfollow() { }

        public Task<bool> TransferLeadershipAsync(NodeId target, CancellationToken cancel) => Task.FromResult(false);

        public Task CampaignAsync(CancellationToken cancel) => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
