using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Operations.Archive;

namespace Quorate.Gateway.Tests.Archive;

[Collection(nameof(Databases))]
[Trait("Category", "Slow")]
public sealed class BacklogTests(Databases databases)
{
    [PostgresFact]
    public async Task Backlog_IsChartedAsDelayed_AndDrainsThoughLargeTransactionsFail()
    {
        var clock = new SkippingClock();
        await using var cluster = await ClusterFixture.StartAsync(
            services => services.AddSingleton<TimeProvider>(clock),
            "--Cluster:Embedded:Nodes=1", $"--ConnectionStrings:Archive={await databases.CreateAsync()}");
        var options = cluster.Service<ArchiveOptions>();
        await clock.UntilAsync(async () => (await ChartAsync("")).Lines.Count > 0);
        await TestArchive.SqlAsync(options, """
            CREATE TABLE allowed AS SELECT 0 AS batches;
            CREATE FUNCTION too_slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
                IF (SELECT count(*) FROM added WHERE step = 0) > (TABLE allowed) THEN RAISE query_canceled; END IF;
                RETURN NULL; END';
            CREATE TRIGGER too_slow AFTER INSERT ON blocks REFERENCING NEW TABLE AS added EXECUTE FUNCTION too_slow()
            """);
        var from = clock.GetUtcNow().AddSeconds(30).UtcDateTime;
        var range = $"&from={from:O}&to={from.AddSeconds(60):O}";
        await clock.UntilAsync(() => Task.FromResult(clock.GetUtcNow() > from.AddSeconds(90)));

        var delayed = await ChartAsync(range);
        Assert.NotNull(delayed.DelayedSince);
        Assert.Empty(delayed.Gaps);
        Assert.NotEqual(SeriesAbsences.NotRecorded, delayed.Absence);
        foreach (var route in new[] { $"{Routes.Overview}?", $"{Routes.FacetSummary}?facet=locks&" })
        {
            var missing = await cluster.Api.GetAsync($"{route}at={from.AddSeconds(60):O}");
            Assert.Equal(SnapshotAbsences.Delayed, missing[SnapshotAbsences.ProblemMember].GetString());
        }

        await TestArchive.SqlAsync(options, "UPDATE allowed SET batches = 2");
        await clock.UntilAsync(
            async () => await ChartAsync(range) is { DelayedSince: null, Lines: [{ Points.Count: > 0 }] });

        async Task<SeriesView> ChartAsync(string times) =>
            (await cluster.Api.GetAsync($"{Routes.Series}?query=quorate_keys{times}")).Ok()
            .Json.Deserialize<SeriesView>(ContractJson.Options)!;
    }
}
