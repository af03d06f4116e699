using System.Text.Json;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Live;

public class LiveStoreTests
{
    private readonly LiveStore _store = new();

    [Fact]
    public void Apply_DeltaBeforeTheSnapshot_DoesNotCount()
    {
        Assert.False(Apply(Topics.Leaders, 5, LiveKinds.Delta, Terms(1)));
        Assert.Empty(_store.Terms);
        Assert.False(_store.State(Topics.Leaders).HasData);
    }

    [Fact]
    public void Apply_SameVersionTwice_CountsOnce()
    {
        Apply(Topics.Leaders, 5, LiveKinds.Snapshot, Terms(1));
        Apply(Topics.Leaders, 6, LiveKinds.Delta, Terms(2));

        Assert.False(Apply(Topics.Leaders, 6, LiveKinds.Delta, Terms(3)));
        Assert.Equal([2L, 1L], Shown);
    }

    [Fact]
    public void Apply_Missed_IgnoresDeltasUntilTheSnapshot()
    {
        Apply(Topics.Leaders, 5, LiveKinds.Snapshot, Terms(1));
        Apply(Topics.Leaders, 9, LiveKinds.Missed, new Missed(40, "slow"));

        Assert.True(_store.State(Topics.Leaders).AwaitsSnapshot);
        Assert.False(Apply(Topics.Leaders, 10, LiveKinds.Delta, Terms(9)));

        Apply(Topics.Leaders, 10, LiveKinds.Snapshot, Terms(2));

        Assert.Equal([2L], Shown);
        Assert.False(_store.State(Topics.Leaders).AwaitsSnapshot);
        Assert.Equal(40, _store.State(Topics.Leaders).Missed);
    }

    [Fact]
    public void Apply_SnapshotWithALowerVersion_Replaces()
    {
        Apply(Topics.Leaders, 500, LiveKinds.Snapshot, Terms(1));

        Assert.True(Apply(Topics.Leaders, 3, LiveKinds.Snapshot, Terms(2)));
        Assert.Equal([2L], Shown);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Apply_EndlessSamples_KeepsAnHourInLittleRoom()
    {
        Apply(Topics.Metrics, 1, LiveKinds.Snapshot, new MetricsPayload([Examples.Sample(5000)]));
        for (var i = 1; i <= 5000; i++)
        {
            Apply(Topics.Metrics, i + 1, LiveKinds.Delta, new MetricsPayload([Examples.Sample(5000 - i, writes: i == 2000 ? 1120 : 1000) with { WriteP99Ms = i == 2000 ? 900 : 8 }]));
        }

        var samples = _store.Samples;
        Assert.InRange(samples.Length, 560, 620);
        Assert.Equal(Examples.Now, samples[^1].At);
        Assert.InRange((Examples.Now - samples[0].At).TotalSeconds, 3580, 3600);
        Assert.All(samples.TakeLast(300).Zip(samples.TakeLast(299)), pair => Assert.Equal(TimeSpan.FromSeconds(1), pair.Second.At - pair.First.At));

        // A short trouble is still to be seen, and no write is counted twice.
        Assert.Equal((1010, 900), (Assert.Single(samples, sample => sample.WritesPerSecond != 1000).WritesPerSecond, samples.Max(sample => sample.WriteP99Ms)));
    }

    [Fact]
    public void Apply_EndlessEvents_KeepsTheNewestFirst()
    {
        Apply(Topics.Events, 1, LiveKinds.Snapshot, new EventsPayload([Examples.Event(1)]));
        Apply(Topics.Events, 2, LiveKinds.Delta, new EventsPayload([.. Enumerable.Range(2, 300).Select(id => Examples.Event(id))]));

        Assert.Equal(LiveStore.MaxEvents, _store.Events.Length);
        Assert.Equal(301, _store.Events[0].Id);
    }

    [Fact]
    public void Apply_EndedTerm_ReplacesItsFormerSelf()
    {
        Apply(Topics.Leaders, 1, LiveKinds.Snapshot, new LeadersPayload([Examples.Term(7)]));
        Apply(Topics.Leaders, 2, LiveKinds.Delta, new LeadersPayload([Examples.Term(8, "n1"), Examples.Term(7) with { To = Examples.Now }]));

        Assert.Equal([8L, 7L], _store.Terms.Select(term => term.Term));
        Assert.NotNull(_store.Terms[1].To);
    }

    private bool Apply<T>(string topic, long version, string kind, T payload) => _store.Apply(
        new LiveMessage(topic, version, kind, Examples.Now, JsonSerializer.SerializeToElement(payload, ContractJson.Options)), Examples.Now);

    private IEnumerable<long> Shown => _store.Terms.Select(term => term.Term);

    private static LeadersPayload Terms(params long[] terms) => new([.. terms.Select(term => Examples.Term(term))]);
}
