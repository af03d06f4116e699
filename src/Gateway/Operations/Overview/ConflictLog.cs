using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Gateway.Backends.Own;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>What a region's conflict log adds to the evaluated rows, which list only open conflicts.</summary>
/// <param name="Resolved">The newest conflicts that need no decision.</param>
internal sealed record ConflictLog(string? Region, ConflictCounts Counts, int Open, IReadOnlyList<SystemConflict> Resolved)
{
    /// <param name="before">The previous result, which is reused while no conflict was detected, resolved or reopened.</param>
    public static ConflictLog Read(ClusterClient cluster, string? region, ConflictLog? before)
    {
        var (counts, open) = cluster.Peek(state => (CountsOf(state.Regions.Conflicts), state.Regions.Conflicts.Open));
        if (before is not null && before.Counts == counts && before.Open == open)
        {
            return before;
        }

        var resolved = cluster.Peek(state => ConflictViews.Detected(state, areOpen: false));
        var newest = resolved.OrderByDescending(each => (each.At, each.Conflict.At)).Take(FacetSummarizer.ListedRows);
        return new(region, counts, open, [.. newest.Select(each => RowOf(each.Conflict, each.At, region))]);
    }

    private static ConflictCounts CountsOf(ConflictTable table)
    {
        var byStrategy = table.Found(ConflictStrategy.LastWriterWins) + table.Found(ConflictStrategy.Fork);
        return new(byStrategy + table.Found(ConflictStrategy.Manual), byStrategy - table.FoundKept);
    }

    private static SystemConflict RowOf(Conflict conflict, DateTimeOffset detectedAt, string? region) =>
        ConflictRows.RowOf(conflict, detectedAt) with
        {
            Region = region,
            State = SystemStates.Ok,
            Status = ConflictViews.Of(conflict.Status),
        };
}
