using System.Data.Common;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.Sqlite;

internal sealed partial class SqliteArchive
{
    public override Task<List<RecordRow>> StoredRecordsAsync(RecordQuery query, CancellationToken cancel)
    {
        var (follows, order) = query.NewestFirst ? ("<", "DESC") : (">", "ASC");
        var kinds = IsPackable(query.Kind) ? $"{{0}}, {{0}} || '{Packed}'" : "{0}";
        var text = $$"""
            FROM records WHERE kind IN ({{kinds}}) AND region = {1} AND at BETWEEN {2} AND {3}
                AND ({4} IS NULL OR key IN (SELECT value FROM json_each({4}))) AND ({5} IS NULL OR (at, key) {{follows}} ({5}, {6}))
            ORDER BY at {{order}}, key {{order}} LIMIT {7}
            """;
        var keys = query.Keys is null ? null : JsonSerializer.Serialize(query.Keys);
        return QueryAroundCorruptPagesAsync(
            "records", "body", Select, row => RecordOf(row, BodyOf(row)), row => RecordOf(row, ""), cancel);

        FormattableString Select(string content) => Sql(
            $"SELECT kind, region, at, key, {content} {text}",
            query.Kind, query.Region, query.From, query.To, keys, query.After?.At, query.After?.Key, query.Limit);

        RecordRow RecordOf(DbDataReader row, string body) =>
            new(query.Kind, row.GetString(1), row.GetInt64(2), row.GetString(3), body);
    }

    protected override Task<List<BlockRow>> BlocksAsync(
        int step, long metric, long from, long to, CancellationToken cancel)
    {
        return QueryAroundCorruptPagesAsync("blocks", "data", Select, BlockOf, row => BlockWith(row, []), cancel);

        FormattableString Select(string content) => Sql(
            $$"""
            SELECT step, at, metric, part, {{content}} FROM blocks
                WHERE step = {0} AND at >= {1} AND at < {2} AND metric = {3}
            UNION ALL SELECT step, at, metric, part, {{content}} FROM blocks WHERE step = {4}
            """,
            step, BlockRow.StartOf(step, from), to, metric, BlockRow.Pending);
    }

    protected override Task<List<BlockRow>> WindowsAsync(int step, long first, long last, CancellationToken cancel) =>
        QueryAsync($"SELECT * FROM blocks WHERE step = {step} AND at BETWEEN {first} AND {last}", BlockOf, cancel);

    protected override Task<List<long>> PendingAsync(int limit, CancellationToken cancel) => QueryAsync(
        $"SELECT at FROM blocks WHERE step = {BlockRow.Pending} ORDER BY at LIMIT {limit}",
            row => row.GetInt64(0), cancel);

    protected override Task<long> PositionAsync(string name, CancellationToken cancel) =>
        QueryNumberAsync($"SELECT value FROM positions WHERE name = {name}", cancel);

    protected override async Task<Dictionary<string, long>> PositionsAsync(CancellationToken cancel)
    {
        var rows = await QueryAsync(
            $"SELECT name, value FROM positions",
            row => KeyValuePair.Create(row.GetString(0), row.GetInt64(1)),
            cancel);
        return rows.ToDictionary();
    }

    private static BlockRow BlockOf(DbDataReader row) => BlockWith(row, row.GetFieldValue<byte[]>(4));

    private static BlockRow BlockWith(DbDataReader row, byte[] data) =>
        new(row.GetInt32(0), row.GetInt64(1), row.GetInt64(2), row.GetInt32(3), data);
}
