using Quorate.Gateway.Adapters;
using Quorate.Gateway.Metrics;

namespace Quorate.Gateway.Systems;

/// <summary>What the polls have shown of a Kafka group in all of its topics together. The value is immutable.</summary>
/// <param name="TopRate">The most records a second that any of its members has processed.</param>
/// <param name="Track">
/// Its whole backlog; empty unless a member reads several topics. The backlog of one topic grows while such a member
/// reads another, so only their sum shows whether the group catches up.
/// </param>
internal sealed record GroupMemory(double TopRate, TrendTrack Track)
{
    public static readonly GroupMemory Empty = new(0, TrendTrack.Empty);

    public GroupMemory After(List<ReaderObservation> topics, IReadOnlyCollection<ConsumerWork> members, DateTimeOffset readAt)
    {
        var rate = members.Select(member => member.LastRate()).Append(TopRate).Max();
        if (!members.Any(member => member.SpansTopics))
        {
            return new(rate, TrendTrack.Empty);
        }

        // Kafka Streams reads each record of its input a second time, from a repartition topic.
        var inputWeight = topics.Exists(IsRepartition) ? 2 : 1;
        var backlog = topics.Sum(topic => IsRepartition(topic) ? topic.Behind : inputWeight * topic.Behind);
        var pause = members.Max(member => member.BatchTime(rate));
        return new(rate, Track.With(readAt, new TrendReading(backlog) { UsualPause = pause.TotalSeconds }));
    }

    private static bool IsRepartition(ReaderObservation topic) =>
        topic.Reads.StartsWith($"{topic.Name}-", StringComparison.Ordinal)
        && topic.Reads.EndsWith("-repartition", StringComparison.Ordinal);
}
