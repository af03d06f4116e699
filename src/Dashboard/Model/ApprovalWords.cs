namespace Quorate.Dashboard.Model;

/// <summary>Requests for approval in the console's language.</summary>
internal static class ApprovalWords
{
    public static string Of(EndedApproval request, Text text)
    {
        var accounts = string.Join(", ", request.DecidedBy);
        return request switch
        {
            { Outcome: ApprovalOutcomes.Rejected, RejectionReason: { } reason } =>
                text["Approval.RejectedBecause", accounts, reason],
            { Outcome: ApprovalOutcomes.Rejected } => text["Approval.Rejected", accounts],
            { Outcome: ApprovalOutcomes.Used } => text["Approval.Used", accounts],
            { Outcome: ApprovalOutcomes.Expired } => text["Approval.Expired"],
            _ => text["Approval.Ended"],
        };
    }
}
