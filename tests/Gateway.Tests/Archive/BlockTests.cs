using System.IO.Compression;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>Blocks return what a row for each point would, in far less space.</summary>
[Collection(nameof(Databases))]
public sealed class BlockTests(Databases databases)
{
    [Fact]
    public void Columns_KeepEveryBit()
    {
        var random = new Random(1);
        double[] edges = [0, -0.0, 0.1, 9.9e16, -9.9e16, 1e17, 1e10, double.MaxValue, double.Epsilon, double.NaN];
        double[] values =
            [.. edges, .. Enumerable.Range(0, 30).Select(_ => BitConverter.Int64BitsToDouble(random.NextInt64()))];
        var column = random.GetItems(values, 20_000);

        var decoded = Columns.Decode(Columns.Encode([column], Previous), 1, Previous)[0];

        Assert.Equal(column.Select(BitConverter.DoubleToInt64Bits), decoded.Select(BitConverter.DoubleToInt64Bits));

        static double Previous(double[][] columns, int column, int row) => row == 0 ? 0 : columns[column][row - 1];
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Samples_OfTwoGatewaysWithGaps_GiveTheSamePoints_WheneverTheyAreRolledUp(string kind)
    {
        using var archive = new TestArchive(await databases.CreateAsync(kind));
        var random = new Random(2);
        List<BatchSeries> all = [];
        for (var batch = 0; batch < 40; batch++)
        {
            // Midnight ends a window of every tier.
            var start = archive.Second + random.Next(-400, 400);
            var times = Enumerable.Range(0, 30).Select(i => start + i).ToList();
            all.Add(new("eu", "depth{queue=\"队\"}", times, times.ConvertAll(_ => random.Next(3) / 4.0))
            {
                ReadTimes = times.ConvertAll(at => at / 7 * 7),
            });
            await archive.AppendAsync([all[^1], all[^1] with { Region = "us" }], gateway: $"g{batch % 2}");
            if (batch % 6 == 0)
            {
                await archive.RollUpAsync(limit: 5);
            }
        }

        foreach (var (step, _) in PointRow.Tiers)
        {
            var expected = PointRow.Of(step, RecordRow.HashOf($"eu {all[0].Text}"), all).OrderBy(point => point.At);
            Assert.Equal(expected, (await archive.PointsAsync(step)).OrderBy(point => point.At));
        }
    }

    [PostgresFact]
    public async Task ConcurrentRollups_CountEachSampleOnce()
    {
        using var archive = new TestArchive(await databases.CreateAsync());

        await Task.WhenAll(WriteAsync("a"), WriteAsync("b"));

        Assert.Equal(40, Assert.Single(await archive.PointsAsync(60)).Count);

        async Task WriteAsync(string gateway)
        {
            for (var i = 0; i < 20; i++)
            {
                await archive.AppendAsync([new("eu", "depth", [archive.Second], [1])], gateway: gateway);
                await archive.RollUpAsync();
            }
        }
    }

    [Fact]
    public async Task ConstantValues_TakeLessThanABitForEachPoint()
    {
        using var archive = new TestArchive();
        var times = Enumerable.Range(0, 1800).Select(i => archive.Second + i).ToList();
        var polls = times.ConvertAll(at => at / 7 * 7);
        await archive.AppendAsync([.. Enumerable.Range(0, 100).Select(
            i => new BatchSeries("eu", $"depth{{q=\"{i}\"}}", times, times.ConvertAll(_ => 1.0 * i))
                { ReadTimes = polls })]);
        await archive.RollUpAsync();

        Assert.InRange(await archive.SqlAsync("SELECT sum(length(data)) FROM blocks"), 1, 100 * 1800 / 8);
    }

    [Fact]
    public async Task FullBlock_IsContinuedInAnother()
    {
        using var archive = new TestArchive();
        List<BatchSeries> series = [.. Enumerable.Range(0, 5000).Select(
            i => new BatchSeries("eu", $"depth{{q=\"{Guid.NewGuid()}\"}}", [archive.Second], [i]))];
        for (var i = 0; i < 2; i++)
        {
            await archive.AppendAsync(series);
            await archive.RollUpAsync();
        }

        Assert.Equal(2, await archive.SqlAsync("SELECT count(*) FROM blocks WHERE step = 60"));
        Assert.Equal(5000, (await archive.PointsAsync(60)).Count(point => point.Count == 2));
    }

    [Fact]
    public async Task Buffer_OfAnEarlierRelease_IsWrittenWithNewBatches()
    {
        using var archive = new TestArchive();
        var path = Path.Combine(archive.Options.Directory, "0000000000000001.json.gz");
        await using (var file = new GZipStream(File.Create(path), CompressionLevel.Fastest))
        {
            file.Write(
                """{"Number":1,"Series":[{"Region":"eu","Text":"depth","Times":[7],"Values":[3]}],"Records":[]}"""u8);
        }

        var buffer = new ArchiveBuffer(archive.Options.Directory, 1 << 20);
        buffer.Append(archive.Clock.Now, [new("eu", "depth", [8], [4])], []);
        await archive.UseAsync(
            database => database.AppendAsync("a", null, position => buffer.After(position), default));

        Assert.Equal([3, 4], (await archive.PointsAsync(1)).Select(point => point.Last));
    }
}
