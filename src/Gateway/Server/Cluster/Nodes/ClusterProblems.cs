using Quorate.Core.StateMachine.Definitions;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>The problems of nodes and members, and of a state that has no more room.</summary>
internal static class ClusterProblems
{
    public static readonly ProblemKind NodeNotFound = new(ErrorCodes.NodeNotFound, Status404NotFound, "The node does not exist");
    public static readonly ProblemKind NodeExists = new(ErrorCodes.NodeExists, Status409Conflict, "The node is already a member");
    public static readonly ProblemKind NodeAddressTaken = new(ErrorCodes.NodeAddressTaken, Status409Conflict, "Another member has this address");
    public static readonly ProblemKind UnsafeChange = new(
        ErrorCodes.UnsafeChange, Status409Conflict, "The change would lose the quorum", ("change", typeof(MemberChange)));
    public static readonly ProblemKind TransferFailed = new(ErrorCodes.TransferFailed, Status409Conflict, "The leadership transfer failed");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.NodeAddressTaken taken => new(NodeAddressTaken, $"'{taken.Holder}' already has this address.") { Field = "address" },
        CommandResult.QuotaExceeded exceeded => new ProblemResult(
                ApiProblems.QuotaExceeded,
                $"The replicated state uses {exceeded.Bytes} of {exceeded.Quota} bytes, and this write would exceed the quota. Nothing was changed. "
                    + $"Delete data, or give every node more memory.")
            .With("quotaBytes", exceeded.Quota),
        CommandResult.WorkExceeded exceeded => new(
            ApiProblems.LimitReached,
            $"The request would compare, return or forward more than {exceeded.Limit >> 20} MiB of data, which is the "
                + "limit on the work of one request. Nothing was changed. "
                + "Split it, or compare revisions instead of values."),
        RevisionDiffers differs => DefinitionWrites.Mismatch(differs.Current),
        CommandResult.FormatTooNew tooNew => ApiProblems.Upgrading(tooNew),
        _ => null,
    };

    public static ProblemResult NoMember(string id) => new(NodeNotFound, $"The cluster has no member '{id}'.") { Field = "id" };
}
