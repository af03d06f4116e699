using System.Runtime.CompilerServices;
using Quorate.Gateway.Operations.Archive.PostgreSql;
using Quorate.Gateway.Operations.Archive.Sqlite;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>The database does not answer, or refuses.</summary>
internal sealed class ArchiveException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>The way to the database: migrated before its first use and after each failure, since it may be another one then.</summary>
internal sealed class ArchiveStore(ArchiveOptions options, TimeProvider? time = null, RecordCheck? check = null)
    : RecordReader, IDisposable
{
    private const int Chunk = 250;

    /// <summary>An event can be as large as a request body.</summary>
    private const int EventChunk = 25;

    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim _migrating = new(1);
    private readonly SemaphoreSlim _readers = new(4);
    private volatile bool _isMigrated;
    private volatile bool _isConverting;

    /// <summary>Raised whenever a read or a rollup has skipped a row.</summary>
    public event Action<CorruptRow>? FoundCorrupt;

    public override bool IsEnabled => options.Enabled;

    /// <exception cref="ArchiveException">It failed, or took longer than the limit.</exception>
    public async Task<T> UseAsync<T>(Func<ArchiveDatabase, CancellationToken, Task<T>> use, TimeSpan limit, CancellationToken cancel)
    {
        if (!options.Enabled)
        {
            throw new ArchiveException("This gateway keeps no history: Archive:Enabled is false.");
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(limit);
        try
        {
            await using var database = Open();
            return await UseAsync(database, use, deadline.Token);
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            _isMigrated = false;
            var cause = error.GetBaseException().Message + SqliteArchive.AdviceFor(error);
            throw new ArchiveException(deadline.IsCancellationRequested ? WhyLate(limit) : cause, error);
        }
    }

    /// <summary>For a request; a few at a time.</summary>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task<T> ReadAsync<T>(Func<ArchiveDatabase, CancellationToken, Task<T>> read, CancellationToken cancel)
    {
        if (!await _readers.WaitAsync(ReadLimit, cancel))
        {
            throw new RefusedRequestException(new ProblemResult(Unavailable, "The archive has too many concurrent readers. Try again."));
        }

        try
        {
            return await UseAsync(read, ReadLimit, cancel);
        }
        catch (ArchiveException error)
        {
            throw new RefusedRequestException(new ProblemResult(Unavailable, error.Message));
        }
        finally
        {
            _readers.Release();
        }
    }

    /// <summary>In chunks, so that a slow reader holds no connection.</summary>
    public override async IAsyncEnumerable<RecordRow> ScanAsync(
        RecordRange range, (long At, string Key)? after, [EnumeratorCancellation] CancellationToken cancel)
    {
        var (from, to) = (range.From?.ToUnixTimeMilliseconds() ?? 0, range.To?.ToUnixTimeMilliseconds() ?? long.MaxValue);
        var (at, key) = after ?? (range.OldestFirst ? from : to, "");
        await NoteEvictionAsync(range, cancel);
        var chunk = range.Kind == RecordKinds.Event ? EventChunk : Chunk;
        List<RecordRow> rows;
        do
        {
            // The narrowed period lets the database skip the partitions and index entries that were read.
            var (first, last) = range.OldestFirst ? (Math.Max(from, at), to - 1) : (from, Math.Min(to - 1, at));
            var query = new RecordQuery(range.Kind, range.Region, first, last)
                { NewestFirst = !range.OldestFirst, After = (at, key), Limit = chunk };
            rows = await ReadAsync((database, limit) => ReadChunkAsync(database, query, range.Gaps, limit), cancel);
            foreach (var row in rows)
            {
                (at, key) = (row.At, row.Key);
                yield return row;
            }
        }
        while (rows.Count == chunk);
    }

    public void Dispose()
    {
        _migrating.Dispose();
        _readers.Dispose();
        if (options is { Enabled: true, Connection: null })
        {
            SqliteArchive.ClosePool(options.Directory);
        }
    }

    private static async Task<List<RecordRow>> ReadChunkAsync(
        ArchiveDatabase database, RecordQuery query, ListGaps? gaps, CancellationToken cancel)
    {
        var rows = await database.RecordsAsync(query, cancel);
        var skipped = database.Corrupt.Where(row => row != CorruptRow.Page).ToList();
        if (skipped.Count > 0)
        {
            var latest = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
            gaps?.Add(skipped.ConvertAll(row => DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(row.AtMs, 0, latest))));
        }

        return rows;
    }

    /// <summary>A range without bounds asks only for what the archive retains, so it lacks nothing.</summary>
    private async Task NoteEvictionAsync(RecordRange range, CancellationToken cancel)
    {
        // Audit records are never evicted.
        if (range.Gaps is null || range.Kind == RecordKinds.Audit || (range.From ?? range.To) is not { } bound)
        {
            return;
        }

        var reach = await ReadAsync((database, limit) => database.ReachAsync(limit), cancel);
        if (reach.Find(each => each.Data == range.Kind) is { } evicted && bound < evicted.Since)
        {
            range.Gaps.Add(range.From ?? DateTimeOffset.UnixEpoch, evicted.Since);
        }
    }

    private string WhyLate(TimeSpan limit) => _isConverting
        ? "The archive is converting the metrics that a release before 0.8.0 recorded. That can take some minutes."
        : $"The database did not respond within {limit.TotalSeconds:0} s.";

    private ArchiveDatabase Open()
    {
        var clock = time ?? TimeProvider.System;
        if (options.Connection is null && _isMigrated && !File.Exists(SqliteArchive.FileIn(options.Directory)))
        {
            // An operator has moved a ruined archive away.
            SqliteArchive.ClosePool(options.Directory);
            _isMigrated = false;
        }

        ArchiveDatabase database = options.Connection is null
            ? new SqliteArchive(options.Directory, options.MaxBytes, clock)
            : new PostgresArchive(options.Connection());
        database.Check = check ?? database.Check;
        database.RetainedSinceMs =
            ArchiveDatabase.RecordsSince(options.Days, clock.GetUtcNow().ToUnixTimeMilliseconds());
        return database;
    }

    private async Task<T> UseAsync<T>(
        ArchiveDatabase database, Func<ArchiveDatabase, CancellationToken, Task<T>> use, CancellationToken cancel)
    {
        try
        {
            await MigrateAsync(database, cancel);
            return await use(database, cancel);
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            database.Recover(error);
            throw;
        }
        finally
        {
            foreach (var row in database.Corrupt)
            {
                FoundCorrupt?.Invoke(row);
            }
        }
    }

    private async Task MigrateAsync(ArchiveDatabase database, CancellationToken cancel)
    {
        await _migrating.WaitAsync(cancel);
        try
        {
            if (!_isMigrated)
            {
                await database.MigrateAsync(cancel);
                await PointConversion.RunAsync(options, database.Corrupt, () => _isConverting = true, cancel);
                _isConverting = false;
                _isMigrated = true;
            }
        }
        finally
        {
            _migrating.Release();
        }
    }
}
