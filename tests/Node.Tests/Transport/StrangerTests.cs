using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Codec;
using Quorate.Core.Raft;
using Quorate.Node.Storage;
using Quorate.Node.Tests.Access;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Transport;

/// <summary>What any local user can do to a node's port, and what must not come of it.</summary>
public sealed class StrangerTests
{
    private const string Nowhere = "127.0.0.1:1";

    [Fact]
    [Trait("Category", "Slow")]
    public void Strangers_ThatTrickle_KeepNeitherPeersNorClientsOut()
    {
        using var a = new TestNode("a", clients: client => client.Stream.ReadByte());
        using var b = new TestNode("b");
        using var strangers = new Strangers(a.Transport.LocalEndPoint, count: 400);

        TestNode.Join(a, b);
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 60_000 };
        client.Connect(a.Transport.LocalEndPoint);
        using var stream = new NetworkStream(client);
        Handshake.Dial(stream, ConnectionPurpose.Client, new NodeId("gateway"), a.Id, secret: null);
    }

    [Fact]
    public void Handshake_OfSingleBytes_EndsAtItsDeadline()
    {
        using var a = new TestNode("a", TestNode.Options with { HandshakeTimeout = TimeSpan.FromMilliseconds(500) });
        using var strangers = new Strangers(a.Transport.LocalEndPoint, count: 1);

        Eventually.True(() => strangers.Closed == 1, "it is closed although it goes on sending");
        Eventually.True(() => a.Logger.Lines.Any(line => line.Text.Contains("did not complete within 0.5 s", StringComparison.Ordinal)), "the log says why");
    }

    [Fact]
    public void Clients_BeyondTheBound_ReplaceThoseThatWereSilentForLongest()
    {
        using var a = new TestNode("a", TestNode.Options with { MaxClients = 3 }, clients: client =>
        {
            while (client.Stream.ReadByte() >= 0)
            {
                client.Heard();
                client.Stream.WriteByte(1);
            }
        });
        using var first = new RawPeer(a, ConnectionPurpose.Client);
        using var second = new RawPeer(a, ConnectionPurpose.Client);
        using var third = new RawPeer(a, ConnectionPurpose.Client);
        Assert.True(second.Echo(), "the node has admitted it");

        // The clock behind it counts in steps of some milliseconds.
        var connected = Environment.TickCount64;
        Eventually.True(() => Environment.TickCount64 > connected, "that clock goes on");
        Assert.True(first.Echo() && third.Echo());
        using var fourth = new RawPeer(a, ConnectionPurpose.Client);

        Assert.True(second.IsClosed());
        Assert.True(first.Echo() && third.Echo() && fourth.Echo());
    }

    [Theory]
    [InlineData(long.MaxValue)]
    [InlineData(1L << 50)]
    public async Task Term_ThatNobodyCanHaveReached_ClosesTheConnectionAndTheClusterGoesOn(long term)
    {
        using var cluster = new TestCluster();
        var leader = cluster.AwaitLeader();
        var absent = cluster.Nodes.First(node => node != leader);
        PeerCard? card = null;
        Eventually.True(
            () => cluster.Nodes.All(node => node.Host is not null)
                && (card = leader.Host!.Connected.FirstOrDefault(each => each.Id.Name == absent.Id.Name)) is not null,
            "all nodes have joined");
        absent.Stop();
        var (from, present) = (absent.Id, cluster.Nodes.Where(node => node != absent).ToList());
        foreach (var node in present)
        {
            // With any other card, a follower would wait until the leader has recorded a restart.
            using var stranger = new RawPeer(node.EndPoint, card!, node.Id, ConnectionPurpose.Peer);
            stranger.Send(new VoteRequest(GroupId.Default, from, node.Id, new Term(term), LogIndex.Zero, Term.Zero, PreVote: false, Force: true));
            Assert.True(stranger.IsClosed());
        }

        await using var client = cluster.Client();
        Assert.True(await client.PutAsync("k", "v") > 0);
        Assert.All(present, node => Assert.InRange(node.Host!.Status.Term.Value, 1, 1000));
    }

    /// <summary>Each would get a thread and a connection to wherever it says that it listens.</summary>
    [Fact]
    public void Peers_ThatNobodyAskedFor_AreRefused()
    {
        using var cluster = new TestCluster();
        var leader = cluster.AwaitLeader();

        var refused = Assert.Throws<HandshakeException>(() => new RawPeer(leader.EndPoint, new NodeId("stranger"), leader.Id, ConnectionPurpose.Peer, Nowhere));

        Assert.Equal(HandshakeRefusal.UnknownSender, refused.Refusal);
        Assert.DoesNotContain(leader.Links, link => link.Peer == new NodeId("stranger"));
    }

    /// <summary>A restored backup runs as a cluster of its own: its state must never reach the one that it was taken from.</summary>
    [Fact]
    public void Member_OfAnotherCluster_IsRefused()
    {
        using var cluster = new TestCluster();
        var leader = cluster.AwaitLeader();
        var member = cluster.Nodes.First(node => node != leader);
        member.Stop();
        Eventually.True(() => leader.Links.Single(link => link.Peer == member.Id).ReceivingSince is null, "the member has left");

        Assert.Equal(HandshakeRefusal.OtherCluster, Refusal(leader, PeerCard.Of(member.Id) with { Cluster = new ClusterId(new string('0', ClusterId.Length)) }));
    }

    [Fact]
    public void Member_ThatIsConnected_IsNotReplacedByAnotherProcessOfItsName()
    {
        using var cluster = new TestCluster();
        var leader = cluster.AwaitLeader();
        var member = cluster.Nodes.First(node => node != leader);
        Eventually.True(() => leader.Links.Single(link => link.Peer == member.Id).ReceivingSince is not null, "the member is connected");

        Assert.Equal(HandshakeRefusal.RunsAlready, Refusal(leader, PeerCard.Of(member.Id) with { Starts = 99, Marks = [7] }));
    }

    /// <summary>A node that hears no leader may be behind, and not know a new member yet. There are never many of them.</summary>
    [Fact]
    public void Peers_ThatNobodyAskedFor_AreFewWhereThereIsNoLeader()
    {
        using var cluster = new TestCluster();
        var alone = cluster.AwaitLeader();
        cluster.Nodes.Where(node => node != alone).ToList().ForEach(node => node.Stop());
        Eventually.True(() => alone.Host!.Status.Leader.IsNone, "nobody leads");
        var strangers = new List<RawPeer>();
        try
        {
            var refused = Assert.Throws<HandshakeException>(() =>
            {
                for (var i = 0; i < 100; i++)
                {
                    strangers.Add(new RawPeer(alone.EndPoint, new NodeId($"stranger-{i}"), alone.Id, ConnectionPurpose.Peer, Nowhere));
                }
            });

            Assert.Equal(HandshakeRefusal.UnknownSender, refused.Refusal);
            Assert.InRange(alone.Links.Count, 3, 20);
        }
        finally
        {
            strangers.ForEach(stranger => stranger.Dispose());
        }

        Eventually.True(() => alone.Links.Count == 2, "those that have left are forgotten");
    }

    [Fact]
    public void Term_ThatAnEarlierVersionBelieved_IsTakenBackAtStart()
    {
        using var data = new TempDirectory();
        var options = new NodeOptions { Id = "n1", Listen = new IPEndPoint(IPAddress.Loopback, 0), Founders = ["n1"], DataDirectory = data.Path };
        using (var node = new QuorateNode(options, NullLogger.Instance))
        {
            node.Start();
            Eventually.True(() => node.Host!.Status.Role == RaftRole.Leader, "it leads");
        }

        using (var log = WriteAheadLog.Open(new DataLayout(data.Path).Log, new WalOptions { Node = new NodeId("n1") }, NullLogger.Instance))
        {
            log.Append(new HardState(new Term(long.MaxValue), NodeId.None, LogIndex.Zero), null, []);
            log.Flush();
        }

        using var again = new QuorateNode(options, NullLogger.Instance);
        again.Start();
        Eventually.True(() => again.Host!.Status.Role == RaftRole.Leader, "it leads again");
    }

    /// <summary>Connections that send a byte now and then, and never a whole word.</summary>
    private sealed class Strangers : IDisposable
    {
        private readonly List<Socket> _sockets = [];
        private readonly Thread _thread;
        private volatile bool _stopping;

        public Strangers(IPEndPoint address, int count)
        {
            for (var i = 0; i < count; i++)
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                socket.Connect(address);
                _sockets.Add(socket);
            }

            _thread = new Thread(Trickle);
            _thread.Start();
        }

        public int Closed { get; private set; }

        public void Dispose()
        {
            _stopping = true;
            _thread.Join();
            _sockets.ForEach(socket => socket.Dispose());
        }

        private void Trickle()
        {
            // A length of 64 bytes, and then zeros that never are so many.
            var closed = new HashSet<Socket>();
            for (byte next = 64; !_stopping; next = 0)
            {
                foreach (var socket in _sockets)
                {
                    try
                    {
                        socket.Send([next]);
                    }
                    catch (SocketException)
                    {
                        closed.Add(socket);
                    }
                }

                Closed = closed.Count;
                Thread.Sleep(100);
            }
        }
    }

    /// <summary>Whoever has passed the handshake, and says what it likes.</summary>

    /// <summary>Why the node does not take somebody who says this of himself.</summary>
    private static HandshakeRefusal? Refusal(QuorateNode node, PeerCard card)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 60_000 };
        socket.Connect(node.EndPoint);
        using var stream = new NetworkStream(socket);
        return Assert.Throws<HandshakeException>(() => Handshake.Dial(stream, ConnectionPurpose.Peer, card, node.Id, secret: null)).Refusal;
    }

    private sealed class RawPeer : IDisposable
    {
        private readonly NetworkStream _stream;

        public RawPeer(TestNode node, ConnectionPurpose purpose)
            : this(node.Transport.LocalEndPoint, new NodeId("raw"), node.Id, purpose)
        {
        }

        /// <param name="listensAt">Where it says that it can be reached; empty: it does not say.</param>
        /// <remarks>It reports so many starts that no node remembers its last one.</remarks>
        public RawPeer(IPEndPoint address, NodeId from, NodeId to, ConnectionPurpose purpose, string listensAt = "")
            : this(address, PeerCard.Of(from) with { Starts = 1000, Address = listensAt }, to, purpose)
        {
        }

        public RawPeer(IPEndPoint address, PeerCard card, NodeId to, ConnectionPurpose purpose)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 60_000 };
            socket.Connect(address);
            _stream = new NetworkStream(socket, ownsSocket: true);
            Handshake.Dial(_stream, purpose, card, to, secret: null);
        }

        public void Send(Message message)
        {
            var writer = new ByteWriter();
            writer.UInt32(0);
            MessageCodec.Write(writer, message);
            writer.PatchUInt32(0, (uint)(writer.Length - sizeof(uint)));
            _stream.Write(writer.WrittenSpan);
        }

        public bool Echo()
        {
            _stream.WriteByte(1);
            return _stream.ReadByte() == 1;
        }

        public bool IsClosed()
        {
            try
            {
                return _stream.ReadByte() < 0;
            }
            catch (IOException e)
            {
                return e.InnerException is SocketException
                { SocketErrorCode: SocketError.ConnectionReset or SocketError.ConnectionAborted };
            }
        }

        public void Dispose() => _stream.Dispose();
    }
}
