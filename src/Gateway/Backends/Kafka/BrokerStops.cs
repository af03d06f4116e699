using Confluent.Kafka;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Derives the effect of stopping each broker from the in-sync replicas and the KRaft voters.</summary>
internal sealed class BrokerStops
{
    private readonly Dictionary<int, Tally> _brokers;
    private readonly int[]? _voters;

    /// <summary>The voters that are known to run, beyond a majority.</summary>
    private readonly int _spareVoters;

    /// <summary>The voters that hold no replica and are no running broker. They can be dedicated controllers.</summary>
    private readonly HashSet<int> _unseenVoters;
    private readonly bool _isComplete;
    private readonly string? _whyIncomplete;
    private int _spare;

    public BrokerStops(Metadata cluster, Durability durability)
    {
        _brokers = cluster.Brokers.ToDictionary(broker => broker.BrokerId, _ => new Tally());
        _voters = durability.Voters;
        _whyIncomplete = durability.Reason;
        _spare = _brokers.Count - 1;
        _isComplete = _voters is not null && cluster.Topics.TrueForAll(topic => topic.Partitions.Count > 0);
        _unseenVoters = [.. (_voters ?? []).Except(_brokers.Keys)];
        foreach (var topic in cluster.Topics)
        {
            int? minimum = durability.MinInSync.TryGetValue(topic.Topic, out var known) ? known : null;
            foreach (var partition in topic.Partitions)
            {
                Count(partition, minimum);
            }
        }

        if (_voters?.Count(_brokers.ContainsKey) is > 0 and var running)
        {
            _spareVoters = running - ((_voters.Length / 2) + 1);
            _spare = Math.Min(_spare, _spareVoters + _unseenVoters.Count);
        }
    }

    private int? Tolerance
    {
        get
        {
            if (_spare <= 0)
            {
                return 0;
            }

            var dependsOnUnseen = _brokers.Keys.Any(IsVoter) && _spareVoters < _spare;
            return _isComplete && !dependsOnUnseen && !_brokers.Values.Any(each => each.IsUnproven) ? _spare : null;
        }
    }

    /// <param name="doubt">Why the metadata proves nothing; null if it is current and complete.</param>
    public SystemMember AddTo(SystemMember row, int id, string? doubt = null)
    {
        if (!_brokers.TryGetValue(id, out var tally))
        {
            return row;
        }

        row = row with { LedPartitions = tally.Led };
        if (doubt is not null)
        {
            return row with { ToleranceUnknownReason = doubt };
        }

        row = row with { IfStopped = ImpactOf(id, tally), FaultTolerance = Tolerance };
        return row.FaultTolerance is null ? row with { ToleranceUnknownReason = WhyUnknown() } : row;
    }

    private string WhyUnknown()
    {
        if (_isComplete && !_brokers.Values.Any(each => each.IsUnproven))
        {
            return "It depends on KRaft voters that are not brokers, which the gateway cannot observe.";
        }

        return _whyIncomplete ?? "The partitions or settings of a new topic have not been read yet.";
    }

    private bool IsVoter(int id) => _voters?.Contains(id) == true;

    private void Count(PartitionMetadata partition, int? minimum)
    {
        _unseenVoters.ExceptWith(partition.Replicas);
        if (!_brokers.TryGetValue(partition.Leader, out var leader))
        {
            _spare = 0;
            return;
        }

        leader.Led++;
        var inSync = partition.InSyncReplicas.Count(_brokers.ContainsKey);
        var spare = inSync - Math.Min(minimum ?? 1, partition.Replicas.Length);
        _spare = Math.Min(_spare, spare);
        foreach (var id in partition.InSyncReplicas)
        {
            if (_brokers.TryGetValue(id, out var tally))
            {
                tally.InSync++;
                tally.Offline += inSync == 1 ? 1 : 0;
                tally.BelowMinimum += spare <= 0 && inSync > 1 ? 1 : 0;
                tally.Elections += spare > 0 && id == partition.Leader ? 1 : 0;
                tally.IsUnproven |= minimum is null;
            }
        }
    }

    private StopImpact? ImpactOf(int id, Tally tally)
    {
        var mayLoseQuorum = IsVoter(id) && _spareVoters <= 0;
        var isProven = _isComplete && !tally.IsUnproven && !mayLoseQuorum;
        return tally switch
        {
            _ when _brokers.Count == 1 => new(StopEffects.WritesStop),
            _ when mayLoseQuorum && _spareVoters + _unseenVoters.Count <= 0 =>
                // Only a controller can replace a leader, or remove an in-sync replica that a write waits for.
                new(StopEffects.NoController) { Rejecting = NullIfZero(tally.InSync) },
            { Offline: > 0 } => Whole(new(StopEffects.Offline, tally.Offline)),
            { BelowMinimum: > 0 } => Whole(new(StopEffects.BelowMinInSync, tally.BelowMinimum)),
            { Led: > 0 } => new(isProven ? StopEffects.Election : StopEffects.NeedsLeader, tally.Led),
            _ => isProven ? new(StopEffects.WritesContinue) : null,
        };

        StopImpact Whole(StopImpact worst) => worst with
        {
            Rejecting = tally.Offline + tally.BelowMinimum,
            IsAtLeast = !isProven && tally.InSync > tally.Offline + tally.BelowMinimum,
            Offline = NullIfZero(tally.Offline),
            BelowMinInSync = NullIfZero(tally.BelowMinimum),
            Elections = NullIfZero(tally.Elections),
        };
    }

    private static int? NullIfZero(int count) => count > 0 ? count : null;

    private sealed class Tally
    {
        public int InSync { get; set; }

        public int Elections { get; set; }

        public int Led { get; set; }

        public int Offline { get; set; }

        public int BelowMinimum { get; set; }

        public bool IsUnproven { get; set; }
    }
}
