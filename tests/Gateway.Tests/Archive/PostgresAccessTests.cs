using Npgsql;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.PostgreSql;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>The archive behind a real PgBouncer, and with the privileges that the manual lists.</summary>
[Collection(nameof(Databases))]
public sealed class PostgresAccessTests(Databases databases)
{
    private static readonly DateTimeOffset Noon = new(2025, 3, 4, 12, 0, 0, TimeSpan.Zero);

    [PostgresFact("pgbouncer", "psql")]
    public async Task Gateways_BehindATransactionPoolOfOne_MigrateAndWrite_AndLeaveNoLock()
    {
        var direct = new NpgsqlConnectionStringBuilder(await databases.CreateAsync());
        await using var bouncer = await databases.StartPgBouncerAsync();
        var pooled = new NpgsqlConnectionStringBuilder(direct.ToString()) { Port = bouncer.Port }.ToString();

        await Task.WhenAll(Enumerable.Range(0, 3).Select(day => WriteAsync(pooled, day)));
        await WriteAsync(pooled, day: 3);

        Assert.Equal(4L, await databases.Postgres.QueryAsync("SELECT count(*) FROM records", direct.Database!));
        Assert.Equal(0L, await databases.Postgres.QueryAsync("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"));
    }

    [PostgresFact]
    public async Task User_ThatMayOnlyCreateTables_Writes_AndASecondUserIsToldWhatItLacks()
    {
        var connection = await databases.CreateAsync(name: "least");
        await databases.Postgres.QueryAsync(
            """
            CREATE USER first PASSWORD 'p'; CREATE USER second PASSWORD 'p';
            REVOKE TEMPORARY ON DATABASE least FROM PUBLIC; GRANT CREATE ON SCHEMA public TO first, second
            """,
            "least");
        await WriteAsync(As("first"), day: 0);
        await databases.Postgres.QueryAsync("GRANT ALL ON ALL TABLES IN SCHEMA public TO second", "least");

        var denied = await Assert.ThrowsAsync<ArchiveException>(() => WriteAsync(As("second"), day: 1));

        Assert.Contains("member of their owner", denied.Message, StringComparison.Ordinal);
        await databases.Postgres.QueryAsync("GRANT first TO second");
        await WriteAsync(As("second"), day: 1);

        string As(string user) => new NpgsqlConnectionStringBuilder(connection) { Username = user, Password = "p" }.ToString();
    }

    /// <summary>As a gateway that has just started. All use one fence, whose row makes them take turns.</summary>
    private static async Task WriteAsync(string connection, int day)
    {
        using var store = new ArchiveStore(new(Enabled: true, "", () => connection, BufferBytes: 0, Interval: default, Days: 30, AuditWrites: false));
        var at = Noon.AddDays(day);
        var batch = new ArchiveBatch(1, 0, [new("eu", "depth", [at.ToUnixTimeSeconds()], [1])], [RecordRow.Of("numbers", "eu", at, "key", day)]);
        await store.UseAsync((database, cancel) => database.AppendAsync($"gateway {day}", new("fence", 1), _ => [batch], cancel), Eventually.Deadline, default);
        await using var archive = new PostgresArchive(connection);
        await archive.RollUpAsync(10, default);
        Assert.NotEmpty(await store.ReadAsync((database, cancel) => database.SeriesAsync("depth", "eu", 0, at.ToUnixTimeSeconds(), cancel), default));
    }
}
