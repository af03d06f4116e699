using System.Collections.Concurrent;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Security.Approvals;

/// <summary>
/// Records how requests for approval ended, so that their requesters learn it. The replicated state deletes a request
/// when it ends, so each gateway derives this from the log and keeps it in memory. The audit log is the lasting record.
/// </summary>
internal sealed class EndedApprovals(ApprovalRules rules, TimeProvider time) : IMirrorObserver
{
    private const int MaxEnded = 1000;

    private static readonly TimeSpan Retention = TimeSpan.FromHours(24);

    private readonly ConcurrentDictionary<ClusterClient, History> _histories = new();

    public void Observe(string region, ClusterClient cluster)
    {
        var history = _histories.GetOrAdd(cluster, _ => new History());
        cluster.Changed += change => history.Follow(change);
    }

    /// <summary>The requests of one person, newest first. The mirror must be locked.</summary>
    public List<EndedApproval> Of(ClusterClient cluster, ClusterState state, string? person)
    {
        // Without a quorum, the state keeps a request after its deadline.
        var overdue = state.Approvals.All().Where(rules.IsOver).Select(each => (each.Account, View: Expired(each)));
        var since = time.GetUtcNow() - Retention;
        return
        [
            .. _histories.GetOrAdd(cluster, _ => new History()).Ended.Concat(overdue)
                .Where(each => each.Account == person && each.View.EndedAt > since)
                .Select(each => each.View)
                .OrderByDescending(view => view.EndedAt),
        ];
    }

    private static EndedApproval Expired(Approval request) =>
        new(request.Id, request.Subject, ApprovalOutcomes.Expired, ApprovalRules.EndOf(request), [], null);

    private static EndedApproval OutcomeOf(Approval request, in MirrorChange change)
    {
        for (var i = 0; i < change.Events.Count; i++)
        {
            var at = Times.Of(change.Times[i]);
            switch (change.Events[i])
            {
                case CommandAudited { Command: ApprovalVote vote, Result: ApprovalResult.Rejected } rejection
                    when vote.Id == request.Id:
                    return new(
                        request.Id, request.Subject, ApprovalOutcomes.Rejected, at, [rejection.Context.Account],
                        rejection.Reason);
                case CommandAudited { Command: ApprovalUse use, Result: ApprovalResult.Used }
                    when use.Account == request.Account && use.Fingerprint == request.Fingerprint:
                    return new(request.Id, request.Subject, ApprovalOutcomes.Used, at, request.Agreed, null);
            }
        }

        return Expired(request);
    }

    /// <summary>The requests of one region. It is used only while that region's mirror is locked.</summary>
    private sealed class History
    {
        private Dictionary<long, Approval> _open = [];

        public Queue<(string Account, EndedApproval View)> Ended { get; } = new();

        public void Follow(in MirrorChange change)
        {
            if (change.Restored)
            {
                // A snapshot does not say how the missing requests ended.
                _open = change.State.Approvals.All().ToDictionary(request => request.Id);
            }

            for (var i = 0; i < change.Events.Count; i++)
            {
                if (change.Events[i] is ApprovalChanged changed)
                {
                    Update(changed.Id, change);
                }
            }
        }

        private void Update(long id, in MirrorChange change)
        {
            if (change.State.Approvals.Get(id) is { } open)
            {
                _open[id] = open;
                return;
            }

            if (!_open.TryGetValue(id, out var ended))
            {
                return;
            }

            _open.Remove(id);
            Ended.Enqueue((ended.Account, OutcomeOf(ended, change)));
            if (Ended.Count > MaxEnded)
            {
                Ended.Dequeue();
            }
        }
    }
}
