using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <param name="Next">The rank or cursor of the next page; null at the end.</param>
internal sealed record EntryPage(List<JobEntry> Entries, string? Next);

/// <summary>
/// Reads the entries and jobs of one library in replies that are bounded in bytes. Entries that are whole jobs go through the
/// <see cref="RedisPager"/>. For ids, it measures the large parts of each job first, and reads only as many jobs as fit.
/// </summary>
internal sealed class JobReader(JobStore store, IJobLibrary library)
{
    public const int FirstBatch = 100;

    private const int MaxBatch = 2000;

    /// <summary>The size of a key on a server without MEMORY USAGE.</summary>
    private const int AssumedBytes = 8 << 10;

    /// <summary>ARGV: a field for each key.</summary>
    private const string Heads = """
        local heads = {}
        for at, key in ipairs(KEYS) do heads[at] = string.sub(redis.call('HGET', key, ARGV[at]) or '', 1, 8192) end
        return heads
        """;

    public IJobLibrary Library => library;

    public DateTimeOffset Now => store.Time.GetUtcNow();

    private int MaxBytes => Math.Min(2 << 20, store.ReplyBytes);

    /// <summary>The number of entries to request after a batch of this many. Those that do not fit are requested in vain.</summary>
    public static int BatchAfter(int count) => Math.Min((count * 4) + 5, MaxBatch);

    /// <inheritdoc cref="PagesAsync"/>
    public async Task<EntryPage> PageAsync(JobSet set, RedisRange range, bool abbreviates, string? sought = null) =>
        set.IsAsked
            ? new(await library.AskForAsync(set), null)
            : (await PagesAsync([(set, range)], abbreviates, sought))[0];

    /// <param name="abbreviates">Whether large entries can lack most of their payload. An action needs the exact entry.</param>
    /// <param name="sought">An entry that contains this text is exact.</param>
    public async Task<List<EntryPage>> PagesAsync(
        List<(JobSet Set, RedisRange Range)> ranges, bool abbreviates, string? sought = null)
    {
        if (library.HasIds)
        {
            var replies = await store.ReadEachAsync(ranges, each => [each.Range.ToCommand()]);
            return replies.ConvertAll(each => EntriesOf(each.Item.Set, each.Item.Range.PageOf(each.Replies[0])));
        }

        var pages = new List<EntryPage>();
        foreach (var ((set, range), read) in ranges.Zip(await store.PagesAsync(ranges.ConvertAll(each => each.Range), abbreviates, sought)))
        {
            var page = EntriesOf(set, read);
            var abbreviated = await library.ReadAsync(page.Entries.FindAll(entry => entry.Cuts is not null), JobDepth.Times);
            pages.Add(abbreviated.Exists(job => job.IsUnknown) ? await PageAsync(set, range, abbreviates: false) : page);
        }

        return pages;
    }

    /// <summary>Returns the size of the sets, and a value that changes when an entry is added or removed at either end.</summary>
    /// <param name="failedSince">Earlier failures are not counted, if their scores show that.</param>
    public async Task<(long Count, long Signature)> MeasureAsync(
        IReadOnlyList<JobSet> sets, DateTimeOffset? failedSince = null)
    {
        var commands = sets.Select(
            set => set.ScoreOf(failedSince) is { } score ? ["ZCOUNT", set.Key, score, "+inf"] : set.CountCommand);
        var count = (await store.ReadAsync(commands)).Sum(size => (long?)size ?? 0);
        var ends = await PagesAsync(
            [.. sets.SelectMany(set => new[] { (set, set.Range(0, 1)), (set, set.Backwards.Range(0, 1)) })], abbreviates: true);
        var entries = ends.SelectMany(page => page.Entries);
        return (count, entries.Aggregate(count, (sum, entry) => unchecked((sum * 31) + entry.Fingerprint + entry.Score.GetHashCode())));
    }

    /// <summary>Returns the rank of the first entry with this score or a higher one.</summary>
    public async Task<long> RankOfAsync(JobSet set, long score) =>
        (long?)(await store.ReadAsync([["ZCOUNT", set.Key, "-inf", "(" + score]]))[0] ?? 0;

    /// <summary>Decodes any number of entries.</summary>
    public async Task<List<Job>> ReadAllAsync(IEnumerable<JobEntry> entries, JobDepth depth)
    {
        var left = entries.ToList();
        var jobs = new List<Job>();
        for (var count = FirstBatch; left.Count > 0;)
        {
            var some = await FitAsync([.. left.Take(count)], depth);
            jobs.AddRange(await library.ReadAsync(some, depth));
            left.RemoveRange(0, some.Count);
            count = BatchAfter(some.Count);
        }

        return jobs;
    }

    /// <summary>
    /// Returns the first entries, as many as the library may read in one request. Below the full depth, large payloads are
    /// cut.
    /// </summary>
    /// <param name="least">The number of entries that are returned whatever their sizes.</param>
    public async Task<List<JobEntry>> FitAsync(List<JobEntry> entries, JobDepth depth, int least = 1)
    {
        var limit = await library.CountFittingAsync(entries, MaxBytes);
        entries = [.. entries.Take(Math.Max(limit, least))];
        var parts = entries.SelectMany((entry, index) => library.PartsOf(entry, depth).Select(part => (Index: index, Part: part))).ToList();
        var sizes = await SizesAsync(parts.ConvertAll(each => each.Part));
        var measured = parts.Zip(sizes, (each, size) => new MeasuredPart(each.Index, each.Part, size, depth))
            .ToLookup(part => part.Index);
        var count = 0;
        for (var bytes = 0L; count < entries.Count; count++)
        {
            bytes += measured[count].Sum(
                part => part.IsCut && !part.Part.IsRequired ? part.Bytes / RedisPager.CopyDiscount : part.Bytes);
            if (bytes > MaxBytes && count >= least)
            {
                break;
            }
        }

        var fitting = entries[..count];
        var large = Enumerable.Range(0, count).SelectMany(index => measured[index]).Where(part => part.IsCut).ToList();
        var heads = large is []
            ? null
            : await store.TryScriptAsync(Heads, large.Select(each => each.Part.Key), [.. large.Select(each => each.Part.Field!)]);
        foreach (var (at, (index, part, size, _)) in large.Index().Where(each => heads is not null || !each.Item.Part.IsRequired))
        {
            var cuts = fitting[index].Cuts?.ToDictionary() ?? [];
            cuts[part.Field!] = new((byte[]?)heads?[at] ?? [], size);
            fitting[index] = fitting[index] with { Cuts = cuts };
        }

        return fitting;
    }

    private async Task<List<long>> SizesAsync(List<JobPart> parts, bool hasMemoryUsage = true)
    {
        try
        {
            var sizes = await store.ReadEachAsync(parts, part => part switch
            {
                { Field: { } field } => [["HSTRLEN", part.Key, field]],
                _ when hasMemoryUsage => [["MEMORY", "USAGE", part.Key, "SAMPLES", 0]],
                _ => [],
            });
            return sizes.ConvertAll(each => each.Replies is [var size] ? (long?)size ?? 0 : AssumedBytes);
        }
        catch (SystemFailure failure) when (hasMemoryUsage && RedisServers.IsUnavailable(failure.Gap))
        {
            // Some hosted services disable MEMORY.
            return await SizesAsync(parts, hasMemoryUsage: false);
        }
    }

    private EntryPage EntriesOf(JobSet set, RedisPage page) => new(page.Rows.ConvertAll(row => EntryOf(set, row)), page.Next);

    private JobEntry EntryOf(JobSet set, RedisResult[] row)
    {
        var member = set.Kind == JobSetKind.Hash ? row[1] : row[0];
        var score = set.Kind == JobSetKind.SortedSet ? $"{row[1]}" : "";
        return member.Length < 0
            ? new(set, (byte[])member!, score)
            : AbbreviatedEntry.Of(set, member, score, library.PayloadMember!);
    }

    /// <param name="Index">The index of the part's entry.</param>
    private sealed record MeasuredPart(int Index, JobPart Part, long Bytes, JobDepth Depth)
    {
        public bool IsCut => Part.IsPayload && Depth != JobDepth.Full && Bytes > RedisPager.LargeBytes;
    }
}
