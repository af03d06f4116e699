using Microsoft.Extensions.Configuration;

namespace Quorate.Client.Coordination;

public enum DeploymentMode
{
    /// <summary>One durable node in this process.</summary>
    SingleNode,
    Cluster,

    /// <summary>Members of several organizations, which connect peer to peer and do not trust each other.</summary>
    P2P,
}

public enum ConsensusAlgorithm
{
    /// <summary>There is nobody to agree with: what is on this disk is committed.</summary>
    None,
    Raft,

    /// <summary>An etcd or a Kafka keeps the log.</summary>
    Log,

    /// <summary>Tendermint: tolerates members with less than a third of the weight that fail or lie.</summary>
    Byzantine,

    /// <summary>Proof of stake: as <see cref="Byzantine"/>, with weights that follow the members' bonded credit.</summary>
    PoS,
}

/// <summary>Where the state is kept: <c>Deployment:Mode</c> and <c>Consensus:Algorithm</c>, for applications and gateways alike.</summary>
public sealed record Deployment(DeploymentMode Mode, ConsensusAlgorithm Algorithm)
{
    public const string ModeKey = "Deployment:Mode";
    public const string AlgorithmKey = "Consensus:Algorithm";

    /// <summary>An application that talks to gateways has their addresses here.</summary>
    public const string GatewayKey = "ConnectionStrings:Quorate";

    /// <summary>The genesis file of a member in <see cref="DeploymentMode.P2P"/>.</summary>
    public const string GenesisKey = "Consensus:Genesis";

    private const string LogKey = "Cluster:Log";

    /// <summary>What is left out follows from the rest.</summary>
    /// <param name="otherwise">The mode where nothing tells.</param>
    /// <param name="errors">Gets what is wrong, each with its key and what would be right.</param>
    public static Deployment Read(IConfiguration configuration, DeploymentMode otherwise, ICollection<string> errors)
    {
        var (named, algorithm) = (Word<DeploymentMode>(ModeKey), Word<ConsensusAlgorithm>(AlgorithmKey));
        var hasLog = Has(LogKey) || Has(LogKey + "File");
        var isByzantine = algorithm is ConsensusAlgorithm.Byzantine or ConsensusAlgorithm.PoS;
        if (named is DeploymentMode.P2P || isByzantine || Has(GenesisKey))
        {
            var cause = named is DeploymentMode.P2P ? $"{ModeKey}=P2P" : isByzantine ? $"{AlgorithmKey}={algorithm}" : GenesisKey;
            var conflict = named is not (null or DeploymentMode.P2P) ? $"{ModeKey}={named}. Use P2P with Byzantine or PoS"
                : algorithm is not null && !isByzantine ? $"{AlgorithmKey}={algorithm}. Use P2P with Byzantine or PoS"
                : hasLog ? $"{LogKey}. The members store the log themselves"
                : Has("Cluster:Members") ? $"Cluster:Members. The members come from {GenesisKey}"
                : null;
            if (conflict is not null)
            {
                errors.Add($"{cause} cannot be combined with {conflict}.");
            }

            return new(DeploymentMode.P2P, algorithm is ConsensusAlgorithm.PoS ? ConsensusAlgorithm.PoS : ConsensusAlgorithm.Byzantine);
        }

        var others = hasLog ? LogKey : Array.Find([GatewayKey, "Cluster:Members", "Cluster:Embedded:Nodes"], key => Has(key) && configuration[key] != "1");
        var mode = named ?? (algorithm is ConsensusAlgorithm.None ? DeploymentMode.SingleNode : algorithm is null && others is null ? otherwise : DeploymentMode.Cluster);
        var deployment = new Deployment(mode, algorithm ?? (mode == DeploymentMode.SingleNode ? ConsensusAlgorithm.None : hasLog ? ConsensusAlgorithm.Log : ConsensusAlgorithm.Raft));
        var error = deployment switch
        {
            (DeploymentMode.SingleNode, not ConsensusAlgorithm.None) or (DeploymentMode.Cluster, ConsensusAlgorithm.None) =>
                $"{ModeKey}={mode} cannot be combined with {AlgorithmKey}={algorithm}. Use SingleNode with None, or Cluster with Raft or Log.",
            (DeploymentMode.SingleNode, _) when others is not null => $"{ModeKey}={mode} runs one node in this process: remove {others}, or choose Cluster.",
            (_, ConsensusAlgorithm.Raft) when hasLog => $"{LogKey} requires {AlgorithmKey}=Log.",
            (_, ConsensusAlgorithm.Log) when !hasLog && !Has(GatewayKey) => $"{AlgorithmKey}=Log requires {LogKey}, such as etcd://host:2379/quorate.",
            _ => null,
        };
        if (error is not null)
        {
            errors.Add(error);
        }

        return deployment;

        bool Has(string key) => (key is GatewayKey or "Cluster:Members" ? ListAt(configuration, key) : configuration[key]) is { Length: > 0 };

        T? Word<T>(string key)
            where T : struct, Enum
        {
            if (Enum.GetNames<T>().Contains(configuration[key], StringComparer.OrdinalIgnoreCase))
            {
                return Enum.Parse<T>(configuration[key]!, ignoreCase: true);
            }

            if (configuration.GetSection(key).GetChildren().Any())
            {
                errors.Add($"{key} must be a single value, not an array or an object.");
            }
            else if (Has(key))
            {
                errors.Add($"{key} is '{configuration[key]}', which this version does not support. Supported values: {string.Join(", ", Enum.GetNames<T>())}.");
            }

            return null;
        }
    }

    /// <summary>A list that is written as a string with commas, or as an array.</summary>
    internal static string ListAt(IConfiguration configuration, string key) =>
        configuration[key] ?? string.Join(',', configuration.GetSection(key).GetChildren().Select(item => item.Value ?? item.Path));
}
