using System.Diagnostics.Metrics;
using Quorate.Gateway.Tests.Compatibility.Names;
using static Quorate.Gateway.Tests.Reference.GeneratedFile;

namespace Quorate.Gateway.Tests.Reference;

/// <summary>Generates the metrics reference: descriptions from the instruments, and types and labels from the series of a running gateway.</summary>
internal static class MetricsReference
{
    /// <summary>A metric belongs to the section with the longest matching prefix.</summary>
    private static readonly (string Title, string[] Prefixes)[] Sections =
    [
        ("Cluster", [""]),
        ("Gateway requests", ["quorate_reads_", "quorate_pending_", "quorate_write_", "quorate_ignored_"]),
        ("Nodes", ["quorate_node_"]),
        ("Byzantine mode", ["quorate_consensus_", "quorate_member_"]),
        ("Locks", ["quorate_lock"]),
        ("Queues", ["quorate_queue_", "quorate_queues_"]),
        ("Procedures", ["quorate_procedure_"]),
        ("Workflows", ["quorate_workflow_", "quorate_task"]),
        ("Cache", ["quorate_cache_", "quorate_redis_"]),
        ("Blobs", ["quorate_blob"]),
        ("Regions and read replicas", ["sync_", "conflicts_", "quorate_follower_", "quorate_sync_"]),
        ("Attached systems", ["quorate_system_"]),
    ];

    public static async Task AssertCurrentAsync(ObservedGateway gateway)
    {
        var facts = (await MetricNames.ReadAsync(gateway)).Select(line => line.Split(' ')).ToLookup(words => words[0], words => words[1..]);
        var rows = MetricNames.Instruments(gateway.Services).OrderBy(each => each.Name, StringComparer.Ordinal).ToLookup(SectionOf, each => new[]
        {
            $"`{each.Name}`",
            facts[each.Name].Single(fact => fact.Length == 1)[0],
            UnitOf(each),
            CodeList(facts[each.Name].Where(fact => fact.Length == 2).Select(fact => fact[1]).Order(StringComparer.Ordinal)),
            each.Description ?? throw new InvalidOperationException($"{each.Name} needs a description."),
        });

        AssertTables(
            "docs/reference/metrics.md",
            string.Concat(Sections.Select(section => Section(section.Title, ["Metric", "Type", "Unit", "Labels", "Meaning"], rows[section.Title]))));
    }

    private static string SectionOf(Instrument metric) => Sections
        .MaxBy(section => section.Prefixes.Max(prefix => metric.Name.StartsWith(prefix, StringComparison.Ordinal) ? prefix.Length : -1)).Title;

    /// <summary>By the Prometheus convention, the end of the name states the unit.</summary>
    private static string UnitOf(Instrument metric) => metric.Name.Replace("_total", "", StringComparison.Ordinal).Split('_') switch
    {
        [.., "per", "second"] => "per second",
        [.., "timestamp", "seconds"] => "Unix time",
        [.., "seconds"] => "seconds",
        [.., "bytes"] => "bytes",
        [.., "ratio"] => "0 to 1",
        [.., "index" or "offset" or "term" or "height" or "round"] => "position",
        [.., "system", "lag"] => "records or bytes",
        _ => metric.Description?.StartsWith("1 ", StringComparison.Ordinal) is true ? "0 or 1" : "count",
    };
}
