using System.Runtime.InteropServices;
using Quorate.Core.Clocks;
using Quorate.Core.Raft;

namespace Quorate.Core.Tests.Raft;

public sealed class RaftLogTests
{
    private const int Count = 2000;

    private readonly RaftLog _log = new(new SnapshotMeta(LogIndex.Zero, Term.Zero, HlcTimestamp.Zero, default, Membership.Empty), []);

    [Fact]
    public void Slice_OfALongLog_ReturnsEachEntryAsItWasAppended()
    {
        var entries = Fill(term: 1, from: 1);

        var read = _log.Slice(new LogIndex(1), Count, long.MaxValue);

        Assert.Equal(entries.Select(Comparable), read.Select(Comparable));
        Assert.Equal(entries.Sum(entry => (long)entry.Size), _log.Bytes);
        Assert.InRange(read.Skip(Count / 2).Select(ArrayOf).Distinct().Count(), 2, 30);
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

    private static byte[]? ArrayOf(Entry entry) => MemoryMarshal.TryGetArray(entry.Data, out var segment) ? segment.Array : null;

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
