using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Primitives.Queues;

namespace Quorate.Gateway.Tests.Queues;

public sealed class QueueTracksTests
{
    private readonly QueueTracks _tracks = new();

    [Fact]
    [Trait("Category", "Slow")]
    public void ThousandsThatMove_AllHaveRates_AndShareTheHistory()
    {
        for (var second = 0; second < 100; second++)
        {
            Add(second, [Look("still", 7), .. Enumerable.Range(1, 3000).Select(i => Look($"q{i}", i * second))]);
        }

        Assert.All(Enumerable.Range(1, 3000), i => Assert.Equal(i, _tracks.Rates($"q{i}").Enqueued));
        Assert.Equal((50, 100), (_tracks.Samples("q3000", QueueTracks.Kept).Count, _tracks.Samples("still", QueueTracks.Kept).Count));
    }

    [Fact]
    public void Queue_ThatCameToRest_HasItsLastFiveMinutes_UntilItIsDeleted()
    {
        for (var second = 0; second < 700; second++)
        {
            Add(second, Look("q", Math.Min(second, 500)));
        }

        var samples = _tracks.Samples("q", QueueTracks.Kept);
        Assert.Equal(Enumerable.Range(400, 300).Select(second => ((long)second, Math.Min(second, 500L))), samples.Select(each => (each.At.ToUnixTimeSeconds(), each.ReadyByPriority[0])));
        Assert.Equal((1, 0), (samples[0].Rates.Enqueued, samples[^1].Rates.Enqueued));

        Add(700);
        Assert.Empty(_tracks.Samples("q", QueueTracks.Kept));
    }

    [Fact]
    public void Queue_ThatIsNotNamed_KeepsItsDepth_AndIsReportedUntilItsRatesAreZero()
    {
        Add(0, Look("q", 0), Look("still", 7));
        Assert.Equal(["q"], _tracks.Add(DateTimeOffset.FromUnixTimeSeconds(1), default, [Look("q", 5)], gone: []).Except(["still"]));

        List<string> changed;
        var second = 2;
        do
        {
            changed = _tracks.Add(DateTimeOffset.FromUnixTimeSeconds(second++), default, [], gone: []);
        }
        while (_tracks.Rates("q").Enqueued > 0);

        Assert.Equal(["q"], changed);
        Assert.Empty(_tracks.Add(DateTimeOffset.FromUnixTimeSeconds(second), default, [], gone: []));
        Assert.Equal(Enumerable.Repeat(7L, second + 1), _tracks.Samples("still", QueueTracks.Kept).Select(each => each.ReadyByPriority[0]));
    }

    private static QueueLook Look(string name, long enqueued) => new(name, default, [enqueued], 0, 0, 0, new QueueCounters { Enqueued = enqueued });

    private void Add(int second, params QueueLook[] looks) => _tracks.Add(DateTimeOffset.FromUnixTimeSeconds(second), default, looks);
}
