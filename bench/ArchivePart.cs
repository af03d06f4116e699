using System.Diagnostics;
using System.Text.Json;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>What the archive in PostgreSQL costs writes, and how fast it answers with a month of history.</summary>
internal static class ArchivePart
{
    public const string Title = "The archive in PostgreSQL";

    private const int Requests = 40;

    /// <summary>
    /// 192 series in 64 charts, in every tier as far back as it is kept or for 30 days, in the tables of releases up to
    /// 0.7.0. The gateway converts them to blocks.
    /// </summary>
    private const string Month = """
        INSERT INTO series SELECT i, 'local', 'made_' || i / 3, format('made_%s{node="n%s"}', i / 3, i % 3) FROM generate_series(0, 191) i;
        DO $$
        DECLARE now bigint := extract(epoch FROM now()); tier record; start bigint;
        BEGIN
            FOR tier IN SELECT * FROM (VALUES ('points_1', 1, 3600, 3600, 1), ('points_10', 10, 86400, 86400, 1), ('points_60', 60, 2592000, 86400, 1),
                ('points_3600', 3600, 2592000, 86400, 1), ('records', NULL, 2592000, 86400, 1000)) AS tiers (name, step, kept, span, unit)
            LOOP
                FOR start IN SELECT generate_series((now - tier.kept) / tier.span * tier.span, now, tier.span) LOOP
                    EXECUTE format('CREATE TABLE IF NOT EXISTS %s_%s PARTITION OF %1$s FOR VALUES FROM (%3$s) TO (%4$s)', tier.name, start + tier.span, start * tier.unit, (start + tier.span) * tier.unit);
                END LOOP;
                INSERT INTO points SELECT tier.step, generate_series(0, 191), at, 0, 1, random(), 1, 1, at FROM generate_series((now - tier.kept) / tier.step * tier.step, now, tier.step) at;
            END LOOP;
            INSERT INTO records SELECT CASE WHEN i % 100 = 0 THEN 'annotations' ELSE 'changes' END, 'local', at, i,
                json_build_object('id', at, 'at', to_timestamp(at / 1000), 'topic', 'system.key.changed', 'severity', 'info', 'subject', 'k' || i, 'message', 'The key k' || i || ' was written.')
            FROM generate_series(1::bigint, 1000000) i, LATERAL (SELECT (now - 2592000) * 1000 + i * 2592) AS times (at);
        END $$;
        ANALYZE
        """;

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        if (!LocalPostgres.IsInstalled)
        {
            return new Section(Title, [], ["Not measured: PostgreSQL is not installed."]);
        }

        await using var postgres = new LocalPostgres(fsync: true);
        await postgres.StartAsync();
        string[] settings = ["--ConnectionStrings:ArchiveFile", workspace.Body("archive", System.Text.Encoding.UTF8.GetBytes(postgres.Connection()))];
        var cost = await new CostPart("archive", Title, 0.97, (place, prefix, with) => new AllInOne(place, prefix, with ? settings : ["--Archive:Enabled", "false"])).MeasureAsync(workspace, options, cancel);

        Progress.Say("  making a month of history");
        await postgres.QueryAsync(Month);
        var size = await postgres.QueryAsync("SELECT format('%s points and %s records', (SELECT count(*) FROM points), (SELECT count(*) FROM records))");

        // A month that came in a minute is still being written out.
        await postgres.QueryAsync("CHECKPOINT");
        await using var reader = new AllInOne(workspace, "month-", settings);
        await reader.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = reader.Gateway.Address };
        using var conversion = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        conversion.CancelAfter(TimeSpan.FromMinutes(15));
        while (!(await http.GetAsync(Routes.Annotations, conversion.Token)).IsSuccessStatusCode)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), conversion.Token);
        }

        var rows = new List<IReadOnlyList<string>>();
        foreach (var (name, minutes) in new[] { ("5 minutes", 5), ("hour", 60), ("day", 1440), ("week", 10_080), ("30 days", 43_200) })
        {
            var from = $"from={DateTime.UtcNow.AddMinutes(-minutes - 5):O}&to={DateTime.UtcNow.AddMinutes(-5):O}";
            rows.Add([name, await TimeAsync(i => $"{Routes.Series}?query=made_{i}&{from}", "lines"), await TimeAsync(_ => $"{Routes.Annotations}?{from}", "items"), await TimeAsync(_ => $"{Routes.Changes}?{from}", "items")]);
        }

        return cost with
        {
            Notes = [.. cost.Notes, $"PostgreSQL runs on the same machine. Below: p95 of {Requests} requests in ms, with {size}; the aim is 200."],
            Details = new Table(["Range", "Chart of three lines", "Its marks", "What changed"], rows),
        };

        async Task<string> TimeAsync(Func<int, string> path, string list)
        {
            var times = new List<double>();
            for (var i = 0; i < Requests; i++)
            {
                var began = Stopwatch.GetTimestamp();
                var answer = JsonElement.Parse(await http.GetStringAsync(new Uri(path(i), UriKind.Relative), cancel));
                times.Add(answer.GetProperty(list).GetArrayLength() > 0 ? Stopwatch.GetElapsedTime(began).TotalMilliseconds : throw new BenchException($"{path(i)} answers nothing"));
            }

            return Numbers.Show(Figures.Median(times).Percentile(0.95));
        }
    }
}
