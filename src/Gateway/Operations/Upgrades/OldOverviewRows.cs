using System.Text.Json.Nodes;
using Quorate.Server.Platform.Stored;
using Quorate.Server.Platform.Upgrades;

namespace Quorate.Gateway.Operations.Upgrades;

/// <summary>Before release 0.10.0, an archived overview had one figure and one text for each of its rows.</summary>
internal static class OldOverviewRows
{
    /// <summary>Removes the rows from a stored snapshot.</summary>
    /// <returns>The converted rows of each source.</returns>
    /// <exception cref="JsonException">The snapshot is damaged.</exception>
    public static List<List<SystemRow>> Take(JsonObject snapshot)
    {
        var sources = snapshot["sources"] as JsonArray ?? throw new JsonException("The member 'sources' is missing.");
        return [.. sources.Select(source => RowsOf((source as JsonObject)?["facets"] as JsonObject ?? []).ToList())];

        static IEnumerable<SystemRow> RowsOf(JsonObject facets) =>
            from facet in facets
            let totals = facet.Value as JsonObject
            from row in Take(facet.Key, totals).Concat(Take(facet.Key, totals?["elections"] as JsonObject))
            select row;
    }

    private static List<SystemRow> Take(string facet, JsonObject? totals)
    {
        if (totals?["rows"] is not JsonArray stored)
        {
            return [];
        }

        var rows = stored.Deserialize<List<OldRow>>(StoredJson.Lenient)!;
        stored.Clear();
        return rows.ConvertAll(row => FiguresOf(facet, row) with
        {
            State = StateOf(row),
            System = row.System,
            Region = row.Region,
            Severity = row.Severity,
            Problems = row.Problem is null ? null : [row.Problem],
        });
    }

    private static string StateOf(OldRow row)
    {
        if (ConflictStatuses.All.Contains(row.State))
        {
            return SystemStates.Ok;
        }

        return row.Condition is null ? row.State : OldViews.StateOf(row.State, row.Condition);
    }

    private static SystemRow FiguresOf(string facet, OldRow row) => facet switch
    {
        SystemFacets.Members => new SystemMember(row.Name, row.Type, row.State, row.Detail ?? "") { Links = row.Links },
        SystemFacets.Leaders => LeaderOf(row),
        SystemFacets.Locks => new SystemLock(row.Name, row.Type, row.State, NamesOf(row), (long?)row.Value, null),
        SystemFacets.Queues => QueueOf(row),
        SystemFacets.Lag => new SystemLag(row.Name, row.Type, row.State, row.Detail ?? "", "records", null, [])
        {
            BehindSeconds = row.Value ?? 0,
            IsAtLeast = row.IsAtLeast || row.Value is null,
        },
        _ => new SystemConflict(row.Name, row.Type, row.State, NamesOf(row))
        {
            ConflictId = row.System == SystemView.Own ? row.Id : null,
            DetectedAt = row.Since,
            Status = ConflictStatuses.All.Contains(row.State) ? row.State : null,
        },
    };

    /// <summary>The row has only the number of the replicas that were in sync.</summary>
    private static SystemLeader LeaderOf(OldRow row)
    {
        var count = (int)(row.Value ?? 0);
        if (row.Type != SystemElection.RowType)
        {
            var inSync = Enumerable.Repeat(SystemStates.Unknown, count);
            return new(row.Name, row.Type, row.State, row.Detail, [.. inSync], count, null);
        }

        return new(row.Name, row.Type, row.State, row.Detail, [], 0, null)
        {
            Election = new([], count),
            LastChange = row.Since is { } at ? new(at, null, null, 1) : null,
        };
    }

    private static SystemQueue QueueOf(OldRow row)
    {
        var queue = new SystemQueue(row.Name, row.Type, row.State, null, null)
        {
            Failures = row.Failures,
            IsAtLeast = row.IsAtLeast,
        };
        return queue.IsLog ? queue with { Backlog = (long?)row.Value } : queue with { Depth = (long?)row.Value };
    }

    private static string[] NamesOf(OldRow row) => row.Detail?.Split(", ", StringSplitOptions.RemoveEmptyEntries) ?? [];

    private sealed record OldRow(
        string Id, string Name, string Type, string System, string? Region, string State, string Severity,
        string? Problem, double? Value, string? Detail, DateTimeOffset? Since, string? Condition,
        IReadOnlyDictionary<string, string>? Links, RecentFailures? Failures, bool IsAtLeast);
}
