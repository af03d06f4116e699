using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>Lists the jobs of a queue, and finds jobs by id.</summary>
internal static class JobSearch
{
    private const int MaxBytes = 16 << 20;

    /// <summary>The elements that the LPOS commands of one lookup may compare in a list. A longer list is read in pages.</summary>
    private const int MaxCompared = 100_000;

    private const int IdsPerPage = 2000;
    private const int PagesPerRequest = 20;

    private static readonly TimeSpan TimeToFind = TimeSpan.FromSeconds(15);

    public static async Task<JobPage> ListAsync(JobQueue queue, JobFilter filter, int limit, string? cursor)
    {
        var sets = queue.SetsOf(filter.State);
        var actions = queue.ActionsOf(filter.State);
        var ofAll = Array.FindAll(actions, action => ActionInfo.Of(action).SelectsJobs);
        var began = RealTime.Clock.GetTimestamp();
        var (at, items, scanned, bytes) = (Position.Parse(cursor), new List<JobView>(), 0, 0L);
        var depth = filter.Text is null ? JobDepth.Listed : JobDepth.Full;
        var batch = Math.Min(limit + 1, JobReader.FirstBatch);
        while (at.Set < sets.Length && scanned < Inspection.MaxScanned && bytes < MaxBytes
            && RealTime.Clock.GetElapsedTime(began) < queue.Store.TimePerPage)
        {
            // The pages of a hash must have the same size each time, because a cursor can point into one.
            var (set, isHash) = (sets[at.Set], sets[at.Set].Kind == JobSetKind.Hash);
            var count = isHash ? JobReader.FirstBatch : Math.Min(batch, Inspection.MaxScanned - scanned);
            var page = await queue.Reader.PageAsync(set, set.Range(at.From, count), abbreviates: depth == JobDepth.Listed);
            page = EndBelow(page, set.ScoreOf(filter.FailedSince));
            var entries = await queue.Reader.FitAsync([.. page.Entries.Skip(at.Skip)], depth);
            var jobs = await queue.Library.ReadAsync(entries, depth);
            foreach (var job in jobs.Where(job => queue.Has(job) && queue.Matches(job, filter)))
            {
                if (items.Count == limit)
                {
                    var index = entries.IndexOf(job.Entry);
                    var rest = isHash ? at with { Skip = at.Skip + index } : at with { From = at.From + (ulong)index };
                    return new(items, rest.Text, scanned + index, ofAll);
                }

                items.Add(job.ViewOf(Job.ListedBytes, actions));
            }

            var isCut = at.Skip + entries.Count < page.Entries.Count;
            var next = isCut ? at.From + (ulong)entries.Count : ulong.Parse(page.Next ?? "0", CultureInfo.InvariantCulture);
            (at, scanned, bytes) = (new(next == 0 ? at.Set + 1 : at.Set, next, 0), scanned + entries.Count, bytes + jobs.Sum(job => job.Size));
            batch = JobReader.BatchAfter(entries.Count);
        }

        return new(items, at.Set < sets.Length ? at.Text : null, scanned, ofAll);
    }

    /// <summary>Finds jobs in some states, which are searched in their order.</summary>
    /// <exception cref="SystemFailure">The library has no index of ids, and the queue is too long to search.</exception>
    public static async Task<List<Job>> FindAsync(
        JobQueue queue, IReadOnlyList<string> ids, IEnumerable<string> states, JobDepth depth)
    {
        var sets = states.SelectMany(queue.SetsOf).ToList();
        var found = new Dictionary<string, Job>();
        var began = RealTime.Clock.GetTimestamp();
        if (queue.Library.HasIds)
        {
            Add(await queue.Reader.ReadAllAsync(await LookUpAsync(queue, ids, sets), depth));

            // The entry of an active job can also name its execution.
            sets.RemoveAll(set => set.State != JobStates.Active);
        }
        else if (sets.Exists(set => set.HasIds))
        {
            var indexed = await LookUpAsync(queue, ids, sets.FindAll(set => set.HasIds));
            var stored = await queue.Reader.ReadAllAsync(indexed, depth);
            sets.RemoveAll(set => set.HasIds);
            Add(stored);
        }

        if (queue.Library is CeleryLibrary && found.Count < ids.Count)
        {
            // The lists of most priorities are empty, and a walk takes one request for each.
            var lists = sets.FindAll(set => set.Kind == JobSetKind.List);
            var sizes = await queue.Store.ReadEachAsync(lists, set => [set.CountCommand], omitsDenied: true);
            sets.RemoveAll(set => sizes.Exists(each => each.Item == set && (long?)each.Replies[0] == 0));
        }

        // JSON can escape other characters, so that an entry does not contain its id.
        var isLiteral = ids is [var only] && !only.StartsWith(Job.UnknownPrefix, StringComparison.Ordinal)
            && only.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or ':');
        var walk = new JobWalk(queue.Reader, sets, queue.Library.HasIds ? JobDepth.Times : depth)
        {
            Sought = isLiteral ? ids[0] : null,
            Abbreviates = isLiteral,
        };
        while (found.Count < ids.Count && !walk.IsDone)
        {
            var jobs = RealTime.Clock.GetElapsedTime(began) < TimeToFind ? await walk.NextAsync() : throw new SystemFailure(
                new("Finding the job", $"{queue.Library.Title} has no index of ids, and the search stopped after {walk.Scanned} jobs. Give the job's state."));
            Add(await queue.Reader.ReadAllAsync(jobs.Where(job => ids.Contains(job.Id)).Select(job => job.Entry), depth));
        }

        return [.. ids.Where(found.ContainsKey).Select(id => found[id])];

        void Add(List<Job> jobs) =>
            jobs.FindAll(job => queue.Has(job) && job.CurrentState is null && ids.Contains(job.Id))
                .ForEach(job => found.TryAdd(job.Id, job));
    }

    /// <summary>Failed jobs are listed newest first, so the first lower score ends the list.</summary>
    private static EntryPage EndBelow(EntryPage page, long? lowest)
    {
        var end = lowest is null ? -1 : page.Entries.FindIndex(entry => entry.Number < lowest);
        return end < 0 ? page : new(page.Entries[..end], null);
    }

    private static async Task<List<JobEntry>> LookUpAsync(JobQueue queue, IReadOnlyList<string> ids, List<JobSet> sets)
    {
        var lengths = await queue.Store.ReadEachAsync(sets.Where(set => set.Kind == JobSetKind.List), set => [set.CountCommand]);
        var longLists = lengths.FindAll(each => (long?)each.Replies[0] * ids.Count > MaxCompared);
        var places = from set in sets.Except(longLists.Select(each => each.Item))
                     from id in ids
                     from member in set.IsQualified ? new[] { id, $"{queue.Layout.Queue}:{id}" } : new[] { id }
                     select new JobEntry(set, Encoding.UTF8.GetBytes(member));
        var replies = await queue.Store.ReadEachAsync(places, entry => [[entry.Set.Kind == JobSetKind.List ? "LPOS" : "ZSCORE", entry.Set.Key, entry.Member]]);
        List<JobEntry> found =
        [
            .. replies.Where(each => !each.Replies[0].IsNull)
                .Select(each => each.Item.Set.Kind == JobSetKind.List ? each.Item : each.Item with { Score = $"{each.Replies[0]}" }),
        ];
        var missing = ids.Except(found.Select(entry => entry.Text)).ToHashSet();
        foreach (var (list, length) in longLists)
        {
            found.AddRange(await TakeFromListAsync(queue.Reader, list, (long)length[0], missing));
        }

        return found;
    }

    /// <summary>Pages through a list from the end at which jobs arrive, so that workers do not shift it.</summary>
    /// <param name="missing">The ids to find. Those that are found are removed.</param>
    private static async Task<List<JobEntry>> TakeFromListAsync(JobReader reader, JobSet list, long length, HashSet<string> missing)
    {
        var found = new List<JobEntry>();
        for (var from = 0L; from < length && missing.Count > 0; from += IdsPerPage * PagesPerRequest)
        {
            var starts = Enumerable.Range(0, PagesPerRequest).Select(page => (ulong)(from + (page * IdsPerPage)));
            var pages = await reader.PagesAsync(
                [.. starts.Select(start => (list, list.Backwards.Range(start, IdsPerPage)))], abbreviates: false);
            var entries = pages.SelectMany(page => page.Entries).Where(entry => missing.Contains(entry.Text)).ToList();
            found.AddRange(entries);
            missing.ExceptWith(entries.Select(entry => entry.Text));
        }

        return found;
    }

    /// <param name="From">A rank, or the cursor of a hash.</param>
    /// <param name="Skip">The entries of a hash's page that were already listed.</param>
    private sealed record Position(int Set, ulong From, int Skip)
    {
        public string Text => $"{Set}-{From}-{Skip}";

        public static Position Parse(string? cursor) => cursor is null ? new(0, 0, 0)
            : cursor.Split('-') is [var first, var second, var third] && ushort.TryParse(first, out var set) && uint.TryParse(second, out var rank)
                && ushort.TryParse(third, out var skip) ? new(set, rank, skip)
            : throw new InvalidArgumentException("cursor", "'cursor' must be the 'nextCursor' of a previous page.");
    }
}
