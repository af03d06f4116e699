using System.Runtime.CompilerServices;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Replaces the partitions of each topic with one row.</summary>
internal static class TopicLeaders
{
    // The list sorts and searches its rows through static functions. The keys are the rows of one request.
    private static readonly ConditionalWeakTable<SystemRow, SystemLeader> Topics = [];
    private static readonly ConditionalWeakTable<SystemLeader, List<SystemLeader>> Partitions = [];

    /// <returns>The topic's row, for a partition that is listed below it; otherwise null.</returns>
    public static SystemLeader? TopicOf(SystemRow row) => Topics.TryGetValue(row, out var topic) ? topic : null;

    /// <summary>The partitions behind the row of a topic.</summary>
    public static List<SystemLeader> PartsOf(SystemLeader topic) => Partitions.TryGetValue(topic, out var parts) ? parts : [];

    /// <param name="rows">In the order of <see cref="FacetState.KeyOf"/>.</param>
    /// <param name="expanded">The id of the topic whose partitions follow its row.</param>
    public static List<SystemRow> Group(IEnumerable<SystemRow> rows, string? expanded)
    {
        var byKind = rows.Cast<SystemLeader>().ToLookup(row => row.Type == "partition");
        var listed = byKind[false].ToList<SystemRow>();
        if (!byKind.Contains(true))
        {
            return listed;
        }

        foreach (var parts in byKind[true].GroupBy(row => (row.Region, row.System, Name: SystemRights.ObjectOf(row))))
        {
            var topic = RowOf(parts.Key.Name, [.. parts]);
            listed.Add(topic);
            Partitions.Add(topic, [.. parts]);
            foreach (var part in parts.Where(_ => topic.Id == expanded))
            {
                // Other requests share the row.
                var copy = part with { };
                Topics.Add(copy, topic);
                listed.Add(copy);
            }
        }

        return [.. listed.OrderBy(FacetState.KeyOf, StringComparer.Ordinal)];
    }

    private static SystemLeader RowOf(string name, List<SystemLeader> parts)
    {
        var worst = parts.MaxBy(part => (RowSeverities.Rank(part.Severity), SystemStates.Rank(part.State)))!;
        var leaders = parts.Select(part => part.Leader).OfType<string>().Distinct().ToList();
        var leaderless = parts.Count(part => part.Leader is null);
        return worst with
        {
            Name = name,
            Type = "topic",
            Leader = leaders is [var only] ? only : null,
            InSync = [],
            Copies = parts.Sum(part => part.Copies),
            Topic = new(parts.Count, leaderless, leaders.Count, parts.Sum(part => part.InSync.Count)),
            Timeline = parts.Count == 1 ? worst.Timeline : TimelineOf(parts),
            LastChange = LastChangeOf(parts),
        };
    }

    private static LeaderChange? LastChangeOf(List<SystemLeader> parts)
    {
        var changes = parts.Select(part => part.LastChange).OfType<LeaderChange>();
        if (changes.GroupBy(change => change.At).MaxBy(same => same.Key) is not { } latest)
        {
            return null;
        }

        return latest.Distinct().ToList() is [var common]
            ? common with { Partitions = latest.Count() }
            : new(latest.Key, null, null, latest.Count());
    }

    private static List<LeaderPeriod>? TimelineOf(List<SystemLeader> parts)
    {
        var timelines = parts.Select(part => part.Timeline ?? []).ToList();
        var starts = timelines.SelectMany(timeline => timeline).Select(period => period.From).Distinct().Order();
        List<LeaderPeriod> periods = [];
        foreach (var from in starts.TakeLast(LeaderPeriod.MaxKept))
        {
            var states = timelines.Select(timeline => timeline.LastOrDefault(period => period.From <= from)?.State)
                .OfType<string>().ToList();
            var leaderless = states.Count(state => state == SystemStates.Leaderless);
            var worst = states.MaxBy(SystemStates.Rank)!;
            periods.Add(new(from, worst, null) { Partitions = states.Count, Leaderless = leaderless });
        }

        return periods is [] ? null : periods;
    }
}
