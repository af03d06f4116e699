using System.IO.Compression;
using System.Net;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Gateway.Operations.Archive.Sqlite;
using Quorate.Gateway.Tests.Access;
using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>An unreadable block, record, file or metric costs only its own contents.</summary>
[Collection(nameof(Databases))]
public sealed class CorruptionTests(Databases databases)
{
    private const int PageBytes = 4096;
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
        Assert.Equal([new(change.At, change.At)], (await ChangesAsync(archive)).Gaps!.Distinct());
    }

    [Fact]
    public async Task SqlitePage_OfRecords_CostsOnlyItsRows_AndIsAGapInTheList()
    {
        using var archive = new TestArchive();
        var start = archive.Clock.Now;
        await archive.AppendAsync([], [.. Enumerable.Range(0, 900).Select(Change)]);
        Assert.Null((await ChangesAsync(archive)).Gaps);
        var lost = await RuinPageAsync(archive, "change 450");

        var page = await ChangesAsync(archive);

        var gap = Assert.Single(page.Gaps!);
        Assert.Equal(900 - lost, page.Items.Count);
        Assert.Equal(lost - 1, (gap.To - gap.From).TotalSeconds);
        Assert.InRange(start.AddSeconds(450), gap.From, gap.To);
        await archive.AppendAsync([], [Change(900)]);
        Assert.Equal("change 900", (await ChangesAsync(archive)).Items[0].Message);

        RecordRow Change(int i)
        {
            var change = new EventView(0, start.AddSeconds(i), "system.key.changed", "info", "k", $"change {i}");
            return RecordRow.Of(RecordKinds.Change, "eu", change.At, RecordRow.KeyOf(i), change);
        }
    }

    [Fact]
    public async Task SqlitePage_OfBlocks_IsAGapInTheChart()
    {
        using var archive = new TestArchive();
        var start = archive.Clock.Now;
        archive.Clock.Now = start.AddMinutes(16);
        List<long> times = [.. Enumerable.Range(0, 900).Select(second => start.ToUnixTimeSeconds() + second)];
        var values = times.ConvertAll(_ => 1.0);
        await archive.AppendAsync([new("eu", "depth", times, values), new("eu", Heartbeat, times, values)]);
        await archive.RollUpAsync();

        // Between two fillers, the block has a page of its own.
        await archive.SqlAsync($"""
            INSERT INTO blocks VALUES (1, 1, 1, 0, zeroblob(4020));
            UPDATE blocks SET rowid = 1000, data = CAST(data || 'marker' AS BLOB) WHERE step = 1
                AND at = {times[300]} AND metric = {BlockRow.MetricOf("eu", "depth")};
            INSERT INTO blocks VALUES (1, 2, 1, 0, zeroblob(4020));
            """);
        await RuinPageAsync(archive, "marker");

        var chart = await archive.ChartAsync(start, start.AddMinutes(15));

        Assert.Equal([new(start.AddSeconds(300), start.AddSeconds(600))], chart.Gaps);
        Assert.NotEmpty(Assert.Single(chart.Lines).Points);
    }

    [Fact]
    public async Task SqlitePage_OfAnIndex_FailsWithTheRemedy()
    {
        using var archive = new TestArchive();
        await archive.AppendAsync([]);
        var root = await archive.SqlAsync("SELECT rootpage FROM sqlite_master WHERE name = 'sqlite_autoindex_records_1'");
        await EditFileAsync(archive, file => file.AsSpan((int)(root - 1) * PageBytes, PageBytes).Clear());

        var failure = await Assert.ThrowsAsync<RefusedRequestException>(() => ChangesAsync(archive));

        Assert.Contains("file is corrupt", failure.Message);
        Assert.Contains("archive_behind", failure.Message);
    }

    [Fact]
    public async Task Gateway_WithCorruptLines_ReportsTheirGaps_InTheTimelineAndTheAuditLog()
    {
        await using var cluster = await ClusterFixture.StartAsync([.. Quickly, "--Auth:Mode=Tokens"]);
        var data = Path.GetDirectoryName(cluster.Service<ArchiveOptions>().Directory)!;
        foreach (var role in (string[])["lost", "kept"])
        {
            (await cluster.Api.PutAsync(Routes.Role(role), """{"grants":[]}""")).Ok();
            await HistoryTests.AwaitAsync(cluster, Routes.Audit, $"roles/{role}");
        }

        Assert.DoesNotContain("\"gaps\"", (await cluster.Api.GetAsync(Routes.Audit)).Text);
        Assert.DoesNotContain("\"gaps\"", (await cluster.Api.GetAsync(Routes.Timeline)).Text);

        await cluster.RestartAfterAsync(async () =>
        {
            await File.AppendAllTextAsync(Path.Combine(data, "timeline.jsonl"), "\n{}");
            var acts = Directory.GetFiles(Path.Combine(data, "audit", "acts")).Single();
            await File.WriteAllTextAsync(acts, (await File.ReadAllTextAsync(acts)).Replace("roles/lost", "\0"));
        });

        (await cluster.Api.GetAsync(Routes.AuditExport)).Problem(HttpStatusCode.Gone, ErrorCodes.RecordsMissing);
        foreach (var list in (string[])[Routes.Timeline, Routes.Audit])
        {
            Assert.Equal(1, (await cluster.Api.GetAsync(list)).Ok()["gaps"].GetArrayLength());
            Assert.DoesNotContain("\"gaps\"", (await cluster.Api.GetAsync($"{list}?to=2020-01-01T00:00:00Z")).Ok().Text);
        }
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

    private static Task<Page<EventView>> ChangesAsync(TestArchive archive) => archive.Store.PageAsync<EventView>(
        new(RecordKinds.Change, "eu", null, null), new(1000, null, false), _ => true, default);

    /// <summary>Overwrites the page that contains a string with zeros.</summary>
    /// <returns>The number of rows that it had.</returns>
    private static async Task<int> RuinPageAsync(TestArchive archive, string text)
    {
        var rows = 0;
        await EditFileAsync(archive, file =>
        {
            var at = file.AsSpan().LastIndexOf(System.Text.Encoding.UTF8.GetBytes(text));
            var page = file.AsSpan(at - (at % PageBytes), PageBytes);
            rows = System.Buffers.Binary.BinaryPrimitives.ReadUInt16BigEndian(page[3..]);
            page.Clear();
        });
        return rows;
    }

    private static async Task EditFileAsync(TestArchive archive, Action<byte[]> edit)
    {
        // The last connection to close moves the write-ahead log into the file.
        SqliteArchive.ClosePool(archive.Options.Directory);
        var path = SqliteArchive.FileIn(archive.Options.Directory);
        var file = await File.ReadAllBytesAsync(path);
        edit(file);
        await File.WriteAllBytesAsync(path, file);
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
