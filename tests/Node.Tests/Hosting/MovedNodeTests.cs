using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Raft;

namespace Quorate.Node.Tests.Hosting;

/// <summary>A node that moves is told its new address and the old ones of the others, who are told nothing.</summary>
[Trait("Category", "Slow")]
public sealed class MovedNodeTests : IDisposable
{
    private static readonly string[] Ids = ["n1", "n2", "n3"];

    private readonly TempDirectory _data = new();
    private readonly Dictionary<string, QuorateNode> _nodes = [];
    private readonly Dictionary<NodeId, EndPoint> _founded;

    public MovedNodeTests()
    {
        foreach (var id in Ids)
        {
            Start(id);
        }

        _founded = _nodes.Values.ToDictionary(node => node.Id, node => (EndPoint)node.EndPoint);
        foreach (var node in _nodes.Values)
        {
            node.SetPeers(_founded);
        }

        AwaitEverybodyFollows("n1");
    }

    public void Dispose()
    {
        foreach (var node in _nodes.Values)
        {
            node.Dispose();
        }

        _data.Dispose();
    }

    [Fact]
    public void Start_AllAtNewAddressesTwoOfThemTogether_FindEachOther()
    {
        Move("n1", "n2");
        AwaitEverybodyFollows("n1");
        AwaitEverybodyFollows("n2");

        Move("n3");
        AwaitEverybodyFollows("n3");
    }

    [Fact]
    public void Start_AtANewAddressAfterTheLeaderMoved_FindsTheLeaderThroughAFollower()
    {
        // With a recorded start of n2, n3 refuses the next one until the leader has recorded it.
        Eventually.True(
            () => _nodes["n3"].Host!.Wanted.Any(node => node is { Id: "n2", Run.Count: > 0 }),
            "n3 has the start of n2");
        Stop("n2");
        Move("n1");
        AwaitEverybodyFollows("n1");

        StartElsewhere("n2");

        AwaitEverybodyFollows("n1");
    }

    private void Move(params string[] ids)
    {
        foreach (var id in ids)
        {
            Stop(id);
        }

        foreach (var id in ids)
        {
            StartElsewhere(id);
        }
    }

    private void Stop(string id)
    {
        _nodes[id].Dispose();
        _nodes.Remove(id);
    }

    private void StartElsewhere(string id)
    {
        var peers = new Dictionary<NodeId, EndPoint>(_founded);
        peers.Remove(new NodeId(id));
        Start(id, peers);
    }

    private void Start(string id, IReadOnlyDictionary<NodeId, EndPoint>? peers = null)
    {
        var options = new NodeOptions { Id = id, Listen = new IPEndPoint(IPAddress.Loopback, 0), Founders = Ids, DataDirectory = _data.Sub(id) };
        _nodes[id] = new QuorateNode(options, NullLogger.Instance);
        _nodes[id].SetPeers(peers ?? new Dictionary<NodeId, EndPoint>());
        _nodes[id].Start();
    }

    private void AwaitEverybodyFollows(string leader) => Eventually.True(
        () =>
        {
            if (_nodes[leader].Host is not { } host)
            {
                return false;
            }

            if (_nodes.Values.All(node => node.Host?.Status.Leader == host.Status.Id))
            {
                return true;
            }

            // A campaign would fail while the candidate's log is behind. A transfer brings that log up to date first.
            foreach (var other in _nodes.Values.Select(node => node.Host))
            {
                if (other != host && other?.Status.Role == RaftRole.Leader)
                {
                    other.AskAsync(raft => BeginTransfer(raft, host.Status.Id)).Wait();
                }
            }

            return false;
        },
        $"everybody follows {leader}");

    /// <summary>A second request would restart the timeout of the transfer in progress.</summary>
    private static bool BeginTransfer(RaftNode leader, NodeId target)
    {
        if (!leader.TransferTarget.IsNone)
        {
            return false;
        }

        return leader.TransferLeadership(target);
    }
}
