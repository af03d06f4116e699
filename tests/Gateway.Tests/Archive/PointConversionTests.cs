using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.Sqlite;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>The points of releases up to 0.7.0 become blocks. The golden data has what those releases wrote.</summary>
[Collection(nameof(Databases))]
public sealed class PointConversionTests(Databases databases)
{
    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Points_MergeWithBlocks_AndExpireWithThem(string kind)
    {
        using var archive = new TestArchive(await databases.CreateAsync(kind));
        var at = archive.Second;
        await archive.AppendAsync([new("eu", "depth", [at + 1], [5])]);
        await archive.RollUpAsync();
        await StoreHourlyPointsAsync(archive, "depth");
        archive.Reopen();

        await PruneAsync(days: 364);
        Assert.Equal([new(3600, RecordRow.HashOf("eu depth"), at, 3, 5, 8, 2, 5, at + 1)], await archive.PointsAsync(3600));
        await AssertEmptyAsync(archive, "series", "points");

        await PruneAsync(days: 400);
        await AssertEmptyAsync(archive, "blocks", "positions WHERE name = 'a'");

        Task PruneAsync(int days) => archive.UseAsync(
            database => database.PruneAsync(archive.Clock.Now.AddDays(days), TestArchive.Ages, 30, default));
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Conversion_ThatIsInterrupted_AndResumedByTwoGateways_CountsEachPointOnce(string kind)
    {
        using var archive = new TestArchive(await databases.CreateAsync(kind));
        await archive.AppendAsync([]);
        string[] depths = [.. Enumerable.Range(0, 20).Select(queue => $"depth{{queue=\"{queue}\"}}")];
        await StoreHourlyPointsAsync(archive, [.. depths, "age"]);
        using var stop = new CancellationTokenSource();
        var metrics = 0;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ConvertAsync(StopAtTheSecondMetric, stop.Token));
        Assert.InRange(await archive.SqlAsync("SELECT count(*) FROM points"), 1, depths.Length);
        await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Run(() => ConvertAsync(() => { }, default))));

        Assert.Equal(depths.Select(_ => 3.0), (await archive.PointsAsync(3600)).Select(point => point.Sum));
        Assert.Equal(3, Assert.Single(await archive.PointsAsync(3600, "age")).Sum);
        await AssertEmptyAsync(archive, "series", "points");

        Task ConvertAsync(Action onFound, CancellationToken cancel) =>
            PointConversion.RunAsync(archive.Options, new HashSet<CorruptRow>(), onFound, cancel);

        void StopAtTheSecondMetric()
        {
            metrics++;
            if (metrics == 2)
            {
                stop.Cancel();
            }
        }
    }

    [Fact]
    public async Task File_ThatPointsHaveFilled_KeepsThemAll_AndTakesNewData()
    {
        const long MaxBytes = 1 << 20;
        using var archive = new TestArchive(maxBytes: MaxBytes);
        await archive.AppendAsync([]);
        await archive.SqlAsync($"""
            INSERT INTO series VALUES (1, 'eu', 'old', 'old');
            WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 24000)
            INSERT INTO points SELECT 60, 1, {archive.Second} - 60 * i, 0.5, 0.5, 0.5, 1, 0.5, 0 FROM n;
            INSERT INTO points VALUES (3600, 1, {archive.Second} - 3600, 0.5, 0.5, 0.5, 1, 0.5, 0);
            """);
        Assert.True(await archive.SqlAsync("PRAGMA page_count") * 4096 >= MaxBytes);
        archive.Reopen();

        await archive.AppendAsync([new("eu", "depth", [archive.Second], [1])]);
        await archive.RollUpAsync();

        Assert.Single(await archive.PointsAsync(1));
        Assert.Equal(24_000, (await archive.PointsAsync(60, "old")).Count);
    }

    [Fact]
    public async Task CorruptPageOfPoints_IsReported_AndBlocksNothingElse()
    {
        using var archive = new TestArchive();
        await archive.AppendAsync([new("eu", "depth", [archive.Second], [1])]);
        await StoreHourlyPointsAsync(archive, "old");
        var page = await archive.SqlAsync("SELECT rootpage FROM sqlite_master WHERE name = 'points'");
        archive.Reopen();
        await using (var file = File.OpenWrite(SqliteArchive.FileIn(archive.Options.Directory)))
        {
            file.Position = (page - 1) * 4096;
            file.Write(new byte[4096]);
        }

        List<CorruptRow> found = [];
        archive.Store.FoundCorrupt += found.Add;

        Assert.Single(await archive.PointsAsync(1));
        Assert.Equal([CorruptRow.Page], found);
    }

    private static async Task StoreHourlyPointsAsync(TestArchive archive, params string[] series)
    {
        var at = archive.Second;
        if (archive.Options.Connection is not null)
        {
            var end = at + PointRow.Day;
            await archive.SqlAsync($"CREATE TABLE points_3600_{end} PARTITION OF points_3600 FOR VALUES FROM ({at}) TO ({end})");
        }

        foreach (var text in series)
        {
            var id = RecordRow.HashOf($"eu {text}");
            await archive.SqlAsync($"""
                INSERT INTO series VALUES ({id}, 'eu', '{text.Split('{')[0]}', '{text}');
                INSERT INTO points VALUES (3600, {id}, {at}, 3, 3, 3, 1, 3, {at});
                """);
        }
    }

    private static async Task AssertEmptyAsync(TestArchive archive, params string[] tables)
    {
        foreach (var rows in tables)
        {
            Assert.Equal(0, await archive.SqlAsync($"SELECT count(*) FROM {rows}"));
        }
    }
}
