using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Backends.Own;

/// <summary>Derives the timeline of a region's log from its replicated terms.</summary>
internal sealed class RaftTimeline(ClusterClient cluster, LeaderObservations observations)
{
    /// <summary>An election adds two periods, and an unstable cluster holds many within the minutes of a strip.</summary>
    private const int MaxPeriods = 100;

    public SystemLeader AddTo(SystemLeader row, Topology now)
    {
        var terms = cluster.Peek(state => state.Terms.All().TakeLast(MaxPeriods).ToList())
            .ConvertAll(term => observations.WithOutage(LeadersTopic.Of(term, null)));
        if (terms is not [.., var last] || now.Engine is not null || cluster.IsReplaying)
        {
            return row;
        }

        List<LeaderPeriod> periods = [];
        foreach (var (index, term) in terms.Index())
        {
            if (term.LeaderlessMs > 0)
            {
                Begin(term.From.AddMilliseconds(-term.LeaderlessMs.Value), SystemStates.Leaderless);
            }

            Begin(term.From, SystemStates.Ok, term.Leader);
            foreach (var gap in observations.WithGaps(term, terms.ElementAtOrDefault(index + 1)).Unrecorded ?? [])
            {
                Begin(gap.From, SystemStates.Unknown);
                Begin(gap.To, SystemStates.Ok, term.Leader);
            }
        }

        var change = new LeaderChange(last.From, terms.ElementAtOrDefault(^2)?.Leader, last.Cause, 1);
        if (row.Leader is null && now.LeaderlessSince is { } since)
        {
            Begin(since, SystemStates.Leaderless);
            change = new(since, last.Leader, null, 1);
        }
        else if (row.Leader != last.Leader)
        {
            // The mirror has not received the current term yet.
            return row;
        }

        return row with { Timeline = [.. periods.TakeLast(MaxPeriods)], LastChange = change };

        void Begin(DateTimeOffset from, string state, string? leader = null)
        {
            periods.RemoveAll(period => period.From >= from);
            periods.Add(new(from, state, leader));
        }
    }
}
