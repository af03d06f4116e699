using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class QueueStoryTests
{
    private static readonly QueueRates Still = new(0, 0, 0);

    [Fact]
    public void Mood_NothingMoves_IsIdle() => Assert.Equal(QueueMood.Idle, Mood(Examples.Queue("q"), Still, 0));

    [Fact]
    public void Mood_AConsumerHoldsAMessage_IsBusy() =>
        Assert.Equal(QueueMood.Busy, Mood(Examples.Queue("q") with { InFlight = 1 }, Still, 0));

    [Fact]
    public void Mood_AsMuchGoesAsComes_IsFlowing() =>
        Assert.Equal(QueueMood.Flowing, Mood(Examples.Queue("q", ready: 5), new QueueRates(10, 10, 10), 0));

    [Fact]
    public void Mood_ReadyGrows_IsGrowing() => Assert.Equal(QueueMood.Growing, Mood(Examples.Queue("q", ready: 5), new QueueRates(10, 5, 5), 5));

    [Fact]
    public void Mood_OldAndNobodyTakes_IsStuck() => Assert.Equal(QueueMood.Stuck, Mood(Examples.Queue("q", ready: 5, oldestSeconds: 10), new QueueRates(3, 0, 0), 3));

    [Fact]
    public void Mood_AtItsLimit_IsFull()
    {
        var view = Examples.Queue("q", ready: 5, delayed: 5) with { Configuration = new QueueConfiguration(MaxLength: 10, Overflow: QueueOverflows.Reject) };

        Assert.Equal(QueueMood.Full, Mood(view, Still, 0));
    }

    [Theory]
    [InlineData(20, 9, 11, "Queue.Story.Growing")]
    [InlineData(7, 13, 5, "Queue.Story.Returning")]
    [InlineData(4, 12, -8, "Queue.Story.Shrinking")]
    [InlineData(10, 10, 0, "Queue.Story.Flowing")]
    [InlineData(20, 9, null, "Queue.Story.Undecided")]
    public void Sentence_DoesNotContradictItsFigures(double enqueued, double delivered, int? growth, string sentence)
    {
        var (view, rates) = (Examples.Queue("q", ready: 50), new QueueRates(enqueued, delivered, delivered));

        Assert.Equal(sentence, QueueStory.SentenceOf(view, TrendOf(rates, growth), Mood(view, rates, growth)));
    }

    private static QueueMood Mood(QueueView view, QueueRates rates, double? growth) =>
        QueueStory.MoodOf(view with { Rates = rates }, TrendOf(rates, growth), Examples.Now);

    private static RowTrend TrendOf(QueueRates rates, double? growth) => new(growth, null, rates.Enqueued, rates.Acked);
}
