using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Quorate.Gateway.Operations.Archive.PostgreSql;
using Quorate.Gateway.Tests.Compatibility;
using Quorate.Gateway.Tests.Processes;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>EF Core as the data layer of the PostgreSQL archive, also on the databases that releases wrote.</summary>
[Collection(nameof(Databases))]
public sealed class EntityFrameworkTests(Databases databases)
{
    private const string DataSet = "postgresql";

    /// <summary>Columns and indexes, without the partitioning, which the model cannot express.</summary>
    private const string Schema = """
        SELECT array_agg(line ORDER BY line) FROM (
            SELECT table_name::text AS name, concat_ws(' ', table_name, column_name, data_type, is_nullable, is_identity, collation_name) AS line
                FROM information_schema.columns WHERE table_schema = 'public'
            UNION SELECT tablename::text, replace(indexdef, ' ONLY', '') FROM pg_indexes WHERE schemaname = 'public') AS parts
        WHERE name !~ '^__|_[0-9]+$'
        """;

    [Fact]
    public void Model_MatchesItsSnapshot()
    {
        using var context = new ArchiveContext("");

        Assert.False(context.Database.HasPendingModelChanges(), "Add a migration, and update ArchiveContextModelSnapshot.");
    }

    [PostgresFact]
    public async Task Migrations_OfANewOrReleasedDatabase_CreateTheSchemaOfTheModel()
    {
        await using var context = new ArchiveContext(await databases.CreateAsync(name: "model"));
        await context.Database.EnsureCreatedAsync();
        var expected = await SchemaAsync("model");
        Assert.Contains("records key text NO NO C", expected);

        await databases.CreateAsync(name: "migrated");
        await AssertMigratesAsync("migrated");
        foreach (var release in ReleasedData.Releases)
        {
            await using var data = new ReleasedData(release, DataSet);
            await AssertMigratesAsync(await RestoreAsync(data));
        }

        async Task AssertMigratesAsync(string database)
        {
            await using var archive = new PostgresArchive(databases.Postgres.Connection(database));
            await archive.MigrateAsync(default);
            Assert.Equal(expected, await SchemaAsync(database));
        }

        async Task<string[]> SchemaAsync(string database) => (string[])(await databases.Postgres.QueryAsync(Schema, database))!;
    }

    [PostgresFact]
    public Task ArchiveOfEachRelease_OpensWhole() => AssertReleasesOpenAsync("");

    [ServerFact("pgbouncer", "psql")]
    public async Task ArchiveOfEachRelease_OpensWholeThroughPgBouncer()
    {
        await using var bouncer = await databases.StartPgBouncerAsync();

        await AssertReleasesOpenAsync($";Port={bouncer.Port}");
    }

    [PostgresFact]
    public async Task HistoryOfALock_IsReadByLinqQueries()
    {
        using var queries = new LinqQueries("linq");
        using var subscription = DiagnosticListener.AllListeners.Subscribe(queries);
        var connection = await databases.CreateAsync(name: "linq");
        await using var cluster = await ClusterFixture.StartAsync("--Archive:IntervalMs=100", $"--ConnectionStrings:Archive={connection}");

        (await cluster.Api.PostAsync($"{Routes.Lock("report")}/acquire", """{"owner":"worker-7","ttlMs":600000}""")).Ok();
        await AwaitAsync(cluster.Api, Routes.Past, "worker-7");
        await cluster.Api.DeleteAsync(Routes.Lock("report"));
        await AwaitAsync(cluster.Api, $"{Routes.Changes}?search=report", "system.lock.forced");
        await AwaitAsync(cluster.Api, $"{Routes.Series}?query=quorate_locks", "\"max\":1");

        Assert.All(["records", "blocks", "positions"], table => Assert.Contains(queries.Texts, text => text.Contains($"\nFROM {table} ")));
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task DefaultGateway_UsesItsArchiveWithoutLoadingEfCore()
    {
        await using var gateway = await AllInOneProcess.StartAsync();
        using var api = new ApiClient(gateway.Address, waitsForQuorum: true);
        await AnnotateAsync(api);
        (await api.GetAsync($"{Routes.Series}?query=quorate_keys")).Ok();
        (await api.GetAsync(Routes.OpenApi)).Ok();

        Assert.Contains("Microsoft.Data.Sqlite.dll", gateway.MappedFiles);
        Assert.DoesNotContain("EntityFrameworkCore", gateway.MappedFiles);
    }

    private static Task AwaitAsync(ApiClient api, string path, string text) =>
        Eventually.HoldsAsync(async () => (await api.GetAsync(path)).Text.Contains(text, StringComparison.Ordinal));

    private static async Task AnnotateAsync(ApiClient api)
    {
        (await api.PostAsync(Routes.Annotations, """{"text":"written today"}""")).Ok();
        await AwaitAsync(api, Routes.Annotations, "written today");
    }

    private async Task AssertReleasesOpenAsync(string connectionSuffix)
    {
        foreach (var release in ReleasedData.Releases)
        {
            await using var data = new ReleasedData(release, DataSet);
            var connection = databases.Postgres.Connection(await RestoreAsync(data)) + connectionSuffix;
            var file = Path.Combine(data.NewDirectory(), "connection");
            await File.WriteAllTextAsync(file, connection);
            var gateway = await data.StartAsync(
                data.NewDirectory(), "--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=200", $"--ConnectionStrings:ArchiveFile={file}");
            await gateway.AwaitQuorumAsync();
            var api = gateway.Api(gateway.Token);

            // The first write migrates and prunes the archive.
            await AnnotateAsync(api);

            data.AssertSame("postgresql-history.json", await data.ReplayAsync("postgresql-history.json", api));
        }
    }

    /// <returns>The name of the database.</returns>
    private async Task<string> RestoreAsync(ReleasedData data)
    {
        var name = $"d{Guid.NewGuid():N}";
        await databases.CreateAsync(name: name);
        await databases.Postgres.QueryAsync(await File.ReadAllTextAsync(Path.Combine(data.Unpack(DataSet), "archive.sql")), name);
        return name;
    }

    /// <summary>Collects the SQL that EF Core generates from LINQ for one database.</summary>
    private sealed class LinqQueries(string database) : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
    {
        private readonly ConcurrentQueue<IDisposable> _subscriptions = new();

        public ConcurrentQueue<string> Texts { get; } = new();

        public void OnNext(DiagnosticListener value)
        {
            if (value.Name == DbLoggerCategory.Name)
            {
                _subscriptions.Enqueue(value.Subscribe(this, name => name == RelationalEventId.CommandExecuted.Name));
            }
        }

        public void OnNext(KeyValuePair<string, object?> value)
        {
            if (value.Value is CommandExecutedEventData { CommandSource: CommandSource.LinqQuery } query && query.Connection.Database == database)
            {
                Texts.Enqueue(query.Command.CommandText);
            }
        }

        public void OnError(Exception error)
        {
        }

        public void OnCompleted()
        {
        }

        public void Dispose() => _subscriptions.ToList().ForEach(subscription => subscription.Dispose());
    }
}
