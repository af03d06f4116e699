namespace Quorate.Gateway.Systems;

/// <summary>All partitions of one member of a Kafka group, in all of the group's topics.</summary>
internal sealed class ConsumerWork(List<PartitionProgress> parts, bool spansTopics)
{
    /// <summary>
    /// The default of Kafka's <c>max.poll.records</c>. A consumer commits only between two such batches.
    /// </summary>
    private const int MaxBatch = 500;

    /// <summary>No two batches take equally long.</summary>
    private const double Margin = 1.5;

    /// <summary>The default of <c>max.poll.interval.ms</c>, after which Kafka removes the member.</summary>
    private const int MaxBatchSeconds = 300;

    /// <summary>For a partition without a known member, and for readers other than Kafka's.</summary>
    public static readonly ConsumerWork None = new([], spansTopics: false);

    private readonly long _batch = Math.Min(parts.Where(part => !part.WasSkipped).Sum(part => part.Burst), MaxBatch);

    public List<PartitionProgress> Parts => parts;

    public bool SpansTopics => spansTopics;

    public DateTimeOffset? LastMovedAt { get; } = parts.Max(part => part.MovedAt);

    /// <summary>The partition in which it last advanced in a backlog.</summary>
    public PartitionProgress? LastInBacklog { get; } = parts.Where(part => part.HasMovedInBacklog).MaxBy(part => part.MovedAt);

    /// <summary>Groups the partitions of a group by their member.</summary>
    public static Dictionary<string, ConsumerWork> Of(IEnumerable<ReaderMemory> sources)
    {
        var assigned = sources.SelectMany((source, topic) => source.Parts.Select(part => (Part: part, Topic: topic)))
            .Where(each => each.Part.Last.Consumer is not null);
        return assigned.GroupBy(each => each.Part.Last.Consumer!).ToDictionary(
            member => member.Key,
            member => new ConsumerWork([.. member.Select(each => each.Part)], member.First().Topic != member.Last().Topic));
    }

    /// <summary>The records a second between its last two moves; zero before the second.</summary>
    public double LastRate()
    {
        var before = parts.Max(part => part.MovedAt == LastMovedAt ? part.MovedBefore : part.MovedAt);
        var records = parts.Where(part => part.MovedAt == LastMovedAt).Sum(part => part.Step);
        return before < LastMovedAt ? records / (LastMovedAt - before).Value.TotalSeconds : 0;
    }

    /// <summary>How long it may need for its present batch; zero while its group has shown no rate.</summary>
    public TimeSpan BatchTime(double rate) =>
        rate > 0 ? TimeSpan.FromSeconds(Math.Min(Margin * _batch / rate, MaxBatchSeconds)) : TimeSpan.Zero;
}
