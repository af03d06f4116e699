using Quorate.Core.Raft;
using Quorate.Node.Storage;
using static Quorate.Node.Tests.Storage.WalFixture;

namespace Quorate.Node.Tests.Storage;

public sealed class WalReadTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(WalOptions.MinSegmentBytes)]
    [InlineData(1 << 20)]
    [Trait("Category", "Slow")]
    public void Read_after_appends_overwrites_and_restarts_returns_the_current_entries(int segmentBytes)
    {
        var (random, expected, options) = (new Random(segmentBytes), new List<Entry>(), new WalOptions { SegmentBytes = segmentBytes });
        for (var term = 1; term <= 60;)
        {
            using var log = Open(_directory.Path, options);
            for (var end = term + 10; term < end; term++)
            {
                var kept = random.Next(3) == 0 ? Math.Max(0, expected.Count - random.Next(60)) : expected.Count;
                var entries = Entries(kept + 1, kept + random.Next(1, 50), term, size: random.Next(3000));
                expected = [.. expected[..kept], .. entries];
                log.Append(new HardState(new Term(term), NodeId.None, LogIndex.Zero), null, entries);
                if (term % 2 == 0)
                {
                    log.Flush();
                    var from = random.Next(expected.Count);
                    var to = random.Next(from, expected.Count) + 1;
                    AssertSame(expected, Read(log, 1, expected.Count)!);
                    AssertSame(expected[from..to], Read(log, from + 1, to)!);
                    Assert.Null(Read(log, 1, expected.Count + 1));
                }
            }
        }
    }

    [Fact]
    public void Read_of_entries_that_are_not_flushed_or_compacted_returns_null()
    {
        using var log = Open(_directory.Path);
        Array.ForEach(Entries(1, 20, size: 5000), entry => log.Save(entry));
        log.Append(null, null, [EntryAt(21)]);

        Assert.InRange(log.Compact(new LogIndex(10)), 1, 10);

        Assert.Null(Read(log, 1, 20));
        Assert.Null(Read(log, 11, 21));
        AssertSame(Entries(11, 20, size: 5000), Read(log, 11, 20)!);
    }

    [Fact]
    public void Read_after_an_installed_snapshot_returns_only_later_entries()
    {
        using (var log = Open(_directory.Path))
        {
            log.Save(Entries(1, 4));
            log.Append(null, null, [EntryAt(5)]);
            log.Append(null, SnapshotAt(5, term: 2), Entries(6, 8, term: 2));
            log.Flush();
            Check(log);
        }

        using var reopened = Open(_directory.Path);
        Check(reopened);

        static void Check(WriteAheadLog log)
        {
            Assert.Null(Read(log, 1, 4));
            Assert.Null(Read(log, 5, 8));
            AssertSame(Entries(6, 8, term: 2), Read(log, 6, 8)!);
        }
    }

    [Fact]
    public void Read_of_a_corrupt_or_deleted_segment_throws()
    {
        using var log = Open(_directory.Path);
        log.Save(Entries(1, 3));
        var path = SegmentFiles(_directory.Path).Single();
        using (var file = DiskFiles.Instance.Open(path))
        {
            file.Write([0], EndOfContent(path) - 1);
        }

        Assert.Equal(path, Assert.Throws<WalCorruptedException>(() => Read(log, 1, 3)).File);

        File.Delete(path);
        Assert.Throws<StorageException>(() => Read(log, 1, 2));
    }

    private static List<Entry>? Read(WriteAheadLog log, long first, long last) => log.Read(new LogIndex(first), new LogIndex(last));
}
