using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Cluster;

/// <summary>The problems of nodes and members, and of a state that has no more room.</summary>
internal static class ClusterProblems
{
    public static readonly ProblemKind NodeNotFound = new(ErrorCodes.NodeNotFound, Status404NotFound, "The node does not exist");
    public static readonly ProblemKind NodeExists = new(ErrorCodes.NodeExists, Status409Conflict, "The node is a member already");
    public static readonly ProblemKind NodeAddressTaken = new(ErrorCodes.NodeAddressTaken, Status409Conflict, "Another member listens at the address");
    public static readonly ProblemKind UnsafeChange = new(ErrorCodes.UnsafeChange, Status409Conflict, "The change would cost the quorum", ("change", typeof(MemberChange)));
    public static readonly ProblemKind TransferFailed = new(ErrorCodes.TransferFailed, Status409Conflict, "Leadership was not handed over");

    /// <summary>A node restarts in about this time.</summary>
    private const int UpgradingRetryMs = 5000;

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.NodeAddressTaken taken => new(NodeAddressTaken, $"'{taken.Holder}' listens at this address.") { Field = "address" },
        CommandResult.QuotaExceeded exceeded => new ProblemResult(
                ApiProblems.QuotaExceeded,
                $"The replicated state has {exceeded.Bytes} of {exceeded.Quota} bytes, and this write would let it grow beyond. Nothing was changed. Delete what is not needed, or give every node more memory.")
            .With("quotaBytes", exceeded.Quota),
        CommandResult.FormatTooNew tooNew => new(
            ApiProblems.ClusterUpgrading,
            $"This request needs version {tooNew.Since} of the log's format, and the cluster writes {tooNew.Version}. Nothing was changed. Finish the upgrade: all nodes run the new version, with --format {tooNew.Since}.")
        {
            RetryAfterMs = UpgradingRetryMs,
        },
        _ => null,
    };

    public static ProblemResult NoMember(string id) => new(NodeNotFound, $"The cluster has no member '{id}'.") { Field = "id" };
}
