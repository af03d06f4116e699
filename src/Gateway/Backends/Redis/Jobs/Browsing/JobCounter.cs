using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Server.Platform.Metrics;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>Produces the rows of one library's queues.</summary>
internal sealed class JobCounter(JobStore store, IJobLibrary library)
{
    /// <summary>The jobs that are examined at each end of a set of priorities.</summary>
    private const int PrioritySample = 10;

    /// <summary>The jobs that are examined behind one that a worker has put back. Each worker can put back several.</summary>
    private const int ReturnedSample = 100;

    /// <summary>The lists in which one count looks behind such jobs.</summary>
    private const int MaxReturnedLists = 100;

    /// <summary>A later time is the original due time of a job that was promoted early. The age of such a job is not known.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(1);

    // Replaced as a whole, because a request can count a queue during a poll.
    private volatile Dictionary<JobSet, SharedTally> _tallies = [];

    // A tally learns its size only in its turn. Until then, its null would mean a key of another type.
    private volatile Dictionary<JobSet, long?> _sharedSizes = [];

    // Nearly all queues of a library have the same states and actions.
    private volatile Offer? _lastOffer;

    public IJobLibrary Library => library;

    /// <summary>The successful attempts of all queues as of this poll; null unless the library counts them.</summary>
    public long? Succeeded { get; private set; }

    /// <summary>The queues that have jobs in shared sets.</summary>
    public IEnumerable<string> SharedQueues => _tallies.Values.SelectMany(tally => tally.Counts?.Keys.AsEnumerable() ?? []);

    private SystemGap DeniedGap => new(
        JobStore.Request, $"The Redis user may not count some jobs of {library.Title}.", IsDenied: true);

    /// <summary>The jobs of a queue that wait for a retry in shared sets; null before the first count.</summary>
    public List<FailingJob>? FailingIn(JobLayout layout)
    {
        var sets = layout.Sets.Where(set => set is { IsShared: true, State: not (JobStates.Failed or JobStates.Completed) });
        var lookups = sets.Select(set => _tallies.GetValueOrDefault(set)?.Failing).ToList();
        return lookups.Contains(null) ? null : [.. lookups.SelectMany(lookup => lookup![layout.Queue])];
    }

    public async Task CountSharedAsync(Reading reading)
    {
        Succeeded = await ReadSucceededAsync();
        var shared = await store.ReadEachAsync(library.SharedSets, set => [set.CountCommand]);
        _sharedSizes = shared.ToDictionary(each => each.Item, each => (long?)each.Replies[0]);
        _tallies = shared.ToDictionary(each => each.Item, each => _tallies.GetValueOrDefault(each.Item) ?? SharedTally.Of(store, library, each.Item));
        foreach (var (set, size) in _sharedSizes)
        {
            await _tallies[set].AdvanceAsync(size);
        }

        reading.GapIf(
            _tallies.Values.Any(tally => tally.Counts is null), SystemFacets.Queues, $"The first count of the jobs of {library.Title} is still in progress.");
    }

    public async Task<List<JobQueue>> CountAsync(List<JobLayout> layouts, DateTimeOffset now)
    {
        var own = new SetSizes(store, now);
        await own.ReadAsync(layouts);
        var sizes = own.Sizes;
        var lengths = await store.ReadEachAsync(layouts, CountersOf, omitsDenied: true);
        var counted = lengths.ConvertAll(each => (each.Item, each.Replies, Ends: EndsOf(each.Item, each.Replies)));
        var changed = counted.Where(each => each.Ends.Jobs is null).Select(each => each.Item);
        var next = await ReadEndsAsync(changed, sizes);
        var delayed = sizes.Where(each => each.Key.HasDueTimes && each.Value > 0).Select(each => each.Key);
        var overdue = await OverdueJobs.ReadAsync(store, delayed, now);
        foreach (var (set, size) in _sharedSizes)
        {
            sizes[set] = size;
        }

        // A library's actions can change between two counts.
        _lastOffer = null;
        var queues = counted.ConvertAll(each =>
        {
            var ends = each.Ends.Jobs ?? [.. each.Item.Sets.SelectMany(set => next[set])];
            var row = RowOf(each.Item, sizes, own.Denied, ends, now);
            if (OverdueIn(each.Item, sizes, overdue) is { } late)
            {
                row = row with { Jobs = late.ApplyTo(row.Jobs!) };
            }

            // An empty list has no key. Only the main list of a queue keeps its series then.
            var raw = RawRowsOf(each.Item, sizes, each.Replies).Where((list, index) => list.Depth > 0 || index == 0);
            var kept = each.Ends.Counters is null ? null : each.Ends with { Jobs = ends };
            var layout = each.Item with { EmptyKeys = own.EmptyKeysOf(each.Item), Ends = kept };
            return new JobQueue(library, store, layout, row)
            {
                RawRows = [.. raw],
                Appended = AddedOf(each.Item, each.Replies),
                SucceededInAllQueues = Succeeded,
                FailureTimes = SharedFailuresOf(each.Item, row.Jobs!.Failed),
                Gaps = each.Item.Sets.Any(own.Denied.Contains) ? [DeniedGap] : [],
                LastReadyAt = each.Item.IsUnattended && row.Depth > 0 ? LastReadyAt(ends, now) : null,
                ReservedSince = row.Jobs.Reserved > 0 ? ReservedSince(each.Item) : null,
                ReturnedSince = ends.Min(job => job.ReturnedSince),
            };
        });
        return await library.AddWaitsAsync(queues, now);

        ReadyEnds EndsOf(JobLayout layout, RedisResult[] counters) => ReadyEnds.Of(layout, sizes, counters, now);
    }

    private static object[][] CountersOf(JobLayout layout) =>
        layout.LastIdKey is { } key ? [.. layout.LengthCommands, ["GETRANGE", key, 0, 20]] : layout.LengthCommands;

    /// <summary>Each addition increments the last id, also that of a duplicate. Nothing counts finished jobs.</summary>
    private static long? AddedOf(JobLayout layout, RedisResult[] counters)
    {
        if (layout.LastIdKey is null || counters[^1].IsNull)
        {
            return null;
        }

        // A queue that has never had a job has no counter.
        return long.TryParse($"0{counters[^1]}", out var added) ? added : null;
    }

    /// <returns>Null if one of the jobs has no time, because it can be the newest.</returns>
    private static DateTimeOffset? LastReadyAt(List<Job> ends, DateTimeOffset now)
    {
        var times = ends.ConvertAll(job => job.ReadyAt ?? job.CreatedAt);
        return times.TrueForAll(time => time <= now + MaxClockSkew) ? times.Max() : null;
    }

    /// <param name="lengths">The replies to <see cref="JobLayout.LengthCommands"/>.</param>
    private static List<SystemQueue> RawRowsOf(JobLayout layout, Dictionary<JobSet, long?> sizes, RedisResult[] lengths) =>
    [
        .. layout.Sets.Where(set => set.Kind == JobSetKind.List)
            .Select(set => new SystemQueue(set.Key, "list", SystemStates.Ok, sizes.GetValueOrDefault(set), null)),
        .. layout.LengthCommands.Zip(lengths, (command, length) =>
            new SystemQueue($"{command[1]}", command[0] is "XLEN" ? "stream" : "list", SystemStates.Ok, (long?)length, null)),
    ];

    private async Task<long?> ReadSucceededAsync()
    {
        var counters = await store.ReadEachAsync(
            library.AttemptCounters, key => [["GETRANGE", key, 0, 20]], omitsDenied: true);
        return counters.ConvertAll(each => CounterOf(each.Replies[0])) switch
        {
            [var succeeded] => succeeded,
            [var attempts, var failed] => attempts - failed,
            _ => null,
        };

        // A counter that has never been incremented has no key.
        static long? CounterOf(RedisResult reply) =>
            !reply.IsNull && long.TryParse($"0{reply}", out var count) ? count : null;
    }

    /// <param name="own">Of the sets that belong to one queue, and have jobs.</param>
    /// <returns>Null if a set has not been counted.</returns>
    private OverdueJobs? OverdueIn(JobLayout layout, Dictionary<JobSet, long?> sizes, Dictionary<JobSet, OverdueJobs?> own)
    {
        OverdueJobs? sum = default(OverdueJobs);
        foreach (var set in layout.Sets.Where(set => set.HasDueTimes))
        {
            var tally = _tallies.GetValueOrDefault(set);
            if (sizes.GetValueOrDefault(set) is null || (set.IsShared && tally?.Counts is null))
            {
                return null;
            }

            sum += tally?.Overdue.GetValueOrDefault(layout.Queue) ?? own.GetValueOrDefault(set, default(OverdueJobs));
        }

        return sum;
    }

    private async Task<ILookup<JobSet, Job>> ReadEndsAsync(
        IEnumerable<JobLayout> layouts, Dictionary<JobSet, long?> sizes)
    {
        List<(JobSet, RedisRange)> ranges = [];
        foreach (var layout in layouts)
        {
            var needsNewest = layout.IsUnattended && library.HasReadyTimes;
            var ready = layout.Sets.Where(set => set.State == JobStates.Ready && sizes.GetValueOrDefault(set) > 0);
            ranges.AddRange(ready.SelectMany(set => HeadsOf(set, needsNewest), (set, range) => (set, range)));
        }

        var prioritized = ranges.Select(each => each.Item1).Where(set => set.Priorities is not null).Distinct()
            .Where(set => sizes[set] > (set.Kind == JobSetKind.List ? 2 : 2 * PrioritySample)).ToList();
        ranges.AddRange(await PriorityIndex.HeadsAsync(store, prioritized));
        var jobs = await ReadTimesAsync(ranges);

        // A job that was put back is in front of those that have waited meanwhile.
        var returned = jobs.Where(job => job.ReturnedSince is not null).Select(job => job.Entry.Set).Distinct()
            .Where(set => set.Kind == JobSetKind.List && sizes[set] > 2).Take(MaxReturnedLists);
        jobs.AddRange(await ReadTimesAsync([.. returned.Select(set => (set, set.Range(1, ReturnedSample)))]));
        return jobs.ToLookup(job => job.Entry.Set);
    }

    private async Task<List<Job>> ReadTimesAsync(List<(JobSet, RedisRange)> ranges)
    {
        var heads = await new JobReader(store, library).PagesAsync(ranges, abbreviates: true);
        return await library.ReadAsync([.. heads.SelectMany(page => page.Entries)], JobDepth.Times);
    }

    private RedisRange[] HeadsOf(JobSet set, bool needsNewest) => set.Kind switch
    {
        // The libraries with ids can also add a job at the consuming end, which leaves the oldest job at the other end.
        JobSetKind.List when library.HasIds || needsNewest => [set.Range(0, 1), set.Backwards.Range(0, 1)],
        JobSetKind.List => [set.Range(0, 1)],
        _ => [set.Range(0, PrioritySample), set.Backwards.Range(0, PrioritySample)],
    };

    /// <param name="sizes">Null for a key of another type, or one that the user may not read.</param>
    /// <param name="next">The ready jobs at the ends of their sets.</param>
    private SystemQueue RowOf(JobLayout layout, Dictionary<JobSet, long?> sizes, HashSet<JobSet> denied, List<Job> next, DateTimeOffset now)
    {
        var offer = OfferOf(layout);
        var states = offer.States;
        var readOnly = layout.ReadOnlyReason
            ?? layout.Sets.Where(denied.Contains).Select(set => $"The Redis user may not read the key '{set.Key}'.").FirstOrDefault()
            ?? layout.Sets.Where(set => sizes.GetValueOrDefault(set, 0) is null)
                .Select(set => $"The key '{set.Key}' does not have the type that {library.Title} uses.").FirstOrDefault();
        var failed = Count(JobStates.Failed);
        var jobs = new JobQueueView(
            library.Name, layout.Queue, Count(JobStates.Ready), Count(JobStates.Delayed), Count(JobStates.Active),
            failed == 0 && layout.MayMissFailures ? null : failed, layout.IsPaused, layout.Workers)
        {
            Retrying = Count(JobStates.Retrying),
            Blocked = Count(JobStates.Blocked),
            Reserved = Count(JobStates.Reserved),
            Completed = Count(JobStates.Completed),
            RateLimitMax = layout.Limits.RateMax,
            RateLimitDurationMs = layout.Limits.RateDurationMs,
            GlobalConcurrency = layout.Limits.Concurrency,
            States = states,
            Actions = readOnly is null ? offer.Actions : [],
            Version = JobData.Cut(layout.Version, 40),
            ReadOnlyReason = readOnly,
            LastFailedAt = SharedFailuresOf(layout, failed)?.LastAt,
        };
        var isCounting = layout.Sets.Any(set => _tallies.GetValueOrDefault(set)?.IsCounting == true);
        var limit = failed >= layout.MaxFailed ? SystemCaveats.FailuresCapped : null;
        string?[] reasons = [limit, layout.Caveat, isCounting ? SystemCaveats.Counting : null];
        string[] caveats = [.. reasons.OfType<string>(), .. layout.Caveats];
        var oldest = next.Select(job => job.ReadyAt ?? job.CreatedAt).Where(time => time <= now + MaxClockSkew).Min();
        return new(layout.Name, library.Name, SystemStates.Ok, jobs.Ready, oldest > now ? now : oldest)
        {
            Jobs = jobs,
            ReadAt = now,
            Caveats = caveats is [] ? null : caveats,
        };

        long? Count(string state)
        {
            long? sum = states.Contains(state) ? 0 : null;
            foreach (var set in layout.Sets)
            {
                if (set.State == state)
                {
                    sum += set.IsAsked ? layout.AskedJobs : Size(set);
                }
            }

            return sum;
        }

        long? Size(JobSet set) => sizes.GetValueOrDefault(set) is not { } size ? null
            : set.IsShared ? _tallies.GetValueOrDefault(set)?.Counts?.GetValueOrDefault(layout.Queue)
            : size;
    }

    private DateTimeOffset? ReservedSince(JobLayout layout) => _tallies.Values
        .Where(tally => tally.ReservedSince.ContainsKey(layout.Queue))
        .Min(tally => (DateTimeOffset?)tally.ReservedSince[layout.Queue]);

    /// <returns>Null unless the queue has failed jobs in a set that all queues share.</returns>
    private FailureTimes? SharedFailuresOf(JobLayout layout, long? failed)
    {
        var shared = failed > 0 ? Array.Find(layout.Sets, set => set.State == JobStates.Failed && set.IsShared) : null;
        return shared is null ? null : _tallies.GetValueOrDefault(shared)?.Failures.Of(layout.Queue);
    }

    private Offer OfferOf(JobLayout layout)
    {
        if (_lastOffer is { } last && last.Fits(layout))
        {
            return last;
        }

        string[] states = [.. JobRequests.States.Where(state => layout.Sets.Any(set => set.State == state))];
        string[] pausing = layout.CanPause ? [SystemActions.PauseQueue, SystemActions.ResumeQueue] : [];
        var actions = states.SelectMany(library.ActionsOf).Concat(pausing).Concat(JobEdits.ActionsOf(library))
            .Append(SystemActions.RemoveQueue);
        var offer = new Offer(layout, states, [.. JobRequests.Actions.Intersect(actions).Except(layout.LackingActions)]);
        _lastOffer = offer;
        return offer;
    }

    private sealed record Offer(JobLayout Layout, string[] States, string[] Actions)
    {
        public bool Fits(JobLayout other) => other.CanPause == Layout.CanPause
            && other.LackingActions.SequenceEqual(Layout.LackingActions)
            && other.Sets.Select(set => set.State).SequenceEqual(Layout.Sets.Select(set => set.State));
    }
}
