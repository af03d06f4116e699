namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>All partitions of one member of a Kafka group, in all of the group's topics.</summary>
internal sealed class ConsumerWork
{
    /// <summary>The default of Kafka's <c>max.poll.records</c>. A consumer commits only between two batches.</summary>
    private const int MaxBatch = 500;

    /// <summary>No two batches take equally long.</summary>
    private const double Margin = 1.5;

    /// <summary>The default of <c>max.poll.interval.ms</c>, after which Kafka removes the member.</summary>
    private const int MaxBatchSeconds = 300;

    /// <summary>For a partition without a member, and for readers other than Kafka's.</summary>
    public static readonly ConsumerWork None = new([]);

    private readonly ILookup<string, PartitionProgress> _byTopic;
    private readonly Dictionary<string, long> _bursts;

    /// <summary>The seconds between its last two moves; null during a rebalance, when they can be those of several members.</summary>
    private readonly double? _lastPause;

    private ConsumerWork(List<(string Topic, PartitionProgress Part)> parts)
    {
        _byTopic = parts.ToLookup(each => each.Topic, each => each.Part);
        _bursts = _byTopic.ToDictionary(topic => topic.Key, BurstOf);
        Parts = parts.ConvertAll(each => each.Part);
        LastMovedAt = Parts.Max(part => part.MovedAt);
        LastInBacklog = Parts.Where(part => part.HasMovedInBacklog).MaxBy(part => part.MovedAt);

        var moved = Parts.FindAll(part => part.MovedAt == LastMovedAt);
        WasBusy = moved.Exists(part => part.AgeAtMove >= Pace.MinPatience);
        if (!moved.Exists(part => part.IsRebalancing))
        {
            _lastPause = (LastMovedAt - moved.Max(part => part.MovedBefore))?.TotalSeconds;
        }
    }

    public List<PartitionProgress> Parts { get; }

    public IEnumerable<string> Topics => _bursts.Keys;

    public DateTimeOffset? LastMovedAt { get; }

    /// <summary>The partition in which it last advanced in a backlog.</summary>
    public PartitionProgress? LastInBacklog { get; }

    /// <summary>Whether records waited for its last move. Its last rate is then all that it can do.</summary>
    public bool WasBusy { get; }

    /// <summary>Groups the partitions of a group by their member.</summary>
    public static Dictionary<string, ConsumerWork> Of(IEnumerable<(string Topic, ReaderMemory Memory)> sources)
    {
        var assigned = sources.SelectMany(source => source.Memory.Parts.Select(part => (source.Topic, Part: part)))
            .Where(each => each.Part.Last.Consumer is not null);
        return assigned.GroupBy(each => each.Part.Last.Consumer!)
            .ToDictionary(member => member.Key, member => new ConsumerWork([.. member]));
    }

    /// <summary>The records a second between its last two moves; zero if that is not known.</summary>
    /// <param name="topic">Null for all topics.</param>
    public double LastRate(string? topic = null)
    {
        var parts = topic is null ? Parts : _byTopic[topic];
        var records = parts.Where(part => part.MovedAt == LastMovedAt).Sum(part => part.Step);
        return _lastPause > 0 ? records / _lastPause.Value : 0;
    }

    /// <summary>How long it may need for its present batch. The records of one topic can cost more than others.</summary>
    public TimeSpan BatchTime(GroupMemory group)
    {
        var ofTopics = _bursts.Select(each => SecondsFor(each.Value, group.TopicRates.GetValueOrDefault(each.Key)));
        var seconds = ofTopics.Append(SecondsFor(_bursts.Values.Sum(), group.Rate)).Max();
        return TimeSpan.FromSeconds(Math.Min(Margin * seconds, MaxBatchSeconds));
    }

    private static long BurstOf(IEnumerable<PartitionProgress> parts) =>
        parts.Where(part => !part.WasSkipped).Sum(part => part.Burst);

    private static double SecondsFor(long burst, double rate) => rate > 0 ? Math.Min(burst, MaxBatch) / rate : 0;
}
