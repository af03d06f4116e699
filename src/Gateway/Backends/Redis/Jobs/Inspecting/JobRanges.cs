using System.Buffers.Text;
using System.Text;

namespace Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

/// <summary>An entry of a set, and its position.</summary>
/// <param name="Queue">The queue that has the set. For a shared set, any queue of the installation.</param>
internal sealed record JobPlace(JobQueue Queue, JobEntry Entry, long Rank)
{
    public string Cursor => JobRanges.CursorOf(Entry.Set, Rank);
}

/// <summary>
/// Reads the sets of many queues as one sequence, in the order of their keys. One request covers many small sets.
/// </summary>
internal sealed class JobRanges
{
    private const int MaxSetsPerRequest = 100;

    private readonly List<Part> _parts;
    private int _part;
    private long _rank;

    private JobRanges(List<Part> parts) => _parts = parts;

    public long Total => _parts.Sum(part => part.Size);

    /// <summary>Changes when the size of a set does.</summary>
    public long Signature => _parts.Aggregate(0, (hash, part) => HashCode.Combine(hash, part.Set.Key, part.Size));

    public bool IsDone => _part == _parts.Count;

    /// <summary>The position of the next entry; null at the end.</summary>
    public string? Cursor => IsDone ? null : CursorOf(_parts[_part].Set, _rank);

    public static string CursorOf(JobSet set, long rank) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{rank} {set.Key}"));

    public static async Task<JobRanges> OpenAsync(
        IEnumerable<JobQueue> queues, Func<JobQueue, IEnumerable<JobSet>> setsOf, string? cursor)
    {
        var (fromKey, fromRank) = Parse(cursor);
        var parts = new List<Part>();
        foreach (var onServer in queues.GroupBy(queue => queue.Store))
        {
            var sets = onServer.SelectMany(queue => setsOf(queue).Select(set => new Part(queue, set, 0)))
                .Where(part => string.CompareOrdinal(part.Set.Key, fromKey) >= 0).DistinctBy(part => part.Set.Key);
            var sizes = await onServer.Key.ReadEachAsync(sets, part => [part.Set.CountCommand]);
            parts.AddRange(sizes.Select(each => each.Item with { Size = (long?)each.Replies[0] ?? 0 }));
        }

        parts.RemoveAll(part => part.Size <= (part.Set.Key == fromKey ? fromRank : 0));
        parts.Sort((left, right) => string.CompareOrdinal(left.Set.Key, right.Set.Key));
        return new(parts) { _rank = parts is [var first, ..] && first.Set.Key == fromKey ? fromRank : 0 };
    }

    /// <summary>
    /// Returns the next entries, which are all from one installation, and as many as fit into a request of this depth.
    /// </summary>
    public async Task<List<JobPlace>> NextAsync(int count, JobDepth depth)
    {
        // A page of whole jobs can end early, so only sets of ids share a request.
        var queue = _parts[_part].Queue;
        var parts = _parts.Skip(_part).TakeWhile(part => part.Queue.Library == queue.Library)
            .Take(queue.Library.HasIds ? MaxSetsPerRequest : 1);
        var ranges = new List<(Part Part, long From, int Count)>();
        foreach (var part in parts.TakeWhile(_ => count > 0))
        {
            var from = ranges is [] ? _rank : 0;
            ranges.Add((part, from, (int)Math.Min(count, part.Size - from)));
            count -= ranges[^1].Count;
        }

        var pages = await queue.Reader.PagesAsync(
            ranges.ConvertAll(each => (each.Part.Set, each.Part.Set.Range(each.From, each.Count))), abbreviates: depth != JobDepth.Full);
        var fitting = new Queue<JobEntry>(await queue.Reader.FitAsync([.. pages.SelectMany(page => page.Entries)], depth));
        var places = new List<JobPlace>();
        foreach (var ((part, from, _), page) in ranges.Zip(pages))
        {
            var taken = Math.Min(page.Entries.Count, fitting.Count);
            for (_rank = from; _rank < from + taken; _rank++)
            {
                places.Add(new(part.Queue, fitting.Dequeue(), _rank));
            }

            if (_rank < part.Size && (taken < page.Entries.Count || page.Next is not null))
            {
                break;
            }

            _part++;
            _rank = 0;
        }

        return places;
    }

    /// <summary>Returns the jobs of the next entries, each with the name of its queue's row.</summary>
    public async Task<List<PlacedJob>> NextJobsAsync(int count, JobDepth depth)
    {
        var library = _parts[_part].Queue.Library;
        var places = await NextAsync(count, depth);
        var byEntry = places.ToLookup(place => place.Entry);
        var jobs = await library.ReadAsync([.. places.Select(place => place.Entry)], depth);
        return jobs.ConvertAll(job => new PlacedJob(job, byEntry[job.Entry].First()));
    }

    private static (string Key, long Rank) Parse(string? cursor)
    {
        if (cursor is null)
        {
            return ("", 0);
        }

        var parts = Base64Url.IsValid(cursor) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(cursor)).Split(' ', 2) : [];
        return parts is [var number, var key] && uint.TryParse(number, out var rank) ? (key, rank)
            : throw new InvalidArgumentException("cursor", "'cursor' must be the 'nextCursor' of a previous page.");
    }

    private sealed record Part(JobQueue Queue, JobSet Set, long Size);
}

internal sealed record PlacedJob(Job Job, JobPlace Place)
{
    /// <summary>The name of the row of the job's queue; null if an entry of a shared set names no queue.</summary>
    public string? Queue => Job.Entry.Set.IsShared ? Place.Queue.RowOf(Job.Queue) : Place.Queue.Name;

    public JobLink Link => JobLinks.Active(Queue, Job);
}
