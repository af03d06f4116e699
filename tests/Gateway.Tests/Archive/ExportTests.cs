using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>
/// An export, or a replay from the archive, is complete or fails. Each test uses another kind of record.
/// </summary>
public sealed class ExportTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>, IDisposable
{
    private const string Region = "local";

    private static readonly DateTimeOffset Start =
        DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.AddMinutes(-30).ToUnixTimeSeconds());

    private readonly HttpClient _http = new() { BaseAddress = cluster.Address };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Series_BeyondThoseOfAChart_AreAllExported()
    {
        var names = Enumerable.Range(0, 230).Select(number => $"depth{{queue=\"{number:000}\"}}").ToList();
        await AppendAsync(names.ConvertAll(name => new BatchSeries(Region, name, [Start.ToUnixTimeSeconds()], [1])), []);

        var lines = await LinesAsync($"{Routes.SeriesExport}?query=depth");

        Assert.Equal(names, lines.Select(line => JsonElement.Parse(line).GetProperty("series").GetString()));
    }

    [Fact]
    public async Task CorruptRecord_FailsTheExport_AlsoAfterItsFirstPartWasSent()
    {
        var rows = Enumerable.Range(0, 600).Select(second => Change(RecordKinds.Change, second)).ToList();
        rows[590] = rows[590] with { Body = "x" };
        await AppendAsync([], rows);

        (await cluster.Api.GetAsync($"{Routes.ArchiveExport}?{Range(580, 600)}"))
            .Problem(HttpStatusCode.Gone, ErrorCodes.RecordsMissing);

        // The archive's annotation of the corrupt record can arrive in the same list at any time.
        Assert.Equal(599, (await LinesAsync($"{Routes.ArchiveExport}?{Range(0, 600)}&partial=true")).Count(IsStored));
        Assert.Equal(590, (await LinesAsync($"{Routes.ArchiveExport}?{Range(0, 590)}")).Count(IsStored));

        using var broken = new StreamReader(await _http.GetStreamAsync($"{Routes.ArchiveExport}?{Range(0, 600)}"));
        var last = "";
        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            while (await broken.ReadLineAsync() is { } line)
            {
                last = line;
            }
        });
        Assert.Equal(ErrorCodes.RecordsMissing, JsonElement.Parse(last).GetProperty("error").GetString());
    }

    [Fact]
    public async Task EvictedPeriod_IsAGapInAList_AndFailsAnExport()
    {
        await AppendAsync([], [Change(RecordKinds.Mark, 10)]);
        var since = Start.AddSeconds(10).ToUnixTimeMilliseconds();
        await TestArchive.SqlAsync(
            cluster.Service<ArchiveOptions>(), $"INSERT INTO positions VALUES ('reach {RecordKinds.Mark}', {since})");
        var export = $"{Routes.ArchiveExport}?list={RecordKinds.Mark}";

        var list = (await cluster.Api.GetAsync($"{Routes.Annotations}?{Range(0, 20)}")).Ok();

        Assert.Equal(Start.AddSeconds(10), list["gaps"][0].GetProperty("to").GetDateTimeOffset());
        (await cluster.Api.GetAsync($"{export}&{Range(0, 20)}")).Problem(HttpStatusCode.Gone, ErrorCodes.RecordsMissing);
        Assert.Single(await LinesAsync($"{export}&{Range(10, 20)}"));
    }

    [Fact]
    public async Task Event_ThatTheArchiveLacks_FailsAReplayAndAnExport()
    {
        await AppendAsync([], [Event(2), Event(3), Event(5)]);
        var replay = $"{Routes.Events}?{Range(0, 20)}";
        var cursor = (await cluster.Api.GetAsync($"{replay}&limit=2")).Ok()["nextCursor"].GetString();

        string[] incomplete =
        [
            replay, $"{replay}&cursor={cursor}", $"{Routes.Events}?after=0&to={At(4)}",
            $"{Routes.ArchiveExport}?list=events&{Range(0, 20)}",
            $"{Routes.Events}?{Range(4, 20)}", $"{Routes.ArchiveExport}?list=events&{Range(4, 20)}",
        ];
        foreach (var path in incomplete)
        {
            (await cluster.Api.GetAsync(path)).Problem(HttpStatusCode.Gone, ErrorCodes.RecordsMissing);
        }

        Assert.Equal(1, (await cluster.Api.GetAsync($"{replay}&after=4")).Ok()["items"].GetArrayLength());
        Assert.Equal(3, (await cluster.Api.GetAsync($"{replay}&partial=true")).Ok()["items"].GetArrayLength());

        static RecordRow Event(int id)
        {
            var item = new BusEventView(id, "order", EventScopes.Cluster, Start.AddSeconds(id), JsonElement.Parse("1"));
            return RecordRow.Of(RecordKinds.Event, Region, item.At, RecordRow.KeyOf(id), item);
        }
    }

    [Fact]
    public async Task EventThatWasJustPublished_IsInTheReplayAndTheExport()
    {
        await using var own = await ClusterFixture.StartAsync("--Archive:IntervalMs=60000");
        using var http = new HttpClient { BaseAddress = own.Address };
        var client = new QuorateClient(http);

        await client.PublishEventAsync("first", JsonElement.Parse("1"));
        Assert.Contains("\"first\"", await http.GetStringAsync($"{Routes.Events}?from={At(0)}"));
        await client.PublishEventAsync("second", JsonElement.Parse("2"));
        Assert.Contains("\"second\"", await http.GetStringAsync($"{Routes.ArchiveExport}?list=events&from={At(0)}"));
    }

    [Fact]
    public async Task RangeWithAnOverflowOfTheBuffer_FailsTheExport()
    {
        await using var own = await ClusterFixture.StartAsync();
        var overflow = CodedMessage.Of("archive.buffer_overflow", ("count", 3));
        own.Service<ArchiveIntake>().Add(ArchiveIntake.Gap(Region, Start.AddSeconds(10), overflow));
        using var http = new HttpClient { BaseAddress = own.Address };
        var range = $"{Routes.ArchiveExport}?{Range(0, 20)}";
        await Eventually.HoldsAsync(async () => (await http.GetStringAsync($"{range}&partial=true")).Length > 0);

        (await own.Api.GetAsync(range)).Problem(HttpStatusCode.Gone, ErrorCodes.RecordsMissing);
        (await own.Api.GetAsync($"{Routes.SeriesExport}?query=depth&{Range(0, 20)}"))
            .Problem(HttpStatusCode.Gone, ErrorCodes.RecordsMissing);
        Assert.Empty(await http.GetStringAsync($"{Routes.ArchiveExport}?{Range(11, 20)}"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Changes_OfADowntimeThatTheLogNoLongerHas_AreAGap_AndFailTheExport()
    {
        await using var first = await ClusterFixture.StartAsync();
        await using var second = await ClusterFixture.JoinAsync(first);
        var export = $"{Routes.ArchiveExport}?from={At(0)}";
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(second, export));

        await second.RestartAfterAsync(async () =>
        {
            (await first.Api.PutAsync(Routes.Key("missed"), """{"value":1}""")).Ok();
            await Audit.AuditListingTests.CompactAsync(first);
        });

        (await second.Api.GetAsync(export)).Problem(HttpStatusCode.Gone, ErrorCodes.RecordsMissing);
        Assert.Equal(1, (await second.Api.GetAsync($"{Routes.Changes}?from={At(0)}")).Ok()["gaps"].GetArrayLength());
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(second, $"{export}&partial=true"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(second, $"{export}&to={At(1)}"));
        var later = $"{Routes.ArchiveExport}?from={DateTime.UtcNow:O}";
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(second, later));

        static async Task<HttpStatusCode> StatusAsync(ClusterFixture gateway, string path)
        {
            using var http = new HttpClient { BaseAddress = gateway.Address };
            using var response = await http.GetAsync(path);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task Downtime_IsAGap_OnlyWhereNoOtherGatewayOfTheArchiveReceivedTheLog()
    {
        const string Shared = "shared";
        await AppendAsync([], [Period("a", 0, 10), Period("a", 30, 31), Period("a", 50, 51), Period("b", 20, 60)]);

        Assert.Equal([new(Start.AddSeconds(10), Start.AddSeconds(20))], await GapsAsync(0, 60));
        Assert.Single((await GapsAsync(12, 14))!);
        Assert.Null(await GapsAsync(0, 10));
        Assert.Null(await GapsAsync(21, 45));

        Task<List<TimeGap>?> GapsAsync(int from, int to) => ObservedPeriod.FindGapsAsync(
            cluster.Service<ArchiveStore>(),
            new(RecordKinds.Change, Shared, Start.AddSeconds(from), Start.AddSeconds(to)),
            DateTimeOffset.UtcNow,
            default);

        static RecordRow Period(string gateway, int from, int to) => RecordRow.Of(
            ObservedPeriod.Kind, Shared, Start.AddSeconds(to), gateway, new ObservedPeriod(Start.AddSeconds(from)));
    }

    private static bool IsStored(string line) => line.Contains("\"system.annotation\"");

    private static string At(int second) => $"{Start.AddSeconds(second).UtcDateTime:O}";

    private static string Range(int from, int to) => $"from={At(from)}&to={At(to)}";

    private static RecordRow Change(string kind, int second)
    {
        var change = new EventView(0, Start.AddSeconds(second), "system.annotation", "info", "k", new('m', 4096));
        return RecordRow.Of(kind, Region, change.At, RecordRow.KeyOf(second), change);
    }

    private async Task<string[]> LinesAsync(string path) =>
        (await _http.GetStringAsync(path)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private Task<long> AppendAsync(List<BatchSeries> series, List<RecordRow> records)
    {
        List<ArchiveBatch> batches = [new(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), 0, series, records)];
        return cluster.Service<ArchiveStore>().UseAsync(
            (database, cancel) => database.AppendAsync($"{Guid.NewGuid():N}", null, _ => batches, cancel),
            Eventually.Deadline,
            default);
    }
}
