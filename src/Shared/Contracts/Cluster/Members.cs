namespace Quorate.Contracts;

/// <param name="Id">The node id: 1 to 64 letters, digits, '.', '_' or '-'. A removed node rejoins under the same id.</param>
/// <param name="Address">The node's address as <c>host:port</c>. Omit it in all-in-one mode, where the gateway starts the node itself.</param>
/// <param name="Region">The node's region. Default: the region of this gateway's nodes.</param>
/// <param name="Voter">Whether the node becomes a voter once it has caught up. If false, it stays a learner. Default true.</param>
/// <example>{ "id": "n4", "address": "10.0.0.4:7001", "voter": false }</example>
public sealed record AddMemberRequest([property: Name] string Id, string? Address = null, string? Region = null, bool? Voter = null);

/// <summary>The effect of a membership change on the quorum.</summary>
/// <param name="DryRun">Whether this was a dry run, which changes nothing.</param>
/// <param name="Before">The quorum before the change.</param>
/// <param name="After">The quorum after the change completes.</param>
/// <param name="Warnings">Human-readable warnings about the change.</param>
public sealed record MemberChange(string Id, bool DryRun, QuorumView Before, QuorumView After, IReadOnlyList<string> Warnings)
{
    /// <summary>The same warnings, in the same order, as codes and arguments.</summary>
    public IReadOnlyList<CodedMessage>? CodedWarnings { get; init; }
}

/// <param name="Majority">The number of voters that form a quorum.</param>
/// <param name="FaultTolerance">How many more voters may fail, given those that are unhealthy now. Negative if there would be no quorum.</param>
public sealed record QuorumView(IReadOnlyList<string> Voters, IReadOnlyList<string> Learners, int Majority, int FaultTolerance);

/// <summary>A cluster member and its membership state.</summary>
/// <param name="State">One of <see cref="MemberStates"/>.</param>
public sealed record MemberView(string Id, string Address, string Region, string State);

public static class MemberStates
{
    public const string Voter = "voter";
    public const string Learner = "learner";

    /// <summary>A learner that becomes a voter when it has caught up.</summary>
    public const string Joining = "joining";

    /// <summary>Wanted out, still in.</summary>
    public const string Leaving = "leaving";
}

/// <summary>The state hash of each node at the same log index.</summary>
/// <param name="Index">The log index at which the nodes computed the hash.</param>
/// <param name="Consistent">Whether all received hashes are equal; null if fewer than two were received.</param>
public sealed record ConsistencyReport(long Index, bool? Consistent, IReadOnlyList<NodeHash> Nodes);

/// <param name="Hash">The SHA-256 of the state in lower-case hexadecimal; null if the node did not respond in time.</param>
public sealed record NodeHash(string Node, string? Hash);
