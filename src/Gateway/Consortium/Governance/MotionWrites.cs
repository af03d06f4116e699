using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Grants;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Turns a write that this member may not make alone into its vote for a motion.</summary>
internal static class MotionWrites
{
    public const long DefaultTtlMs = 7 * 86_400_000L;

    /// <inheritdoc cref="IConsortium.SeekAgreementAsync"/>
    public static async Task<CommandResult> ProposeAsync(
        ClusterClient cluster, Command command, ConsortiumResult result, WriteOptions options, HttpContext context)
    {
        if (result is not ConsortiumResult.Rejected { Kind: RejectionKind.NeedsSupermajority or RejectionKind.Policy or RejectionKind.NotOwner } rejected)
        {
            return result is ConsortiumResult.Voted retried && command is not (MotionPropose or MotionVote) ? OutcomeOf(retried, cluster) : result;
        }

        var isExcluded = rejected is { Kind: RejectionKind.Policy, Members: [_, ..] allowed } && !allowed.Contains(cluster.Member);
        if ((isExcluded || rejected.Kind == RejectionKind.NotOwner) && !Overrides(command, rejected, cluster, context))
        {
            var hint = $"To ask the members to override this, send the write with '{Headers.Override}: true' (quorate --override).";
            throw new RefusedRequestException(new ProblemResult(ConsortiumRoutes.MemberDenied, $"{(rejected with { Required = 1 }).Message} {hint}"));
        }

        // The members must not vote on a change that is already known to fail.
        if (command is ConditionalChange conditional
            && cluster.Peek(state => conditional.Compare(state, state.Formats.Version)) is { } differs)
        {
            return differs;
        }

        // A fence would not be checked when a later vote applies the command.
        if (options.Fence is not null)
        {
            throw new RefusedRequestException(ConsortiumProblems.NoMotionOpened(rejected));
        }

        return await cluster.ExecuteAsync(MotionPropose.Of(command, DefaultTtlMs), options, context.RequestAborted) switch
        {
            ConsortiumResult.Voted voted => OutcomeOf(voted, cluster),
            ConsortiumResult.Rejected { Kind: RejectionKind.Invalid } => throw new RefusedRequestException(ConsortiumProblems.NoMotionOpened(rejected)),
            var other => other,
        };
    }

    /// <summary>
    /// Whether the caller means to override a policy or an owner. An ordinary write can meet either by accident, and the same accident at several members
    /// must not add up to an override.
    /// </summary>
    private static bool Overrides(Command command, ConsortiumResult.Rejected rejected, ClusterClient cluster, HttpContext context)
    {
        var rights = context.Rights();
        string[] areas = [AccessAreas.Members, AccessAreas.Data];
        if (OverrideHeader.Read(context))
        {
            Array.ForEach(areas, area => rights.Require(area, AccessLevels.Manage, null));
            return true;
        }

        if (rejected is not { Kind: RejectionKind.NotOwner, Members: [var owner] })
        {
            return false;
        }

        var isDeliberate = command is ElectionResign { Token: null }
            || rejected.Subject.Contains($":{ConsortiumTable.PrivatePrefix(owner)}", StringComparison.Ordinal)
            || (Roster.IsName(owner) && cluster.Peek(state => state.Consortium.Roster.Get(owner)) is null);
        return context.GetEndpoint()?.Metadata.GetMetadata<Need>()?.Level == AccessLevels.Manage
            || (isDeliberate && !RequestWithdraw.IsFor(command) && areas.All(area => rights.Allows(area, AccessLevels.Manage, null)));
    }

    /// <exception cref="RefusedRequestException">The motion is pending, or has ended without a result.</exception>
    private static CommandResult OutcomeOf(ConsortiumResult.Voted voted, ClusterClient cluster)
    {
        var id = voted.Id;
        if (voted.Status != MotionStatus.Pending)
        {
            return voted.Outcome ?? throw new RefusedRequestException(new ProblemResult(ConsortiumRoutes.MotionConflict, voted.Status == MotionStatus.Passed
                ? $"Motion {id} has applied this write, but its result was too long to keep."
                : $"Motion {id} for this write has ended as '{MotionViews.WordOf(voted.Status)}'. Nothing was changed."));
        }

        var (motion, roster) = cluster.Peek(state => (state.Consortium.GetMotion(id), state.Consortium.Roster));
        var detail = $"{motion?.Missing?.Message} Nothing has been changed yet. Motion {id} has the vote of {cluster.Member}. "
            + $"The other members can send the same request, or vote with POST {Routes.Motion(id)}/vote.";
        throw new RefusedRequestException(
            new ProblemResult(ConsortiumRoutes.AgreementRequired, detail.Trim()).With("motion", id).With("missing", MotionViews.MissingOf(motion, roster)));
    }
}
