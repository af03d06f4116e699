using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Gateway.Backends.Systems.Assessment.Coverage;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>A row, and the assessment from which it was built.</summary>
internal sealed record Assessed<TRow, TAssessment>(TRow Row, TAssessment Assessment);

/// <summary>What was last read of a system.</summary>
/// <param name="Rows">By facet, each by id.</param>
internal sealed record SystemPicture(SystemView View, ILookup<string, SystemRow> Rows)
{
    /// <summary>
    /// Rows of a facet that metrics and live topics have: so many that do not work, and so many others.
    /// </summary>
    public const int Followed = 100;

    private const int MaxRows = 50_000;
    private const int MaxGaps = 20;

    private readonly Lazy<ILookup<(string Facet, string Id), SystemRow>> _byId = new(() => Rows
        .SelectMany(facet => facet, (facet, row) => (Key: (facet.Key, row.Id), Row: row))
        .ToLookup(each => each.Key, each => each.Row));

    private readonly ILookup<string, Assessed<SystemLag, ReaderAssessment>>? _bySource;

    private readonly Lazy<ILookup<string, SystemRow>> _worst = new(() => Rows
        .SelectMany(facet =>
            WorstFirst(facet).GroupBy(row => SystemStates.Rank(row.State) > 1).SelectMany(rows => rows.Take(Followed)))
        .ToLookup(row => SystemFacets.Of(row.GetType())));

    /// <summary>The worst of each facet, the largest first among equals.</summary>
    public ILookup<string, SystemRow> Worst => _worst.Value;

    /// <inheritdoc cref="Reading.RawRows"/>
    public IReadOnlyList<SystemQueue> RawRows { get; init; } = [];

    /// <summary>The locks whose holders <see cref="Rows"/> hides, by id. Only a caller with the grant may see them.</summary>
    public IReadOnlyDictionary<string, SystemLock> HiddenLocks { get; init; } = new Dictionary<string, SystemLock>();

    /// <summary>The first reading since the gateway started or the system was edited; null before it.</summary>
    public DateTimeOffset? FirstReadAt { get; init; }

    public CoverageAssessment Coverage { get; init; } = CoverageAssessment.Complete;

    /// <summary>By the id of each row.</summary>
    public IReadOnlyDictionary<string, Assessed<SystemLag, ReaderAssessment>> Readers
    {
        get;
        init
        {
            field = value;
            _bySource = value.Values.ToLookup(reader => reader.Row.Reads);
        }
    } = new Dictionary<string, Assessed<SystemLag, ReaderAssessment>>();

    /// <summary>By the id of each row.</summary>
    public IReadOnlyDictionary<string, Assessed<SystemQueue, JobAssessment>> JobQueues
    {
        get;
        init
        {
            field = value;
            NotableJobQueues = [.. value.Values.Where(queue => queue.Assessment.IsNotable)];
        }
    } = new Dictionary<string, Assessed<SystemQueue, JobAssessment>>();

    /// <summary>The job queues in which a rule can find something.</summary>
    public IReadOnlyList<Assessed<SystemQueue, JobAssessment>> NotableJobQueues { get; private init; } = [];

    public static IEnumerable<SystemRow> WorstFirst(IEnumerable<SystemRow> rows) =>
        rows.OrderByDescending(row => SystemStates.Rank(row.State)).ThenBy(row => row.State == SystemStates.Stopped)
            .ThenByDescending(row => (row as SystemLag)?.Behind ?? (row as SystemQueue)?.Waiting)
            .ThenByDescending(row => (row as SystemQueue)?.Depth);

    /// <summary>The picture that follows this one after a poll.</summary>
    public SystemPicture After(Reading reading, SystemAssessment assessment)
    {
        var name = View.Name;
        if (View.Kind == SystemView.Own)
        {
            // The cluster keeps its own rows. They are only counted here, so they need neither an order nor a limit.
            var own = reading.Rows.Select(row => row.System == name ? row : row with { System = name })
                .ToLookup(row => SystemFacets.Of(row.GetType()));
            return new(ViewAfter(reading, own), own) { FirstReadAt = FirstReadAt ?? reading.At };
        }

        var groups = assessment.Readers.Where(each => each.Reader.IsGroup).ToLookup(each => each.Reader.Reads);
        var readers = assessment.Readers.Select(each => Pair(RowProjection.RowOf(each, name), each)).ToList();
        var queues = assessment.Queues
            .Select(each => Pair(RowProjection.RowOf(each, [.. groups[each.Queue.Name]], name), each.Jobs)).ToList();
        var all = reading.Rows.Select(row => row with { System = name })
            .Concat(queues.Select(each => each.Row)).Concat(readers.Select(each => each.Row))
            .ToLookup(row => SystemFacets.Of(row.GetType()));
        var rows = all.SelectMany(facet => WorstFirst(facet).Take(MaxRows).DistinctBy(row => row.Id).OrderBy(row => row.Id, StringComparer.Ordinal));
        var hiddenLocks = View.Payloads == PayloadPolicies.Granted ? all[SystemFacets.Locks].Cast<SystemLock>() : [];
        rows = View.Payloads is null ? rows : rows.Select(PayloadViews.Hide);
        var raw = reading.RawRows.DistinctBy(row => row.Name).OrderByDescending(row => row.Depth);
        return new(ViewAfter(reading, all), rows.ToLookup(row => SystemFacets.Of(row.GetType())))
        {
            Coverage = assessment.Coverage,
            HiddenLocks = hiddenLocks.DistinctBy(row => row.Id).ToDictionary(row => row.Id),
            Readers = readers.ToDictionary(each => each.Row.Id),
            JobQueues = queues.Where(each => each.Assessment is not null)
                .ToDictionary(each => each.Row.Id, each => Pair(each.Row, each.Assessment!)),
            FirstReadAt = FirstReadAt ?? reading.At,
            RawRows = [.. raw.Select(row => row with { System = name })],
        };
    }

    /// <summary>Whether a job queue has just had several failures, so that a wave may be beginning.</summary>
    public bool HasFreshFailures()
    {
        var since = View.ReadAt.GetValueOrDefault().ToUnixTimeSeconds() - 30;
        var times = NotableJobQueues.Select(queue => queue.Assessment.Queue.FailureTimes);
        return times.Any(each => each?.Seconds[^1].At >= since && each.CountSince(since) > 2);
    }

    /// <summary>The groups of a topic or stream.</summary>
    public IEnumerable<Assessed<SystemLag, ReaderAssessment>> GroupsOf(string source) => _bySource?[source] ?? [];

    public SystemRow? Find(string facet, string id) => _byId.Value[(facet, id)].FirstOrDefault();

    private static Assessed<TRow, TAssessment> Pair<TRow, TAssessment>(TRow row, TAssessment assessment) =>
        new(row, assessment);

    private SystemView ViewAfter(Reading reading, ILookup<string, SystemRow> all)
    {
        var limits = all.Where(facet => View.Kind != SystemView.Own && facet.Count() > MaxRows)
            .Select(facet => new SystemGap(facet.Key, $"Only the worst {MaxRows} of {facet.Count()} are listed."));
        var gaps = reading.Gaps.Union(limits).ToList();
        var view = View with
        {
            Freshness = gaps.Count == 0 ? SystemFreshness.Live : SystemFreshness.Partial,
            ReadAt = reading.At,
            Gaps = [.. gaps.Take(MaxGaps)],
            Rows = all.ToDictionary(facet => facet.Key, facet => facet.Count()),
            Troubled = all.ToDictionary(facet => facet.Key, facet => facet.Count(row => RowSeverities.IsTroubled(row.Severity))),
        };
        if (View.Kind == SystemView.Own)
        {
            return view;
        }

        var objects = all[SystemFacets.Members].Concat(all[SystemFacets.Queues]);
        return view with
        {
            Version = all[SystemFacets.Members].OfType<SystemMember>().Select(member => member.Version).FirstOrDefault(each => each is not null),
            Types = objects.CountBy(row => row.Type).ToDictionary(),
        };
    }
}
