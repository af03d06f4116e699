using static Quorate.Common.Problems.Counts;
using static System.FormattableString;

namespace Quorate.Common.Problems;

internal static partial class ProblemSentences
{
    private static string? OfQueue(string kind, string? name, QueueEvidence queue, Tense t) => kind switch
    {
        ProblemKinds.QueueFull =>
            Invariant($"Queue '{name}' {t.Is} {(queue.IsFull ? "full" : "nearly full")}, at {queue.PercentOfLimit}% of its limit. ")
            + $"Messages beyond it {t.Are} rejected.",
        ProblemKinds.QueueAbandoned or ProblemKinds.QueueUnattended =>
            $"Queue '{name}' {t.Has} {Many(queue.Ready, "ready message")} but no consumer.",
        ProblemKinds.QueueBehind =>
            $"Queue '{name}' {t.Is} backlogged: {t.Waiting(queue.Ready, "message")} for its consumers.",
        ProblemKinds.QueueGrowing => $"Queue '{name}' {t["keeps", "kept"]} growing: {t.Waiting(queue.Ready, "message")}.",
        ProblemKinds.MessageStuck =>
            Invariant($"Queue '{name}' {t.Has} a stuck message: its consumer {t["keeps", "kept"]} extending message {queue.Message}."),
        ProblemKinds.QueuePaused => $"Queue '{name}' {t.Is} paused and {t.Has} {Many(queue.Ready, "ready message")}.",
        ProblemKinds.DeadLetters => $"Queue '{name}' {t.Has} {Many(queue.Dead, "dead letter")}.",
        _ => null,
    };

    private static string OfLock(string? name, LockEvidence held, Tense t)
    {
        var holders = HealthProblems.HoldersOf(held);
        if (held.Waiters == 0)
        {
            return $"Lock '{name}' {t.Is} stuck: it {t.Is} still held by {holders}. Its waiters gave up.";
        }

        var hold = holders is null ? "" : $", and it {t.Is} held by {holders}";
        return $"Lock '{name}' {t.Is} stuck: {t.Waiting(held.Waiters, "client")}{hold}.";
    }

    private static string? OfReplication(string kind, string? name, ReplicationEvidence state, Tense t) => kind switch
    {
        ProblemKinds.RegionAway when state.Changes is null => $"Region {name} {t.Is} disconnected.",
        ProblemKinds.RegionAway => $"Region {name} {t.Is} disconnected and {t.Has} {Many(state.Changes, "unsent change")}.",
        ProblemKinds.RegionBehind => $"Region {name} {t.Is} {Many(state.Changes, "change")} behind {state.From}.",
        ProblemKinds.FollowerAway => $"Read replica {name} {t.Is} disconnected and {Many(state.Changes, "change")} behind.",
        ProblemKinds.FollowerBehind => $"Read replica {name} {t.Is} {Many(state.Changes, "change")} behind.",
        ProblemKinds.DeletionsHeld =>
            $"The deletion guard in region {name} {t.Is} holding {Many(state.Deletions, "deletion")}.",
        ProblemKinds.ConflictsOpen => $"{t.Waiting(state.Conflicts, "document conflict")} to be resolved.",
        ProblemKinds.DocumentsBlocked =>
            $"Collection '{name}' {t.Rejects} writes to {Many(state.Conflicts, "document")} with a conflict between regions.",
        _ => null,
    };

    private static string? OfApplication(string kind, string? name, ApplicationEvidence state, Tense t) => kind switch
    {
        ProblemKinds.TasksUnattended when state.Steps is { } steps =>
            $"No worker of '{name}' {t["handles", "handled"]} {string.Join(", ", steps.Select(step => $"'{step}'"))}, "
            + $"with {Many(state.Tasks, "ready task")}.",
        ProblemKinds.TasksUnattended =>
            $"No worker {t["takes", "took"]} tasks from '{name}', which {t.Has} {Many(state.Tasks, "ready task")}.",
        ProblemKinds.RunsStuck => $"Compensation {t.Has} failed in {Many(state.Runs, "workflow run")}.",
        ProblemKinds.RunsFailed => $"Workflow '{name}' {t.Has} {Many(state.Runs, "failed run")}.",
        ProblemKinds.ElectionVacant =>
            $"Election '{name}' {t.Has} no leader. It lost {state.LastLeader}, and {t.Has} no candidate.",
        ProblemKinds.LedgerAccountLow =>
            Invariant($"The ledger account '{name}' {t.Is} running out: {state.Available:N0} available."),
        ProblemKinds.ApprovalsOpen =>
            $"{t.Waiting(state.Requests, "request")} for approval. The first {t.Is} from {state.FirstRequester}.",
        ProblemKinds.GlassBroken => $"{name} {t.Has} break-glass access and {t.Can} act without approval.",
        _ => null,
    };

    private static string? OfGateway(string kind, string? name, GatewayEvidence gateway, Tense t) => kind switch
    {
        ProblemKinds.RedisAway => $"Redis at {name} {t.Is} unreachable. The cache {t["continues", "continued"]} without it.",
        ProblemKinds.CertificateEnding =>
            Invariant($"Certificate {name} {t["expires", "was due to expire"]} on {gateway.ExpiresAt:yyyy-MM-dd}."),
        ProblemKinds.ArchiveBehind => $"History {t.Cannot} be written to the database.",
        ProblemKinds.ChannelFailing when gateway.LacksView => $"The saved view of {name} {t["does", "did"]} not exist, "
            + $"so it {t["receives", "received"]} only outages of the cluster.",
        ProblemKinds.ChannelFailing => $"Notifications {t.Cannot} be sent to {name}.",
        ProblemKinds.MonitoringFailed =>
            $"The monitoring task '{name}' {t.Has} failed, so its results {t["may", "might"]} be missing or stale.",
        ProblemKinds.GatewayMissing => $"Gateway {name} {t.Is} missing.",
        ProblemKinds.GatewayStalled => Invariant($"Gateway {name} stalled for {gateway.StalledSeconds:N0} seconds."),
        ProblemKinds.RecordUnreadable =>
            $"The stored record '{name}' {t.Cannot} be read. It {t.Is} kept, but {t.Has} no effect.",
        _ => null,
    };
}
