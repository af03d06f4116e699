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
}

[CollectionDefinition(nameof(Databases))]
public sealed class DatabasesCollection : ICollectionFixture<Databases>;
