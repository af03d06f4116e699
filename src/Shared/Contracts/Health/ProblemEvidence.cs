using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>
/// What a rule has measured. It has the member of the rule's family, with the values that the problem's kind is about.
/// </summary>
public sealed record ProblemEvidence
{
    /// <summary>The error that a library or a server reported. The problem's message omits it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Error { get; init; }

    /// <summary>For the quorum and the leader of a Raft cluster or a log backend.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QuorumEvidence? Quorum { get; init; }

    /// <summary>For one node, or a member in Byzantine mode that is away.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeEvidence? Node { get; init; }

    /// <summary>For the replicated state, its log and its backups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClusterEvidence? Cluster { get; init; }

    /// <summary>For consensus, stake and anchors in Byzantine mode.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ConsensusEvidence? Consensus { get; init; }

    /// <summary>For the conduct of a member in Byzantine mode.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemberEvidence? Member { get; init; }

    /// <summary>For a link to another cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LinkEvidence? Link { get; init; }

    /// <summary>For a queue of the cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QueueEvidence? Queue { get; init; }

    /// <summary>For a lock of the cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LockEvidence? Lock { get; init; }

    /// <summary>For regions, read replicas and the conflicts of documents.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ReplicationEvidence? Replication { get; init; }

    /// <summary>For workflows, elections, the ledger, approvals and break-glass access.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ApplicationEvidence? Application { get; init; }

    /// <summary>For an attached system and its servers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SystemEvidence? System { get; init; }

    /// <summary>For a consumer group or a replica in an attached system.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LagEvidence? Lag { get; init; }

    /// <summary>For a job queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobsEvidence? Jobs { get; init; }

    /// <summary>For a gateway, its certificates and its channels.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GatewayEvidence? Gateway { get; init; }

    /// <summary>For a custom rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SeriesEvidence? Series { get; init; }

    /// <summary>
    /// Present if a release before 0.10.0 recorded the problem, and in a test message. The other members are then
    /// incomplete.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecordedSentence? Recorded { get; init; }
}

/// <summary>The English message of a problem that has no complete evidence.</summary>
/// <param name="Present">While the problem lasts.</param>
/// <param name="Past">After its end.</param>
public sealed record RecordedSentence(string Present, string Past);
