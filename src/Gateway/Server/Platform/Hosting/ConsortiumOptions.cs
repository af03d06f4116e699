using Quorate.Client.Coordination;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>The settings of Byzantine mode.</summary>
/// <param name="GenesisFile">Null: all members run in this process.</param>
/// <param name="Members">The number of members with which a new cluster in this process begins.</param>
internal sealed record ConsortiumOptions(
    string? GenesisFile, int Members, string Listen, string[] Advertise, string[] BootstrapNodes, TimeSpan DiscoveryInterval, long RetainedBytes)
{
    private const int DefaultMembers = 4;
    private const string Mode = $"{Deployment.ModeKey}=P2P";

    /// <summary>Marks the data directory of one member.</summary>
    private const string KeyFile = "member.key";

    /// <summary>Marks the data directory of members that share a process.</summary>
    private const string OwnGenesisFile = "genesis.json";

    /// <summary>Marks the data directory of embedded Raft nodes.</summary>
    private const string FoundersFile = "founders";

    private static readonly Setting[] OfOneMember = [GatewaySettings.PeerListen, GatewaySettings.PeerAdvertise, GatewaySettings.BootstrapNodes];

    /// <summary>Whether the algorithm is proof of stake. Null if it is not set: a genesis file then decides.</summary>
    public bool? HasStake { get; init; }

    /// <summary>Null unless this gateway posts anchors.</summary>
    public AnchoringOptions? Anchoring { get; init; }

    /// <param name="errors">Receives a line for each problem, beginning with the key.</param>
    /// <returns>Null in any other mode.</returns>
    public static ConsortiumOptions? Read(IConfiguration configuration, Deployment deployment, string directory, List<string> errors)
    {
        var (hasKey, hasGenesis) = (File.Exists(Path.Combine(directory, KeyFile)), File.Exists(Path.Combine(directory, OwnGenesisFile)));
        if (deployment.Mode != DeploymentMode.P2P)
        {
            Reject([.. OfOneMember, GatewaySettings.DiscoveryInterval, GatewaySettings.RetainedBytes], $"requires {Mode}.");
            Reject(AnchoringOptions.Settings, $"requires {Mode}.");
            Require(!hasKey && !hasGenesis, $"holds a cluster in Byzantine mode. Set {Mode}, or choose another directory.");
            return null;
        }

        Reject(
            [GatewaySettings.HeartbeatMs, GatewaySettings.ElectionTimeoutMs, GatewaySettings.LeaseReads],
            $"is a Raft setting, and cannot be combined with {Mode}.");
        Reject([GatewaySettings.QuotaBytes, GatewaySettings.Format], $"cannot be combined with {Mode}. The members decide it by a motion.");
        Reject([GatewaySettings.Followers], $"cannot be combined with {Mode}, which has no read replicas.");
        errors.AddRange(
            from key in (string[])["Regions:Embedded", "Regions:Self"]
            where !string.IsNullOrEmpty(GatewaySettings.TextOf(configuration, key))
            select $"{key} cannot be combined with {Mode}, which has no regions.");
        Require(!File.Exists(Path.Combine(directory, FoundersFile)), $"holds a Raft cluster, which cannot move to {Mode}. Choose another directory.");

        var genesis = GatewaySettings.Genesis.IsSet(configuration) ? GatewaySettings.Genesis.Read(configuration, errors) : null;
        var members = (int)(GatewaySettings.EmbeddedNodes.Find(configuration, errors) ?? DefaultMembers);
        if (genesis is null)
        {
            Reject(OfOneMember, $"requires {Deployment.GenesisKey}. Without a genesis file, all members run in this process.");
            Reject(members > 0 ? [] : [GatewaySettings.EmbeddedNodes], $"must be at least 1 with {Mode}.");
            Require(!hasKey, $"holds the key of one member. Set {Deployment.GenesisKey} to its cluster's genesis file.");
        }
        else
        {
            Reject([GatewaySettings.EmbeddedNodes], $"cannot be combined with {Deployment.GenesisKey}, which starts one member.");
        }

        return new(
            genesis,
            members,
            GatewaySettings.PeerListen.Read(configuration, errors),
            GatewaySettings.PeerAdvertise.Read(configuration, errors),
            GatewaySettings.BootstrapNodes.Read(configuration, errors),
            TimeSpan.FromMilliseconds(GatewaySettings.DiscoveryInterval.Read(configuration, errors)),
            GatewaySettings.RetainedBytes.Read(configuration, errors))
        {
            HasStake = GatewaySettings.Algorithm.IsSet(configuration) ? deployment.Algorithm == ConsensusAlgorithm.PoS : null,
            Anchoring = AnchoringOptions.Read(configuration, errors),
        };

        void Reject(Setting[] settings, string why) =>
            errors.AddRange(settings.Where(setting => setting.IsSet(configuration)).Select(setting => $"{setting.Key} {why}"));

        void Require(bool holds, string why) => errors.AddRange(holds ? [] : [$"{GatewaySettings.DataDirectory.Key} {directory} {why}"]);
    }
}
