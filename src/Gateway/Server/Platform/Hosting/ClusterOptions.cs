using System.Net;
using System.Security.Cryptography;
using Quorate.Client.Coordination;
using Quorate.Logs.Connections;
using Quorate.Node;
using Quorate.Node.Storage;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Which cluster the gateway serves: the section <c>Cluster</c> of the configuration.</summary>
/// <param name="EmbeddedNodes">Nodes inside this process; 0 when <paramref name="Members"/> run elsewhere.</param>
/// <param name="Followers">Ids of read replicas inside this process.</param>
/// <param name="Members">Id and <c>host:port</c> of nodes run elsewhere; empty with embedded nodes.</param>
public sealed record ClusterOptions(
    string DataDirectory,
    int EmbeddedNodes,
    IReadOnlyDictionary<string, string> Members,
    int HeartbeatMs,
    int ElectionMinMs,
    int ElectionMaxMs,
    ClusterSecret? Secret,
    bool LeaseReads,
    IReadOnlyList<string> Followers)
{
    /// <summary>The region that a cluster is, as long as there is one.</summary>
    public const string LocalRegion = "local";

    /// <summary>The region that this cluster is.</summary>
    public string Region { get; init; } = LocalRegion;

    /// <summary>The etcd or Kafka that keeps the log instead of nodes, <c>Cluster:Log</c>; null: nodes do.</summary>
    public ConnectionString? Log { get; init; }

    /// <summary>Null unless the cluster runs in Byzantine mode.</summary>
    internal ConsortiumOptions? Consortium { get; init; }

    /// <summary>Whether the nodes or members run in this process, so that faults can be injected.</summary>
    internal bool IsAllInOne => EmbeddedNodes > 0 || Consortium is { GenesisFile: null };

    /// <summary>Certificates for the way to nodes run elsewhere, <c>Cluster:Tls</c>; null: it is not encrypted.</summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>The replicated state that each embedded node can hold, <c>Cluster:QuotaBytes</c>; null: as its share of the memory allows.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>The version at which the log format is held, <c>Cluster:Format</c>; null: it is not held.</summary>
    public int? Format { get; init; }

    /// <summary>A cluster was asked for in so many words: a directory that a single node began gets the nodes that it lacks.</summary>
    public bool Grows { get; init; }

    /// <summary>Copies of a replicated state in this process, which share its memory.</summary>
    public int Copies { get; init; } = 1;

    /// <summary>More nodes in one process only slow each other down.</summary>
    public const int MaxEmbeddedNodes = 9;

    private const string DemoFollowers = "reader-1,reader-2";
    private const int MaxEmbeddedFollowers = 8;

    /// <param name="errors">Gets everything that is wrong, each with its key; the options are then not to be used.</param>
    public static ClusterOptions Read(IConfiguration configuration, List<string> errors)
    {
        var members = ReadMembers(configuration, errors);
        var log = Secrets.ReadConnection(configuration, Secrets.Log, errors, ConnectionString.Etcd, ConnectionString.Kafka);
        var deployment = Deployment.Read(configuration, DeploymentMode.Cluster, errors);
        var mode = deployment.Mode;
        var (isSingle, isByzantine) = (mode == DeploymentMode.SingleNode, mode == DeploymentMode.P2P);
        var embedded = isByzantine ? 0 : (int)(GatewaySettings.EmbeddedNodes.Find(configuration, errors)
            ?? (members.Count > 0 || log is not null ? 0 : isSingle ? 1 : GatewaySettings.EmbeddedNodes.Preset!.Value));
        Require(
            log is null || embedded + members.Count == 0,
            "Cluster:Log replaces nodes, and cannot be combined with Cluster:Members or Cluster:Embedded:Nodes.");
        Require(
            log is not null || isByzantine || embedded > 0 != members.Count > 0,
            "Cluster:Members (external nodes) and Cluster:Embedded:Nodes cannot both be set.");
        var directory = GatewaySettings.DataDirectory.Text(configuration) ?? GatewaySettings.DataDirectory.Read(configuration);
        Require(!string.IsNullOrWhiteSpace(directory), "Cluster:DataDirectory must not be empty.");
        Require(
            embedded == 0 || !File.Exists(Path.Combine(directory, DirectoryIdentity.FileName)),
            $"Cluster:DataDirectory is a node's data directory, so an empty cluster would start beside its data. "
                + $"Move its contents to {Path.Combine(directory, "n1")}.");
        var consortium = ConsortiumOptions.Read(configuration, deployment, directory, errors);
        var heartbeat = (int)GatewaySettings.HeartbeatMs.Read(configuration, errors);
        var quota = GatewaySettings.QuotaBytes.Find(configuration, errors);
        Require(quota is null || members.Count == 0, "Cluster:QuotaBytes applies only to embedded nodes. Start external nodes with --quota-bytes.");
        var format = (int?)GatewaySettings.Format.Find(configuration, errors);
        Require(format is null || members.Count == 0, "Cluster:Format does not apply to external nodes. Start them with --format.");
        var (min, max) = Quantity.MillisecondRange(GatewaySettings.ElectionTimeoutMs.Read(configuration, errors))!.Value;
        var secret = Secrets.Read(configuration, "Cluster:Secret", errors);
        var tls = Secrets.ReadTls(configuration, "Cluster:Tls", errors);
        Require(tls is null || members.Count > 0, "Cluster:Tls applies only to external nodes. Embedded nodes are reachable only from this machine.");
        var followers = !isByzantine && GatewaySettings.DemoEnabled.Read(configuration, errors) && GatewaySettings.Followers.Text(configuration) is null
            ? DemoFollowers.Split(',')
            : GatewaySettings.Followers.Read(configuration, errors);
        Require(
            followers.Length <= MaxEmbeddedFollowers,
            $"Replication:Followers must list at most {MaxEmbeddedFollowers} read replicas, but lists {followers.Length}.");
        Require(followers.Distinct(StringComparer.Ordinal).Count() == followers.Length, "Replication:Followers lists a read replica twice.");
        var lease = GatewaySettings.LeaseReads.Read(configuration, errors);
        if (errors.Count == 0)
        {
            // The nodes know best what fits together; a stand-in carries the values to their rules.
            var probe = new NodeOptions
            {
                Id = "n1",
                Listen = new IPEndPoint(IPAddress.Loopback, 0),
                DataDirectory = directory,
                HeartbeatMs = heartbeat,
                ElectionTimeoutMinMs = min,
                ElectionTimeoutMaxMs = max,
                Secret = secret,
                QuotaBytes = quota,
                Format = format,
            };
            errors.AddRange(probe.Validate().Select(error => error.Split(' ')[0] switch
            {
                "election" => $"{GatewaySettings.ElectionTimeoutMs.Key}: {error}.",
                "format" => $"{GatewaySettings.Format.Key}: {error}.",
                _ => $"Cluster: {error}.",
            }));
        }

        return new ClusterOptions(
            string.IsNullOrWhiteSpace(directory) ? directory : Path.GetFullPath(directory),
            embedded, members, heartbeat, min, max, secret ?? SecretOfThisProcess(embedded), lease, followers)
        {
            QuotaBytes = quota,
            Format = format,
            Tls = tls,
            Log = log,
            Consortium = consortium,
            Grows = embedded > 1 && !string.IsNullOrEmpty(configuration[Deployment.ModeKey]),
        };

        void Require(bool holds, string sentence)
        {
            if (!holds)
            {
                errors.Add(sentence);
            }
        }
    }

    // Nobody outside has to talk to embedded nodes, and any user of the machine can reach their ports. New with each start, like the ports.
    private static string? SecretOfThisProcess(int embeddedNodes) =>
        embeddedNodes > 0 ? RandomNumberGenerator.GetHexString(64, lowercase: true) : null;

    private static Dictionary<string, string> ReadMembers(IConfiguration configuration, List<string> errors)
    {
        var members = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in GatewaySettings.Members.Read(configuration, errors).Select(member => member.Split('=', 2)))
        {
            if (!members.TryAdd(pair[0], pair[1]))
            {
                errors.Add($"Cluster:Members lists {pair[0]} twice.");
            }
        }

        if (members.Count == 0 && errors.Count == 0 && GatewaySettings.Members.IsSet(configuration))
        {
            errors.Add("Cluster:Members must list at least one node.");
        }

        return members;
    }
}
