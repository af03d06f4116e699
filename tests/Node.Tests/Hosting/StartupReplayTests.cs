using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Node.Hosting;
using static Quorate.Node.Tests.Storage.WalFixture;

namespace Quorate.Node.Tests.Hosting;

public sealed class StartupReplayTests
{
    [Theory]
    [InlineData(1, 9)]
    [InlineData(2, 4)]
    public void A_subscriber_without_state_receives_it_when_the_replay_ends(long term, long end)
    {
        var state = new ClusterState();
        state.Apply(EntryAt(1), [], out _);
        var replay = new StartupReplay(new LogIndex(9), new Term(1));
        using var applier = new Applier("n1", state, Membership.Empty, new FakeSnapshotTaker(), (_, _) => { }, _ => { }, replay);
        var (subscriber, gone) = (new RecordingSubscriber(), new RecordingSubscriber());

        applier.Subscribe(subscriber, LogIndex.Zero);
        applier.Subscribe(gone, LogIndex.Zero);
        applier.Apply(Entries(2, 3));
        applier.Unsubscribe(gone);
        applier.Apply(Entries(4, end, term));
        applier.Apply([EntryAt(end + 1, term)]);
        applier.Work();

        Assert.Equal([$"state {end}", $"entry {end + 1}"], subscriber.Received);
        Assert.Empty(gone.Received);
    }

    private sealed class RecordingSubscriber : ILogSubscriber
    {
        public List<string> Received { get; } = [];

        public void OnEntries(IReadOnlyList<Entry> entries) => Received.AddRange(entries.Select(entry => $"entry {entry.Index.Value}"));

        public void OnState(FrozenState state) => Received.Add($"state {state.AppliedIndex.Value}");
    }

    private sealed class FakeSnapshotTaker : ISnapshotTaker
    {
        public bool IsDue(IReadOnlyList<Entry> applied) => false;

        public bool IsDueAfter(int entries, long bytes) => false;

        public void Take(FrozenState state, Membership membership) => throw new NotSupportedException();
    }
}
