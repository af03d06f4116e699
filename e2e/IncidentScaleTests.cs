using System.Diagnostics;
using System.Text.Json;
using Xunit.Abstractions;

namespace Quorate.EndToEnd;

/// <summary>Measures an incident's page against the overview, with a million records in the archive. It runs only with <c>QUORATE_MEASURE=true</c>.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class IncidentScaleTests(Chromium browser, ITestOutputHelper output)
{
    private const int Pages = 7;
    private const int Requests = 31;
    private const long DayMs = 86_400_000;

    /// <summary>Returns the milliseconds from the start of the navigation until every selector matches.</summary>
    private const string TimeUntil = """
        selectors => new Promise(resolve => {
            const check = () => selectors.every(each => document.querySelector(each)) ? resolve(performance.now()) : setTimeout(check, 5);
            check();
        })
        """;

    [MeasurementFact]
    public async Task IncidentPage_onSqlite()
    {
        const string Execute = "import sqlite3, sys; sqlite3.connect(sys.argv[1], timeout=60).executescript(sys.argv[2])";
        await using var gateway = await Gateway.StartAsync("--Archive:Enabled", "true");
        await MeasureAsync(gateway, async end =>
        {
            var insert = InsertUntil(end, "strftime('%Y-%m-%dT%H:%M:%fZ', at / 1000.0, 'unixepoch')");
            using var python = Process.Start("python3", ["-c", Execute, Path.Combine(gateway.Directory, "data", "archive", "archive.db"), insert]);
            await python.WaitForExitAsync();
            Assert.Equal(0, python.ExitCode);
        });
    }

    [MeasurementFact(needsPostgres: true)]
    public async Task IncidentPage_onPostgreSql()
    {
        await using var postgres = new LocalPostgres();
        await postgres.StartAsync();
        using var directory = new TempDirectory();
        var connection = Path.Combine(directory.Path, "archive");
        await File.WriteAllTextAsync(connection, postgres.Connection());
        await using var gateway = await Gateway.StartAsync("--Archive:Enabled", "true", "--ConnectionStrings:ArchiveFile", connection);
        await MeasureAsync(gateway, async end =>
        {
            foreach (var day in (long[])[(end / DayMs) - 1, end / DayMs])
            {
                var (from, to) = (day * DayMs, (day + 1) * DayMs);
                await postgres.QueryAsync($"CREATE TABLE IF NOT EXISTS records_{to / 1000} PARTITION OF records FOR VALUES FROM ({from}) TO ({to})");
            }

            await postgres.QueryAsync(InsertUntil(end, "(to_json(to_timestamp(at / 1000.0)) #>> '{}')") + "; ANALYZE");
        });
    }

    /// <summary>A million key writes in the day before the end, which puts about 7,000 into the timeline's period.</summary>
    /// <param name="time">The database's expression that formats <c>at</c> as ISO 8601.</param>
    private static string InsertUntil(long end, string time) => $$"""
        WITH RECURSIVE n (at) AS (SELECT {{end - (86 * 999_999L)}} UNION ALL SELECT at + 86 FROM n WHERE at < {{end}})
        INSERT INTO records SELECT 'changes', 'local', at, 'k',
            '{"id":0,"at":"' || {{time}} || '","topic":"system.key.changed","severity":"info","subject":"k' || at || '","message":"The key was written."}'
        FROM n
        """;

    private static double Median(IEnumerable<double> values) => values.Order().ToArray() is var sorted ? sorted[sorted.Length / 2] : 0;

    private async Task MeasureAsync(Gateway gateway, Func<long, Task> fill)
    {
        var client = gateway.Client;
        await client.PutQueueAsync("mail", new QueueConfiguration(MaxDeliveries: 1));
        await client.EnqueueAsync("mail", [new NewQueueMessage(JsonSerializer.SerializeToElement(1))]);
        await client.NackAsync("mail", new NackRequest([(await client.DequeueAsync("mail", new DequeueRequest())).Messages.Single().Receipt]));
        IncidentView? incident = null;
        await Deadlines.EventuallyAsync(
            async () => (incident = (await client.ListIncidentsAsync(search: "mail")).Items.SingleOrDefault()) is not null, "the incident opens");
        await Deadlines.EventuallyAsync(async () => (await gateway.Http.GetAsync(OverviewNow())).IsSuccessStatusCode, "the overview is archived");
        await fill(DateTimeOffset.UtcNow.AddMinutes(1).ToUnixTimeMilliseconds());
        await Deadlines.EventuallyAsync(async () => (await gateway.Http.GetAsync(OverviewNow())).IsSuccessStatusCode, "the overview is archived again");
        Assert.True((await client.GetIncidentTimelineAsync(incident!.Id)) is { Truncated: true, Entries.Count: > 50 });

        var series = $"{Routes.Series}?query={Uri.EscapeDataString((await client.GetIncidentAsync(incident.Id)).Alerts[0].Series!)}";
        Func<string>[] paths =
            [() => Routes.Overview, () => Routes.Incident(incident.Id), () => Routes.IncidentTimeline(incident.Id), () => series, OverviewNow];
        foreach (var path in paths)
        {
            var times = new List<double>();
            for (var i = 0; i < Requests; i++)
            {
                var began = Stopwatch.GetTimestamp();
                await gateway.Http.GetStringAsync(path());
                times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            }

            output.WriteLine($"{path()}: {Median(times):F1} ms");
        }

        await using var tab = await browser.OpenAsync(gateway, "/");
        var opened = new List<(double Overview, double Incident)>();
        for (var i = 0; i <= Pages; i++)
        {
            opened.Add((
                await OpenAsync("/", "overview-figure"),
                await OpenAsync(
                    Routes.IncidentPage(incident.Id), "incident-cause", "queue-redrive", "incident-entry", "archive-chart")));
        }

        // The first round loads the code of both pages.
        var (overview, page) = (Median(opened.Skip(1).Select(each => each.Overview)), Median(opened.Skip(1).Select(each => each.Incident)));
        output.WriteLine($"The overview opens in {overview:F0} ms and the incident in {page:F0} ms: {page / overview:F2} times as long.");

        static string OverviewNow() => $"{Routes.Overview}?at={DateTime.UtcNow:O}";

        async Task<double> OpenAsync(string path, params string[] testIds)
        {
            await tab.Page.GotoAsync(path);
            string[] selectors = ["[data-testid=frame][data-ready=true]", .. testIds.Select(id => $"[data-testid={id}]")];
            return await tab.Page.EvaluateAsync<double>(TimeUntil, selectors).WaitAsync(Deadlines.Condition);
        }
    }

    private sealed class MeasurementFactAttribute : FactAttribute
    {
        public MeasurementFactAttribute(bool needsPostgres = false) => Skip = Environment.GetEnvironmentVariable("QUORATE_MEASURE") != "true"
            ? "This is a measurement. Set QUORATE_MEASURE=true to run it."
            : Chromium.WhyMissing ?? (needsPostgres ? LocalPostgres.WhyMissing : null);
    }
}
