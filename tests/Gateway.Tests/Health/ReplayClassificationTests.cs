using System.Text.RegularExpressions;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Health;

/// <summary>
/// <see cref="ReplayGate"/> withholds whatever it does not list. These tests list the rest, so that a new rule or a new family of metrics needs a decision:
/// add it here if it reads the mirror, and to the gate if it does not.
/// </summary>
public sealed class ReplayClassificationTests
{
    private const string WithheldRules = """
        anchor_conflict anchoring_failed approvals_open archive_behind backup_old chunks_damaged chunks_missing conflicts_open dead_letters deletions_held
        documents_blocked double_signing
        election_vacant follower_away follower_behind format_old gateway_missing
        glass_broken leaders_lost ledger_account_low link_expired link_frozen link_stalled
        lock_awaited log_untrimmed member_slashed message_stuck node_too_small queue_abandoned queue_behind queue_full queue_growing queue_paused queue_unattended quota_full quota_near
        region_away region_behind runs_failed runs_stuck stake_unweighted tasks_unattended time_ahead
        """;

    private const string WithheldMetrics = "^(sync_|conflicts_|quorate_(anchoring_|blob|cache_|election|follower_|keys|link_|lock|messages|procedure_|queue"
        + "|quota_|sessions|state_bytes|sync_|task_|workflow_|member_(double_signed|fees|stake|unbonding|weight)))";

    /// <summary>These are not instruments of a region, so the gate does not apply to their export.</summary>
    private static readonly string[] ProcessMetrics = ["http_server_request_duration_seconds", "quorate_metrics_dropped_total"];

    [Fact]
    public void EveryRule_IsEitherObservedOrWithheld() => Assert.Equal(
        Regex.Split(WithheldRules, @"\s+"),
        ProblemKindInfo.All.Where(kind => kind.NeedsMirror).Select(kind => kind.Name).Order(StringComparer.Ordinal));

    [Fact]
    public void EveryMetric_IsEitherObservedOrWithheld()
    {
        var reference = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "docs/reference/metrics.md")).Split("<!-- Generated tables -->")[1];
        var metrics = Regex.Matches(reference, @"^\| `(\w+)`", RegexOptions.Multiline).Select(match => match.Groups[1].Value).Except(ProcessMetrics).ToList();

        Assert.Contains("quorate_queue_messages", metrics);
        Assert.Equal(metrics.Where(name => Regex.IsMatch(name, WithheldMetrics)), metrics.Where(ReplayGate.MetricNeedsMirror));
    }
}
