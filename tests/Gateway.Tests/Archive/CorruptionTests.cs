using System.IO.Compression;
using System.Net;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Records;
using Quorate.Gateway.Tests.Access;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>An unreadable block, record, file or metric costs only its own contents.</summary>
[Collection(nameof(Databases))]
public sealed class CorruptionTests(Databases databases)
{
    private const string Heartbeat = "quorate_has_quorum";
    private const string Chart = $"{Routes.Series}?query={Heartbeat}";

    private static readonly string[] Quickly = ["--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=100"];

    private readonly CapturedLog _log = new();

    [Theory]
    [InlineData(1)]
    [InlineData(5000)]
    public void SealedBundle_HasEveryChangedByteDetected_AndIsReadAsRelease080Does(int length)
    {
        var value = new Random(1).GetItems<byte>([1, 2, 3], length);
        var bundle = Bundle.Seal([new("name", value)]);

        using var reader =
            new BinaryReader(new BrotliStream(new MemoryStream(bundle[1..]), CompressionMode.Decompress));
        Assert.NotEqual(0, bundle[0]);
        Assert.Equal("name", reader.ReadString());
        Assert.Equal(value, reader.ReadBytes(reader.Read7BitEncodedInt()));
        Assert.Equal(-1, reader.BaseStream.ReadByte());
        for (var at = 0; at < bundle.Length; at++)
        {
            byte[] changed = [.. bundle];
            changed[at] ^= 0x10;
            Assert.Throws<InvalidDataException>(() => Bundle.Unpack(changed).ToList());
        }
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task PendingBatch_WithAnyDamage_IsSkipped_AndLeavesWithTheRollup(string kind)
    {
        using var archive = new TestArchive(await databases.CreateAsync(kind));
        var random = new Random(2);
        var inner = Bundle.Unpack(SeriesCodec.PackBatch([new("eu", "depth", [archive.Second + 9], [7])])).ToList();
        var released = Bundle.Pack(inner);
        List<byte[]> damaged =
            [[], [0], [1], [2], new byte[512], released[..^2], [.. released[..^6], 255, 255, 255, 255, 255, 255]];
        damaged.AddRange(
            Enumerable.Range(0, 12).Select(i => (byte[])[(byte)(i % 3), .. random.GetItems<byte>([9, 77, 200], 512)]));
        await archive.AppendAsync([new("eu", "depth", [archive.Second], [1])]);
        foreach (var (number, data) in damaged.Append(released).Index())
        {
            await archive.SqlAsync($"INSERT INTO blocks VALUES (0, {number}, 1, 0, {Literal(kind, data)})");
        }

        HashSet<CorruptRow> found = [];
        archive.Store.FoundCorrupt += row => found.Add(row);

        Assert.Equal([1, 7], (await archive.PointsAsync(1)).Select(point => point.Last).Order());
        await archive.RollUpAsync();
        Assert.Equal([1, 7], (await archive.PointsAsync(1)).Select(point => point.Last).Order());
        Assert.Equal(0, await archive.SqlAsync("SELECT count(*) FROM blocks WHERE step = 0"));
        Assert.Equal(damaged.Count, found.Count);
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Block_ThatIsCorrupt_IsAGapInItsOwnChart_AndRecordingContinues(string kind)
    {
        using var archive = new TestArchive(await databases.CreateAsync(kind));
        var start = archive.Clock.Now;
        archive.Clock.Now = start.AddMinutes(16);
        await RecordAsync(0, 400);
        await DamageAsync("depth", $"step = 3600 OR step = 1 AND at = {start.ToUnixTimeSeconds() + 300}");
        await DamageAsync(Heartbeat, $"step = 3600 OR step = 1 AND at = {start.ToUnixTimeSeconds()}");
        await RecordAsync(400, 500);

        var chart = await archive.ChartAsync(start, start.AddMinutes(15));

        Assert.Equal([new(start.AddSeconds(300), start.AddSeconds(400))], chart.Gaps);
        Assert.Equal(267, Assert.Single(chart.Lines).Points.Count);

        async Task RecordAsync(int first, int count)
        {
            List<long> times = [.. Enumerable.Range(first, count).Select(second => start.ToUnixTimeSeconds() + second)];
            var values = times.ConvertAll(_ => 1.0);
            await archive.AppendAsync([new("eu", "depth", times, values), new("eu", Heartbeat, times, values)]);
            await archive.RollUpAsync();
        }

        Task DamageAsync(string metric, string rows) => archive.SqlAsync(
            $"UPDATE blocks SET data = {Literal(kind, [1, 2, 3])} WHERE metric = {BlockRow.MetricOf("eu", metric)} AND ({rows})");
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Records_ThatAreCorrupt_EndNoList(string kind)
    {
        using var archive = new TestArchive(await databases.CreateAsync(kind));
        string[] bodies = ["x", "", "null", "{}", "[]", """{"at":"20x5"}"""];
        var change = new EventView(0, archive.Clock.Now, "system.key.changed", "info", "k", "written");
        var rows = Enumerable.Range(0, 900)
            .Select(i => RecordRow.Of(RecordKinds.Change, "eu", change.At, RecordRow.KeyOf(i), change))
            .Select((row, i) => i is >= 200 and < 500 ? row with { Body = bodies[i % bodies.Length] } : row);
        await archive.AppendAsync([], [.. rows]);

        var read = archive.Store.ScanAsync(new(RecordKinds.Change, "eu", null, null), null, default);

        Assert.Equal(600, await read.Select(row => row.Read<EventView>()).CountAsync());
    }

    [Fact]
    public async Task Gateway_WithACorruptBatchAndCaches_LogsTheBatchOnce_AnnotatesIt_AndReplacesTheCaches()
    {
        await using var cluster = await ClusterFixture.StartAsync(_log.AddTo, Quickly);
        var options = cluster.Service<ArchiveOptions>();
        var data = Path.GetDirectoryName(options.Directory)!;
        string[] caches = [Path.Combine(data, "trends.json"), Path.Combine(data, "last-settings.json")];
        await ChartedAsync(cluster);

        await cluster.RestartAfterAsync(async () =>
        {
            var at = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            await TestArchive.SqlAsync(options, $"INSERT INTO blocks VALUES (0, {at}, 4711, 0, x'01020304')");
            Array.ForEach(caches, file => File.WriteAllText(file, "x"));
        });

        await ChartedAsync(cluster);
        await ChartedAsync(cluster);
        await Eventually.HoldsAsync(
            async () => (await cluster.Api.GetAsync(Routes.Annotations)).Text.Contains("archive.row_corrupt"));
        Assert.Single(_log.Lines, line => line.Contains("metric = 4711"));
        await Eventually.HoldsAsync(() => Array.TrueForAll(caches, file => File.ReadAllText(file) != "x"));
        Assert.Empty(Directory.GetFiles(data, "*.unreadable"));
    }

    /// <summary>Follows "The archive is ruined" in the runbook. Only Linux can move a file that is open.</summary>
    [LinuxFact(Needs.Shell)]
    public async Task RuinedFile_ThatIsMovedAside_IsReplaced_WithoutARestart()
    {
        await using var cluster = await ClusterFixture.StartAsync(Quickly);
        var directory = cluster.Service<ArchiveOptions>().Directory;
        await ChartedAsync(cluster);
        await cluster.RestartAfterAsync(
            () => File.WriteAllTextAsync(SqliteArchive.FileIn(directory), new string('x', 8192)));
        (await cluster.Api.GetAsync(Chart)).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.ArchiveUnavailable);
        await Eventually.HoldsAsync(
            async () => (await cluster.Api.GetAsync(Routes.Archive)).Text.Contains("not a database"));

        var ruined = Directory.CreateDirectory(Path.Combine(directory, "ruined")).FullName;
        foreach (var file in Directory.GetFiles(directory, "archive.db*"))
        {
            File.Move(file, Path.Combine(ruined, Path.GetFileName(file)));
        }

        await ChartedAsync(cluster);
        await Eventually.HoldsAsync(() => cluster.Service<ArchiveWriter>().Status.Failure is null);
    }

    [PostgresFact]
    public async Task RuinedPostgres_WhoseSchemaIsMovedAside_IsReplaced_WithoutARestart()
    {
        using var archive = new TestArchive(await databases.CreateAsync());
        await archive.AppendAsync([new("eu", "depth", [archive.Second], [1])]);
        await archive.SqlAsync("DROP TABLE blocks");
        await Assert.ThrowsAsync<ArchiveException>(() => archive.PointsAsync(1));

        await archive.SqlAsync("ALTER SCHEMA public RENAME TO ruined; CREATE SCHEMA public");

        await archive.AppendAsync([new("eu", "depth", [archive.Second], [2])]);
        Assert.Equal(2, Assert.Single(await archive.PointsAsync(1)).Last);
    }

    /// <summary>A session keeps the setting that it began with, as a connection keeps its demoted server.</summary>
    [PostgresFact]
    public async Task Postgres_ThatHasBecomeReadOnly_IsLeft()
    {
        var name = $"d{Guid.NewGuid():N}";
        using var archive = new TestArchive(await databases.CreateAsync(name: name));
        await databases.Postgres.QueryAsync($"ALTER DATABASE {name} SET default_transaction_read_only = on");
        var failure = await Assert.ThrowsAsync<ArchiveException>(() => archive.AppendAsync([]));
        Assert.Contains("read-only", failure.Message);

        await databases.Postgres.QueryAsync($"ALTER DATABASE {name} RESET default_transaction_read_only");

        await archive.AppendAsync([]);
    }

    [Fact]
    public async Task Metric_ThatThrows_IsLogged_AndTheOthersAreExported()
    {
        await using var cluster = await ClusterFixture.StartAsync(
            services => _log.AddTo(services.AddInstruments<BrokenMeter>()), Quickly);
        await ChartedAsync(cluster);
        Assert.Single(_log.Lines, line => line.Contains("quorate_broken"));

        Assert.Contains(Heartbeat, (await cluster.Api.GetAsync("/metrics")).Ok().Text);
        await cluster.Api.GetAsync("/metrics");

        Assert.Equal(2, _log.Lines.Count(line => line.Contains("quorate_broken")));
    }

    private static string Literal(string kind, byte[] data) =>
        kind == "sqlite" ? $"x'{Convert.ToHexString(data)}'" : $"'\\x{Convert.ToHexString(data)}'";

    private static Task ChartedAsync(ClusterFixture cluster) =>
        Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync(Chart)).Text.Contains("\"max\":1"));

    private sealed class BrokenMeter : IInstruments
    {
        public void Register(GatedMeter meter) =>
            meter.CreateObservableGauge("quorate_broken", int () => throw new InvalidOperationException("A bug."));
    }
}
