using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>The source of the files in <c>deploy/grafana</c>.</summary>
internal static class GrafanaDashboards
{
    private const int OnTimeRangeChange = 2;

    /// <summary>The first row has the console's six views.</summary>
    public static readonly Row[] Main =
    [
        new("Overview",
        [
            new("Topology: nodes and systems that respond", "bool",
                Max("quorate_node_up", "{{node}}"), Max("quorate_system_up", "{{system}}")),
            new("Leaders: Raft and elections", "bool",
                Max("quorate_node_is_leader", "{{node}}"), Max("quorate_election_has_leader", "election {{election}}")),
            new("Locks: held and awaited", "short",
                Max("quorate_locks", "locks"), Max("quorate_lock_waiters", "waiting requests")),
            new("Queues: ready jobs and messages", "short",
                Top("""quorate_system_jobs{state="ready"}""", "{{system}} {{source}}"),
                Top("quorate_system_backlog", "{{system}} {{source}} backlog"),
                Top("""quorate_queue_messages{state="ready"}""", "{{queue}}")),
            new("Lag: consumers and replicas", "s",
                Top("quorate_system_lag_seconds", "{{system}} {{reader}} on {{source}}"),
                Max("sync_link_lag_seconds", "{{from}} to {{to}}"),
                Max("quorate_node_lag_seconds", "node {{node}}"),
                Max("quorate_follower_lag_seconds", "read replica {{follower}}")),
            new("Conflicts: unresolved", "short",
                Max("sync_conflicts_open", "{{region}}"),
                Max("""quorate_problems{kind="system_conflict"}""", "attached systems")),
        ]),
        new("Health problems",
        [
            new("Problems by rule", "short", Max("quorate_problems > 0", "{{kind}} ({{severity}})")),
            new("Affected objects", "short", Max("quorate_problem_objects", "{{kind}}: {{system}} {{object}} {{source}}")),
            new("Voters that can still fail", "short", Max("quorate_fault_tolerance", "voters")),
        ]),
        new("Redis and Kafka",
        [
            new("Consumer lag in records (replicas: bytes)", "short",
                Top("quorate_system_lag", "{{system}} {{reader}} on {{source}}")),
            new("Failed jobs", "short", Top("""quorate_system_jobs{state="failed"}""", "{{system}} {{source}}")),
            new("Waiting time of the oldest job", "s", Top("quorate_system_job_oldest_age_seconds", "{{system}} {{source}}")),
            new("Job workers", "short", Top("quorate_system_job_workers", "{{system}} {{source}}")),
            new("Records written to Kafka per second", "short",
                Top("quorate_system_write_rate", "{{system}} {{source}}")),
            new("Redis memory", "bytes",
                Max("quorate_system_server_memory_bytes", "{{system}} {{server}}"),
                Max("quorate_system_server_max_memory_bytes", "{{system}} {{server}} limit")),
        ]),
        new("Quorate cluster",
        [
            new("Write latency, 99th percentile", "s",
                new Query("histogram_quantile(0.99, sum by (job, le) (rate(quorate_write_duration_seconds_bucket[5m])))",
                    "{{job}}")),
            new("Entries that a node lacks", "short", Max("quorate_node_lag_entries", "{{node}}")),
            new("Fsync latency, 99th percentile", "s", Max("quorate_node_fsync_p99_seconds", "{{node}}")),
            new("State size and quota", "bytes", Max("quorate_state_bytes", "state"), Max("quorate_quota_bytes", "quota")),
            new("Free disk space", "bytes", Max("quorate_node_disk_free_bytes", "{{node}}")),
            new("Dead letters", "short", Top("""quorate_queue_messages{state="dead"}""", "{{queue}}")),
            new("Workflows: ready tasks and failed runs", "short",
                Top("quorate_task_queue_backlog", "{{task_queue}} tasks"),
                Top("quorate_workflow_failed_runs", "{{workflow}} failed")),
        ]),
    ];

    public static readonly Row[] Byzantine =
    [
        new("Members",
        [
            new("Blocks without the member's vote", "short", Max("quorate_member_missed_votes", "{{member}}")),
            new("Evidence of double signing", "bool", Max("quorate_member_double_signed", "{{member}}")),
            new("Diverged state", "bool", Max("quorate_member_diverged", "{{member}}")),
            new("Bonded stake", "short", Max("quorate_member_stake", "{{member}}")),
            new("Voting weight and quorum", "short",
                Max("quorate_consensus_voting_weight", "voting"), Max("quorate_consensus_quorum_weight", "required")),
            new("Anchoring fails", "bool", Max("quorate_anchoring_failing", "anchoring")),
        ]),
        new("Links",
        [
            new("Age of the oldest outgoing message", "s", Max("quorate_link_lag_seconds", "{{link}}")),
            new("Time until the link expires", "s", Max("quorate_link_trust_remaining_seconds", "{{link}}")),
            new("Frozen links", "bool", Max("quorate_link_frozen", "{{link}}")),
        ]),
    ];

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public static IEnumerable<string> Expressions => Main.Concat(Byzantine).SelectMany(row => row.Panels)
        .SelectMany(panel => panel.Queries).Select(query => query.Expression);

    public static IEnumerable<string> Metrics =>
        Expressions.SelectMany(expression => Regex.Matches(expression, @"\b(quorate|sync)_\w+"))
            .Select(name => name.Value).Distinct();

    public static string JsonOf(string uid, string title, Row[] rows)
    {
        var panels = new List<object>();
        var y = 0;
        foreach (var row in rows)
        {
            panels.Add(new { id = panels.Count + 1, type = "row", title = row.Title, gridPos = new { x = 0, y, w = 24, h = 1 } });
            foreach (var (i, panel) in row.Panels.Index())
            {
                panels.Add(new
                {
                    id = panels.Count + 1,
                    type = "timeseries",
                    title = panel.Title,
                    description = panel.Queries.Any(query => query.Expression.StartsWith("topk"))
                        ? "The 20 highest of each kind." : null,
                    datasource = new { type = "prometheus", uid = "${source}" },
                    gridPos = new { x = i % 3 * 8, y = y + 1 + (i / 3 * 8), w = 8, h = 8 },
                    fieldConfig = new { defaults = new { min = 0, unit = panel.Unit } },
                    targets = panel.Queries.Select(
                        (query, n) => new { refId = $"{(char)('A' + n)}", expr = query.Expression, legendFormat = query.Legend }),
                });
            }

            y += 1 + ((row.Panels.Length + 2) / 3 * 8);
        }

        var source = new { name = "source", label = "Data source", type = "datasource", query = "prometheus" };
        var job = new
        {
            name = "job",
            label = "Cluster (job)",
            type = "query",
            datasource = new { type = "prometheus", uid = "${source}" },
            query = "label_values(quorate_problems, job)",
            refresh = OnTimeRangeChange,
        };
        var templating = new { list = new object[] { source, job } };
        return JsonSerializer.Serialize(
            new { uid, title, schemaVersion = 39, refresh = "30s", templating, panels }, Readable) + "\n";
    }

    /// <summary>Every gateway reports the same values.</summary>
    private static Query Max(string series, string legend) => new($"max without (instance, pod) ({series})", legend);

    private static Query Top(string series, string legend) => new($"topk(20, {Max(series, legend).OfAllJobs})", legend);

    internal sealed record Row(string Title, Panel[] Panels);

    internal sealed record Panel(string Title, string Unit, params Query[] Queries);

    internal sealed record Query(string OfAllJobs, string Legend)
    {
        /// <summary>Selects the dashboard's job in every series, because two clusters have the same legends.</summary>
        public string Expression => Regex.Replace(OfAllJobs, @"\b((?:quorate|sync)_\w+)(?:\{(.*?)\})?", series =>
            $"{series.Groups[1]}{{job=\"$job\",{series.Groups[2]}".TrimEnd(',') + "}");
    }
}
