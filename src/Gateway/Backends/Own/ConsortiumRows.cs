using System.Collections.Concurrent;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Backends.Own;

/// <summary>The members of a cluster in Byzantine mode as rows. A faulty member's row is unhealthy before its alert fires.</summary>
internal sealed class ConsortiumRows
{
    /// <summary>When each absent member was first seen to lack blocks.</summary>
    private readonly ConcurrentDictionary<string, DateTimeOffset> _behindSince = [];

    public static IEnumerable<SystemRow> Members(Topology now, ConsortiumView view) =>
        from member in view.Members
        let state = view.HasQuorum ? SystemStates.Ok : SystemStates.NoQuorum
        let row = new SystemMember(member.Name, ConsortiumRowNames.Member, state, member.Address ?? "", member.Organization, Bytes: now.State.Bytes)
        {
            Node = now.Nodes.FirstOrDefault(node => node.Id == member.Name),
            Links = NodeRows.LinksOf(member.Name, now),
        }
        select WithStanding(row, member, view);

    public static SystemLeader Consensus(ConsortiumView view)
    {
        var row = SystemLeader.Of(
            OwnCluster.Log,
            ConsortiumRowNames.Consensus,
            view.HasQuorum ? ConsortiumRowNames.Rotating : null,
            [.. view.VotingMembers().Select(member => member.Name)],
            view.Members.Count);
        return row.State == SystemStates.Ok && view.FaultTolerance is null ? row with { State = SystemStates.Unknown } : row;
    }

    public List<SystemRow> Lag(ConsortiumView view, DateTimeOffset now)
    {
        _behindSince.RemoveWhere(each => !view.Members.Any(member => member.Name == each.Key));
        var rows = new List<SystemRow>();
        foreach (var member in view.Members)
        {
            // A member of unknown height may lack every block.
            var (standing, behind) = (view.StandingOf(member), view.BlocksBehind(member) ?? view.Height);
            var isBehind = behind > 0 && standing != MemberStandings.Voting;
            if (!isBehind)
            {
                _behindSince.TryRemove(member.Name, out _);
            }

            var row = new SystemLag(
                member.Name, ConsortiumRowNames.Member, SystemStates.Ok, ConsortiumRowNames.Blocks, ConsortiumRowNames.Blocks, member.IsConnected ? 1 : 0,
                [new(0, view.Height - behind, view.Height)])
            {
                BehindSeconds = isBehind ? Math.Max((now - _behindSince.GetOrAdd(member.Name, now)).TotalSeconds, 0) : 0,
                IsAtLeast = isBehind,
            };
            rows.Add(WithStanding(row, member, view));
        }

        return rows;
    }

    private static SystemRow WithStanding(SystemRow row, ConsortiumMemberView member, ConsortiumView view)
    {
        var standing = view.StandingOf(member);
        return standing switch
        {
            MemberStandings.Voting => row,
            _ when view.ConditionOf(member) == NodeConditions.NotReachable => row with { State = SystemStates.NotReachable },
            MemberStandings.Stopped or MemberStandings.Unreachable => row with { State = SystemStates.Down },
            MemberStandings.CatchingUp => Alerting(ProblemKinds.MemberMissingVotes) with { State = SystemStates.CatchingUp },
            MemberStandings.DoubleSigned => Alerting(ProblemKinds.DoubleSigning),
            MemberStandings.Diverged => Alerting(ProblemKinds.StateDiverged),
            _ => Alerting(ProblemKinds.MemberMissingVotes),
        };

        SystemRow Alerting(string kind) => row with { State = SystemStates.Alerting, Severity = MemberStandings.SeverityOf(standing), Problems = [kind] };
    }
}
