using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>What the polls have shown of a Kafka group in all of its topics together. The value is immutable.</summary>
/// <param name="Rate">The records a second that one member can process, as far as the polls show; zero if they do not.</param>
/// <param name="TopicRates">For each topic, the most records a second that a member has processed.</param>
/// <param name="Track">
/// Its whole backlog; empty unless a member reads several topics. The backlog of one topic grows while such a member
/// reads another, so only their sum shows whether the group catches up.
/// </param>
internal sealed record GroupMemory(double Rate, IReadOnlyDictionary<string, double> TopicRates, TrendTrack Track)
{
    public static readonly GroupMemory Empty = new(0, new Dictionary<string, double>(), TrendTrack.Empty);

    public GroupMemory After(
        List<ReaderObservation> topics, IReadOnlyCollection<ConsumerWork> members, DateTimeOffset readAt)
    {
        if (members.Count == 0)
        {
            return this with { Track = TrendTrack.Empty };
        }

        var topicRates = topics.ToDictionary(topic => topic.Reads, topic => RateOf(topic.Reads, members));
        var next = new GroupMemory(RateOf(members), topicRates, TrendTrack.Empty);
        if (members.All(member => member.Topics.Count() < 2))
        {
            return next;
        }

        // Kafka Streams reads each record of its input a second time, from a repartition topic.
        var inputWeight = topics.Exists(IsRepartition) ? 2 : 1;
        var backlog = topics.Sum(topic => IsRepartition(topic) ? topic.Behind : inputWeight * topic.Behind);
        var pause = members.Max(member => member.BatchTime(next));
        return next with { Track = Track.With(readAt, new TrendReading(backlog) { UsualPause = pause.TotalSeconds }) };
    }

    private static bool IsRepartition(ReaderObservation topic) =>
        topic.Reads.StartsWith($"{topic.Name}-", StringComparison.Ordinal)
        && topic.Reads.EndsWith("-repartition", StringComparison.Ordinal);

    /// <summary>A member that keeps up shows only a lower bound of its rate. A busy one shows the rate itself.</summary>
    private double RateOf(IReadOnlyCollection<ConsumerWork> members)
    {
        var busy = members.Where(member => member.WasBusy).Select(member => member.LastRate()).Where(rate => rate > 0);
        var highest = members.Select(member => member.LastRate()).Append(Rate).Max();
        return busy.DefaultIfEmpty(highest).Min();
    }

    private double RateOf(string topic, IReadOnlyCollection<ConsumerWork> members) =>
        members.Select(member => member.LastRate(topic)).Append(TopicRates.GetValueOrDefault(topic)).Max();
}
