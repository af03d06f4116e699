using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Logs.Links;
using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Refuses a change after which the healthy members would not be a quorum. No vote could undo such a change.</summary>
/// <remarks>
/// Health is what this gateway observes, so the replicated state cannot check it. Every vote in favor is checked, because concurrent voters cannot know
/// which of them decides.
/// </remarks>
internal static class QuorumGuard
{
    /// <summary>A member that has just started, or has missed a few votes, gets 3 seconds to become healthy.</summary>
    private const int MaxChecks = 30;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public static ProblemKind Unsafe => ClusterProblems.UnsafeChange;

    /// <exception cref="RefusedRequestException">The change would lose the quorum.</exception>
    public static async Task RequireAsync(Command change, ClusterClient signer, HttpContext context)
    {
        for (var checks = 0; RiskOf(change, signer, context.Consortium()) is { } risk; checks++)
        {
            if (checks == MaxChecks)
            {
                throw new RefusedRequestException(new ProblemResult(Unsafe, risk) { Field = "force" });
            }

            await Task.Delay(Pause, context.RequestAborted);
        }
    }

    /// <returns>Null if the change is safe.</returns>
    private static string? RiskOf(Command change, ClusterClient signer, IConsortium consortium)
    {
        var (before, after) = signer.Peek(state => (state.Consortium.Roster, state.Consortium.RosterAfter(change, state.LocalMember ?? "")));
        if (change is not FormatRaise && VotesOf(before).SequenceEqual(VotesOf(after)))
        {
            return null;
        }

        var healthy = consortium.View.Members.Where(member => member.IsHealthy).Select(member => consortium.KeyOf(member.Key)).ToList();
        var faults = after.Members.Select(member => (member.Name, Fault: FaultOf(member))).ToList();
        var able = faults.Where(each => each.Fault is null).Select(each => each.Name).ToList();
        return after.ExceedsTwoThirds(able) ? null
            : $"After this change, the healthy members would have a weight of {after.WeightOf(able)} of {after.TotalWeight}, but a block needs "
                + $"{(2 * after.TotalWeight / 3) + 1}: {string.Join("; ", faults.Where(each => each.Fault is not null).Select(each => each.Fault))}. "
                + "The cluster would stop until enough of them vote, and no motion could undo the change. Nothing was changed. "
                + "To proceed anyway, set 'force' (--force).";

        string? FaultOf(ConsortiumMember member) =>
            before.Get(member.Name)?.VotingKey != member.VotingKey ? $"the new key of {member.Name} does not vote yet"
            : !healthy.Contains(member.VotingKey) ? $"{member.Name} is not healthy"
            : change is FormatRaise raise && !(FormatOf(member.Name) >= raise.Version) ? $"{member.Name} does not support format {raise.Version}"
            : null;

        int? FormatOf(string member) => LogLink.Of(signer)?.Writers.Where(writer => writer.Member == member).Min(writer => (int?)writer.Last.Writer.Format);
    }

    private static IEnumerable<(string Key, long Weight)> VotesOf(Roster roster) => roster.Members.Select(member => (member.VotingKey, member.Weight));
}
