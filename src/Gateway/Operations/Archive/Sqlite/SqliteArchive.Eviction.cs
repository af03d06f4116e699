using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.Sqlite;

/// <summary>
/// Keeps the file within its limit. A row of <c>positions</c> says how far back evicted data reaches.
/// </summary>
internal sealed partial class SqliteArchive
{
    private const long Minute = 60;
    private const long Hour = 3600;
    private const long Day = PointRow.Day;
    private const int RecordsPerEviction = 20;
    private const int SparedEvents = 1000;
    private const string Rows = RecordKinds.Rows + Packed;
    private const string Overview = RecordKinds.Overview + Packed;

    /// <summary>A file far above its limit shrinks over several transactions, so that none of them times out.</summary>
    private const long MaxEvictedBytes = 16 << 20;

    private static readonly string[] Snapshots = [Overview, RecordKinds.OverviewSamples, RecordKinds.Picture + Packed];
    private static readonly string[] Changes =
        [RecordKinds.Change, RecordKinds.Notice, RecordKinds.KeyWriter, RecordKinds.Activity];

    /// <summary>What is evicted first comes first. Audit records are never evicted.</summary>
    private static readonly Stage[] Stages =
    [
        new(-Day, IsFuture: true),
        new(Day, Kinds: [Rows]),
        new(Day, Kinds: Snapshots),
        new(Day, Step: 60),
        new(Hour, Step: 10),
        new(15 * Minute, Step: 1),
        new(Day, Kinds: Changes),
        new(Hour, Step: 60),
        new(Hour, Kinds: [Rows, .. Snapshots]),
        new(-Day, Step: 1),
        new(-Day, Step: 10),
        new(5 * Minute, Kinds: [Rows, Overview, .. Changes]),
        new(Day, Step: 3600),
        new(Hour, Kinds: [RecordKinds.Alert, RecordKinds.Incident,
            RecordKinds.Mark, RecordKinds.Term, RecordKinds.Claim, ObservedPeriod.Kind]),
        new(-Day, Step: 60),
        new(-Day, Kinds: [Rows, .. Snapshots, .. Changes]),
    ];

    /// <summary>The bytes that may be inserted between two evictions.</summary>
    private long SliceBytes => Math.Min(_maxBytes / 64, MaxEvictedBytes / 4);

    /// <remarks>A time in the future is from a wrong clock, and would hide the data that is recorded now.</remarks>
    public override Task<List<ArchiveReach>> ReachAsync(CancellationToken cancel) => QueryAsync(
        $"""
        SELECT substr(name, 7), value FROM positions
        WHERE name GLOB 'reach *' AND value <= {_time.GetUtcNow().AddDays(1).ToUnixTimeMilliseconds()} ORDER BY name
        """,
        row => new ArchiveReach(row.GetString(0), DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(1))),
        cancel);

    protected override Task BoundTransactionAsync(CancellationToken cancel) => EvictAsync(reserved: 0, cancel);

    /// <param name="reserved">The size of a large row that follows. It counts as if it were in the file.</param>
    private async Task EvictAsync(long reserved, CancellationToken cancel)
    {
        var floor = await UsedBytesAsync(cancel) - MaxEvictedBytes;
        await EvictDownToAsync(_maxBytes / 4 * 3, () => PackSnapshotsAsync(cancel));
        await EvictDownToAsync(_maxBytes / 4 * 3, () => EvictEventsAsync(cancel));
        foreach (var stage in await UsedBytesAsync(cancel) + reserved > _maxBytes / 10 * 9 ? Stages : [])
        {
            var before = _time.GetUtcNow().ToUnixTimeSeconds() - stage.SparedSeconds;
            await EvictDownToAsync(_maxBytes / 10 * 9, () => stage switch
            {
                { IsFuture: true } => EvictFutureAsync(before, cancel),
                { Kinds: { } kinds } => EvictRecordsAsync(kinds, before * 1000, cancel),
                _ => EvictPointsAsync(stage.Step, before, cancel),
            });
        }

        await ExecuteAsync(Sql($"PRAGMA max_page_count = {_maxBytes / PageBytes}"), cancel);

        async Task EvictDownToAsync(long bytes, Func<Task<bool>> evict)
        {
            var hasMore = true;
            while (hasMore && await UsedBytesAsync(cancel) + reserved > Math.Max(bytes, floor))
            {
                hasMore = await evict();
            }
        }
    }

    private Task<long> UsedBytesAsync(CancellationToken cancel) => QueryNumberAsync(
        $"SELECT (page_count - freelist_count) * {PageBytes} FROM pragma_page_count, pragma_freelist_count", cancel);

    /// <summary>
    /// Applications can publish any number of events. A few stay, so that a full archive has the newest.
    /// </summary>
    private async Task<bool> EvictEventsAsync(CancellationToken cancel)
    {
        var isExcess = await QueryNumberAsync(
            $"""
            SELECT count(*) > {SparedEvents} OR total(bytes) > {_maxBytes / 16}
            FROM (SELECT octet_length(body) AS bytes FROM records WHERE kind = {RecordKinds.Event}
                LIMIT {SparedEvents + 1})
            """,
            cancel);
        return isExcess == 1 && await EvictRecordsAsync([RecordKinds.Event], long.MaxValue, cancel);
    }

    /// <summary>
    /// Deletes some of what a wrong clock has dated after a Unix second, which no other stage reaches. The present
    /// clock can be the wrong one, so hourly points and the records that are evicted last stay.
    /// </summary>
    private async Task<bool> EvictFutureAsync(long after, CancellationToken cancel)
    {
        string[] kinds = [Rows, .. Snapshots, .. Changes];
        var deleted = await ExecuteAsync(
            $"""
            DELETE FROM blocks WHERE rowid IN (
                SELECT rowid FROM blocks WHERE step IN (1, 10, 60) AND at > {after} LIMIT {RecordsPerEviction});
            DELETE FROM records WHERE rowid IN (
                SELECT rowid FROM records INDEXED BY records_by_time WHERE at > {after * 1000}
                    AND kind IN (SELECT value FROM json_each({JsonSerializer.Serialize(kinds)}))
                LIMIT {RecordsPerEviction});
            """,
            cancel);
        return deleted > 0;
    }

    /// <summary>Deletes the oldest records of the kind and region that reach back furthest.</summary>
    private async Task<bool> EvictRecordsAsync(string[] kinds, long before, CancellationToken cancel)
    {
        // The recursion seeks each region in the primary key. GROUP BY would scan all records.
        var deleted = await QueryAsync(
            $"""
            WITH RECURSIVE lists (k, r) AS (
                SELECT value, (SELECT min(region) FROM records WHERE kind = value)
                    FROM json_each({JsonSerializer.Serialize(kinds)})
                UNION ALL SELECT k, (SELECT min(region) FROM records WHERE kind = k AND region > r)
                    FROM lists WHERE r NOTNULL)
            DELETE FROM records WHERE rowid IN (
                SELECT rowid FROM records WHERE at < {before} AND (kind, region) = (
                    SELECT k, r FROM lists WHERE r NOTNULL
                    ORDER BY (SELECT min(at) FROM records WHERE kind = k AND region = r) LIMIT 1)
                ORDER BY at LIMIT {RecordsPerEviction})
            RETURNING replace(kind, {Packed}, ''), at
            """,
            row => new PositionRow($"reach {row.GetString(0)}", row.GetInt64(1) + 1),
            cancel);
        if (deleted.MaxBy(reach => reach.Value) is not { } newest)
        {
            return false;
        }

        if (newest.Name == $"reach {RecordKinds.Incident}")
        {
            await ExecuteAsync(
                $"DELETE FROM records WHERE kind = {RecordKinds.IncidentId} AND at < {newest.Value}", cancel);
        }

        await AdvanceAsync(newest, cancel);
        return true;
    }

    /// <summary>Deletes the oldest window of a tier, if it ends before a Unix second.</summary>
    private async Task<bool> EvictPointsAsync(int step, long before, CancellationToken cancel)
    {
        var oldest = await QueryNumberAsync(
            $"SELECT coalesce(min(at), {before}) FROM blocks WHERE step = {step}", cancel);
        var end = BlockRow.StartOf(step, oldest) + BlockRow.WindowOf(step);
        if (end > before)
        {
            return false;
        }

        await DeletePointsAsync(step, end, cancel);
        var since = Math.Min(end, _time.GetUtcNow().ToUnixTimeSeconds());
        await AdvanceAsync(new($"reach {PointRow.NameOf(step)}", since * 1000), cancel);
        return true;
    }

    /// <summary>A tier, or kinds of records.</summary>
    /// <param name="SparedSeconds">Newer data stays. A negative age includes the window that is still open.</param>
    /// <param name="IsFuture">Whether the stage evicts the newer data instead.</param>
    private sealed record Stage(long SparedSeconds, int Step = 0, string[]? Kinds = null, bool IsFuture = false);
}
