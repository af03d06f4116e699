using Microsoft.Data.Sqlite;

namespace Orders;

public sealed record StoredOrder(Order Order, string[] Effects);

/// <summary>The application's own data, which all instances share. Work can be repeated, so each write is idempotent.</summary>
internal sealed class OrderDatabase
{
    private readonly string _connection;

    public OrderDatabase(string path)
    {
        _connection = new SqliteConnectionStringBuilder { DataSource = path }.ToString();
        using var connection = Open();
        using var command = new SqliteCommand(
            """
            PRAGMA journal_mode = WAL;
            CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER NOT NULL);
            CREATE TABLE IF NOT EXISTS effects (id TEXT, effect TEXT, PRIMARY KEY (id, effect));
            """,
            connection);
        command.ExecuteNonQuery();
    }

    public void Add(Order order)
    {
        using var connection = Open();
        using var command = new SqliteCommand("INSERT OR IGNORE INTO orders VALUES ($id, $amount)", connection);
        command.Parameters.AddWithValue("$id", order.Id);
        command.Parameters.AddWithValue("$amount", order.Amount);
        command.ExecuteNonQuery();
    }

    public async Task RecordAsync(Order order, string effect, CancellationToken cancellation)
    {
        await using var connection = Open();
        await using var command = new SqliteCommand("INSERT OR IGNORE INTO effects VALUES ($id, $effect)", connection);
        command.Parameters.AddWithValue("$id", order.Id);
        command.Parameters.AddWithValue("$effect", effect);
        await command.ExecuteNonQueryAsync(cancellation);
    }

    public List<StoredOrder> List()
    {
        using var connection = Open();
        using var command = new SqliteCommand(
            "SELECT id, amount, coalesce(group_concat(effect, '|'), '') FROM orders LEFT JOIN effects USING (id) GROUP BY id",
            connection);
        using var rows = command.ExecuteReader();
        var orders = new List<StoredOrder>();
        while (rows.Read())
        {
            var effects = rows.GetString(2).Split('|', StringSplitOptions.RemoveEmptyEntries);
            orders.Add(new(new(rows.GetString(0), rows.GetInt32(1)), [.. effects.Order()]));
        }

        return orders;
    }

    private SqliteConnection Open()
    {
        var connection = new SqliteConnection(_connection);
        connection.Open();
        return connection;
    }
}
