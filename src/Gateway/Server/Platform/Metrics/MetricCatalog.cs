using System.Diagnostics.Metrics;

namespace Quorate.Server.Platform.Metrics;

internal sealed record MetricInfo(string Name, string Description, IReadOnlyList<string> Labels);

/// <summary>The metrics that rules and the archive can use, with their labels. A metric can have no series yet, so its labels are declared.</summary>
internal sealed class MetricCatalog
{
    public const string GatewayLabel = "gateway";
    public const string Jobs = "quorate_system_jobs";

    /// <summary>The values of the label <c>state</c> of <see cref="Jobs"/>. Completed jobs are history, and have no series.</summary>
    public static readonly string[] StatesOfJobs =
        [JobStates.Ready, JobStates.Delayed, JobStates.Retrying, JobStates.Blocked, JobStates.Reserved, JobStates.Active, JobStates.Failed];

    /// <summary>The metrics that each gateway measures for itself. All gateways see the others alike.</summary>
    private static readonly string[] PerGateway =
    [
        "quorate_reads_", "quorate_pending_", "quorate_write_", "quorate_cache_", "quorate_redis_", "quorate_sync_sent_", "quorate_system_commands_",
        "quorate_procedure_",
    ];

    /// <summary>The first matching prefix applies. An <see cref="ObjectMetric"/> declares its own labels. A test compares this with the reference.</summary>
    private static readonly (string Prefix, string[] Labels)[] Declared =
    [
        ("quorate_problems", ["kind", "severity"]),
        ("quorate_workflow_runs", ["status"]),
        ("quorate_task_queue_", ["task_queue"]),
        ("quorate_procedure_", ["procedure"]),
        ("quorate_node_condition", ["node", "condition"]),
        ("quorate_node_", ["node"]),
        ("quorate_member_", ["member", "organization"]),
        ("quorate_link_", ["link"]),
        ("quorate_cache_", ["layer"]),
        ("quorate_blob_chunks", ["node"]),
        ("quorate_blob_arriving", ["region"]),
        ("quorate_blob_region_", ["region"]),
        ("quorate_follower_", ["follower"]),
        ("quorate_system_untracked", ["system", "facet"]),
        ("quorate_system_", ["system"]),
        ("sync_events_", ["region", "type"]),
        ("sync_link_", ["from", "to"]),
        ("sync_lag_part_", ["from", "to", "part"]),
        ("sync_", ["region"]),
        ("conflicts_", ["region", "strategy"]),
    ];

    private static readonly Dictionary<string, string[]> FixedValues = new()
    {
        ["state"] = ["ready", "delayed", "inflight", "dead"],
        ["severity"] = [ProblemSeverities.Critical, ProblemSeverities.Warning, ProblemSeverities.Info],
        ["part"] = ["queue", "network", "apply"],
        ["in"] = ["body", "query"],
        ["condition"] = NodeConditions.All,
    };

    /// <summary>The other labels whose values users cannot extend. A metric always has a series for each of their values.</summary>
    private static readonly string[] AlwaysComplete = ["layer", "status", "type"];

    private readonly Dictionary<string, MetricInfo> _metrics;

    public MetricCatalog(IEnumerable<Instrument> instruments, IReadOnlyDictionary<string, ObjectMetric> perObject) => _metrics = instruments.ToDictionary(
        instrument => instrument.Name,
        instrument => new MetricInfo(instrument.Name, instrument.Description ?? "",
        [
            .. perObject.GetValueOrDefault(instrument.Name)?.Labels
                ?? Array.Find(Declared, each => instrument.Name.StartsWith(each.Prefix, StringComparison.Ordinal)).Labels
                ?? [],
            .. IsPerGateway(instrument.Name) ? [GatewayLabel] : Array.Empty<string>(),
        ]));

    public IEnumerable<MetricInfo> All => _metrics.Values.OrderBy(metric => metric.Name, StringComparer.Ordinal);

    public static bool IsPerGateway(string name) => Array.Exists(PerGateway, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>All values that a label can have; null if users choose them, or if they are not known yet.</summary>
    public static IReadOnlyList<string>? ValuesOf(string metric, string label, IEnumerable<SeriesSample> samples) => label switch
    {
        "state" when metric == Jobs => StatesOfJobs,
        _ when FixedValues.TryGetValue(label, out var values) => values,
        "kind" => [.. ProblemKindInfo.All.Select(kind => kind.Name)],
        _ when AlwaysComplete.Contains(label) && SeenValues(metric, label, samples).ToList() is [_, ..] seen => seen,
        _ => null,
    };

    public static IEnumerable<string> SeenValues(string metric, string label, IEnumerable<SeriesSample> samples) =>
        samples.Where(sample => sample.Series.Name == metric).Select(sample => sample.Series.Labels.GetValueOrDefault(label)).OfType<string>().Distinct();

    /// <summary>Explains why a selector can never match a series; null if it can.</summary>
    public string? WhyImpossible(SeriesSelector selector, IReadOnlyList<SeriesSample> samples)
    {
        if (!_metrics.TryGetValue(selector.Name, out var metric))
        {
            var hint = NameSimilarity.Closest(selector.Name, _metrics.Keys) is { } similar ? $" Did you mean '{similar}'?" : "";
            return $"This region has no gauge or counter '{selector.Name}'.{hint}";
        }

        foreach (var (label, value) in selector.Labels)
        {
            if (!metric.Labels.Contains(label) && !SeenValues(metric.Name, label, samples).Any())
            {
                var known = metric.Labels.Count == 0 ? "It has no labels." : $"Its labels are: {string.Join(", ", metric.Labels)}.";
                return $"'{metric.Name}' has no label '{label}'. {known}";
            }

            if (value.Length == 0)
            {
                return $"The label '{label}' is never empty. Omit the label to select all its values.";
            }

            if (ValuesOf(metric.Name, label, samples) is { } values && !values.Contains(value))
            {
                return $"The label '{label}' is never '{value}'. Its values are: {string.Join(", ", values)}.";
            }
        }

        return null;
    }
}
