using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

/// <summary>
/// Reads failed jobs and schedules across the queues of a scope. No figure includes a job that the caller may not read.
/// </summary>
internal sealed class ScopedJobs(IReadOnlyList<JobQueue> queues, JobScope scope, TimeProvider time)
{
    /// <summary>Among more queues, those that had no such job at their last poll are not measured again.</summary>
    private const int MaxMeasured = 1000;

    private const int MaxSchedules = 100;
    private const int MaxBytes = 16 << 20;

    private readonly HashSet<string> _names = [.. queues.Select(queue => queue.Name)];

    /// <summary>Callers with the same identity can share a count.</summary>
    public string Identity => scope.IsWholeSystem ? "" : ErrorPattern.GroupOf(string.Join('\n', _names.Order(StringComparer.Ordinal)));

    /// <summary>Without a queue, the first request ends the list.</summary>
    private TimeSpan TimePerPage => queues.Count == 0 ? TimeSpan.Zero : queues[0].Store.TimePerPage;

    /// <summary>Prepares a count. It reads the oldest jobs first, so that new failures do not shift the positions.</summary>
    public async Task<(FailureCount Count, long Signature)> CountAsync(string state, bool byPattern)
    {
        var ranges = await OpenAsync(state, set => set with { IsReversed = false }, null);
        var batch = JobReader.FirstBatch;
        return (new(NextAsync, byPattern, ranges.Total, ranges.Signature, time), ranges.Signature);

        async Task<FailureBatch> NextAsync()
        {
            var read = ranges.IsDone ? [] : await ranges.NextJobsAsync(batch, JobDepth.Brief);
            var jobs = read.FindAll(Has);
            batch = read is [] ? batch : JobReader.BatchAfter(read.Count);
            return new(jobs.ConvertAll(each => (each.Job, each.Queue)), jobs.Count, ranges.IsDone);
        }
    }

    public async Task<JobPage> ListAsync(JobFilter filter, int limit, string? cursor)
    {
        var began = RealTime.Clock.GetTimestamp();
        var ranges = await OpenAsync(filter.State, set => set, cursor);
        var items = new List<JobView>();
        var batch = Math.Min(limit + 1, JobReader.FirstBatch);
        var asked = 0;
        var scanned = 0;
        var bytes = 0L;
        while (!ranges.IsDone && asked < Inspection.MaxScanned && bytes < MaxBytes
            && (asked == 0 || RealTime.Clock.GetElapsedTime(began) < TimePerPage))
        {
            var read = await ranges.NextJobsAsync(batch, filter.Text is null ? JobDepth.Listed : JobDepth.Full);
            foreach (var each in read.Where(Has))
            {
                var matches = each.Job.Matches(filter);
                if (matches && items.Count == limit)
                {
                    return new(items, each.Place.Cursor, scanned, []);
                }

                scanned++;
                if (matches)
                {
                    items.Add(
                        each.Job.ViewOf(Job.ListedBytes, each.Place.Queue.ActionsOf(filter.State)) with { Queue = each.Queue });
                }
            }

            asked += batch;
            bytes += read.Sum(each => each.Job.Size);
            batch = Math.Min(read is [] ? batch : JobReader.BatchAfter(read.Count), Inspection.MaxScanned - asked);
        }

        return new(items, ranges.Cursor, scanned, []);
    }

    public async Task<Page<JobSchedule>> ListSchedulesAsync(int limit, string? cursor)
    {
        var began = RealTime.Clock.GetTimestamp();
        var ranges = await JobRanges.OpenAsync(queues, SchedulesOf, cursor);
        var items = new List<JobSchedule>();
        var isFirst = true;
        while (!ranges.IsDone && items.Count < limit && (isFirst || RealTime.Clock.GetElapsedTime(began) < TimePerPage))
        {
            var places = await ranges.NextAsync(Math.Min(limit - items.Count, MaxSchedules), JobDepth.Times);
            var schedules = places is [] ? [] : await places[0].Queue.Library.Inspector.ReadSchedulesAsync(places);
            items.AddRange(schedules.Where(schedule => scope.Has(schedule.Queue)));
            isFirst = false;
        }

        return new([.. items.Select(schedule => schedule with { LastJob = scope.Readable(schedule.LastJob) })], ranges.Cursor);
    }

    private static JobSet[] SchedulesOf(JobQueue queue) =>
        queue.Library.Inspector.SchedulesKeyOf(queue) is { } key ? [new(JobStates.Delayed, key, JobSetKind.SortedSet)] : [];

    private bool Has(PlacedJob job) => scope.IsWholeSystem || (job.Queue is { } queue && _names.Contains(queue));

    private Task<JobRanges> OpenAsync(string state, Func<JobSet, JobSet> inOrder, string? cursor) => JobRanges.OpenAsync(
        queues.Where(queue => queues.Count <= MaxMeasured || queue.Row.Jobs!.CountOf(state) != 0),
        queue => queue.Layout.Sets.Where(set => set.State == state).Select(inOrder),
        cursor);
}
