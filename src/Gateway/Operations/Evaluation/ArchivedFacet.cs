using System.IO.Compression;
using Quorate.Gateway.Backends.Own;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>One facet of one region, as the archive stores it.</summary>
/// <param name="Topology">Only with the members of a region in this process.</param>
internal sealed record ArchivedFacet(FacetState State, Topology? Topology)
{
    public const int MaxRows = 10_000;

    private const int MaxProblems = 1000;

    private static readonly Memo<string, List<SystemRow>> WorstObjects = new();

    public static ArchivedFacet Unpack(string facet, byte[] packed) => facet switch
    {
        SystemFacets.Members => Unpack<SystemMember>(packed),
        SystemFacets.Leaders => Unpack<SystemLeader>(packed),
        SystemFacets.Locks => Unpack<SystemLock>(packed),
        SystemFacets.Queues => Unpack<SystemQueue>(packed),
        SystemFacets.Lag => Unpack<SystemLag>(packed),
        _ => Unpack<SystemConflict>(packed),
    };

    /// <summary>Converts a history snapshot. It has values but no evaluation, so every state is unknown.</summary>
    public static ArchivedFacet Of(string facet, string? region, PastView past)
    {
        const string Unknown = SystemStates.Unknown;
        IEnumerable<SystemRow> rows = facet switch
        {
            SystemFacets.Members => past.Topology.Nodes.Select(node => new SystemMember(node.Id, node.Role, Unknown, node.Address) { Node = node }),
            SystemFacets.Locks => past.Locks.Select(each => new SystemLock(each.Name, "lock", Unknown, each.Holders, each.Waiters.Count, null)
            {
                FirstWaiter = each.Waiters is [var first, ..] ? first : null,
            }),
            SystemFacets.Queues => past.Queues.Select(each => new SystemQueue(each.Name, "queue", Unknown, each.Ready, null))
                .Concat(past.JobQueues.Select(each => new SystemQueue(each.Name, "queue", Unknown, each.Ready, null) { System = each.System })),
            SystemFacets.Conflicts => past.Conflicts.Select(each =>
                new SystemConflict($"{each.Collection}/{each.Key}", "document", Unknown, each.Regions)
                {
                    ConflictId = each.Id,
                    Collection = each.Collection,
                }),
            _ => [],
        };
        var located = rows.Select(row => row with { System = row.System is "" ? SystemView.Own : row.System, Region = region });
        var scope = new UnknownScope(
            SystemView.Own,
            region,
            UnknownReasons.Partial,
            "The archive has only basic values for that time: no states, and no rows of attached systems but job queues.",
            past.At);
        return new(new FacetState(facet, [.. located
            .OrderBy(FacetState.KeyOf, StringComparer.Ordinal)], [scope], [], []), past.Topology);
    }

    /// <summary>Returns compressed JSON with the worst <see cref="MaxRows"/> rows. Each system that loses rows is listed as incomplete.</summary>
    public byte[] Pack(DateTimeOffset at)
    {
        // One more row than fits shows that its region has lost rows.
        var objects = State.Parts.Objects.SelectMany(
            all => WorstObjects.Of(all, State.Facet, () => [.. WorstFirst(all).Take(MaxRows + 1)]));
        var candidates = State.Parts.Others.Concat(objects);
        var rows = WorstFirst(candidates.Where(row => !row.IsElection));
        var elections = WorstFirst(candidates.Where(row => row.IsElection));
        var cap = FormattableString.Invariant($"Only the worst {MaxRows:N0} rows were archived.");
        var capped = rows.Skip(MaxRows).Concat(elections.Skip(MaxRows))
            .DistinctBy(row => (row.System, row.Region))
            .Select(row => new UnknownScope(row.System, row.Region, UnknownReasons.Partial, cap, at));
        var stored = new Stored<object>(
            State.Facet,
            [.. rows.Take(MaxRows).Select(row => WithoutTrend(QueueRows.WithAge(row, at))).OrderBy(FacetState.KeyOf, StringComparer.Ordinal)],
            [.. State.Unknown.Concat(capped).DistinctBy(scope => (scope.System, scope.Region))],
            [
                .. State.Problems.Concat(State.RestingProblems.Take(MaxProblems))
                    .OrderByDescending(problem => RowSeverities.Rank(problem.Severity)).Take(MaxProblems),
            ],
            State.Systems,
            Topology)
        {
            Elections = [.. elections.Take(MaxRows)],
        };
        using var packed = new MemoryStream();
        using (var compressor = new GZipStream(packed, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(compressor, stored, StoredJson.Lenient);
        }

        return packed.ToArray();
    }

    /// <summary>Sorts only if rows will be dropped.</summary>
    private static List<SystemRow> WorstFirst(IEnumerable<SystemRow> all)
    {
        var rows = all.ToList();
        return rows.Count <= MaxRows ? rows : [.. rows.OrderByDescending(FacetState.Weight)];
    }

    private static SystemRow WithoutTrend(SystemRow row) => row switch
    {
        SystemQueue { Trend: not null } queue => queue with { Trend = null },
        SystemLag { Trend: not null } lag => lag with { Trend = null },
        _ => row,
    };

    private static ArchivedFacet Unpack<TRow>(byte[] packed)
        where TRow : SystemRow
    {
        using var json = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        var stored = JsonSerializer.Deserialize<Stored<TRow>>(json, StoredJson.Lenient)!;
        List<TRow> rows =
            [.. stored.Rows.Concat(stored.Elections ?? []).OrderBy(FacetState.KeyOf, StringComparer.Ordinal)];
        return new(new FacetState(stored.Facet, rows, stored.Unknown, stored.Problems, stored.Systems), stored.Topology);
    }

    /// <summary>The stored format. Members can be added but not renamed.</summary>
    private sealed record Stored<TRow>(
        string Facet,
        IReadOnlyList<TRow> Rows,
        IReadOnlyList<UnknownScope> Unknown,
        IReadOnlyList<HealthProblem> Problems,
        IReadOnlyList<SystemView> Systems,
        Topology? Topology)
    {
        /// <summary>Stored apart from the other rows.</summary>
        public IReadOnlyList<TRow>? Elections { get; init; }
    }
}
