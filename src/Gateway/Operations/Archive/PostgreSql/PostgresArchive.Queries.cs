using Microsoft.EntityFrameworkCore;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.PostgreSql;

internal sealed partial class PostgresArchive
{
    public override Task<List<RecordRow>> StoredRecordsAsync(RecordQuery query, CancellationToken cancel)
    {
        var rows = _context.Records.Where(row => row.Kind == query.Kind && row.Region == query.Region && row.At >= query.From && row.At <= query.To);
        if (query.Keys is { } keys)
        {
            rows = rows.Where(row => keys.Contains(row.Key));
        }

        if (query.After is var (at, key))
        {
            rows = query.NewestFirst
                ? rows.Where(row => EF.Functions.LessThan(ValueTuple.Create(row.At, row.Key), ValueTuple.Create(at, key)))
                : rows.Where(row => EF.Functions.GreaterThan(ValueTuple.Create(row.At, row.Key), ValueTuple.Create(at, key)));
        }

        rows = query.NewestFirst ? rows.OrderByDescending(row => row.At).ThenByDescending(row => row.Key) : rows.OrderBy(row => row.At).ThenBy(row => row.Key);
        return rows.Take(query.Limit).ToListAsync(cancel);
    }

    protected override Task<List<BlockRow>> BlocksAsync(
        int step, long metric, long from, long to, CancellationToken cancel)
    {
        var start = BlockRow.StartOf(step, from);
        return _context.Blocks.Where(row => row.Step == step && row.At >= start && row.At < to && row.Metric == metric)
            .Concat(_context.Blocks.Where(row => row.Step == BlockRow.Pending)).ToListAsync(cancel);
    }

    protected override Task<List<BlockRow>> WindowsAsync(int step, long first, long last, CancellationToken cancel) =>
        _context.Blocks.Where(row => row.Step == step && row.At >= first && row.At <= last).ToListAsync(cancel);

    protected override Task<List<long>> PendingAsync(int limit, CancellationToken cancel) => _context.Blocks
        .Where(row => row.Step == BlockRow.Pending)
            .Select(row => row.At).OrderBy(at => at).Take(limit).ToListAsync(cancel);

    protected override Task<Dictionary<string, long>> PositionsAsync(CancellationToken cancel) =>
        _context.Positions.ToDictionaryAsync(position => position.Name, position => position.Value, cancel);

    protected override Task<long> PositionAsync(string name, CancellationToken cancel) =>
        _context.Positions.Where(position => position.Name == name).Select(position => position.Value).SingleOrDefaultAsync(cancel);
}
