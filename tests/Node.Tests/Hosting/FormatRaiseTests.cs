using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Access;
using Quorate.Node.Clients;
using Quorate.Node.Tests.Access;
using Quorate.Node.Tests.Golden;

namespace Quorate.Node.Tests.Hosting;

/// <summary>Three nodes of this version on the data of a release.</summary>
public sealed class FormatRaiseTests
{
    [Fact]
    public async Task ReleasedGateway_OnAFollower_BlocksTheRaise_AndIsShutOutAfterIt()
    {
        RawClient? released = null;
        using var cluster = new TestCluster(
            fill: path => GoldenData.Unpack("0.9-3e7beacd", "cluster", path),
            beforeElection: nodes => released = ConnectReleased(nodes[2]));
        await using var client = cluster.Client();
        using (released)
        {
            foreach (var leader in cluster.Nodes.Take(2))
            {
                await Eventually.HoldsAsync(async () =>
                {
                    await cluster.AwaitLeader().Host!.AskAsync(raft => raft.TransferLeadership(leader.Id));
                    return leader.Host!.Format == FormatTable.Newest
                        && leader.Host.Status.Members.Select(member => member.Report.Format).Order()
                        .SequenceEqual([11, 12]);
                });
                await client.PutAsync("held", "1");
                Assert.Equal(11, await client.ReadAsync(state => state.Formats.Version, default));
            }

            var blocking = client.Links.Single(link => link.Id == cluster.Nodes[2].Id);
            Eventually.True(
                () => blocking.Status?.Formats?.OldClients is [{ Name: "raw", Format: 11 }], "the node names it");
        }

        Eventually.True(() => client.Peek(state => state.Formats.Version) == FormatTable.Newest, "the format is raised");
        using var late = ConnectReleased(cluster.AwaitLeader());
        late.Send(new ClientRequest.Follow(1, LogIndex.Zero), new ClientRequest.ReadIndex(1));
        var replies = late.ReadTo<ClientReply.ReadIndexAnswer>().ToList();
        Assert.Equal(new ClientReply.ReadIndexAnswer(1, null), replies[^1]);

        await client.PutAsync("raised", "1");
        replies.AddRange(late.ReadTo<ClientReply.Report>());
        Assert.Contains("supports only up to 11", Assert.IsType<ClientReply.Report>(replies[^1]).Status.Failure);
        Assert.DoesNotContain(replies, reply => reply is ClientReply.Entries or ClientReply.StateBegin);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task AbsentMember_KeepsTheClusterBelowTheFloor_UntilItIsRemoved()
    {
        using var cluster = new TestCluster(
            fill: path => GoldenData.Unpack("0.8-ffe40aa3", "cluster", path), testsFailover: true,
            beforeElection: nodes => nodes[2].Stop());
        await using var client = cluster.Client();

        var refused = await Assert.ThrowsAsync<NoQuorumException>(() => client.PutAsync("k", "1"));
        Assert.Equal(new(FormatTable.Floor, 10), refused.Upgrade);
        Assert.Null(await client.GetAsync("k"));

        await client.ExecuteAsync(new NodeRetire("n3"), WriteOptions.None, default);
        Eventually.True(() => client.Peek(state => state.Formats.Version) == FormatTable.Newest, "the format is raised");
        await client.PutAsync("k", "1");
    }

    private static RawClient ConnectReleased(QuorateNode node)
    {
        var client = new RawClient(node);
        client.Send(new ClientRequest.Hello(ClientProtocol.WithoutFormats));
        Assert.Null(Assert.IsType<ClientReply.Report>(client.ReadTo<ClientReply.Report>()[^1]).Status.Formats);
        return client;
    }
}
