using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Elections;
using Quorate.Node.Access;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Tests.Live;

/// <summary>A change must wake only the waiters that it concerns. Work is counted in wake-ups and reads.</summary>
[Collection(ClusterCollection.Name)]
public sealed class WakeupTests(ClusterFixture cluster)
{
    private readonly string _name = Guid.NewGuid().ToString("N");

    [Fact]
    public void Change_AmongTenThousandWatchers_WakesOnlyThoseOfItsPrefixes()
    {
        var index = new PrefixWatchers(progressInterval: long.MaxValue);
        var watchers = Enumerable.Range(0, 10_000).Select(i => Idle(index, $"k/{i}")).ToList();

        Change(index, "other", position: 50);
        Change(index, "k/12/x", position: 60);
        Change(index, "k/12/y", position: 70);

        Assert.Equal(["k/1", "k/12"], watchers.Where(each => each.Woken.IsCompleted).Select(each => each.Watcher.Prefix));
        Assert.Equal((50, 70), (index.UnchangedUntil(watchers[12].Watcher, 1), index.UnchangedUntil(watchers[13].Watcher, 1)));
        Assert.Equal(7, index.UnchangedUntil(watchers[13].Watcher, 7));
    }

    [Fact]
    public void UnrelatedChanges_ReportProgressToTheOldestWatchersFirst()
    {
        var index = new PrefixWatchers(progressInterval: 100);
        var watchers = Enumerable.Range(0, 10_000).Select(i => Idle(index, $"k/{i}")).ToList();

        Change(index, "other", position: 100);
        Assert.False(watchers[0].Woken.IsCompleted);
        Change(index, "other", position: 101);

        Assert.True(watchers[0].Woken.IsCompleted);
        Assert.False(watchers[^1].Woken.IsCompleted);
    }

    [Fact]
    public void Reload_WakesEveryWatcherWithoutSkipping()
    {
        var index = new PrefixWatchers(progressInterval: long.MaxValue);
        var (watcher, woken) = Idle(index, "k");

        index.Note(new MirrorChange(new ClusterState(), [], Restored: true), 90, _ => null);

        Assert.True(woken.IsCompleted);
        Assert.Equal(1, index.UnchangedUntil(watcher, 1));
    }

    [Fact]
    public async Task VersionWatcher_WakesOnlyTheSubscribersOfTheChangedTopic()
    {
        var (changed, quiet, busy) = (new Pulse(), new Pulse(), new Pulse());
        var (watcher, topic) = (new VersionWatcher(changed), new ValueTopic<string>("busy", ""));
        var (quietWoken, busyWoken) = (quiet.Next, busy.Next);
        watcher.Add(new ValueTopic<string>("quiet", ""), quiet);
        watcher.Add(topic, busy);

        topic.Add("new");
        changed.Beat();

        await Eventually.HoldsAsync(() => busyWoken.IsCompleted);
        Assert.False(quietWoken.IsCompleted);
    }

    [Fact]
    public async Task WaitingCandidate_IsNotReadAgain_UntilItsTurnComes()
    {
        var reads = 0;
        await CampaignAsync("leader");
        await CampaignAsync("next");
        var waiting = cluster.Service<ChangeFeed>().ReadUntilAsync(
            new CandidateDequeued(_name, "next"),
            state => (Reads: ++reads, state.Elections.Standing(_name, "next")!.Token),
            found => found.Token is not null,
            TimeSpan.FromMinutes(5),
            CancellationToken.None);
        for (var i = 0; i < 20; i++)
        {
            await CampaignAsync($"later{i}");
        }

        await ExecuteAsync(new ElectionResign(_name, "leader", null));

        await Eventually.HoldsAsync(() => waiting.IsCompleted);
        Assert.Equal(2, (await waiting).Reads);
    }

    [Fact]
    public async Task Followers_WhoseStateMachinesAreBlocked_StillAcknowledgeWrites()
    {
        // A blocked follower that won an election could not apply the writes, so a pause of the machine must not cause one.
        await using var own = await ClusterFixture.StartAsync();
        var write = new ElectionCampaign(_name, "leader", default, 600_000, null);
        using var release = new ManualResetEventSlim();
        var blocked = 0;
        var readers = own.Followers.Select(node => new Thread(() => node.Host!.ReadState(_ => Block()))).ToList();
        readers.ForEach(reader => reader.Start());
        try
        {
            await Eventually.HoldsAsync(() => Volatile.Read(ref blocked) == readers.Count);
            for (var i = 0; i < 50; i++)
            {
                Assert.IsType<CommandResult.ElectionStanding>(await own.Cluster.ExecuteAsync(write, WriteOptions.None, CancellationToken.None));
            }
        }
        finally
        {
            release.Set();
            readers.ForEach(reader => reader.Join());
        }

        bool Block()
        {
            Interlocked.Increment(ref blocked);
            return release.Wait(Timeout.Infinite);
        }
    }

    private static (PrefixWatchers.Watcher Watcher, Task Woken) Idle(PrefixWatchers index, string prefix)
    {
        var watcher = new PrefixWatchers.Watcher(prefix, new Pulse());
        index.Add(watcher, version: 1, position: 1);
        return (watcher, watcher.Subscriber.Next);
    }

    private static void Change(PrefixWatchers index, string name, long position) =>
        index.Note(new MirrorChange(new ClusterState(), [new StateEvent.LockChanged(name)], Restored: false), position, _ => name);

    private Task<CommandResult> CampaignAsync(string candidate) => ExecuteAsync(new ElectionCampaign(_name, candidate, default, 600_000, null));

    private Task<CommandResult> ExecuteAsync(Command command) => cluster.Cluster.ExecuteAsync(command, WriteOptions.None, CancellationToken.None);
}
