using Quorate.Core.StateMachine.Consortium;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Consortium;

/// <summary>Turns a write that this member may not make alone into its vote for a motion.</summary>
internal static class MotionWrites
{
    public const long DefaultTtlMs = 7 * 86_400_000L;

    /// <inheritdoc cref="IConsortium.SeekAgreementAsync"/>
    public static async Task<CommandResult> ProposeAsync(
        ClusterClient cluster, Command command, ConsortiumResult.Rejected rejected, WriteOptions options, HttpContext context)
    {
        var member = cluster.Peek(state => state.LocalMember);
        if (rejected is { Kind: RejectionKind.Policy, Members: [_, ..] allowed } && !allowed.Contains(member))
        {
            return rejected with { Required = 1 };
        }

        // Only an administrative action asks to override another member. An ordinary write has met that member's name by accident.
        var overrides = rejected.Kind == RejectionKind.NotOwner && context.GetEndpoint()?.Metadata.GetMetadata<Need>()?.Level == AccessLevels.Manage;

        // A fence would not be checked when a later vote applies the command.
        if (options.Fence is not null || !(overrides || rejected.Kind is RejectionKind.NeedsSupermajority or RejectionKind.Policy))
        {
            return rejected;
        }

        // A retry's key and sequence number belong to the command itself. Repeating a vote has no effect.
        var vote = options with { IdempotencyKey = null, Session = null };
        switch (await cluster.ExecuteAsync(MotionPropose.Of(command, DefaultTtlMs), vote, context.RequestAborted))
        {
            case ConsortiumResult.Voted { Status: MotionStatus.Pending, Id: var id }:
                var missing = cluster.Peek(state => MotionViews.MissingOf(state.Consortium.GetMotion(id), state.Consortium.Roster));
                var detail = $"{rejected.Message} Nothing has been changed yet. Motion {id} has the vote of {member}. "
                    + $"The other members can send the same request, or vote with POST {Routes.Motion(id)}/vote.";
                throw new RefusedRequestException(new ProblemResult(ConsortiumRoutes.AgreementRequired, detail).With("motion", id).With("missing", missing));
            case ConsortiumResult.Voted voted:
                return voted.Outcome ?? throw new RefusedRequestException(new ProblemResult(
                    ConsortiumProblems.MotionConflict, $"Motion {voted.Id} has the status '{MotionViews.WordOf(voted.Status)}', but no result to return."));
            case ConsortiumResult.Rejected { Kind: RejectionKind.Invalid }:
                return rejected;
            case var other:
                return other;
        }
    }
}
