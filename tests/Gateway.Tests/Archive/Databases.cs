using Npgsql;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>One PostgreSQL for all tests of the archive; each takes a database of its own.</summary>
public sealed class Databases : IAsyncLifetime
{
    /// <summary>Those that this machine can run.</summary>
    public static TheoryData<string> Kinds => LocalPostgres.WhyMissing is null ? ["sqlite", "postgresql"] : ["sqlite"];

    internal LocalPostgres Postgres { get; } = new();

    public Task InitializeAsync() => LocalPostgres.IsInstalled ? Postgres.StartAsync() : Task.CompletedTask;

    public Task DisposeAsync() => Postgres.DisposeAsync().AsTask();

    /// <returns>The connection string of a new database; empty for SQLite.</returns>
    public async Task<string> CreateAsync(string kind = "postgresql", string? name = null)
    {
        if (kind == "sqlite")
        {
            return "";
        }

        await Postgres.QueryAsync($"CREATE DATABASE {name ??= $"d{Guid.NewGuid():N}"}");
        return Postgres.Connection(name);
    }

    /// <summary>Starts a transaction pool with one server connection for each database.</summary>
    internal async Task<LocalServer> StartPgBouncerAsync()
    {
        var port = FreePort.Next();
        var bouncer = new LocalServer("pgbouncer", port, Environment.UserName == "root" ? ["-u", "postgres", "pgbouncer.ini"] : ["pgbouncer.ini"]);
        await File.WriteAllTextAsync(Path.Combine(bouncer.Folder, "pgbouncer.ini"), $"""
            [databases]
            * = host=127.0.0.1 port={new NpgsqlConnectionStringBuilder(Postgres.Connection()).Port} user=postgres
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            default_pool_size = 1
            """);
        await bouncer.StartAgainAsync();
        return bouncer;
    }
}

[CollectionDefinition(nameof(Databases))]
public sealed class DatabasesCollection : ICollectionFixture<Databases>;
