using Quorate.Core.Clocks;
using Quorate.Core.Raft;

namespace Quorate.Core.Tests.Raft;

public sealed class RaftLogTests
{
    private const int Count = 2000;

    private readonly RaftLog _log = new(new SnapshotMeta(LogIndex.Zero, Term.Zero, HlcTimestamp.Zero, default, Membership.Empty), []);

    [Fact]
    public void Range_OfALongLog_ReturnsEachEntryAsItWasAppended()
    {
        var entries = Fill(term: 1, from: 1);

        Assert.Equal(entries, _log.Range(new LogIndex(1), new LogIndex(Count)));
        Assert.Equal(entries.Sum(entry => (long)entry.Size), _log.Bytes);
    }

    [Theory]
    [InlineData(700, 900, 700)]
    [InlineData(900, 700, 700)]
    [InlineData(Count, Count, Count)]
    public void Evict_KeepsEntriesThatAreNotBothCommittedAndSaved(int committed, int saved, int evicted)
    {
        var entries = Fill(term: 1, from: 1);
        Save(saved);

        _log.Evict(new LogIndex(committed), maxBytes: 0);

        Assert.Equal(evicted, _log.Evicted.Value);
        Assert.Equal(entries[evicted..], _log.Range(_log.Evicted.Next, _log.LastIndex));
        AssertHeaders(entries);
    }

    [Fact]
    public void Evict_BeyondTheLimit_KeepsHalfOfIt()
    {
        Fill(term: 1, from: 1);
        Save(Count);

        _log.Evict(_log.LastIndex, _log.Bytes);
        Assert.Equal(LogIndex.Zero, _log.Evicted);

        _log.Evict(_log.LastIndex, maxBytes: 600_000);
        Assert.InRange(_log.BytesOf(_log.Evicted.Next, _log.LastIndex), 297_000, 300_000);
    }

    [Theory]
    [InlineData(256)]
    [InlineData(700)]
    [InlineData(800)]
    public void TruncateAndCompact_AfterAnEviction_KeepTheOtherEntries(int compacted)
    {
        var entries = Fill(term: 1, from: 1)[..999];
        Save(Count);
        _log.Evict(new LogIndex(700), maxBytes: 0);

        _log.Truncate(new LogIndex(1000));
        entries.AddRange(Fill(term: 2, from: 1000));
        _log.Compact(_log.Snapshot with { Index = new LogIndex(compacted), Term = new Term(1) });

        Assert.Equal(entries[Math.Max(compacted, 700)..], _log.Range(_log.Evicted.Next, _log.LastIndex));
        AssertHeaders(entries[compacted..]);
    }

    [Fact]
    public void Entries_ThatWereHandedOut_StayUnchangedWhenTheLogIsOverwritten()
    {
        var entries = Fill(term: 1, from: 1);
        var handed = _log.TakeUnsaved();

        _log.Truncate(new LogIndex(Count / 2));
        Fill(term: 2, from: Count / 2);

        Assert.Equal(entries.Select(Comparable), handed.Select(Comparable));
    }

    private static (Entry Header, string Data) Comparable(Entry entry) => (entry with { Data = default }, Convert.ToBase64String(entry.Data.Span));

    private void Save(int index)
    {
        _log.TakeUnsaved();
        _log.MarkSaved(new LogIndex(index), new Term(1));
    }

    private void AssertHeaders(List<Entry> entries)
    {
        Assert.All(entries, entry => Assert.Equal(new EntryHeader(entry.Term, entry.Time, entry.Lease, entry.Size), _log[entry.Index]));
        Assert.Equal(entries.Sum(entry => (long)entry.Size), _log.Bytes);
    }

    private List<Entry> Fill(int term, int from)
    {
        var (random, entries) = (new Random(term), new List<Entry>());
        for (var index = from; index <= Count; index++)
        {
            var data = new byte[index % 500 == 0 ? 100_000 : index % 300 == 0 ? 0 : random.Next(1, 3000)];
            random.NextBytes(data);
            var kind = data.Length == 0 ? EntryKind.Clock : EntryKind.Command;
            var lease = index % 2 == 0 ? LeaseTime.FromMs(index) : default(LeaseTime?);
            entries.Add(new Entry(new Term(term), new LogIndex(index), new HlcTimestamp(index), kind, data) { OwnLease = lease });
            _log.Append(entries[^1]);
        }

        return entries;
    }
}
