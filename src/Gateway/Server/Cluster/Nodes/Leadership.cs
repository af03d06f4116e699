using System.Diagnostics;
using Quorate.Core.Raft;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>Changes of leader that an operator asks for.</summary>
internal sealed partial class Leadership(ClusterClient cluster, ITopologySource topology, ILogger<Leadership> logger)
{
    /// <summary>Several elections fit into it.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>A node that has just returned needs 2 seconds to count as healthy.</summary>
    private static readonly TimeSpan TargetLimit = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    /// <summary>Hands leadership over.</summary>
    /// <param name="target">Null lets the leader choose.</param>
    /// <exception cref="NoQuorumException">Nobody leads.</exception>
    public async Task<TransferOutcome> TransferAsync(string? target, string? reason, CancellationToken cancel)
    {
        if (target is not null && cluster.Links.All(link => link.Id.Value != target))
        {
            return new TransferOutcome(new ProblemResult(ClusterProblems.NodeNotFound, $"The cluster has no node '{target}'.") { Field = "target" });
        }

        var (leader, term) = cluster.Leader ?? throw new NoQuorumException(mayHaveHappened: false);
        if (leader.Id.Value == target)
        {
            return new TransferOutcome(new TransferLeadershipResponse(target, term.Value));
        }

        // A transfer holds up writes for as long as it lasts, so it is not begun where it cannot succeed.
        if (target is not null && cluster.Links.FirstOrDefault(link => link.Id.Value == target)?.Status is null)
        {
            return Failed($"Node '{target}' cannot be reached.");
        }

        if (await SuccessorAsync(leader.Id.Value, target, cancel) is not { } successor)
        {
            return Failed(WhyUnfit(target));
        }

        LogTransfer(logger, leader.Id.Value, successor, reason ?? "none given");
        using var next = new NextLeader(cluster, term);
        if (!await leader.TransferLeadershipAsync(new NodeId(successor), cancel))
        {
            return Failed("The target is not a voter, or the leader has just lost its leadership.");
        }

        if (await next.WaitAsync(cluster.Deadlines.Of(Limit), cancel) is not { } elected)
        {
            return Failed($"No other node took over within {Limit.TotalSeconds:0} seconds; '{leader.Id}' is still the leader.");
        }

        return target is null || elected.Leader == target
            ? new TransferOutcome(elected)
            : Failed($"Node '{elected.Leader}' was elected instead.");
    }

    /// <exception cref="NoQuorumException">No voter can be reached, or none won.</exception>
    public async Task<TransferLeadershipResponse> HoldElectionAsync(string? reason, CancellationToken cancel)
    {
        var outlook = QuorumOutlook.Of(topology.Current);
        var candidate = cluster.Links
            .Select(link => (Link: link, link.Status))
            .Where(node => node.Status is { Failure: null, Role: not RaftRole.Leader } status && status.Membership.IsVoter(node.Link.Id))
            .OrderByDescending(node => outlook.CanLead(node.Link.Id.Value))
            .ThenByDescending(node => node.Status!.LastIndex)
            .Select(node => node.Link)
            .FirstOrDefault() ?? throw new NoQuorumException(mayHaveHappened: false);

        LogElection(logger, candidate.Id.Value, reason ?? "none given");
        var term = cluster.Leader?.Term ?? Term.Zero;
        using var next = new NextLeader(cluster, term);
        await candidate.CampaignAsync(cancel);
        if (await next.WaitAsync(cluster.Deadlines.Of(Limit), cancel) is { } elected)
        {
            return elected;
        }

        if (cluster.Leader is not { } remaining || remaining.Term != term)
        {
            throw new NoQuorumException(mayHaveHappened: true);
        }

        var detail = $"Node '{candidate.Id}' did not take over, and the leader has not changed.";
        throw new RefusedRequestException(new ProblemResult(ClusterProblems.TransferFailed, detail));
    }

    /// <returns>The target or, without one, the fit voter with the longest log. Null if that cannot take over.</returns>
    private async Task<string?> SuccessorAsync(string leader, string? target, CancellationToken cancel)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var current = topology.Current;
            var voters = current.Nodes.Where(node => node.Voter && node.Id != leader && node.Id == (target ?? node.Id))
                .ToList();
            var best = QuorumOutlook.Successor(current, target);
            var mayRecover = voters.Exists(node => node.Condition is not (NodeConditions.Behind or NodeConditions.Down));
            if (best?.Id == leader)
            {
                // The topology does not show the latest election yet.
                best = null;
            }

            if (best is not null || !mayRecover || Stopwatch.GetElapsedTime(started) > TargetLimit)
            {
                return best?.Id;
            }

            await Task.Delay(Poll, cancel);
        }
    }

    private string WhyUnfit(string? target) => topology.Current.Nodes.FirstOrDefault(node => node.Id == target) switch
    {
        null => "No other voter could take over now.",
        { Voter: false } => "The target is not a voter.",
        { Condition: not NodeConditions.Healthy } node =>
            $"Node '{target}' cannot take over, because it is {NodeWords.Of(node.Condition)}.",
        { CanTakeOver: false } => $"Node '{target}' cannot take over, because it does not accept entries now.",
        _ => $"Node '{target}' cannot take over, because it lacks working links to a majority of the voters.",
    };

    private static TransferOutcome Failed(string detail) => new(new ProblemResult(ClusterProblems.TransferFailed, detail));

    [LoggerMessage(EventId = 3104, Level = LogLevel.Information, Message = "Transferring leadership from {Leader} to {Target}; reason: {Reason}")]
    private static partial void LogTransfer(ILogger logger, string leader, string target, string reason);

    [LoggerMessage(EventId = 3105, Level = LogLevel.Information, Message = "Requesting that {Candidate} start an election; reason: {Reason}")]
    private static partial void LogElection(ILogger logger, string candidate, string reason);

    /// <summary>Sees the first leader of a term after a known one, from the moment of its making on.</summary>
    private sealed class NextLeader : IDisposable
    {
        private readonly TaskCompletionSource<TransferLeadershipResponse> _elected = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly ClusterClient _cluster;
        private readonly Term _after;

        public NextLeader(ClusterClient cluster, Term after)
        {
            (_cluster, _after) = (cluster, after);
            cluster.Changed += OnChanged;
        }

        public async Task<TransferLeadershipResponse?> WaitAsync(TimeSpan limit, CancellationToken cancel)
        {
            try
            {
                return await _elected.Task.WaitAsync(limit, cancel);
            }
            catch (TimeoutException)
            {
                return null;
            }
        }

        public void Dispose() => _cluster.Changed -= OnChanged;

        private void OnChanged(MirrorChange change)
        {
            foreach (var began in change.Events.OfType<StateEvent.TermBegan>())
            {
                if (began.Record.Term > _after)
                {
                    _elected.TrySetResult(new TransferLeadershipResponse(began.Record.Leader.Value, began.Record.Term.Value));
                }
            }
        }
    }
}

/// <summary>Either the leader, or why leadership was not handed over.</summary>
internal readonly record struct TransferOutcome(TransferLeadershipResponse? Leader, ProblemResult? Problem)
{
    public TransferOutcome(TransferLeadershipResponse leader)
        : this(leader, Problem: null)
    {
    }

    public TransferOutcome(ProblemResult problem)
        : this(Leader: null, problem)
    {
    }
}
