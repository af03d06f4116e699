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

/// <param name="Subject">What it is about. 1 to 512 bytes of UTF-8.</param>
/// <param name="Voters">Up to 100 accounts, of people or services. With none it needs no vote.</param>
/// <param name="Change">Carried out in the step that commits, if its conditions hold then. It has no <c>else</c>, and whoever proposes must be allowed to run it. Default: none, a decision only.</param>
/// <param name="Payload">What else the voters are told. At most 65,536 bytes, as is the change.</param>
/// <param name="Quorum">How many have to agree. Default: more than half.</param>
/// <param name="TtlMs">Until it expires: 100 to 366 days. Default 7 days.</param>
/// <param name="AutoCommit">False: with its quorum it waits for whoever proposed it to commit it. Default true.</param>
/// <example>{ "subject": "shop/limit", "voters": ["risk", "finance"], "change": { "then": [{ "op": "put", "key": "shop/limit", "value": 500 }] } }</example>
public sealed record ProposeRequest(
    string Subject, IReadOnlyList<string> Voters, TransactionRequest? Change = null, JsonElement? Payload = null, int? Quorum = null, long? TtlMs = null, bool? AutoCommit = null);

/// <param name="Voter">Needed where nobody signs in. Elsewhere it is the caller, and may be left out.</param>
/// <example>{ "agrees": true, "voter": "risk" }</example>
public sealed record VoteRequest(bool? Agrees, string? Voter = null);

/// <param name="Status">One of <see cref="ProposalStatuses"/>.</param>
/// <param name="Missing">Votes that the quorum lacks.</param>
public sealed record ProposalResponse(long Id, string Status, int Missing);

/// <param name="Status">One of <see cref="ProposalStatuses"/>.</param>
/// <param name="Account">Who proposed it; null: a workflow did.</param>
/// <param name="Change">The transaction, as it is carried out.</param>
/// <param name="ExpiresAt">Null once it has ended. It is kept for seven days then.</param>
/// <param name="Error">Why it has failed.</param>
/// <param name="MayVoteAs">The voters who have not voted yet and for whom the caller can: the caller alone, or any where nobody signs in.</param>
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
