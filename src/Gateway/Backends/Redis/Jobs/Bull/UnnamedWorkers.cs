namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>
/// Finds the queues that have a worker although no connection names them. Some clients never name their connection, and
/// others lose the name when they reconnect. The number of such workers is unknown.
/// </summary>
internal sealed class UnnamedWorkers(JobStore store)
{
    /// <summary>One check for stalled jobs can be that of a named worker which ran between two polls.</summary>
    private const int Checks = 2;

    /// <summary>A worker checks every 30 s. It skips a check while the key of the last one exists.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(2);

    /// <summary>By the name of each queue without a named worker.</summary>
    private Dictionary<string, Check> _checks = [];

    public async Task<List<JobQueue>> AddAsync(List<JobQueue> queues, DateTimeOffset now)
    {
        var named = queues.Where(queue => queue.Row.Jobs!.Workers != 0).Select(queue => queue.Name).ToHashSet();
        _checks = _checks.Where(each => now - each.Value.At <= MaxPause && !named.Contains(each.Key)).ToDictionary();

        var unnamed = queues.FindAll(queue => queue.Row.Jobs!.Workers == 0);
        foreach (var (queue, time) in await store.GetEachAsync(unnamed, queue => queue.Layout.Base + "stalled-check"))
        {
            Note(queue.Name, time, now);
        }

        var locked = await WithLockedJobsAsync(unnamed.Where(queue => queue.Row.Jobs!.Active > 0));
        return queues.ConvertAll(queue => IsServed(queue.Name) ? WithUnknownWorkers(queue) : queue);

        bool IsServed(string queue) => locked.Contains(queue) || _checks.GetValueOrDefault(queue)?.Count >= Checks;
    }

    private static JobQueue WithUnknownWorkers(JobQueue queue) => queue with
    {
        Layout = queue.Layout with { Workers = null },
        Row = queue.Row with
        {
            Jobs = queue.Row.Jobs! with { Workers = null },
            Caveats = [.. queue.Row.Caveats ?? [], SystemCaveats.WorkersUnnamed],
        },
    };

    /// <summary>A worker renews the lock of its job, which otherwise expires within 30 s.</summary>
    private async Task<HashSet<string>> WithLockedJobsAsync(IEnumerable<JobQueue> queues)
    {
        var newest = await store.ReadEachAsync(
            queues, queue => [["LRANGE", queue.Layout.Base + "active", 0, 0]], omitsDenied: true);
        var locks = await store.ReadEachAsync(
            newest.Where(each => each.Replies[0].Length > 0),
            each => [["EXISTS", $"{each.Item.Layout.Base}{each.Replies[0][0]}:lock"]],
            omitsDenied: true);
        return [.. locks.Where(each => (long?)each.Replies[0] == 1).Select(each => each.Item.Item.Name)];
    }

    /// <param name="time">The time that the last check has written; null if its key has expired.</param>
    private void Note(string queue, string? time, DateTimeOffset now)
    {
        var last = _checks.GetValueOrDefault(queue);
        if (time is not null && time != last?.Time)
        {
            // The first value can be that of a named worker which has just left.
            _checks[queue] = new(time, now, (last?.Count + 1) ?? 0);
        }
    }

    /// <param name="Count">The checks that the polls have seen without a long pause between them.</param>
    private sealed record Check(string Time, DateTimeOffset At, int Count);
}
