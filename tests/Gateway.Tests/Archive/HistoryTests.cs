using System.Net;
using System.Text.Json;
using Npgsql;
using Quorate.Client;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.PostgreSql;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>A gateway with its archive, as callers see it.</summary>
[Collection(nameof(Databases))]
[Trait("Category", "Slow")]
public sealed class HistoryTests(Databases databases)
{
    private const string Quickly = "--Archive:IntervalMs=100";
    private const string Ever = "from=2020-01-01T00:00:00Z";

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    public async Task WhatHappened_IsAnsweredAfterARestart_AsFarAsTheCallerMayReadIt(string kind)
    {
        await using var cluster = await ClusterFixture.StartAsync(Quickly, "--Auth:Mode=Tokens", $"--ConnectionStrings:Archive={await databases.CreateAsync(kind)}");
        await cluster.Api.PostAsync($"{Routes.Lock("secret")}/acquire", """{"owner":"worker-211","ttlMs":600000}""");
        var held = (await AwaitAsync(cluster, Routes.Past, "worker-211"))["at"].GetDateTimeOffset();
        await cluster.Api.DeleteAsync(Routes.Lock("secret"));
        await cluster.Api.PutAsync(Routes.Key("secret"), """{"value":1}""");
        await cluster.Api.PutAsync(Routes.Queue("secret"), "{}");
        await cluster.Api.PostAsync($"{Routes.Queue("secret")}/messages", """{"messages":[{"body":1}]}""");
        await cluster.Api.PostAsync(Routes.EventsOf("secret"), """{"payload":4711}""");
        (await cluster.Api.PostAsync(Routes.Annotations, """{"text":"=deployed, at last"}""")).Ok();
        string[] paths = [Routes.Changes, $"{Routes.Series}?query=quorate_queue_messages", $"{Routes.Events}?{Ever}", $"{Routes.Past}?at={held.UtcDateTime:O}"];
        await Task.WhenAll(paths.Select(path => AwaitAsync(cluster, path, "secret")));
        await AwaitAsync(cluster, Routes.Annotations, "deployed");
        await AwaitAsync(cluster, $"{Routes.Changes}?search=secret", "system.audit.act");
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync(Routes.Past))["locks"].GetArrayLength() == 0);

        await cluster.RestartAsync();

        await AwaitAsync(cluster, Routes.Changes, "became the leader");
        var changes = (await cluster.Api.GetAsync($"{Routes.Changes}?search=secret"))["items"].EnumerateArray().Select(change => change.GetProperty("topic").GetString());
        Assert.Equal(["system.audit.act", "system.key.changed", "system.lock.forced", "system.queue.changed"], changes.Order());
        Assert.Contains("worker-211", (await cluster.Api.GetAsync(paths[^1])).Text);
        (await cluster.Api.GetAsync($"{Routes.Past}?at=2020-01-01")).Problem(HttpStatusCode.NotFound, ErrorCodes.NotArchived);
        (await cluster.Api.GetAsync($"{Routes.Series}?query=a%7B")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "query");
        await cluster.Api.PutAsync(Routes.Account("ada"), """{"roles":["developer:mine"]}""");
        var token = (await cluster.Api.PostAsync($"{Routes.Account("ada")}/tokens", "{}"))["token"].GetString();
        using var ada = new HttpClient { BaseAddress = cluster.Address, DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        foreach (var path in paths.Append(Routes.ArchiveExport).Append($"{Routes.ArchiveExport}?list=events"))
        {
            Assert.DoesNotContain("secret", await ada.GetStringAsync(path));
        }

        Assert.False(new AccessGrant(AccessAreas.Data, AccessLevels.Manage).Allows(AccessAreas.Elections, AccessLevels.Write, ArchiveWriter.Election));
        Assert.Equal(HttpStatusCode.Forbidden, (await ada.GetAsync($"{Routes.ArchiveExport}?list=audit")).StatusCode);
        Assert.Contains("\"'=deployed, at last\"", await ada.GetStringAsync($"{Routes.ArchiveExport}?format=csv"));
        Assert.StartsWith("series,at,min,max,mean,last\nquorate_keys,", await ada.GetStringAsync($"{Routes.SeriesExport}?query=quorate_keys&format=csv"));

        // What neither the cluster nor the audit's files have any more.
        var then = DateTimeOffset.UtcNow.AddDays(-3);
        var act = (await cluster.Api.GetAsync($"{Routes.Audit}?operationId=forceReleaseLock"))["items"][0].Deserialize<AuditEntry>(ContractJson.Options)!;
        cluster.Service<ArchiveIntake>().Add(
            RecordRow.Of(RecordKinds.Term, "local", then, "0", new LeaderTerm("retired", 0, then, null, ElectionCauses.Bootstrap, [], null, 0)),
            RecordRow.Of(RecordKinds.Audit, "local", then, "0", act with { At = then, Account = "retired" }));
        await AwaitAsync(cluster, $"{Routes.Leaders}?{Ever}", "retired");
        var audit = $"{Routes.Audit}?operationId=forceReleaseLock&{Ever}";
        var accounts = (await cluster.Api.GetAsync(audit))["items"].EnumerateArray().Select(item => item.GetProperty("account").GetString());
        Assert.Equal(["admin", "retired"], accounts);
        using var admin = new HttpClient { BaseAddress = cluster.Address, DefaultRequestHeaders = { Authorization = new("Bearer", cluster.Token) } };
        Assert.Contains(",retired,", await admin.GetStringAsync($"{Routes.AuditExport}?format=csv&{Ever}"));
    }

    [PostgresFact]
    public async Task Database_StoppedSlowFullRestoredAndWithAnotherPassword_BlocksNothingAndGetsEverythingOnce()
    {
        var (postgres, file) = (databases.Postgres, Path.GetTempFileName());
        await postgres.QueryAsync("CREATE ROLE gateway SUPERUSER LOGIN PASSWORD 'first'");
        var connection = $"{await databases.CreateAsync(name: "outages")};Username=gateway;Password=";
        await File.WriteAllTextAsync(file, connection + "first");
        await using var cluster = await ClusterFixture.StartAsync(Quickly, $"--ConnectionStrings:ArchiveFile={file}");
        await using var second = await ClusterFixture.JoinAsync(cluster, Quickly, $"--ConnectionStrings:ArchiveFile={file}");
        await second.Api.PostAsync(Routes.Annotations, """{"text":"at the other gateway"}""");
        await AwaitAsync(cluster, Routes.Annotations, "at the other gateway");
        string[] tables = ["positions", "blocks", "records"];
        await SqlAsync($"BEGIN ISOLATION LEVEL REPEATABLE READ; {string.Concat(tables.Select(table => $"CREATE TABLE saved_{table} AS TABLE {table};"))} COMMIT");

        await postgres.StopAsync();
        (await cluster.Api.GetAsync(Routes.Changes)).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.ArchiveUnavailable);
        await OutlastAsync("stopped", "\"missingSince\":\"", postgres.StartAsync);

        await SqlAsync("""
            CREATE FUNCTION no_room() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
            CREATE TRIGGER no_room BEFORE INSERT ON records EXECUTE FUNCTION no_room()
            """);
        await OutlastAsync("full", "53100", () => SqlAsync("DROP FUNCTION no_room CASCADE"));

        await SqlAsync("ALTER ROLE gateway PASSWORD 'second'");
        await SqlAsync("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'gateway'");
        await OutlastAsync("password", "password authentication failed", () => File.WriteAllTextAsync(file, connection + "second"));

        await using (var slow = new NpgsqlConnection(postgres.Connection("outages") + ";Pooling=false"))
        {
            await slow.OpenAsync();
            await new NpgsqlCommand("BEGIN; LOCK positions", slow).ExecuteNonQueryAsync();
            await Eventually.HoldsAsync(async () => await SqlAsync("SELECT count(*) FROM pg_locks WHERE NOT granted") is > 0L);
            await OutlastAsync("slow", "postgresql", slow.CloseAsync);
        }

        // Each gateway writes its samples from before the cutoff no later than its annotation.
        var cutoff = DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 3;
        await cluster.Api.PostAsync(Routes.Annotations, """{"text":"first is current"}""");
        await second.Api.PostAsync(Routes.Annotations, """{"text":"caught up"}""");
        await AwaitAsync(cluster, Routes.Annotations, "first is current");
        await AwaitAsync(cluster, Routes.Annotations, "caught up");
        var before = await CountSamplesAsync();
        await SqlAsync(string.Concat(tables.Select(table => $"TRUNCATE {table}; INSERT INTO {table} TABLE saved_{table};")));
        await AwaitAsync(cluster, Routes.Annotations, "caught up");
        await AwaitAsync(cluster, Routes.Annotations, "first is current");
        await AwaitAsync(cluster, Routes.Annotations, "slow");

        Assert.Equal(before, await CountSamplesAsync());
        Assert.Equal(["slow", "password", "full", "stopped"], (await cluster.Api.GetAsync($"{Routes.Changes}?kind=key"))["items"].EnumerateArray().Select(change => change.GetProperty("subject").GetString()));
        File.Delete(file);

        Task<object?> SqlAsync(string sql) => postgres.QueryAsync(sql, "outages");

        async Task<int> CountSamplesAsync()
        {
            await using var archive = new PostgresArchive(postgres.Connection("outages"));
            var series = await archive.SeriesAsync("quorate_keys", "local", 0, cutoff, default);
            var points = await archive.PointsAsync(1, "quorate_keys", "local", series, 0, cutoff, default);
            return points.Sum(point => point.Count);
        }

        async Task OutlastAsync(string outage, string shown, Func<Task> mend)
        {
            (await cluster.Api.PutAsync(Routes.Key(outage), """{"value":1}""")).Ok();
            (await cluster.Api.PostAsync(Routes.Annotations, $$"""{"text":"{{outage}}"}""")).Ok();
            await AwaitAsync(cluster, Routes.Archive, shown);
            await mend();
            await AwaitAsync(cluster, Routes.Annotations, outage);
        }
    }

    internal static async Task<Answer> AwaitAsync(ClusterFixture cluster, string path, string text)
    {
        Answer answer = null!;
        await Eventually.HoldsAsync(async () => (answer = await cluster.Api.GetAsync(path)).Status == HttpStatusCode.OK && answer.Text.Contains(text, StringComparison.Ordinal));
        return answer;
    }
}
