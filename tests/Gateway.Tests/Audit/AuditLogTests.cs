using Quorate.Contracts;
using Quorate.Core.Clocks;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Tests.Audit;

public sealed class AuditLogTests : IDisposable
{
    private const long MaxBytes = 1 << 30;

    private readonly string _directory = Path.Combine(Directory.CreateTempSubdirectory("audit-").FullName, "acts");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_directory)!, recursive: true);

    [Fact]
    public void Append_AfterRestart_GoesOnWithTheSameChain()
    {
        using (var log = new AuditLog(_directory, MaxBytes))
        {
            log.Append(Lines([Entry(1), Entry(2)]), Position(7));
        }

        using var again = new AuditLog(_directory, MaxBytes);
        Assert.Equal((2, 7), (again.Last.Entry, again.Last.Positions["c"]));
        again.Append(Lines([Entry(3)]), Position(8));

        Assert.Equal([3L, 2, 1], again.Before(long.MaxValue, null, []).Select(entry => entry.Id));
        Assert.Equal([1L], again.Before(2, null, []).Select(entry => entry.Id));
        Assert.Equal(new AuditVerification(3, Entry(1).At, null), again.Verify());
    }

    [Fact]
    public void Open_AfterACrashInTheMiddleOfAWrite_EndsWithTheLastSeal()
    {
        using (var log = new AuditLog(_directory, MaxBytes))
        {
            log.Append(Lines([Entry(1)]), Position(1));
        }

        File.AppendAllText(Single(), "{\"id\":2,\"at\":");

        using var again = new AuditLog(_directory, MaxBytes);
        Assert.Null(again.Verify().Problem);
        Assert.Equal([1L], again.Before(long.MaxValue, null, []).Select(entry => entry.Id));
    }

    [Theory]
    [InlineData("\"account\":\"anna\"", "\"account\":\"bert\"")]
    [InlineData("\"id\":2", "\"id\":5")]
    [InlineData("\"positions\":{\"c\":1}", "\"positions\":{\"c\":1}}\n{\"seal\":\"\"")]
    public void Verify_AfterAChange_SaysWhere(string from, string to)
    {
        using var log = new AuditLog(_directory, MaxBytes);
        log.Append(Lines([Entry(1), Entry(2)]), Position(1));
        log.Append(Lines([Entry(3)]), Position(2));
        var text = SharedFile.ReadAllText(Single());
        Assert.Contains(from, text, StringComparison.Ordinal);

        SharedFile.WriteAllText(Single(), text.Replace(from, to, StringComparison.Ordinal));

        Assert.Contains("was modified before line", log.Verify().Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Line_ThatIsCorrupt_CostsOnlyItsRecord_AndIsReportedOnce()
    {
        using var log = new AuditLog(_directory, MaxBytes);
        log.Append(Lines([Entry(1), Entry(2), Entry(3)]), Position(1));
        SharedFile.WriteAllText(Single(), SharedFile.ReadAllText(Single()).Replace("\"id\":2", "\0\0\0\0\0\0"));
        List<int> lines = [];
        log.FoundCorrupt += (_, line) => lines.Add(line);

        Assert.Equal([3, 1], log.Before(long.MaxValue, null, []).Select(entry => entry.Id));
        Assert.Equal(2, log.Before(long.MaxValue, null, []).Count());

        Assert.Equal([3], lines);
        Assert.Equal([new(Entry(1).At, Entry(3).At)], log.Gaps());
    }

    [Fact]
    public void Line_ThatIsCorrupt_IsAGap_AlsoForAFilterThatMatchesNothing()
    {
        using var log = new AuditLog(_directory, MaxBytes);
        log.Append(Lines([Entry(1), Entry(2), Entry(3)]), Position(1));
        Assert.Equal(3, log.Before(long.MaxValue, null, []).Count());
        Assert.Empty(log.Gaps());
        SharedFile.WriteAllText(Single(), SharedFile.ReadAllText(Single()).Replace("\"id\":2", "\0\0\0\0\0\0"));

        Assert.Empty(log.Before(long.MaxValue, null, ["mallory"u8.ToArray()]));

        Assert.Single(log.Gaps());
    }

    [Fact]
    public void Verify_WithoutAFileBetweenOthers_FindsTheGap()
    {
        using var log = new AuditLog(_directory, MaxBytes);
        Fill(log, files: 4);
        Assert.Null(log.Verify().Problem);

        File.Delete(Files()[1]);

        Assert.Contains("does not continue", log.Verify().Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Writes_LikeAnEarlierOne_AreShortLinesThatReadAsWholeEntries()
    {
        using var log = new AuditLog(_directory, MaxBytes);
        var (lines, anna, ben) = (new AuditLines(), Entry(1), Entry(2) with { Account = "ben" });
        lines.Add(anna, "anna"u8);
        lines.Add(ben, "ben"u8);
        var seen = new Seen("c", 40, anna.Region, HlcTimestamp.FromUnixMs(anna.At.ToUnixTimeMilliseconds() + 5), default, null) { PreviousRevision = 7 };

        Assert.True(lines.TryAddAlike(3, seen, "anna"u8, "kv/a%2Fb"u8, anna.Result));
        Assert.True(lines.TryAddAlike(4, seen with { Index = 41, PreviousRevision = null }, "ben"u8, "kv/c"u8, anna.Result));
        Assert.False(lines.TryAddAlike(5, seen, "carl"u8, "kv/c"u8, anna.Result));
        Assert.False(lines.TryAddAlike(5, seen, "anna"u8, "kv/c"u8, "another result"));
        Assert.False(lines.TryAddAlike(5, seen with { Region = "elsewhere" }, "anna"u8, "kv/c"u8, anna.Result));
        Assert.False(lines.TryAddAlike(5, seen, "anna"u8, "kv/\",\n"u8, anna.Result));
        log.Append(lines, Position(41));

        var third = anna with { Id = 3, At = anna.At.AddMilliseconds(5), Resource = "kv/a%2Fb", Revision = 40, PreviousRevision = 7 };
        Assert.Equal([ben with { Id = 4, At = third.At, Resource = "kv/c", Revision = 41 }, third, ben, anna], log.Before(long.MaxValue, null, []));
        Assert.Equal([4], log.Before(long.MaxValue, null, ["\"ben\""u8.ToArray(), "\"kv/c"u8.ToArray()]).Select(entry => entry.Id));
        Assert.Equal((4, null), (log.Verify().Entries, log.Verify().Problem));
        SharedFile.WriteAllText(Single(), SharedFile.ReadAllText(Single()).Replace(",41,0]", ",41,0,0]", StringComparison.Ordinal));
        Assert.NotNull(log.Verify().Problem);
        Assert.Equal(3, log.Before(long.MaxValue, null, []).Count());
    }

    [Fact]
    public void Append_BeyondWhatFilesMayTake_DropsTheOldestAndStaysWhole()
    {
        using var log = new AuditLog(_directory, 12 << 20);
        Fill(log, files: 5);

        Assert.InRange(Files().Sum(file => new FileInfo(file).Length), 4 << 20, 12 << 20);
        Assert.Null(log.Verify().Problem);
        Assert.True(log.Before(long.MaxValue, null, []).Last().Id > 1);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    [InlineData(0, 2)]
    public void Verify_WithoutTheOldestOrNewestOrAllFiles_SaysSoAlsoAfterARestart(int from, int to)
    {
        using (var log = new AuditLog(_directory, MaxBytes))
        {
            Fill(log, files: 2);
            log.Anchor();
            Array.ForEach(Files()[from..to], File.Delete);
            Assert.NotNull(log.Verify().Problem);
        }

        using var again = new AuditLog(_directory, MaxBytes);
        again.Append(Lines([Entry(again.Last.Entry + 1)]), Position(1));
        again.Anchor();
        Assert.NotNull(again.Verify().Problem);
    }

    private static void Fill(AuditLog log, int files)
    {
        var id = log.Last.Entry;
        for (var i = 0; i < files * 5; i++)
        {
            // A fifth of a file each.
            log.Append(Lines([.. Enumerable.Range(0, 1000).Select(_ => Entry(++id) with { Reason = new string('x', 700) })]), Position(id));
        }
    }

    private static AuditLines Lines(AuditEntry[] entries)
    {
        var lines = new AuditLines();
        Array.ForEach(entries, entry => lines.Add(entry));
        return lines;
    }

    private static AuditEntry Entry(long id) =>
        new(id, DateTimeOffset.UnixEpoch.AddSeconds(id), "anna", "token", AccessLevels.Write, "putKey", "kv/a", null, "kv_written", id, null, null, "127.0.0.1", null);

    private static Dictionary<string, long> Position(long index) => new() { ["c"] = index };

    private string Single() => Assert.Single(Files());

    private string[] Files() => [.. Directory.GetFiles(_directory).Order()];
}
