using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Replication.Regions;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>The documents that reject writes in any region of the process. The first region reports them.</summary>
internal sealed class ConflictRules(Region region, RegionSet regions) : IRuleArea
{
    public const int MaxDocuments = 20;

    /// <summary>A scan reads all conflicts, so a change that keeps their numbers causes one only this often.</summary>
    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(10);

    private List<StateChanges>? _changes;
    private bool _hasChanged;
    private Facts _facts = new([]);
    private (int Open, int All) _counts;
    private DateTimeOffset _scannedAt;

    public AreaFacts? Read(DateTimeOffset now)
    {
        var served = regions.Served.Where(_ => region.Id == regions.First.Id).ToList();
        if (served.Exists(each => each.Cluster.IsReplaying))
        {
            return null;
        }

        var sizes = served.ConvertAll(
            each => each.Cluster.Peek(state => (state.Regions.Conflicts.Open, state.Regions.Conflicts.Count)));
        var counts = (sizes.Sum(each => each.Open), sizes.Sum(each => each.Count));
        _changes ??= served.ConvertAll(each => ObjectTables.ChangesOfConflicts(each.Cluster));
        _hasChanged |= _changes.ConvertAll(each => each.Take()).Exists(ids => ids is not { Count: 0 });
        if (counts != _counts || (_hasChanged && (now - _scannedAt).Duration() >= ScanInterval))
        {
            var blocked = served.SelectMany(BlockedIn).DistinctBy(each => (each.Document.Collection, each.Document.Key))
                .ToList();
            _facts = new([.. blocked.GroupBy(each => each.Document.Collection, each => each.Document)])
            {
                Times = blocked.GroupBy(each => each.Document.Collection, each => each.At)
                    .ToDictionary(times => times.Key, times => FailureTimes.Of(times)),
            };
            _counts = counts;
            _scannedAt = now;
            _hasChanged = false;
        }

        return _facts;
    }

    [Finds(ProblemKinds.DocumentsBlocked)]
    public static IEnumerable<Finding> Blocked(Facts facts) =>
        from documents in facts.Collections
        let count = documents.Count()
        select new Finding(Named(documents.Key), new() { Replication = new() { Conflicts = count } }, count)
        {
            Failures = facts.Times.GetValueOrDefault(documents.Key),
        };

    private IEnumerable<(AlertDocument Document, DateTimeOffset At)> BlockedIn(Region served)
    {
        var open = served.Cluster.Peek(state => ConflictViews.Detected(state, areOpen: true));
        var place = regions.Options.AreOff ? "" : $"&{RegionSet.Parameter}={Uri.EscapeDataString(served.Id)}";
        return
            from found in open.OrderBy(found => found.Conflict.At)
            let conflict = found.Conflict
            where !conflict.IsKept
            let url = $"/conflicts/detail?conflict={conflict.Id}{place}"
            select (new AlertDocument(conflict.Collection, conflict.Key, conflict.Id, url), found.At);
    }

    public sealed record Facts(IReadOnlyList<IGrouping<string, AlertDocument>> Collections) : AreaFacts
    {
        /// <summary>When the conflicts of each collection were found.</summary>
        public Dictionary<string, FailureTimes?> Times { get; init; } = [];

        public override AlertEvidence? EvidenceOf(HealthProblem problem) =>
            Collections.FirstOrDefault(documents => documents.Key == problem.Subject) is { } found
                ? AlertFigures.Of(Now, AlertFigures.Value("documents", found.Count(), "documents"))
                    with { Documents = [.. found.Take(MaxDocuments)] }
                : null;
    }
}
