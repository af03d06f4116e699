using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Converts motions to responses for one caller.</summary>
/// <exception cref="RefusedRequestException">The gateway runs in another mode.</exception>
internal sealed class MotionViews(HttpContext context)
{
    private readonly IConsortium _keys = context.Consortium();

    public static string WordOf(MotionStatus status) => status.ToString().ToLowerInvariant();

    public static PolicySpec SpecOf(MemberPolicy policy) => new(policy.Area, policy.Members, policy.Prefix, policy.Required);

    public static MemberSpec SpecOf(ConsortiumMember member, IConsortium keys) =>
        new(
            member.Name, member.Organization, keys.PeerIdOf(member.VotingKey), member.Weight == MemberPut.WeightFromStake ? null : member.Weight,
            [.. member.GatewayKeys.Select(keys.PeerIdOf)]);

    public static long MissingOf(Motion? motion, Roster roster) => motion is not { Status: MotionStatus.Pending, Missing: { } rule } ? 0 : Math.Max(
        rule.Kind == RejectionKind.Policy && motion.Agreed.Count(name => Counts(rule, name)) is > 0 and var counted
            ? rule.Required - counted
            : (2 * roster.TotalWeight / 3) + 1 - roster.WeightOf(motion.Agreed),
        1);

    public MotionResponse Of(ConsortiumResult.Voted voted, long missing, LeaseCalendar calendar)
    {
        var error = ErrorOf(voted.Outcome, calendar);
        return new(voted.Id, error is null ? WordOf(voted.Status) : MotionStatuses.Failed, missing) { Error = error };
    }

    public MotionView Of(Motion motion, Roster roster, LeaseCalendar calendar)
    {
        var (isPending, error) = (motion.Status == MotionStatus.Pending, ErrorOf(motion.Outcome, calendar));
        var isHidden = Motion.IsWrite(motion.Command) && !context.Rights().Allows(AccessAreas.Data, AccessLevels.Read, null);
        var (kind, summary, change) = isHidden
            ? (MotionKinds.Write, "A write. Its content requires read access to all data.", new object())
            : Describe(motion.Command, isPending && motion.Command is MemberPut put && roster.Get(put.Member.Name) is null);
        var awaited = roster.Members.Select(member => member.Name).Except(motion.Agreed).Except(motion.Refused)
            .Where(name => isPending && motion.Missing is { } rule && (Counts(rule, name) || !motion.Agreed.All(voter => Counts(rule, voter))));
        return new(
            motion.Id,
            kind,
            summary,
            JsonSerializer.SerializeToElement(change, ContractJson.Options),
            motion.Proposer,
            motion.Agreed,
            [.. awaited],
            MissingOf(motion, roster),
            isPending ? Times.Of(motion.ExpiresAt, calendar) : null)
        {
            Status = error is null ? WordOf(motion.Status) : MotionStatuses.Failed,
            Refused = motion.Refused,
            Reason = isHidden ? null : motion.Reason,
            CreatedAt = Times.Of(motion.CreatedAt),
            Error = error,
        };
    }

    private static bool Counts(ConsortiumResult.Rejected rule, string member) => rule.Members.Count == 0 || rule.Members.Contains(member);

    private (string Kind, string Summary, object Change) Describe(Command command, bool isNewMember) => command switch
    {
        MemberPut { Member: var member } when SpecOf(member, _keys) is var spec => (
            isNewMember ? MotionKinds.Admit : MotionKinds.Update,
            $"{(isNewMember ? "Admit" : "Set")} member {spec.Name}: organization {spec.Organization}, "
                + (spec.Weight is null ? "" : $"weight {spec.Weight}, ") + $"key {spec.Key}"
                + (member.GatewayKeys.Count == 0 ? "" : $", gateway keys {string.Join(" ", spec.GatewayKeys!)}"),
            spec),
        MemberRemove remove => (MotionKinds.Remove, $"Remove member {remove.Name}", new { remove.Name }),
        PolicyPut { Policy: var policy } => (
            MotionKinds.SetPolicy,
            $"Writes to {policy.Area}:{policy.Prefix} require {policy.Required} of {string.Join(", ", policy.Members.DefaultIfEmpty("all members"))}",
            SpecOf(policy)),
        PolicyDelete delete => (MotionKinds.DeletePolicy, $"Delete the policy for {delete.Area}:{delete.Prefix}", new PolicyScope(delete.Area, delete.Prefix)),
        QuotaSet quota => (MotionKinds.Quota, $"Set the state quota to {quota.Bytes} bytes", new { QuotaBytes = quota.Bytes }),
        FormatRaise raise => (MotionKinds.Format, $"Raise the log format to {raise.Version}", new { Format = raise.Version }),
        ClusterLinkOpen open => (MotionKinds.OpenLink, ClusterLinkMotions.SummaryOf(open), CommandJson.Of(open)),
        ClusterLinkResume resume => (MotionKinds.ResumeLink, $"Resume link {resume.Name}, and trust its peer again", new { resume.Name }),
        ClusterLinkClose close => (
            MotionKinds.CloseLink,
            $"Close link {close.Name} permanently{(close.Force ? ", and return everything pending without a proof" : "")}",
            new ClusterLinkClosure(close.Name, close.Force)),

        // The gateway has added this condition, so it is no part of what the member asked for.
        ConditionalChange { IsMerge: true, Change: var change } =>
            (MotionKinds.Write, CommandJson.SummaryOf(change), CommandJson.Of(change)),
        _ => (MotionKinds.Write, CommandJson.SummaryOf(command), CommandJson.Of(command)),
    };

    /// <summary>Only the code: the details may contain what the voter is not allowed to read.</summary>
    private string? ErrorOf(CommandResult? outcome, LeaseCalendar calendar) => (outcome, context.RequestServices.GetRequiredService<ResultViews>()) switch
    {
        (null, _) => null,
        (ConsortiumResult.Lapsed { Subject: "format" }, _) => "The log format was raised while the motion was pending. Propose it again.",
        (ConsortiumResult.Lapsed, _) => "Its target changed while the motion was pending. Propose it again if it is still wanted.",
        (CommandResult.TransactionDone { Succeeded: false, Results: [] }, _) => "A condition of the change no longer held.",
        ({ } result, var results) => results.HasRefusal([result], calendar) ? $"The change was rejected: {results.WordOf(result, calendar)}." : null,
    };
}
