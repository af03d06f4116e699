using System.Security.Cryptography;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.History;
using Quorate.Server.Platform.Api.Binding;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>What both databases must do alike.</summary>
[Collection(nameof(Databases))]
public sealed class ArchiveDatabaseTests(Databases databases) : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2025, 3, 4, 12, 0, 0, TimeSpan.Zero);
    private static readonly SettableClock Clock = new() { Now = Noon };
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-archive-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Samples_InSeveralBatches_AreSummedUpOnceInEveryTier_AndGoWhenTheirTimeIsOver(string kind)
    {
        using var store = Open(await databases.CreateAsync(kind));
        ArchiveBatch[] batches = [Batch(1, (0, 4), (1, 10)), Batch(2, (2, 1), (30, 5))];
        await AppendAsync(store, "a", token: 1, batches[0]);
        await AppendAsync(store, "a", token: 1, batches);
        await AppendAsync(store, "a", token: 1, batches);

        Assert.Equal([4, 10, 1, 5], (await ReadAsync(Noon.AddMinutes(1))).Select(point => point.Mean));
        Assert.Equal([new(Noon, 1, 10, 5, 1), new(Noon.AddSeconds(30), 5, 5, 5, 5)], await ReadAsync(Noon.AddHours(2)));
        Assert.Equal([new(Noon, 1, 10, 5, 5)], await ReadAsync(Noon.AddDays(40)));
        Assert.Equal(4 * 4, (await store.ReadAsync(AllPointsAsync, default)).Sum(point => point.Count));
        Assert.Equal([10, 60, 3600], await PruneAsync(Noon.AddHours(3)));
        Assert.Equal([3600], await PruneAsync(Noon.AddDays(32)));

        async Task<IReadOnlyList<SeriesPoint>> ReadAsync(DateTimeOffset now) => (await store.ReadAsync(
            (database, cancel) => new SeriesQuery(SeriesSelector.Parse("depth")!, Noon, Noon.AddMinutes(1), Width: 60).ReadAsync(database, "eu", Rights.All, now, cancel), default)).Lines.Single().Points;

        Task<List<int>> PruneAsync(DateTimeOffset now) => store.ReadAsync(
            async (database, cancel) =>
            {
                await database.RollUpAsync(10, cancel);
                await database.PruneAsync(now, TestArchive.Ages, days: 30, cancel);
                return (await AllPointsAsync(database, cancel)).Select(point => point.Step).Distinct().ToList();
            },
            default);
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Records_OfTwoGateways_AreKeptOnce_AndAFormerWriterIsRefused(string kind)
    {
        using var store = Open(await databases.CreateAsync(kind));
        var batch = Batch(1) with { Records = [.. Enumerable.Range(0, 600).Select(i => RecordRow.Of("numbers", "eu", Noon.AddDays(i / 400), RecordRow.KeyOf(i), i))] };
        await AppendAsync(store, "a", token: 7, batch);
        await AppendAsync(store, "b", token: 8, batch);

        await Assert.ThrowsAsync<ArchiveException>(() => AppendAsync(store, "a", token: 7, Batch(2) with { Records = [RecordRow.Of("numbers", "eu", Noon, "late", -1)] }));

        var first = await store.PageAsync<int>(new("numbers", "eu", null, null), new PageQuery(450, null, false), _ => true, default);
        var rest = await store.PageAsync<int>(new("numbers", "eu", null, null), new PageQuery(450, first.NextCursor, false), _ => true, default);
        Assert.Equal(Enumerable.Range(0, 600).Reverse(), first.Items.Concat(rest.Items));
        Assert.Null(rest.NextCursor);
        var firstDay = new RecordRange("numbers", "eu", Noon, Noon.AddDays(1), OldestFirst: true);
        Assert.Equal(Enumerable.Range(0, 400), (await store.ScanAsync(firstDay, null, default).ToListAsync()).Select(row => row.Read<int>()));
        Assert.Equal(400, await store.ScanAsync(firstDay with { OldestFirst = false }, null, default).CountAsync());
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Queries_SelectByEveryCondition(string kind)
    {
        const string Odd = "队'\"{0}";
        using var store = Open(await databases.CreateAsync(kind));
        var (at, second) = (Noon.ToUnixTimeMilliseconds(), Noon.ToUnixTimeSeconds());
        List<RecordRow> records =
        [
            new("k", "eu", at, "a", "1"), new("k", "eu", at, "B", "1"), new("k", "eu", at, Odd, "1"), new("k", "eu", at + 1, "A", "1"),
            new("k", "eu", at - 1, "early", "1"), new("k", "eu", at + 2, "late", "1"), new("k", "us", at, "us", "1"), new("other", "eu", at, "other", "1"),
        ];
        await AppendAsync(store, "a", token: 1, Batch(1, (0, 4), (3600, 9)) with { Records = records });
        var query = new RecordQuery("k", "eu", at, at + 1);

        Assert.Equal(["B", "a", Odd, "A"], await KeysAsync(query));
        Assert.Equal(["A", Odd], await KeysAsync(query with { NewestFirst = true, Limit = 2 }));
        Assert.Equal([Odd, "A"], await KeysAsync(query with { After = (at, "a") }));
        Assert.Equal(["B"], await KeysAsync(query with { After = (at, "a"), NewestFirst = true }));
        Assert.Equal(["a", Odd], await KeysAsync(query with { Keys = [Odd, "a", "late"] }));
        Assert.Equal([4], await PeaksAsync("eu", 1, 3599));
        Assert.Equal([9], await PeaksAsync("eu", 0, 3600));
        Assert.Empty(await PeaksAsync("eu", 7200, 9000));
        Assert.Empty(await PeaksAsync("us", 0, 3600));
        Assert.Empty(await store.ReadAsync((database, cancel) => database.PointsAsync(1, "depth", "eu", [], 0, long.MaxValue, cancel), default));

        async Task<List<string>> KeysAsync(RecordQuery each) =>
            (await store.ReadAsync((database, cancel) => database.RecordsAsync(each, cancel), default)).ConvertAll(row => row.Key);

        async Task<List<double>> PeaksAsync(string region, int start, int end) =>
            (await store.ReadAsync((database, cancel) => database.SeriesAsync("depth", region, second + start, second + end, cancel), default))
            .ConvertAll(series => series.Peak);
    }

    [PostgresFact]
    public async Task Gateways_ThatStartAtOnce_MigrateOneAfterTheOther()
    {
        var connection = await databases.CreateAsync();

        await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            using var store = Open(connection);
            Assert.Empty(await store.UseAsync(AllPointsAsync, Limit, default));
        }));
    }

    [Fact]
    public void Buffer_FullAndDamaged_KeepsTheNewestOverARestart_AndShowsItsGaps()
    {
        const long ThreeFiles = 3 * 4096;
        var buffer = new ArchiveBuffer(_directory, ThreeFiles);
        for (var i = 0; i < 5; i++)
        {
            buffer.Append(DateTimeOffset.UnixEpoch, [], []);
        }

        File.WriteAllText(Directory.GetFiles(_directory).Order().ElementAt(1), "torn");

        Assert.Equal([(3L, 2L), (5L, 4L)], new ArchiveBuffer(_directory, ThreeFiles).After(0).Select(batch => (batch.Number, batch.Previous)));
    }

    [Theory]
    [InlineData(RecordKinds.Event)]
    [InlineData(RecordKinds.Rows)]
    [InlineData(RecordKinds.Overview)]
    public async Task Records_BeyondTheBoundOfSqlite_PushOutOlderOnesAndNoAudit(string kind)
    {
        using var store = new ArchiveStore(new(Enabled: true, _directory,
            null, BufferBytes: 0, Interval: default, Days: 30, AuditWrites: false) { MaxBytes = 1 << 20 }, Clock);
        for (var number = 1; number <= 30; number++)
        {
            var rows = Enumerable.Range(0, 100)
                .Select(i => RecordRow.Of(i == 0 ? RecordKinds.Audit : kind, "eu", Noon.AddSeconds(number), RecordRow.KeyOf(i), RandomNumberGenerator.GetBytes(1000)));
            await AppendAsync(store, "a", token: 1, Batch(number) with { Records = [.. rows] });
        }

        Assert.Equal(30, (await StoredAsync(RecordKinds.Audit)).Count);
        Assert.InRange((await StoredAsync(kind)).Count, 99, 1000);

        Task<List<RecordRow>> StoredAsync(string of) =>
            store.ReadAsync(
                (database, cancel) => database.StoredRecordsAsync(new(of, "eu", 0, long.MaxValue), cancel), default);
    }

    [Fact]
    public void Series_WithAnyLabel_IsReadAsItWasWritten()
    {
        const string Name = "a\",b=\"\\n\n\0}队";

        Assert.Equal(Name, SeriesSelector.Parse(new SeriesSelector("depth", [new("queue", Name)]).Text)!.Labels["queue"]);
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Readings_OfTwoGateways_KeepTheNewest_InEitherOrder(string kind)
    {
        using var store = Open(await databases.CreateAsync(kind));
        string[] names = ["quorate_system_depth", "quorate_system_backlog"];

        // The value rises at second 15. One gateway polls every 5 s, and stops. The other has polled only once.
        await AppendAsync(store, "a", token: 1, new ArchiveBatch(1, 0, [Polled(0, 5, 25), Polled(1, 60, 40)], []));
        await AppendAsync(store, "b", token: 2, new ArchiveBatch(1, 0, [Polled(1, 5, 25), Polled(0, 60, 40)], []));

        foreach (var name in names)
        {
            var seconds = await ReadAsync(name, Noon.AddMinutes(1));
            Assert.Equal(Enumerable.Range(0, 40).Select(ValueAt), seconds.Select(point => point.Mean));
            Assert.All(seconds, point => Assert.Equal(point.Min, point.Max));
            Assert.Equal(Noon.AddSeconds(15), seconds[19].ReadAt);
            Assert.Equal(
                [(5, 5, 5), (5, 11, 11), (11, 11, 11), (11, 11, 11)],
                (await ReadAsync(name, Noon.AddHours(2))).Select(point => (point.Min, point.Mean, point.Max)));
        }

        static double ValueAt(int second) => second < 15 ? 5 : 11;

        BatchSeries Polled(int series, int every, int until)
        {
            var start = Noon.ToUnixTimeSeconds();
            var polls = Enumerable.Range(0, until).Select(second => second / every * every).ToList();
            return new("eu", names[series], [.. polls.Select((_, second) => start + second)], polls.ConvertAll(ValueAt))
            {
                ReadTimes = polls.ConvertAll(second => start + second),
            };
        }

        async Task<IReadOnlyList<SeriesPoint>> ReadAsync(string name, DateTimeOffset now)
        {
            var query = new SeriesQuery(SeriesSelector.Parse(name)!, Noon, Noon.AddMinutes(1), Width: 60);
            var view = await store.ReadAsync((from, limit) => query.ReadAsync(from, "eu", Rights.All, now, limit), default);
            return view.Lines.Single().Points;
        }
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Readings_KeepTheirValuesAndTimes_ForAsLongAsTheFinestTier(string kind)
    {
        using var store = Open(await databases.CreateAsync(kind));
        var batch = Batch(1, (5, 0), (3, -0.1), (6, -0.1), (7, 0));
        batch.Series[0] = batch.Series[0] with { ReadTimes = batch.Series[0].Times.ConvertAll(at => at - 200) };
        await AppendAsync(store, "a", token: 1, batch);

        var points = await FinestAsync(Noon.AddMinutes(59));
        Assert.Equal([(3, -0.1), (5, 0), (6, -0.1), (7, 0)], points.Select(each => (each.At % 60, each.Last)).Order());
        Assert.All(points, point => Assert.Equal(200, point.At - point.LastAt));
        Assert.Empty(await FinestAsync(Noon.AddHours(3)));

        Task<List<PointRow>> FinestAsync(DateTimeOffset now) => store.ReadAsync(
            async (database, cancel) =>
            {
                await database.RollUpAsync(10, cancel);
                await database.PruneAsync(now, TestArchive.Ages, days: 30, cancel);
                return (await AllPointsAsync(database, cancel)).FindAll(point => point.Step == 1);
            },
            default);
    }

    private static async Task<List<PointRow>> AllPointsAsync(ArchiveDatabase database, CancellationToken cancel)
    {
        var points = new List<PointRow>();
        foreach (var (step, _) in PointRow.Tiers)
        {
            var series = SeriesPeak.Of("eu", "depth", 0);
            points.AddRange(await database.PointsAsync(step, "depth", "eu", [series], 0, long.MaxValue, cancel));
        }

        return points;
    }

    private static ArchiveBatch Batch(long number, params (int Second, double Value)[] samples) =>
        new(number, number - 1, [new("eu", "depth", [.. samples.Select(sample => Noon.ToUnixTimeSeconds() + sample.Second)], [.. samples.Select(sample => sample.Value)])], []);

    private static Task<long> AppendAsync(ArchiveStore store, string gateway, long token, params ArchiveBatch[] batches) =>
        store.UseAsync((database, cancel) => database.AppendAsync(gateway, new("fence", token), position => [.. batches.Where(batch => batch.Number > position)], cancel), Limit, default);

    private ArchiveStore Open(string connection) => new(new(Enabled: true, _directory, connection.Length == 0 ? null : () => connection, BufferBytes: 0, Interval: default, Days: 30, AuditWrites: false), Clock);
}
