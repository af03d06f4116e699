using System.Text;
using Microsoft.Data.Sqlite;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>A SQLite archive keeps recording at <c>Archive:MaxBytes</c>.</summary>
public sealed class SizeLimitTests : IDisposable
{
    private const long MaxBytes = 1 << 20;

    private readonly TestArchive _archive = new(maxBytes: MaxBytes);

    public void Dispose() => _archive.Dispose();

    [Fact]
    public async Task FinePoints_GoBeforeTodaysSnapshots_AndChartsUseTheNextTier()
    {
        var random = new Random(3);
        var start = _archive.Clock.Now;
        for (var round = 0; round < 48; round++)
        {
            var times = Enumerable.Range(0, 300).Select(i => _archive.Second + i).ToList();
            var series = Enumerable.Range(0, 10).Select(
                i => new BatchSeries("eu", $"depth{{q=\"{i}\"}}", times, times.ConvertAll(_ => random.NextDouble())));
            _archive.Clock.Now += TimeSpan.FromMinutes(5);
            await _archive.AppendAsync([.. series], [Record(RecordKinds.Overview), Record(RecordKinds.Event)]);
            await _archive.RollUpAsync();
        }

        var reach = await _archive.ReadAsync(database => database.ReachAsync(default));
        Assert.Equal(["points-10s", "points-1s"], reach.Select(each => each.Data));
        Assert.Equal(reach[0].Since.ToUnixTimeSeconds(), (await _archive.PointsAsync(10)).Min(point => point.At));
        Assert.Equal(2 * 48, await _archive.SqlAsync("SELECT count(*) FROM records"));
        Assert.Equal(10, (await _archive.ChartAsync(start, start.AddMinutes(10))).Lines[0].Points.Count);
        Assert.InRange(await _archive.SqlAsync("PRAGMA page_count") * 4096, MaxBytes / 2, MaxBytes);
    }

    [Fact]
    public async Task Snapshots_AreCompressedBeforeAnythingIsEvicted()
    {
        var row = Record(RecordKinds.Overview);
        List<RecordRow> rows =
            [.. Enumerable.Range(0, 1500).Select(i => row with { At = i, Body = $"队{i}{row.Body}" })];

        await _archive.AppendAsync([], rows);

        Assert.Equal(rows, await _archive.ReadAsync(
            database => database.StoredRecordsAsync(new(row.Kind, "eu", 0, 1500), default)));
    }

    [Theory]
    [InlineData(RecordKinds.Event)]
    [InlineData(RecordKinds.Change)]
    public async Task Batch_LargerThanTheFile_KeepsItsNewestRecords(string kind)
    {
        var row = Record(kind);

        await _archive.AppendAsync([], [.. Enumerable.Range(-999, 1000).Select(i => row with { At = row.At + i })]);

        Assert.Equal(row.At, await _archive.SqlAsync("SELECT max(at) FROM records"));
    }

    [Theory]
    [InlineData(RecordKinds.Change, 'x')]
    [InlineData(RecordKinds.Change, '队')]
    [InlineData(RecordKinds.Audit, 'x')]
    public async Task Record_LargerThanTheFreeSpace_EvictsOlderOnes(string kind, char letter)
    {
        var row = Record(RecordKinds.Change);
        await _archive.AppendAsync([], [.. Enumerable.Range(-1000, 1000).Select(i => row with { At = row.At + i })]);
        var large = Record(kind) with { Body = new(letter, 300_000 / Encoding.UTF8.GetByteCount([letter])) };

        await _archive.AppendAsync([], [large]);

        Assert.Equal([large], await _archive.ReadAsync(
            database => database.StoredRecordsAsync(new(kind, "eu", large.At, large.At), default)));
    }

    [Theory]
    [InlineData(0, 2_000_000)]
    [InlineData(500, 400_000)]
    public async Task Record_ThatCannotFit_LeavesAGap_AndEvictsNothing(int audited, int bytes)
    {
        var audit = Record(RecordKinds.Audit);
        await _archive.AppendAsync(
            [], [Record(RecordKinds.Change), .. Enumerable.Range(0, audited).Select(i => audit with { At = i })]);
        var large = Record(RecordKinds.Rows) with { Body = new('x', bytes) };

        await _archive.AppendAsync([], [large, Record(RecordKinds.Alert)]);

        var marks = await _archive.ReadAsync(
            database => database.RecordsAsync(new(RecordKinds.Mark, "eu", large.At, large.At), default));
        Assert.Equal("archive.record_too_large", Assert.Single(marks).Read<EventView>().Code);
        Assert.Equal(audited + 2, await _archive.SqlAsync("SELECT count(*) FROM records WHERE key = 'key'"));
    }

    [Fact]
    public async Task Connection_FlushesTheDrivesCache()
    {
        await _archive.AppendAsync([]);

        // The same connection string returns the archive's connection from the pool.
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = Path.Combine(_archive.Options.Directory, "archive.db"),
        };
        await using var connection = new SqliteConnection(settings.ToString());
        await connection.OpenAsync();
        await using var command = new SqliteCommand("PRAGMA fullfsync", connection);

        Assert.Equal(1L, await command.ExecuteScalarAsync());
    }

    [Fact]
    public async Task DisposedStore_HasClosedItsFile()
    {
        await _archive.AppendAsync([]);

        _archive.Store.Dispose();

        // The last connection deletes the write-ahead log.
        Assert.Single(Directory.GetFiles(_archive.Options.Directory));
    }

    private RecordRow Record(string kind) => RecordRow.Of(kind, "eu", _archive.Clock.Now, "key", new string('x', 1200));
}
