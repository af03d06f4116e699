using Quorate.Core.StateMachine.Elections;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Primitives.Elections;

namespace Quorate.Gateway.Backends.Own;

/// <summary>
/// Lists the elections of applications as leaders. The rows are no part of a system's reading, so the rules and metrics
/// about partitions never see them.
/// </summary>
internal sealed class ElectionRows(ClusterClient cluster)
{
    private const int MaxListedCandidates = 10;

    /// <summary>As long as the default of the rule <see cref="ProblemKinds.ElectionVacant"/>.</summary>
    private static readonly TimeSpan LossIsNotable = TimeSpan.FromHours(24);

    private readonly Lock _gate = new();
    private readonly StateIndex<ElectionState, SystemRow> _rows = new(cluster, ObjectTables.Elections, row => row.Name);

    /// <summary>When the next loss of a leader stops being notable.</summary>
    private DateTimeOffset _dueAt = DateTimeOffset.MaxValue;

    /// <returns>In the order of the names. It is the same instance until a row changes.</returns>
    public IReadOnlyList<SystemRow> Read(DateTimeOffset now)
    {
        lock (_gate)
        {
            if (now >= _dueAt)
            {
                _dueAt = DateTimeOffset.MaxValue;
                foreach (var lost in _rows.Last.Values.Where(row => row.Severity == RowSeverities.Info))
                {
                    _rows.Changes.Add(lost.Name);
                }
            }

            return _rows.Read((election, _) => ElectionViews.IsInternal(election) ? null : Follow(election, now)).Values;
        }
    }

    private static SystemLeader RowOf(ElectionState election, DateTimeOffset now)
    {
        var leader = election.Leader;
        var last = election.Past is [.., var term] ? term : null;
        var changedAt = Times.Of(leader?.From ?? last?.To);
        var ended = leader is null || leader.From == last?.To ? last : null;
        var waiting = election.Waiting.Take(MaxListedCandidates).Select(candidate => candidate.Name);
        var row = SystemLeader.Of(
            election.Name, SystemElection.RowType, leader?.Candidate.Name, [], 0, election.NewestToken);
        return row with
        {
            System = SystemView.Own,
            Severity = SeverityOf(election, now),
            Election = new([.. waiting], election.Waiting.Count)
            {
                TermEnd = ended is null ? null : ElectionViews.Cause(ended.Cause),
            },
            LastChange = changedAt is { } at ? new(at, last?.Leader, null, 1) : null,
            Timeline = TimelineOf(election),
        };
    }

    /// <summary>
    /// The cluster retains an election after its work has ended, so a vacancy is no fault in itself. Only its alert
    /// makes it a warning.
    /// </summary>
    private static string SeverityOf(ElectionState election, DateTimeOffset now)
    {
        var isLost = election is { Leader: null, Past: [.., { Cause: not TermEnd.Resigned } last] }
            && now - Times.Of(last.To) < LossIsNotable;
        return isLost ? RowSeverities.Info : RowSeverities.Healthy;
    }

    private static List<LeaderPeriod> TimelineOf(ElectionState election)
    {
        List<LeaderPeriod> periods = [];
        var past = election.Past;
        for (var i = Math.Max(0, past.Count - LeaderPeriod.MaxKept); i < past.Count; i++)
        {
            periods.Add(new(Times.Of(past[i].From), SystemStates.Ok, past[i].Leader));
            var nextFrom = i + 1 < past.Count ? past[i + 1].From : election.Leader?.From;
            if (nextFrom != past[i].To)
            {
                periods.Add(new(Times.Of(past[i].To), SystemStates.Leaderless, null));
            }
        }

        if (election.Leader is { } leader)
        {
            periods.Add(new(Times.Of(leader.From), SystemStates.Ok, leader.Candidate.Name));
        }

        periods.RemoveRange(0, Math.Max(0, periods.Count - LeaderPeriod.MaxKept));
        return periods;
    }

    private SystemLeader Follow(ElectionState election, DateTimeOffset now)
    {
        var row = RowOf(election, now);
        if (row.Severity == RowSeverities.Info)
        {
            var notableUntil = Times.Of(election.Past[^1].To) + LossIsNotable;
            _dueAt = notableUntil < _dueAt ? notableUntil : _dueAt;
        }

        return row;
    }
}
