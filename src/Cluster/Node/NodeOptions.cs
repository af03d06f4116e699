using System.Globalization;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Access;
using Quorate.Node.Blobs;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node;

/// <summary>How one node runs.</summary>
public sealed record NodeOptions
{
    /// <summary>
    /// Observed pauses lengthen the election timeout by at most this multiple of its minimum. With the default
    /// timeouts, a follower then waits for 1 to 1.25 s.
    /// </summary>
    private const int MaxGraceTimeouts = 3;

    public required string Id { get; init; }

    /// <summary>Where the node listens for other nodes and clients. Port 0 takes a free one.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>
    /// The voters a new cluster is founded with, this node among them, once all of them are there and empty. Where there is a cluster already the
    /// node joins that. Empty: it never founds one.
    /// </summary>
    public IReadOnlyList<string> Founders { get; init; } = [];

    /// <summary>Everything durable of this node. One node per directory.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Name of the region, shown in the topology.</summary>
    public string Region { get; init; } = "local";

    /// <summary>Milliseconds between heartbeats, 10 to 10,000.</summary>
    public int HeartbeatMs { get; init; } = 50;

    /// <summary>Shortest election timeout in milliseconds: at least four heartbeats.</summary>
    public int ElectionTimeoutMinMs { get; init; } = 250;

    /// <summary>Longest election timeout in milliseconds: more than the shortest, at most 60,000.</summary>
    public int ElectionTimeoutMaxMs { get; init; } = 500;

    /// <summary>
    /// Whether a leader serves reads from a lease instead of asking a quorum each time. Needs clocks that drift by less than a fifth; the
    /// same on every node. Off: a lost connection to the leader starts an election at once, which a lease forbids.
    /// </summary>
    public bool LeaseReads { get; init; }

    /// <summary>Shared by nodes and gateways; null: nobody has to prove anything, which is only for loopback.</summary>
    public ClusterSecret? Secret { get; init; }

    public TlsFiles? Tls { get; init; }

    public SnapshotPolicy Snapshots { get; init; } = new();

    /// <summary>The memory that the node may use, and how. By default all there is.</summary>
    public MemoryPlan Memory { get; init; } = MemoryPlan.Of(copies: 1);

    /// <summary>
    /// The replicated state that the node can hold, in bytes, from <see cref="MemoryPlan.LeastQuota"/>; null: as <see cref="Memory"/> allows. The smallest
    /// voter's is the quota of the cluster.
    /// </summary>
    public long? QuotaBytes { get; init; }

    /// <summary>
    /// Holds the log format at this version, so that a downgrade stays possible; null: the format is raised as soon as
    /// the cluster supports a newer one. A new cluster takes the newest in any case.
    /// </summary>
    public int? Format { get; init; }

    /// <summary>
    /// How long the raise of the log format waits for a client to connect again. It outlasts a link's longest pause
    /// together with one attempt that times out.
    /// </summary>
    internal TimeSpan ClientGrace { get; init; } = TimeSpan.FromSeconds(5);

    public BlobOptions Blobs { get; init; } = new();

    /// <summary>Milliseconds of one tick: a fifth of the heartbeat, between 1 and 10.</summary>
    public int TickMs => Math.Clamp(HeartbeatMs / 5, 1, 10);

    /// <summary>What is wrong with the options, each a sentence that names the option; empty when all is well.</summary>
    public IReadOnlyList<string> Validate()
    {
        var errors = new List<string>();
        Require(IsName(Id, NodeId.MaxLength), $"id must be 1 to {NodeId.MaxLength} letters, digits, '.', '_' or '-', but is '{Id}'");
        Require(IsName(Region, NodeId.MaxLength), $"region must be 1 to {NodeId.MaxLength} letters, digits, '.', '_' or '-', but is '{Region}'");
        Require(!string.IsNullOrWhiteSpace(DataDirectory), "data directory must not be empty");
        Require(HeartbeatMs is >= 10 and <= 10_000, Invariant($"heartbeat must be 10 to 10,000 ms, but is {HeartbeatMs}"));
        Require(
            ElectionTimeoutMinMs >= 4 * HeartbeatMs,
            Invariant($"election timeout must be at least four heartbeats ({4 * HeartbeatMs} ms), but starts at {ElectionTimeoutMinMs} ms"));
        Require(
            ElectionTimeoutMaxMs > ElectionTimeoutMinMs && ElectionTimeoutMaxMs <= 60_000,
            Invariant($"election timeout must be a rising range up to 60,000 ms, but is {ElectionTimeoutMinMs}-{ElectionTimeoutMaxMs} ms"));
        Require(
            QuotaBytes is null or >= MemoryPlan.LeastQuota, Invariant($"quota must be at least {MemoryPlan.LeastQuota} bytes, but is {QuotaBytes}"));
        Require(
            Format is null || (Format >= FormatTable.Floor && Format <= FormatTable.Newest),
            Invariant($"format must be {FormatTable.Floor} to {FormatTable.Newest} with this version, but is {Format}. ")
                + "Remove it to let the upgrade finish by itself");
        Require(Founders.Count == 0 || Founders.Contains(Id), $"id '{Id}' is not among the peers {string.Join(", ", Founders)}");
        return errors;

        void Require(bool holds, string sentence)
        {
            if (!holds)
            {
                errors.Add(sentence);
            }
        }
    }

    /// <param name="member">The node's id at Raft.</param>
    /// <param name="founders">Whom the cluster begins with; empty for a node that joined.</param>
    internal RaftHostOptions ToHostOptions(NodeId member, IReadOnlyList<NodeId> founders) => new(
        Memory.Fit(new RaftConfig
        {
            Id = member,
            TickMs = TickMs,
            HeartbeatTicks = HeartbeatMs / TickMs,
            ElectionTicksMin = ElectionTimeoutMinMs / TickMs,
            ElectionTicksMax = ElectionTimeoutMaxMs / TickMs,
            MaxGraceTicks = MaxGraceTimeouts * ElectionTimeoutMinMs / TickMs,
            LeaseReads = LeaseReads,
        }),
        founders,
        Memory.Fit(Snapshots),
        QuotaBytes ?? Memory.Quota,
        Format);

    internal TransportOptions ToTransportOptions() =>
        new() { Node = new NodeId(Id), Listen = Listen, Secret = Secret, Tls = Tls };

    internal TcpNodeLinkOptions ToLinkOptions() => new() { ClientName = Id, Secret = Secret, Tls = Tls };

    /// <summary>Whether a name can be used in file names, addresses and log lines as it is.</summary>
    public static bool IsName(string? name, int maxLength) =>
        name is { Length: > 0 } && name.Length <= maxLength && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-') && name[0] != '.';

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
