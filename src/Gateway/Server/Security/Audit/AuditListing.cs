using System.Runtime.CompilerServices;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Audit;

/// <summary>
/// Lists the audit log for one request: first this gateway's files, then the older entries of the archive. A gateway with a new data directory, such as
/// a replaced pod, has only recent entries in its files.
/// </summary>
/// <remarks>
/// The files are in the order of the cluster's log, and the archive is in the order of time. The orders differ, because a sign-in or a denial enters the
/// log after it happened. Therefore the archive is read with an overlap, and the entries that the files have already supplied are left out.
/// </remarks>
/// <param name="recorder">Null without authentication.</param>
internal sealed class AuditListing(AuditQuery query, AuditRecorder? recorder, RecordReader archive, bool archivesWrites, string region)
{
    private const long OverlapMs = 10_000;

    /// <summary>The archived rows that are read to fill a page which already has entries from the files.</summary>
    private const int MaxFillRows = 1000;

    /// <summary>After this time, such a page is returned as it is, so that a database that hangs does not delay the files.</summary>
    private static readonly TimeSpan FillLimit = TimeSpan.FromSeconds(2);

    /// <exception cref="RefusedRequestException">The page depends on the archive, which is unavailable.</exception>
    public async Task<Page<AuditEntry>> ReadPageAsync(PageQuery page, CancellationToken cancel)
    {
        var cursor = AuditCursor.Of(page);
        if (cursor.RowAt is not null)
        {
            return await FillAsync([], Complete(cursor), page.Limit, RecordReader.MaxScanned, cancel);
        }

        var files = page.Cut([.. ReadFilesAfter(cursor).Take(page.Limit + 1)], entry => entry, CursorAfter);
        if (files.NextCursor is not null)
        {
            return files;
        }

        // For compatibility, the first page of a time range has only the files' entries.
        var hasItems = files.Items.Count > 0;
        var hasRange = query is not { From: null, To: null };
        if (hasItems && hasRange && page.Cursor is null && archive.IsEnabled)
        {
            return files with { NextCursor = AuditCursor.EncodeBefore(files.Items.Min(entry => entry.At)) };
        }

        cursor = EnterArchive(hasItems ? AuditMark.Of(files.Items[^1]) : cursor.Last);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(hasItems ? FillLimit : Timeout.InfiniteTimeSpan);
        try
        {
            return await FillAsync([.. files.Items], cursor, page.Limit, hasItems ? MaxFillRows : RecordReader.MaxScanned, limit.Token);
        }
        catch (RefusedRequestException) when (hasItems || !hasRange)
        {
            return files with { NextCursor = cursor.Encode(), End = EndWithoutArchive(cursor.FilesFrom) };
        }
        catch (Exception) when (limit.IsCancellationRequested && !cancel.IsCancellationRequested)
        {
            // Each database driver reports a cancellation with its own exception.
            return files with { NextCursor = cursor.Encode() };
        }

        static string CursorAfter(AuditEntry entry) => new AuditCursor { Last = AuditMark.Of(entry) }.Encode();
    }

    public async IAsyncEnumerable<AuditEntry> ReadAllAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        AuditEntry? last = null;
        foreach (var entry in ReadFiles())
        {
            last = entry;
            yield return entry;
        }

        await foreach (var (_, entry) in ScanArchiveAsync(EnterArchive(last is null ? null : AuditMark.Of(last)), cancel))
        {
            if (entry is not null)
            {
                yield return entry;
            }
        }
    }

    /// <summary>The matching entries before an id, newest first.</summary>
    public IEnumerable<AuditEntry> ReadFiles(long before = long.MaxValue)
    {
        var sources = (recorder?.Logs ?? [])
            .Select(log => log.Before(before, query.From, query.Texts).Where(query.Matches).GetEnumerator())
            .Where(source => source.MoveNext())
            .ToList();
        while (sources.MaxBy(source => source.Current.Id) is { } newest)
        {
            yield return newest.Current;
            if (!newest.MoveNext())
            {
                sources.Remove(newest);
            }
        }
    }

    public async Task<bool> IsArchiveUnavailableAsync(CancellationToken cancel)
    {
        try
        {
            await ReadArchiveStartAsync(cancel);
            return false;
        }
        catch (RefusedRequestException)
        {
            return true;
        }
    }

    private IEnumerable<AuditEntry> ReadFilesAfter(AuditCursor cursor)
    {
        if (cursor.Last is not { } last)
        {
            return ReadFiles(cursor.BeforeId ?? long.MaxValue);
        }

        // The id finds the entry at the gateway that listed it. Another gateway has to search.
        var same = ReadFiles(last.Id + 1).Take(1).Concat(ReadFiles()).FirstOrDefault(last.Is);
        if (same is not null)
        {
            return ReadFiles(same.Id);
        }

        return ReadFiles().Where(entry => entry.At.ToUnixTimeMilliseconds() < last.At);
    }

    private AuditCursor EnterArchive(AuditMark? last) =>
        new() { Last = last, RowAt = last?.At + OverlapMs ?? long.MaxValue, FilesFrom = recorder?.CompleteFrom() };

    /// <summary>A cursor of <see cref="AuditCursor.EncodeBefore"/> has only a time. If the files end at that time, they have the rest.</summary>
    private AuditCursor Complete(AuditCursor cursor)
    {
        if (cursor.FilesFrom is not null)
        {
            return cursor;
        }

        if (cursor.RowKey == "" && ReadFiles().Min(entry => (long?)entry.At.ToUnixTimeMilliseconds()) == cursor.RowAt)
        {
            return EnterArchive(ReadFiles().Select(AuditMark.Of).LastOrDefault());
        }

        return cursor with { FilesFrom = recorder?.CompleteFrom() };
    }

    private async Task<Page<AuditEntry>> FillAsync(
        List<AuditEntry> items, AuditCursor cursor, int limit, int maxRows, CancellationToken cancel)
    {
        var rows = 0;
        await foreach (var (row, entry) in ScanArchiveAsync(cursor, cancel))
        {
            if (rows == maxRows || (entry is not null && items.Count == limit))
            {
                return new(items, cursor.Encode());
            }

            rows++;
            cursor = cursor with { RowAt = row.At, RowKey = row.Key };
            if (entry is not null)
            {
                items.Add(entry);
            }
        }

        return new(items, null) { End = await FindEndAsync(cursor.FilesFrom, cancel) };
    }

    /// <returns>Each row, with its entry if that belongs in the list.</returns>
    private async IAsyncEnumerable<(RecordRow Row, AuditEntry? Entry)> ScanArchiveAsync(
        AuditCursor cursor, [EnumeratorCancellation] CancellationToken cancel)
    {
        if (!archive.IsEnabled)
        {
            yield break;
        }

        var listed = new Lazy<HashSet<long>>(() => HashListed(cursor.Last));
        var range = new RecordRange(RecordKinds.Audit, region, query.From, query.To);
        await foreach (var row in archive.ScanAsync(range, (cursor.RowAt!.Value, cursor.RowKey), cancel))
        {
            var entry = row.Read<AuditEntry>();
            var isNewer = cursor.Last is { } last && row.At >= last.At && entry.Revision >= last.Revision;
            var belongs = !isNewer && query.Matches(entry) && !listed.Value.Contains(AuditMark.HashOf(entry));
            yield return (row, belongs ? entry : null);
        }
    }

    /// <summary>The entries that the files have supplied, as far as the scan of the archive can meet them again.</summary>
    private HashSet<long> HashListed(AuditMark? last)
    {
        if (last is null)
        {
            return [];
        }

        var listed = ReadFiles().TakeWhile(entry => !last.Is(entry));
        return [.. listed.Where(entry => entry.At.ToUnixTimeMilliseconds() < last.At + OverlapMs).Select(AuditMark.HashOf)];
    }

    private async Task<AuditEnd?> FindEndAsync(DateTimeOffset? filesFrom, CancellationToken cancel)
    {
        if (query.From >= filesFrom)
        {
            return null;
        }

        var archiveStart = await ReadArchiveStartAsync(cancel);
        if (new[] { filesFrom, recorder?.Start(), archiveStart }.Min() is not { } start)
        {
            return null;
        }

        var completeFrom = new[] { filesFrom, archivesWrites ? archiveStart : null }.Min() ?? start;
        if (query.From >= completeFrom)
        {
            return null;
        }

        var detail = $"The audit log has no records before {Iso(start)}. Older ones have expired, or were not stored in a shared archive.";
        if (completeFrom > start)
        {
            detail += $" Before {Iso(completeFrom)}, it is incomplete: ordinary writes are archived only with Archive:AuditWrites.";
        }

        return new(start, completeFrom, IsArchiveUnavailable: false, detail);
    }

    private AuditEnd? EndWithoutArchive(DateTimeOffset? filesFrom)
    {
        if (recorder is null || filesFrom is not { } from)
        {
            return null;
        }

        return new(recorder.Start(), from, IsArchiveUnavailable: true, $"The archive is unavailable, so records before {Iso(from)} can be missing.");
    }

    private async Task<DateTimeOffset?> ReadArchiveStartAsync(CancellationToken cancel)
    {
        if (!archive.IsEnabled)
        {
            return null;
        }

        var range = new RecordRange(RecordKinds.Audit, region, null, null, OldestFirst: true);
        var oldest = await archive.ScanAsync(range, null, cancel).FirstOrDefaultAsync(cancel);
        return oldest is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(oldest.At);
    }

    private static string Iso(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
