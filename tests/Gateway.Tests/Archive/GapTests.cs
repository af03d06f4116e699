using System.Text.Json;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.History;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Api;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>Time that was not recorded is reported as a gap.</summary>
[Collection(nameof(Databases))]
public sealed class GapTests(Databases databases) : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 4, 12, 0, 0, TimeSpan.Zero);

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-gaps-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task Series_HaveTheOutageAsAGap_AndTheHighestOfTooManyLines(string kind)
    {
        var connection = await databases.CreateAsync(kind);
        using var store = new ArchiveStore(new(true, _directory, connection.Length == 0 ? null : () => connection, 0, default, Days: 30, AuditWrites: false));
        List<long> up = [.. Enumerable.Range(0, 840).Where(second => second is < 60 or >= 780).Select(second => Noon.ToUnixTimeSeconds() + second)];
        List<BatchSeries> series = [.. Enumerable.Range(10, 60).Select(i => new BatchSeries("eu", $"depth{{queue=\"{i}\"}}", [up[0]], [i]))];
        series[0] = series[0] with { Times = [up[0], up[^1] + 60], Values = [10, 1000] };
        series.Add(new("eu", "acked{queue=\"10\"}", [up[^1]], [0]));
        var batch = new ArchiveBatch(1, 0, [new("eu", "quorate_has_quorum", up, up.ConvertAll(_ => 1.0)), .. series], []);
        await store.UseAsync((database, cancel) => database.AppendAsync("a", new("fence", 1), _ => [batch], cancel), Eventually.Deadline, default);

        var query = new SeriesQuery(SeriesSelector.Parse("depth")!, Noon, Noon.AddMinutes(14), Width: 300);
        var view = await store.ReadAsync((database, cancel) => query.ReadAsync(database, "eu", Rights.All, Noon.AddMinutes(15), cancel), default);

        Assert.Equal(new TimeGap(Noon.AddMinutes(1), Noon.AddMinutes(13)), Assert.Single(view.Gaps));
        Assert.Equal((60, "20", "69"), (view.Total, view.Lines[0].Labels["queue"], view.Lines[^1].Labels["queue"]));
        Assert.Equal(SeriesAbsences.Idle, await AbsenceAsync(minutes: 14));
        Assert.Equal(SeriesAbsences.NotYetRecorded, await AbsenceAsync(minutes: 1));

        async Task<string?> AbsenceAsync(int minutes)
        {
            var zeros = query with { Selector = SeriesSelector.Parse("acked")!, To = Noon.AddMinutes(minutes) };
            var read = await store.ReadAsync(
                (database, cancel) => zeros.ReadAsync(database, "eu", Rights.All, query.To, cancel), default);
            return read.Absence;
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Term_BeforeARestart_EndsWhenItsLeaderWasLastSeen()
    {
        // With several nodes, an election just before the restart would begin a term that the gateway has not seen yet.
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        var file = Path.Combine(cluster.Service<Quorate.Server.Platform.Hosting.ClusterOptions>().DataDirectory, "leaders-seen.json");
        await Eventually.HoldsAsync(() => File.Exists(file));

        await cluster.RestartAsync();

        var terms = (await cluster.Api.GetAsync(Routes.Leaders)).Json.Deserialize<Page<LeaderTerm>>(ContractJson.Options)!.Items;
        var ended = Assert.Single(terms, term => term.Unrecorded?.Any(gap => gap.To == term.To) == true);
        Assert.True(ended.Unrecorded![^1].From > ended.From);
    }

    /// <summary>The term begins at minute 0, and the next at minute 30. The gateway saw the leader in minutes 0 to 5 and 17 to 20.</summary>
    [Theory]
    [InlineData(true, null, "5-17 20-30")]
    [InlineData(true, 60_000L, "5-17 20-29")]
    [InlineData(false, null, "20-30")]
    [InlineData(false, 60_000L, "")]
    public void Term_IsUnrecorded_WhereNeitherTheLogNorTheGatewayKnows(bool sharesProcess, long? leaderlessMs, string expected)
    {
        var term = new LeaderTerm("n1", 1, Noon, Noon.AddMinutes(30), ElectionCauses.Bootstrap, [], null, 1);
        LeaderObservations.Observation[] seen = [new(Noon, Noon, Noon.AddMinutes(5)), new(Noon, Noon.AddMinutes(17), Noon.AddMinutes(20))];

        var gaps = LeaderObservations.WithGaps(term, term with { From = Noon.AddMinutes(30), LeaderlessMs = leaderlessMs }, seen, sharesProcess).Unrecorded;

        Assert.Equal(expected, string.Join(' ', (gaps ?? []).Select(gap => $"{gap.From.Minute}-{gap.To.Minute}")));
    }

    /// <summary>The value is high for 30 s, then unrecorded for 10 s, then high for another 30 s.</summary>
    [Theory]
    [InlineData(0, 2)]
    [InlineData(30, 2)]
    [InlineData(40, 0)]
    public void Preview_DoesNotCountAGapTowardsTheDelay(int delaySeconds, int firings)
    {
        var points = Enumerable.Range(0, 7).Where(i => i != 3).Select(i => new SeriesPoint(Noon.AddSeconds(10 * i), 5, 5, 5, 5)).ToList();
        var history = new SeriesView(Noon, Noon.AddHours(1), 10, [new("depth", new Dictionary<string, string>(), points)], 1);

        Assert.Equal(firings, RulePreview.Of(Threshold.Parse("depth > 1")!, TimeSpan.FromSeconds(delaySeconds), [], history).Firings);
    }
}
