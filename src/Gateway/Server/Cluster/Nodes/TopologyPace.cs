namespace Quorate.Server.Cluster.Nodes;

/// <summary>Decides which readings of the topology are published. Each one costs every open console tab.</summary>
internal sealed class TopologyPace
{
    /// <summary>Figures that always change, such as the age of the last contact, are sent this often at the latest.</summary>
    private static readonly TimeSpan Refresh = TimeSpan.FromSeconds(1);

    /// <summary>Under steady writes, the log indexes differ in every reading.</summary>
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(500);

    private string? _state;
    private string? _progress;
    private DateTimeOffset _sentAt;
    private DateTimeOffset _progressedAt;

    /// <summary>Whether to publish a reading. A change of a role or of health is never delayed.</summary>
    public bool Admits(Topology topology)
    {
        var state = StateOf(topology);
        var progress = string.Join(',', topology.Nodes.Select(node => $"{node.CommitIndex}:{node.AppliedIndex}"));
        var hasProgressed = progress != _progress;
        var isProgressDue = hasProgressed && (topology.At - _progressedAt).Duration() >= ProgressInterval;
        if (state == _state && !isProgressDue && (topology.At - _sentAt).Duration() < Refresh)
        {
            return false;
        }

        if (hasProgressed)
        {
            _progressedAt = topology.At;
        }

        _state = state;
        _progress = progress;
        _sentAt = topology.At;
        return true;
    }

    private static string StateOf(Topology topology) => string.Join('|',
        topology.Leader,
        topology.Term,
        topology.HasQuorum,
        topology.HealthyVoters,
        topology.FaultTolerance,
        topology.Loading is null,
        topology.State.Level,
        topology.State.QuotaBytes,
        ConsortiumTopology.Fingerprint(topology.Consortium),
        string.Join(',', topology.Nodes.Select(node => $"{node.Id}:{node.Role}:{node.IsStopped}:{node.Condition}")),
        string.Join(',', topology.Links.Select(link => link.IsSlow ? "slow" : link.State)));
}
