using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>A wrong clock deletes nothing, and what awaits its deletion is not returned.</summary>
[Collection(nameof(Databases))]
public sealed class RetentionTests(Databases databases)
{
    private const string Rows = "SELECT (SELECT count(*) FROM blocks) + (SELECT count(*) FROM records)";

    private static readonly TimeSpan Year = TimeSpan.FromDays(400);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    /// <summary>The clock of the archive's PostgreSQL is later than all these times, so it does not help.</summary>
    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task ClockAhead_FromTheFirstStartOrLater_DeletesNothing_AndExpiryResumes(string kind)
    {
        using var archive = await RecordAsync(kind);
        var now = archive.Clock.Now;

        await PruneAsync(archive, now + Year, TimeSpan.Zero);
        await PruneAsync(archive, now + Interval, Interval);
        await PruneAsync(archive, now + Year, Interval);
        await PruneAsync(archive, now + Year + Interval, Interval);
        await PruneAsync(archive, now + Year + Interval, TimeSpan.Zero);
        Assert.Equal(5, await archive.SqlAsync(Rows));

        await PruneAsync(archive, now + (4 * Interval), Interval);
        await PruneAsync(archive, now.AddDays(32), TimeSpan.FromDays(32));
        Assert.Equal(1, await archive.SqlAsync(Rows));
    }

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task ExpiredData_AfterALongStop_IsNotReturned_AndIsDeletedLater(string kind)
    {
        using var archive = await RecordAsync(kind);
        var then = archive.Clock.Now;
        archive.Clock.Now += Year;
        await PruneAsync(archive, archive.Clock.Now, TimeSpan.Zero);

        Assert.Equal(5, await archive.SqlAsync(Rows));
        Assert.Empty((await archive.ChartAsync(then, then.AddHours(1))).Lines);
        Assert.Empty(await archive.Store.ScanAsync(new("numbers", "eu", null, null), null, default).ToListAsync());

        for (var month = 1; month <= 2; month++)
        {
            await PruneAsync(archive, archive.Clock.Now.AddDays(31 * month), TimeSpan.FromDays(31));
        }

        Assert.Equal(1, await archive.SqlAsync(Rows));
    }

    [Fact]
    public async Task SizeLimit_Holds_WhenAWrongClockHasFilledTheFile()
    {
        using var archive = new TestArchive(maxBytes: 1 << 20);
        var now = archive.Clock.Now;
        foreach (var at in (DateTimeOffset[])[now + Year, now])
        {
            for (var i = 0; i < 150; i++)
            {
                archive.Clock.Now = at.AddSeconds(i);
                await archive.AppendAsync(
                    [], [RecordRow.Of(RecordKinds.Change, "eu", archive.Clock.Now, "k", new string('x', 8000))]);
            }
        }

        var recent = $"SELECT count(*) FROM records WHERE at < {now.AddDays(1).ToUnixTimeMilliseconds()}";
        Assert.InRange(await archive.SqlAsync(recent), 80, 150);
    }

    [Fact]
    public async Task Gateway_WhoseClockWasAhead_KeepsItsHistoryAndSilences_AndListsRecentChangesFirst()
    {
        var clock = new SteppedClock();
        await using var cluster = await ClusterFixture.StartAsync(
            services => services.AddSingleton<TimeProvider>(clock),
            "--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=100");
        (await cluster.Api.PostAsync(Routes.Silences, """{"rule":"backup_old","forMs":3600000}""")).Ok();
        await AnnotateAsync("before");

        clock.Ahead = Year;
        await AnnotateAsync("during");
        var silences = cluster.Service<AlertSilences>();
        Assert.Empty(silences.Active());
        Assert.False(silences.CanDelete(cluster.Service<AlertLedger>().ReadSilences().Values.Single()));
        clock.Ahead = TimeSpan.Zero;
        await AnnotateAsync("after");

        Assert.Single(silences.Active());
        Assert.Equal(["after", "before"], await SubjectsAsync(Routes.Changes));
        Assert.Equal(["after", "during", "before"], await SubjectsAsync(Routes.Timeline));

        async Task AnnotateAsync(string text)
        {
            (await cluster.Api.PostAsync(Routes.Annotations, $$"""{"text":"{{text}}"}""")).Ok();
            await Eventually.HoldsAsync(async () => (await SubjectsAsync(Routes.Changes)).Contains(text));
        }

        async Task<List<string?>> SubjectsAsync(string path) =>
        [
            .. (await cluster.Api.GetAsync($"{path}?kind=annotation")).Ok()["items"].EnumerateArray()
                .Select(item => item.GetProperty("subject").GetString()),
        ];
    }

    private static Task PruneAsync(TestArchive archive, DateTimeOffset now, TimeSpan elapsed) =>
        archive.UseAsync(database => database.PruneAsync(now, elapsed, days: 30, default));

    /// <summary>Leaves a block in each tier, and one record.</summary>
    private async Task<TestArchive> RecordAsync(string kind)
    {
        var archive = new TestArchive(await databases.CreateAsync(kind));
        var record = RecordRow.Of("numbers", "eu", archive.Clock.Now, "k", 1);
        await archive.AppendAsync([new("eu", "depth", [archive.Second], [1])], [record]);
        await archive.RollUpAsync();
        return archive;
    }

    private sealed class SteppedClock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
    }
}
