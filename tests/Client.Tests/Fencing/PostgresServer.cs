using Npgsql;
using Quorate.Client.PostgreSql;

namespace Quorate.Client.Tests;

/// <summary>A real PostgreSQL in which fencing tokens can be checked.</summary>
public sealed class PostgresServer : IAsyncLifetime
{
    private readonly LocalPostgres _server = new();

    public PostgresServer() => Source = NpgsqlDataSource.Create(_server.Connection());

    public NpgsqlDataSource Source { get; }

    public async Task InitializeAsync()
    {
        if (LocalPostgres.IsInstalled)
        {
            await _server.StartAsync();
            await using var connection = await Source.OpenConnectionAsync();
            await PostgresFence.InstallAsync(connection);
            await PostgresFence.InstallAsync(connection);
        }
    }

    public async Task DisposeAsync()
    {
        await Source.DisposeAsync();
        await _server.DisposeAsync();
    }
}
