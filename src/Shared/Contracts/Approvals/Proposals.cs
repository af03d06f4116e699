using System.Text.Json;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Proposals = Api + "/proposals";

    public static string Proposal(long id) => $"{Proposals}/{id}";
}

public static partial class AccessAreas
{
    /// <summary>By their subjects. Whoever proposed one, and its voters, need no permission for it.</summary>
    public const string Proposals = "proposals";
}

public static class ProposalStatuses
{
    public const string Pending = "pending";

    /// <summary>It has its quorum, and waits to be committed.</summary>
    public const string Approved = "approved";
    public const string Committed = "committed";

    /// <summary>So many said no that the quorum is out of reach.</summary>
    public const string Rejected = "rejected";
    public const string Expired = "expired";
    public const string Withdrawn = "withdrawn";

    /// <summary>It had its quorum, but its change could not be carried out. Nothing of it was.</summary>
    public const string Failed = "failed";
}

/// <param name="Subject">The name of what the proposal concerns. 1 to 512 bytes of UTF-8.</param>
/// <param name="Voters">Up to 100 user or service accounts that may vote. If empty, no vote is required.</param>
/// <param name="Change">
/// The transaction to execute on commit, if its conditions hold then. It must have no <c>else</c>, and the proposer needs permission to run it. Default: none;
/// the proposal only records a decision.
/// </param>
/// <param name="Payload">Additional information for the voters. The payload and the change are each limited to 65,536 bytes.</param>
/// <param name="Quorum">The number of approvals required. Default: a majority of the voters.</param>
/// <param name="TtlMs">Milliseconds until the proposal expires: 100 ms to 366 days. Default 7 days.</param>
/// <param name="AutoCommit">Whether the proposal commits automatically once approved. If false, it waits for the proposer to commit it. Default true.</param>
/// <example>{ "subject": "shop/limit", "voters": ["risk", "finance"], "change": { "then": [{ "op": "put", "key": "shop/limit", "value": 500 }] } }</example>
public sealed record ProposeRequest(
    string Subject, IReadOnlyList<string> Voters, TransactionRequest? Change = null, JsonElement? Payload = null, int? Quorum = null, long? TtlMs = null, bool? AutoCommit = null);

/// <param name="Agrees">True approves the proposal; false votes against it.</param>
/// <param name="Voter">The voter's name. Required if authentication is disabled; otherwise it is the caller and may be omitted.</param>
/// <example>{ "agrees": true, "voter": "risk" }</example>
public sealed record VoteRequest(bool? Agrees, string? Voter = null);

/// <param name="Status">One of <see cref="ProposalStatuses"/>.</param>
/// <param name="Missing">The number of approvals still required.</param>
public sealed record ProposalResponse(long Id, string Status, int Missing);

/// <param name="Status">One of <see cref="ProposalStatuses"/>.</param>
/// <param name="Account">The proposer; null if a workflow created the proposal.</param>
/// <param name="Change">The transaction that is executed on commit.</param>
/// <param name="ExpiresAt">When the proposal expires; null once it has ended. An ended proposal is retained for 7 days.</param>
/// <param name="Error">The reason why the proposal failed.</param>
/// <param name="MayVoteAs">The voters who have not voted and as whom the caller may vote: only the caller, or any voter if authentication is disabled.</param>
public sealed record ProposalView(
    long Id,
    string Subject,
    string Status,
    string? Account,
    string? Reason,
    JsonElement? Change,
    JsonElement? Payload,
    IReadOnlyList<string> Voters,
    int Quorum,
    IReadOnlyList<string> Agreed,
    IReadOnlyList<string> Refused,
    DateTimeOffset CreatedAt,
    DateTimeOffset? ExpiresAt,
    string? Error,
    IReadOnlyList<string> MayVoteAs) : RegionalItem;

/// <summary>Ids of change proposals and of requests that require approval. Read their content through the API, which checks who may see it.</summary>
/// <param name="Ids">The items that changed (delta), or up to 1,000 open items (snapshot).</param>
/// <param name="Removed">The items that no longer exist.</param>
public sealed record ProposalsPayload(IReadOnlyList<long> Ids, IReadOnlyList<long> Removed);
