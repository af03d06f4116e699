using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Consortium = Api + "/consortium";
    public const string Genesis = Consortium + "/genesis";
    public const string Receipts = Consortium + "/receipts";

    public static string Receipt(string id) => $"{Receipts}/{Segment(id)}";
}

/// <summary>The state of consensus in Byzantine mode, as this gateway's member observes it.</summary>
/// <param name="ClusterId">The hash of the genesis file, which every signature covers.</param>
/// <param name="Member">The member as which this gateway signs; null while its key is not admitted.</param>
/// <param name="Key">This gateway's public key, as a libp2p peer id.</param>
/// <param name="Addresses">The multiaddresses of this gateway. Another member can use each as a bootstrap address.</param>
/// <param name="Votes">Whether this gateway's key is its member's voting key. Otherwise the gateway only submits and follows.</param>
/// <param name="Phase">One of <see cref="MemberPhases"/>.</param>
/// <param name="Problem">Why this gateway does not take part normally; null if it does.</param>
/// <param name="Height">The number of the last committed block.</param>
/// <param name="Round">The round of the next block, from 0. A later round follows a failed proposal.</param>
/// <param name="Step">The step of the round: propose, prevote or precommit.</param>
/// <param name="Proposer">The member that proposes in this round; null if unknown.</param>
/// <param name="SinceLastBlockMs">Milliseconds since this gateway committed a block; null before the first.</param>
/// <param name="HasQuorum">Whether members with over two thirds of the weight take part.</param>
/// <param name="FaultTolerance">How many more members may fail before writes stop; null if unknown.</param>
/// <param name="TotalWeight">The sum of all members' weights.</param>
/// <param name="QuorumWeight">The least weight that commits a block.</param>
/// <param name="Evidence">Conflicting signed messages that this gateway has seen.</param>
/// <param name="Divergences">Members whose results differ from those that the cluster committed.</param>
/// <param name="ActsAs">The members as which this gateway can vote on motions: its own, or all that run in its process.</param>
public sealed record ConsortiumView(
    string ClusterId,
    string? Member,
    string Key,
    IReadOnlyList<string> Addresses,
    bool Votes,
    string Phase,
    string? Problem,
    long Height,
    int Round,
    string Step,
    string? Proposer,
    double? SinceLastBlockMs,
    bool HasQuorum,
    int? FaultTolerance,
    long TotalWeight,
    long QuorumWeight,
    IReadOnlyList<ConsortiumMemberView> Members,
    IReadOnlyList<DoubleSigningView> Evidence,
    IReadOnlyList<DivergenceView> Divergences,
    BlockStoreView Blocks,
    IReadOnlyList<string> ActsAs)
{
    /// <summary>Present only with proof of stake.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StakeView? Stake { get; init; }

    /// <summary>Null unless this gateway posts anchors to an EVM chain.</summary>
    public AnchoringView? Anchoring { get; init; }
}

/// <summary>A member of a cluster in Byzantine mode.</summary>
/// <param name="Weight">The member's voting weight.</param>
/// <param name="Key">The voting key, as a libp2p peer id.</param>
/// <param name="GatewayKeys">The keys of further gateways, which submit and follow but do not vote.</param>
/// <param name="IsConnected">Whether this gateway has a connection to the member, or is the member.</param>
/// <param name="IsHealthy">Whether the member is connected, votes and is current, and has neither signed twice nor diverged.</param>
/// <param name="Phase">One of <see cref="MemberPhases"/>, as the member reports it; null if unknown.</param>
/// <param name="Address">The member's network address; null if unknown.</param>
/// <param name="LastError">Why the last connection attempt failed; null if it did not.</param>
/// <param name="RoundTripMs">The last measured round trip to the member; null if unknown.</param>
/// <param name="Height">The last block that the member reports as committed; null if unknown.</param>
/// <param name="MissedVotes">The number of consecutive blocks, up to the last one, without a vote from the member.</param>
/// <param name="LastVoteHeight">The last block for which this gateway saw the member's vote; null if it saw none.</param>
/// <param name="InjectedFault">The active fault injection: <c>stopped</c>, <c>isolated</c> or a misbehavior. Null if there is none.</param>
public sealed record ConsortiumMemberView(
    string Name,
    string Organization,
    long Weight,
    string Key,
    IReadOnlyList<string> GatewayKeys,
    bool IsConnected,
    bool IsHealthy,
    string? Phase,
    string? Address,
    string? LastError,
    double? RoundTripMs,
    long? Height,
    int MissedVotes,
    long? LastVoteHeight,
    string? InjectedFault);

/// <summary>Evidence that a member signed two conflicting messages in one round.</summary>
/// <param name="Kind">One of <c>proposal</c>, <c>prevote</c>, <c>precommit</c>.</param>
/// <param name="Proof">Both signed messages, in Base64.</param>
public sealed record DoubleSigningView(string Member, string Key, long Height, int Round, string Kind, string Proof);

/// <summary>A member whose results differ from those that the cluster committed.</summary>
/// <param name="Height">The block in which the results differ.</param>
/// <param name="Entry">The log index of the first entry that differs.</param>
public sealed record DivergenceView(string Member, long Height, long Entry, string Detail);

/// <summary>The blocks that this gateway stores.</summary>
/// <param name="OldestHeight">The oldest retained block.</param>
/// <param name="OldestReceiptIndex">The oldest log index for which a receipt can be fetched.</param>
/// <param name="Bytes">The size of the retained blocks.</param>
/// <param name="SnapshotHeight">The block of the newest snapshot; null if there is none.</param>
/// <param name="SnapshotFailure">The error that prevented the last snapshot; null if there was none.</param>
public sealed record BlockStoreView(long OldestHeight, long OldestReceiptIndex, long Bytes, long? SnapshotHeight, string? SnapshotFailure);

/// <summary>Proof of a write's result. Saved as a file, <c>quorate verify</c> checks it offline against the genesis file.</summary>
/// <param name="Id">The write's log index. For a write that waited: the index at which the wait ended, a hyphen, and the write's own index.</param>
/// <param name="Version">The format of the proof.</param>
/// <param name="Proof">The command, its result, the signed block header and the changes of members, in Base64.</param>
public sealed record ReceiptView(string Id, int Version, string Proof);

public static class MemberPhases
{
    public const string Starting = "starting";

    /// <summary>No member has this key yet. A motion must admit it.</summary>
    public const string NotAdmitted = "not_admitted";

    public const string CatchingUp = "catching_up";
    public const string Running = "running";

    /// <summary>Its results differ from those that the cluster committed, so it has stopped.</summary>
    public const string Diverged = "diverged";

    /// <summary>An error, such as a failed disk, has stopped it.</summary>
    public const string Failed = "failed";
}
