using System.Runtime.CompilerServices;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using static Quorate.Node.Tests.Storage.WalFixture;

namespace Quorate.Node.Tests.Hosting;

public sealed class RecentEntriesTests : IDisposable
{
    private const int Interval = 5000;

    private readonly TempDirectory _directory = new();
    private readonly Subscriber _subscriber = new();
    private readonly WriteAheadLog _log;
    private readonly RecentEntries _recent;

    public RecentEntriesTests()
    {
        _log = Open(_directory.Path);
        _recent = new RecentEntries(new FakeSnapshotTaker(), _log, cachedBytes: 2000);
    }

    public void Dispose()
    {
        _log.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void Entries_leave_memory_and_are_delivered_from_disk()
    {
        var first = SaveAndAdd(1, 200);
        GC.Collect();

        Assert.False(first.IsAlive);
        Assert.True(_recent.TryResume(_subscriber, new LogIndex(3)));
        AssertSame(Entries(4, 200), _subscriber.Received);
    }

    [Fact]
    public void Entries_that_the_disk_lacks_stay_in_memory()
    {
        _log.Save(Entries(1, 50));
        _recent.Add(Entries(1, 200));

        Assert.True(_recent.TryResume(_subscriber, LogIndex.Zero));
        AssertSame(Entries(1, 200), _subscriber.Received);
    }

    [Fact]
    public void Entries_of_another_term_on_disk_are_not_delivered()
    {
        _log.Save(Entries(1, 200, term: 1));
        _recent.Add(Entries(1, 200, term: 2));

        Assert.False(_recent.TryResume(_subscriber, new LogIndex(3)));
        Assert.Empty(_subscriber.Received);
    }

    [Fact]
    public void The_window_spans_one_snapshot_interval()
    {
        SaveAndAdd(1, Interval + 100);

        Assert.False(_recent.TryResume(_subscriber, new LogIndex(50)));
        Assert.True(_recent.TryResume(_subscriber, new LogIndex(100)));
        Assert.Equal(Interval, _subscriber.Received.Count);
    }

    [Fact]
    public void Nothing_more_is_read_for_a_subscriber_that_fell_behind_again()
    {
        SaveAndAdd(1, 200);
        _subscriber.Capacity = 20;

        Assert.True(_recent.TryResume(_subscriber, LogIndex.Zero));
        Assert.InRange(_subscriber.Received.Count, 20, 30);
    }

    [Fact]
    public void A_resume_from_disk_is_left_to_the_thread_of_the_applier()
    {
        using var applier = new Applier("n1", new ClusterState(), Membership.Empty, new FakeSnapshotTaker(), (_, _) => { }, _ => { }, recent: _recent);
        _log.Save(Entries(1, 200));
        applier.Apply(Entries(1, 200));
        applier.Work();

        applier.Subscribe(_subscriber, new LogIndex(3));
        applier.Work();

        Assert.Empty(_subscriber.Received);
        Assert.True(applier.TryRunNext());
        AssertSame(Entries(4, 200), _subscriber.Received);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference SaveAndAdd(long from, long to)
    {
        var entries = Entries(from, to);
        _log.Save(entries);
        _recent.Add(entries);
        return new WeakReference(entries[0]);
    }

    private sealed class Subscriber : ILogSubscriber
    {
        public List<Entry> Received { get; } = [];

        public int Capacity { get; set; } = int.MaxValue;

        public bool IsBehind => Received.Count >= Capacity;

        public void OnEntries(IReadOnlyList<Entry> entries) => Received.AddRange(entries);

        public void OnState(FrozenState state) => throw new NotSupportedException();
    }

    private sealed class FakeSnapshotTaker : ISnapshotTaker
    {
        public bool IsDue(IReadOnlyList<Entry> applied) => false;

        public bool IsDueAfter(int entries, long bytes) => entries >= Interval;

        public void Take(FrozenState state, Membership membership) => throw new NotSupportedException();
    }
}
