using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Approvals = "/api/v1/approvals";
    public const string EndedApprovals = Approvals + "/ended";

    public static string Approve(long id) => $"{Approvals}/{id}/approve";

    public static string Reject(long id) => $"{Approvals}/{id}/reject";
}

/// <summary>A request that requires approval by another account. After approval, the requester resends it and it is executed once.</summary>
/// <param name="Account">The requester, who cannot vote on the request.</param>
/// <param name="Request">The HTTP method and path.</param>
/// <param name="Body">The remaining content of the request; empty if there is none.</param>
/// <param name="ExpiresAt">The deadline for approving and resending the request.</param>
/// <param name="Voters">The accounts that may approve. Empty: any other account with permission to make the same request.</param>
/// <param name="Quorum">The number of approvals required.</param>
/// <param name="Agreed">The accounts that have approved.</param>
public sealed record ApprovalView(
    long Id,
    string Account,
    string Request,
    string Body,
    string? Reason,
    DateTimeOffset CreatedAt,
    DateTimeOffset ExpiresAt,
    IReadOnlyList<string> Voters,
    int Quorum,
    IReadOnlyList<string> Agreed)
{
    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides members of <c>body</c> from the caller. Absent if nothing is hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }
}

/// <summary>How a request for approval has ended.</summary>
public static class ApprovalOutcomes
{
    /// <summary>The request was approved, and the requester has resent it.</summary>
    public const string Used = "used";

    public const string Rejected = "rejected";

    /// <summary>The request was not approved and resent in time.</summary>
    public const string Expired = "expired";
}

/// <summary>A request for approval that is no longer open.</summary>
/// <param name="Request">The HTTP method and path.</param>
/// <param name="Outcome">One of <see cref="ApprovalOutcomes"/>.</param>
/// <param name="DecidedBy">The accounts that approved a used request, or the account that rejected it.</param>
/// <param name="RejectionReason">The reason that was given with the rejection; null if there is none.</param>
public sealed record EndedApproval(
    long Id,
    string Request,
    string Outcome,
    DateTimeOffset EndedAt,
    IReadOnlyList<string> DecidedBy,
    string? RejectionReason);

/// <param name="Missing">The number of approvals still required. At 0, the requester can resend the request.</param>
public sealed record ApproveResponse(long Id, int Missing);
