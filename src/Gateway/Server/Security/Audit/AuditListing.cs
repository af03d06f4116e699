using System.Runtime.CompilerServices;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// Lists the audit log for one request: first this gateway's files, then the older entries of the archive. A gateway with a new data directory, such as
/// a replaced pod, has only recent entries in its files.
/// </summary>
/// <remarks>
/// The files are in the order of the cluster's log, and the archive is in the order of time. The orders differ, because a sign-in or a denial enters the
/// log after it happened. Therefore the archive is read with an overlap, and the entries that the files have already supplied are left out.
/// </remarks>
/// <param name="recorder">Null without authentication.</param>
internal sealed class AuditListing(
    AuditQuery query, AuditRecorder? recorder, RecordReader archive, string region, Deadlines deadlines)
{
    private const long OverlapMs = 10_000;

    /// <summary>The archived rows that are read to fill a page which already has entries from the files.</summary>
    private const int MaxFillRows = 1000;

    /// <summary>After this time, such a page is returned as it is, so that a database that hangs does not delay the files.</summary>
    private static readonly TimeSpan FillLimit = TimeSpan.FromSeconds(2);

    private readonly ListGaps _archiveGaps = new();

    /// <exception cref="RefusedRequestException">The page depends on the archive, which is unavailable.</exception>
    public async Task<Page<AuditEntry>> ReadPageAsync(PageQuery page, CancellationToken cancel)
    {
        var found = await ReadEntriesAsync(page, cancel);
        return found with { Gaps = FindGaps() };
    }

    /// <summary>The periods of the corrupt records that the reads so far have skipped; null if there are none.</summary>
    public List<TimeGap>? FindGaps()
    {
        var inFiles = (recorder?.Logs ?? []).SelectMany(log => log.Gaps());
        return ListGaps.Within(inFiles.Concat(_archiveGaps.All), query.From, query.To);
    }

    private async Task<Page<AuditEntry>> ReadEntriesAsync(PageQuery page, CancellationToken cancel)
    {
        var cursor = AuditCursor.Of(page);
        cursor = cursor with { GapEnd = new[] { cursor.GapEnd, GapEnd() }.Max() };
        if (cursor.RowAt is not null)
        {
            return await FillAsync([], Complete(cursor), page.Limit, RecordReader.MaxScanned, cancel);
        }

        var entries = ReadFilesAfter(cursor).Take(page.Limit + 1).ToList();
        var files = new Page<AuditEntry>([.. entries.Take(page.Limit)], null);
        cursor = files.Items.Aggregate(cursor, (position, entry) => position.After(entry));
        if (entries.Count > page.Limit)
        {
            return files with { NextCursor = cursor.Encode() };
        }

        var hasItems = files.Items.Count > 0;
        var hasRange = query is not { From: null, To: null };
        cursor = EnterArchive(cursor);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(hasItems ? deadlines.Of(FillLimit) : Timeout.InfiniteTimeSpan);
        try
        {
            return await FillAsync([.. files.Items], cursor, page.Limit, hasItems ? MaxFillRows : RecordReader.MaxScanned, limit.Token);
        }
        catch (RefusedRequestException) when (hasItems || !hasRange)
        {
            return files with { NextCursor = cursor.Encode(), End = EndWithoutArchive(cursor) };
        }
        catch (Exception) when (limit.IsCancellationRequested && !cancel.IsCancellationRequested)
        {
            // Each database driver reports a cancellation with its own exception.
            return files with { NextCursor = cursor.Encode() };
        }
    }

    /// <summary>The end of the latest gap in this gateway's files; null if there is none since the start of the time range.</summary>
    public DateTimeOffset? GapEnd()
    {
        var end = recorder?.GapEnd();
        return query.From >= end ? null : end;
    }

    public static string DescribeGap(DateTimeOffset end) =>
        $"Records before {Iso(end)} can be missing, because a gateway did not receive all log entries. See its records with the result 'missing'.";

    /// <summary>The warning for an export that reaches back before this gateway's files; null for any other export.</summary>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task<string?> FindEarlierPeriodAsync(CancellationToken cancel)
    {
        if (recorder?.CompleteFrom() is not { } filesFrom || query.From >= filesFrom)
        {
            return null;
        }

        var start = new[] { recorder.Start(), await ReadArchiveStartAsync(cancel) }.Min();
        return start < filesFrom ? DescribeFilesStart(filesFrom) : null;
    }

    public async IAsyncEnumerable<AuditEntry> ReadAllAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        AuditEntry? last = null;
        foreach (var entry in ReadFiles())
        {
            last = entry;
            yield return entry;
        }

        var cursor = EnterArchive(new() { Last = last is null ? null : AuditMark.Of(last) });
        await foreach (var (_, entry) in ScanArchiveAsync(cursor, cancel))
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
            return ReadFiles();
        }

        // The id finds the entry at the gateway that listed it. Another gateway has to search.
        var same = ReadFiles(last.Id + 1).Take(1).Concat(ReadFiles()).FirstOrDefault(last.Is);
        if (same is not null)
        {
            return ReadFiles(same.Id);
        }

        return ReadFiles().SkipWhile(entry => !cursor.CanResumeAt(entry));
    }

    private AuditCursor EnterArchive(AuditCursor cursor) =>
        cursor with { RowAt = cursor.Last?.At + OverlapMs ?? long.MaxValue, FilesFrom = recorder?.CompleteFrom() };

    /// <summary>A cursor of 0.9.0 can have only a time. If the files end at that time, they have the rest.</summary>
    private AuditCursor Complete(AuditCursor cursor)
    {
        if (cursor.FilesFrom is not null)
        {
            return cursor;
        }

        if (cursor.RowKey == "" && ReadFiles().Min(entry => (long?)entry.At.ToUnixTimeMilliseconds()) == cursor.RowAt)
        {
            return EnterArchive(cursor with { Last = ReadFiles().Select(AuditMark.Of).LastOrDefault() });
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

        return new(items, null) { End = await FindEndAsync(cursor, cancel) };
    }

    /// <returns>Each row, with its entry if that belongs in the list.</returns>
    private async IAsyncEnumerable<(RecordRow Row, AuditEntry? Entry)> ScanArchiveAsync(
        AuditCursor cursor, [EnumeratorCancellation] CancellationToken cancel)
    {
        if (!archive.IsEnabled)
        {
            yield break;
        }

        var listed = new Lazy<HashSet<long>>(() => HashListed(cursor));
        var range = new RecordRange(RecordKinds.Audit, region, query.From, query.To) { Gaps = _archiveGaps };
        await foreach (var row in archive.ScanAsync(range, (cursor.RowAt!.Value, cursor.RowKey), cancel))
        {
            var entry = row.Read<AuditEntry>();
            var isNewer = cursor.Last is { } last && row.At >= last.At && entry.Revision >= last.Revision;
            var belongs = !isNewer && query.Matches(entry) && !listed.Value.Contains(AuditMark.HashOf(entry));
            yield return (row, belongs ? entry : null);
        }
    }

    /// <summary>The entries that the files have supplied, as far as the scan of the archive can meet them again.</summary>
    private HashSet<long> HashListed(AuditCursor cursor)
    {
        if (cursor.Last is not { } last)
        {
            return [];
        }

        var unlisted = ReadFilesAfter(cursor).FirstOrDefault()?.Id ?? 0;
        var listed = ReadFiles().TakeWhile(entry => entry.Id > unlisted);
        return [.. listed.Where(entry => entry.At.ToUnixTimeMilliseconds() < last.At + OverlapMs).Select(AuditMark.HashOf)];
    }

    private async Task<AuditEnd?> FindEndAsync(AuditCursor cursor, CancellationToken cancel)
    {
        var filesFrom = cursor.FilesFrom;
        if (cursor.GapEnd is null && query.From >= filesFrom)
        {
            return null;
        }

        var archiveStart = await ReadArchiveStartAsync(cancel);

        // Another gateway's files can have supplied earlier entries than this gateway has.
        DateTimeOffset? listedFrom = cursor.Last is { } last ? DateTimeOffset.FromUnixTimeMilliseconds(last.At) : null;
        if (new[] { filesFrom, recorder?.Start(), archiveStart, listedFrom }.Min() is not { } start)
        {
            return null;
        }

        // The archive does not record when Archive:AuditWrites was set, so only the files are known to be complete.
        var completeFrom = filesFrom ?? start;
        if (cursor.GapEnd is null && query.From >= completeFrom)
        {
            return null;
        }

        var detail = $"The audit log has no records before {Iso(start)}. Older ones have expired, or were not stored in a shared archive.";
        if (completeFrom > start)
        {
            detail += $" {DescribeFilesStart(completeFrom)}";
        }

        if (cursor.GapEnd is { } gap && gap > completeFrom)
        {
            completeFrom = gap;
            detail += $" {DescribeGap(gap)}";
        }

        return new(start, completeFrom, IsArchiveUnavailable: false, detail);
    }

    private AuditEnd? EndWithoutArchive(AuditCursor cursor)
    {
        if (recorder is null || new[] { cursor.FilesFrom, cursor.GapEnd }.Max() is not { } from)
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

    private static string DescribeFilesStart(DateTimeOffset start) =>
        $"Records before {Iso(start)} can be missing, because this gateway's files begin there. Another gateway may have them. "
        + "The archive has ordinary writes only from periods in which Archive:AuditWrites was set.";

    private static string Iso(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
