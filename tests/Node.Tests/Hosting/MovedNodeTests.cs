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

    private void Move(params string[] ids)
    {
        foreach (var id in ids)
        {
            _nodes[id].Dispose();
        }

        foreach (var id in ids)
        {
            var peers = new Dictionary<NodeId, EndPoint>(_founded);
            peers.Remove(new NodeId(id));
            Start(id, peers);
        }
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

            if (host.Status is { Role: not RaftRole.Leader, Leader.IsNone: false })
            {
                host.AskAsync(raft =>
                {
                    raft.Campaign();
                    return true;
                }).Wait();
            }

            return false;
        },
        $"everybody follows {leader}");
}
