using System.Collections.Concurrent;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Timing;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>The queues of one library. Polls read them in turns, the oldest rows first. Requests can use the rows at any time.</summary>
internal sealed class JobInstallation(JobStore store, IJobLibrary library)
{
    public const int QueuesPerPoll = 2000;

    /// <summary>By the name in the library.</summary>
    private readonly ConcurrentDictionary<string, JobQueue> _queues = new();

    private readonly ErrorSamples _errors = new(new(store, library));

    /// <summary>The keys of the listed queues. A queue whose jobs are all in shared sets is in no registry.</summary>
    private volatile HashSet<string> _keys = [];

    private IReadOnlyCollection<string> _recognized = [];

    public IJobLibrary Library => library;

    public JobCounter Counter { get; } = new(store, library);

    public IEnumerable<JobQueue> Queues => _queues.Select(each => each.Value);

    public Reading? RecognizedIn { get; private set; }

    public bool IsFull => _recognized.Count > JobSite.MaxQueues;

    private IEnumerable<string> Known => _recognized.Union(Counter.SharedQueues);

    public bool Owns(string key) => library.Owns(key) || _keys.Contains(key);

    /// <param name="queue">The name in the library.</param>
    public JobQueue? Find(string queue) => _queues.GetValueOrDefault(queue);

    /// <param name="reading">Null outside of a poll.</param>
    public async Task RecognizeAsync(IReadOnlySet<string> found, Reading? reading)
    {
        _recognized = await library.RecognizeAsync(found);
        RecognizedIn = reading ?? RecognizedIn;
    }

    /// <param name="isOpen">Whether the row of this name is read in every poll.</param>
    public async Task ReadTurnAsync(Reading reading, Func<string, bool> isOpen)
    {
        var rowNames = Known.ToDictionary(queue => queue, RowNameOf);
        var usable = rowNames.Keys.Where(queue => JobSite.IsUsable(rowNames[queue]))
            .OrderByDescending(queue => isOpen(rowNames[queue])).ThenBy(queue => queue, StringComparer.Ordinal).ToList();
        var listed = usable.Take(JobSite.MaxQueues).ToList();
        foreach (var gone in _queues.Keys.Except(listed))
        {
            _queues.TryRemove(gone, out _);
        }

        var byAge = listed.OrderByDescending(queue => isOpen(rowNames[queue])).ThenBy(queue => Find(queue)?.Row.ReadAt).ToList();
        await ReadAsync([.. byAge.Take(QueuesPerPoll)], reading.At);
        _keys = [.. Queues.SelectMany(queue => queue.Layout.Sets.TakeWhile(set => !set.IsShared)).Select(set => set.Key)];

        await reading.OrGapAsync(_errors.ReadAsync(Queues, reading));
        reading.Gaps.UnionWith(Queues.SelectMany(queue => queue.Gaps));
        if (store.ClientsGap is { } gap && Queues.Any(queue => queue.Layout.Caveat == SystemCaveats.WorkersUnknown))
        {
            reading.Gaps.Add(gap);
        }

        var unread = byAge.Skip(QueuesPerPoll).Count(queue => Find(queue) is null);
        reading.GapIf(unread > 0, SystemFacets.Queues, $"{unread} queues of {library.Title} were found but have not been read yet.");
        reading.GapIf(usable.Count > listed.Count, SystemFacets.Queues, $"Only {JobSite.MaxQueues} queues of {library.Title} are listed.");
        reading.GapIf(
            usable.Count < rowNames.Count, SystemFacets.Queues,
            $"Queues of {library.Title} whose names are too long or contain control characters are not listed.");
    }

    /// <param name="name">The name of a row.</param>
    public async Task ReadNowAsync(string name)
    {
        // A queue whose only jobs are scheduled is in no registry.
        var now = store.Time.GetUtcNow();
        if (library.SharedSets is not [] && name.StartsWith(RowNameOf(""), StringComparison.Ordinal)
            && !Known.Any(IsNamed))
        {
            await Counter.CountSharedAsync(new(now));
        }

        await ReadAsync([.. Known.Where(IsNamed)], now);

        bool IsNamed(string queue) => name.EndsWith(queue, StringComparison.Ordinal) && RowNameOf(queue) == name;
    }

    /// <summary>Reads a queue again, and what its library records for all queues, such as the workers.</summary>
    /// <param name="countsShared">Whether the sets that all queues share are counted again too.</param>
    public async Task RereadAsync(JobQueue queue, bool countsShared)
    {
        await RecognizeAsync(new HashSet<string>(), null);
        if (countsShared)
        {
            await Counter.CountSharedAsync(new(store.Time.GetUtcNow()));
        }

        List<string> names = [.. _queues.Where(each => each.Value.Name == queue.Name).Select(each => each.Key)];
        await library.RefreshAsync(names);
        await library.RecountWorkersAsync();
        await CountAsync(names, store.Time.GetUtcNow());
    }

    public void MarkUnknown()
    {
        foreach (var (name, queue) in _queues)
        {
            var row = queue.Row with { Jobs = queue.Row.Jobs! with { LastFailedAt = null } };
            _queues[name] = queue with { Row = Reading.AsUnknown(row), FailureTimes = null, LastActiveAt = null };
        }
    }

    private string RowNameOf(string queue) => Find(queue)?.Name ?? library.LayoutOf(queue).Name;

    private async Task ReadAsync(List<string> names, DateTimeOffset now)
    {
        if (names is [])
        {
            return;
        }

        await library.RefreshAsync(names);
        await CountAsync(names, now);
    }

    private async Task CountAsync(List<string> names, DateTimeOffset now)
    {
        var layouts = names.ConvertAll(name => library.LayoutOf(name) with
        {
            EmptyKeys = Find(name)?.Layout.EmptyKeys ?? [],
            Ends = Find(name)?.Layout.Ends,
        });
        var counted = await Counter.CountAsync(layouts, now);
        var continued = names.Zip(counted, (name, queue) => queue with { Past = Find(name)?.Past ?? queue.Past });
        foreach (var (name, queue) in names.Zip(await QueuePast.AddTimesAsync(store, Counter, [.. continued], now)))
        {
            if (queue.Layout.Sets is [])
            {
                _queues.TryRemove(name, out _);
            }
            else
            {
                _queues[name] = queue;
            }
        }
    }
}
