using System.Runtime.InteropServices;
using System.Text.Json;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Live;

/// <summary>Which subscribers receive the same bytes. The tests call each reader in turn, and the cache's clock stands still.</summary>
/// <remarks>The class has its own cluster, because the expiring locks and keys of other tests would change the topics' versions.</remarks>
public sealed class SharedViewTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>, IDisposable
{
    private readonly string _name = $"shared{Guid.NewGuid():N}";
    private readonly SharedReads _shared = new(new ManualClock());
    private readonly Dictionary<TopicCursor, Pulse> _readers = [];

    private string Keys => $"{Topics.KvWatch}{_name}/";

    public void Dispose() => _readers.Keys.ToList().ForEach(reader => reader.Dispose());

    [Fact]
    public async Task KeyChange_IsSerializedOnce_ForSubscribersThatJoinedAtDifferentVersions()
    {
        var readers = new List<TopicCursor>();
        for (var i = 0; i < 3; i++)
        {
            readers.Add(Subscribe(Keys, Reader(AccessAreas.Keys, _name[..^i])));
            await PutAsync($"-unrelated{i}");
        }

        await PutAsync("/a");
        var steps = readers.ConvertAll(Next);

        Assert.Equal([$"{_name}/a"], Changed(steps[0]));
        Assert.All(steps, step => Assert.Same(steps[0], step));
    }

    [Fact]
    public async Task Subscriber_ThatTookASharedStep_IsWokenOnlyByItsPrefix()
    {
        var (first, second) = (Subscribe(Keys), Subscribe(Keys));
        await PutAsync("/a");
        var step = Next(first);
        await PutAsync("-unrelated");
        var woken = _readers[second].Next;

        Assert.Same(step, Next(second));
        Assert.False(woken.IsCompleted);

        await PutAsync("/b");
        Assert.True(woken.IsCompleted);
        Assert.Equal([$"{_name}/b"], Changed(Next(second)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Subscriber_ThatTookAnOutdatedStep_IsWokenForTheRest(bool isWatch)
    {
        var (topic, rights) = (isWatch ? Keys : Topics.Kv, Reader(AccessAreas.Keys, _name));
        var (first, second) = (Subscribe(topic, rights), Subscribe(topic, rights));
        await PutAsync("/a");
        var step = Next(first);
        await PutAsync("/b");
        var woken = _readers[second].Next;

        Assert.Same(step, Next(second));

        Assert.True(woken.IsCompleted);
        Assert.Equal([$"{_name}/b"], Changed(Next(second)));
    }

    [Fact]
    public async Task SlowSubscriber_CatchesUpInOneStep()
    {
        var (fast, slow) = (Subscribe(Keys), Subscribe(Keys));
        foreach (var key in (string[])["/a", "/b", "/c"])
        {
            await PutAsync(key);
            Assert.Equal([_name + key], Changed(Next(fast)));
        }

        Assert.Equal([$"{_name}/a", $"{_name}/b", $"{_name}/c"], Changed(Next(slow)));
    }

    [Fact]
    public async Task ResumingSubscriber_ReadsThePresentState()
    {
        var (first, second) = (Subscribe(Keys), Subscribe(Keys));
        var version = first.Version;
        await PutAsync("/a");
        Assert.Same(Next(first), Next(second));
        await PutAsync("/b");

        var resumed = Open(Keys, Rights.All, ListLimits.None);
        resumed.Version = version;

        Assert.Equal([$"{_name}/a", $"{_name}/b"], Changed(Next(resumed)));
    }

    [Theory]
    [InlineData(Topics.Locks, AccessAreas.Locks)]
    [InlineData(Topics.Elections, AccessAreas.Elections)]
    [InlineData(Topics.Bus, AccessAreas.Events)]
    public async Task Change_IsSharedOnlyBetweenEqualPermissions(string topic, string area)
    {
        topic += topic == Topics.Bus ? $"{_name}.*" : "";
        var readers = ((string[])[".a", ".b", ".a", ""]).Select(part => Subscribe(topic, Reader(area, _name + part))).ToList();
        foreach (var name in (string[])[$"{_name}.a", $"{_name}.b"])
        {
            (await (area switch
            {
                AccessAreas.Locks => cluster.Api.PostAsync($"{Routes.Lock(name)}/acquire", """{"owner":"o","ttlMs":600000}"""),
                AccessAreas.Elections => cluster.Api.PostAsync($"{Routes.ElectionOf(name)}/campaign", """{"candidate":"c","ttlMs":600000}"""),
                _ => cluster.Api.PostAsync(Routes.EventsOf(name), """{"payload":1}"""),
            })).Ok();
        }

        await cluster.Cluster.ReadAsync(_ => true, CancellationToken.None);
        var steps = readers.ConvertAll(Next);

        Assert.Equal([(true, false), (false, true), (true, false), (true, true)], steps.Select(step => (Names(step, ".a"), Names(step, ".b"))));
        Assert.Same(steps[0], steps[2]);

        bool Names(FeedStep step, string part) => step.Payload.GetRawText().Contains(_name + part, StringComparison.Ordinal);
    }

    [Fact]
    public async Task LocalEvents_AreShared_AndDeliveredOnce()
    {
        var (first, second) = (Subscribe(Topics.Bus + _name), Subscribe(Topics.Bus + _name));
        await PublishAsync(1);
        var late = Subscribe(Topics.Bus + _name);
        await PublishAsync(2);

        var step = Next(first);
        await PublishAsync(3);

        Assert.Same(step, Next(second));
        Assert.Equal([1, 2], Payloads(step));
        Assert.Equal([2, 3], Payloads(Next(late)));
        Assert.Equal([3], Payloads(Next(second)));
        Assert.Null(second.Next(wasLoading: false));

        async Task PublishAsync(int number) => (await cluster.Api.PostAsync(Routes.EventsOf(_name), $$"""{"payload":{{number}},"scope":"local"}""")).Ok();

        static IEnumerable<int> Payloads(FeedStep step) =>
            step.Payload.GetProperty("events").EnumerateArray().Select(each => each.GetProperty("payload").GetInt32());
    }

    [Fact]
    public async Task Locks_WithDifferentLimits_AreNotShared()
    {
        var rights = Reader(AccessAreas.Locks, _name);
        var (whole, bounded) = (Subscribe(Topics.Locks, rights), Subscribe(Topics.Locks, rights, new(null, 0)));

        (await cluster.Api.PostAsync($"{Routes.Lock(_name)}/acquire", """{"owner":"o","ttlMs":600000}""")).Ok();
        await cluster.Cluster.ReadAsync(_ => true, CancellationToken.None);

        Assert.Equal([1, 0], new[] { whole, bounded }.Select(reader => Next(reader).Payload.GetProperty("items")[0].GetProperty("holders").GetArrayLength()));
    }

    [Fact]
    public void Incidents_OfTwoAccountsWithEqualGrants_AreNotShared() => Assert.NotEqual(
        LiveTopics.PermissionsKey(new Rights("a", [], Rights.All.View.Grants), Topics.Incidents),
        LiveTopics.PermissionsKey(new Rights("b", [], Rights.All.View.Grants), Topics.Incidents));

    [Fact]
    public async Task Steps_AreEvicted_ByTheirSizeAndTheirAge()
    {
        var clock = new ManualClock();
        var reads = new SharedReads(clock);
        var view = reads.Join(new("t", "", new(ContractJson.Options, ListLimits.None)));
        var step = new FeedStep(new TopicRead(100, "", IsDelta: true), JsonSerializer.SerializeToElement(new string('x', (int)SharedReads.MaxBytes / 2)));

        reads.Add(view, new(1), step);
        reads.Add(view, new(2), step);

        Assert.Equal((null, step), (reads.Find(view, new(1)), reads.Find(view, new(2))));
        await Eventually.HoldsAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            return reads.Find(view, new(2)) is null;
        });
    }

    [Fact]
    public async Task Feed_SendsTheSameBytesToEverySubscriber()
    {
        var feed = new LiveFeed(cluster.Service<ChangeFeed>(), cluster.Service<LiveTopics>()) { Reads = _shared };
        using var limit = new CancellationTokenSource(Eventually.Deadline);
        await using var first = feed.FollowAsync([Keys], new Dictionary<string, long>(), Rights.All).GetAsyncEnumerator(limit.Token);
        await using var second = feed.FollowAsync([Keys], new Dictionary<string, long>(), Rights.All).GetAsyncEnumerator(limit.Token);
        Assert.True(await first.MoveNextAsync() && await second.MoveNextAsync());

        await PutAsync("/a");

        Assert.True(await first.MoveNextAsync() && await second.MoveNextAsync());
        Assert.True(JsonMarshal.GetRawUtf8Value(first.Current.Payload).Overlaps(JsonMarshal.GetRawUtf8Value(second.Current.Payload)));
    }

    private static Rights Reader(string area, string prefix) => new(Guid.NewGuid().ToString(), [], [new(area, AccessLevels.Read, prefix)]);

    private static FeedStep Next(TopicCursor reader) => reader.Next(wasLoading: false) ?? throw new InvalidOperationException("The topic has no change.");

    private static IEnumerable<string?> Changed(FeedStep step) =>
        (step.Payload.TryGetProperty("changes", out var changes) ? changes : step.Payload.GetProperty("items"))
            .EnumerateArray().Select(each => each.GetProperty("key").GetString());

    private TopicCursor Open(string topic, Rights rights, ListLimits limits)
    {
        var changed = new Pulse();
        var reader = new TopicCursor(
            cluster.Service<ChangeFeed>(), cluster.Service<LiveTopics>(), _shared, topic, rights, new(ContractJson.Options, limits), changed);
        _readers[reader] = changed;
        return reader;
    }

    private TopicCursor Subscribe(string topic, Rights? rights = null, ListLimits? limits = null)
    {
        var reader = Open(topic, rights ?? Rights.All, limits ?? ListLimits.None);
        Assert.False(Next(reader).Read.IsDelta);
        if (reader.Topic is not ISelectiveTopic)
        {
            // The gateway's own election or keys may have changed since the first reader subscribed.
            reader.Version = _readers.Keys.Min(each => each.Version);
        }

        return reader;
    }

    /// <summary>Returns when the mirror has notified the topics.</summary>
    private async Task PutAsync(string suffix)
    {
        (await cluster.Api.PutAsync(Routes.Key(_name + suffix), """{"value":1}""")).Ok();
        await cluster.Cluster.ReadAsync(_ => true, CancellationToken.None);
    }
}
