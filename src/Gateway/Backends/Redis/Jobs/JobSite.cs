using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>The job libraries on one replication group. All keys of a queue are in one group, because libraries use hash tags in a cluster.</summary>
internal sealed class JobSite(string group, JobStore store, IJobLibrary[] libraries)
{
    /// <summary>The queues of one library that are listed.</summary>
    public const int MaxQueues = 20_000;

    /// <summary>The name of the request in a gap.</summary>
    public const string Request = "Finding job queues";

    /// <summary>How long a denied registry is not read again. The server logs each denial.</summary>
    private static readonly TimeSpan DeniedPause = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MarkerLifetime = TimeSpan.FromMinutes(10);

    private readonly JobInstallation[] _installations = [.. libraries.Select(library => new JobInstallation(store, library))];
    private readonly Dictionary<string, DateTimeOffset> _deniedAt = [];
    private Task _recognition = Task.CompletedTask;

    /// <summary>A queue's key that a scan has found, and that the user may not read. Polls test it for up to 10 minutes.</summary>
    private (string? Key, DateTimeOffset ScannedAt) _deniedMarker;

    /// <summary>Why the last poll can have missed queues.</summary>
    public IReadOnlyList<SystemGap> Gaps { get; private set; } = [];

    public string Group => group;

    /// <summary>Null unless the system watches Celery.</summary>
    public CeleryWatch? Celery { get; init; }

    public JobStore Store => store;

    public IEnumerable<IJobLibrary> Libraries => libraries;

    public IEnumerable<JobQueue> Queues => _installations.SelectMany(each => each.Queues);

    public IJobLibrary? OwnerOf(string key) => Array.Find(_installations, each => each.Owns(key))?.Library;

    /// <inheritdoc cref="IJobKeys.RecognizeAsync"/>
    public Task RecognizeAsync(IEnumerable<string> scanned, bool hasScanned, Reading reading) => InTurnAsync(async () =>
    {
        var own = new Reading(reading.At);
        var celery = reading.MayWatch ? Celery : null;
        await (celery?.PollAsync(reading) ?? Task.CompletedTask);
        var registries = await own.OrGapAsync(FindRegistriesAsync()) ?? [];
        var existing = await own.OrGapAsync(FindMarkersAsync([.. scanned.Where(key => !IsOfListedQueue(key))], own));
        HashSet<string> found = [.. registries, .. existing ?? []];
        foreach (var each in _installations)
        {
            await own.OrGapAsync(each.RecognizeAsync(each.IsFull ? registries : found, reading));
        }

        celery?.Start(hasAllBindings: hasScanned && own.Gaps.Count == 0);

        // These two are no gaps of the system: the scan reports its own, and a denied registry may not exist.
        reading.Gaps.UnionWith(own.Gaps);
        own.GapIf(!hasScanned, Request, "No scan of the keys has completed. Queues of BullMQ, Bull and Celery can be missing.");
        var unknown =
            libraries.Where(library => library.Registries.Any() && library.Registries.All(_deniedAt.ContainsKey)).ToList();
        if (unknown.Count > 0)
        {
            var titles = string.Join(", ", unknown.Select(library => library.Title).Distinct());
            own.Gaps.Add(
                new(Request, $"The Redis user may not read the keys of {titles}. Their queues can be missing.", IsDenied: true));
        }

        Gaps = [.. own.Gaps];
    });

    /// <returns>The clues that the user may not read.</returns>
    public async Task<List<string>> FollowCluesAsync(string[] clues)
    {
        var (found, denied) = await FindAsync(clues);
        if (found.Count > 0)
        {
            await InTurnAsync(async () =>
            {
                foreach (var each in _installations)
                {
                    await each.RecognizeAsync(found, null);
                }
            });
        }

        return denied;
    }

    /// <param name="isOpen">Whether the row of this name is read in every poll.</param>
    public async Task CountAsync(Reading reading, Func<string, bool> isOpen)
    {
        foreach (var each in _installations)
        {
            try
            {
                if (each.RecognizedIn == reading)
                {
                    await InTurnAsync(() => each.Counter.CountSharedAsync(reading));
                    await InTurnAsync(() => each.ReadTurnAsync(reading, isOpen));
                    continue;
                }
            }
            catch (SystemFailure failure)
            {
                reading.Gaps.Add(failure.Gap);
            }

            each.MarkUnknown();
        }
    }

    /// <summary>Reads the queue with this row name without waiting for its turn.</summary>
    public Task ReadNowAsync(string name) => InTurnAsync(async () =>
    {
        foreach (var each in _installations)
        {
            await each.ReadNowAsync(name);
        }
    });

    /// <inheritdoc cref="JobInstallation.RereadAsync"/>
    public Task RereadAsync(JobQueue queue, bool countsShared) =>
        InTurnAsync(() => _installations.First(each => each.Library == queue.Library).RereadAsync(queue, countsShared));

    /// <summary>Whether a route can carry the name of a queue.</summary>
    public static bool IsUsable(string name) => name != "" && Encoding.UTF8.GetByteCount(name) <= Names.MaxBytes && !name.Any(char.IsControl);

    private bool IsOfListedQueue(string key)
    {
        var queue = key[..Math.Max(key.LastIndexOf(':'), 0)];
        return Array.Exists(_installations, each => each.Find(queue)?.Name == queue);
    }

    private async Task<HashSet<string>> FindRegistriesAsync()
    {
        var now = store.Time.GetUtcNow();
        foreach (var (key, _) in _deniedAt.Where(each => now - each.Value > DeniedPause).ToList())
        {
            _deniedAt.Remove(key);
        }

        var (found, denied) = await FindAsync(libraries.SelectMany(library => library.Registries).Except(_deniedAt.Keys));
        foreach (var key in denied)
        {
            _deniedAt[key] = now;
        }

        return found;
    }

    private async Task<HashSet<string>> FindMarkersAsync(List<string> scanned, Reading reading)
    {
        var earlier = reading.At - _deniedMarker.ScannedAt < MarkerLifetime ? _deniedMarker.Key : null;
        var (existing, denied) = await FindAsync(earlier is null ? scanned : scanned.Union([earlier]));

        // A broad pattern also matches the keys of other applications.
        var marker = denied.Find(key => libraries.Any(library => library.CluesFor(key, isThorough: false).Contains(key)));
        _deniedMarker = (marker, marker is not null && scanned.Contains(marker) ? reading.At : _deniedMarker.ScannedAt);
        if (marker is not null)
        {
            reading.Gaps.Add(new(Request, "Job queues that the Redis user may not read are not listed.", IsDenied: true));
        }

        return existing;
    }

    /// <summary>A user can be restricted to the keys of one application.</summary>
    public async Task<(HashSet<string> Existing, List<string> Denied)> FindAsync(IEnumerable<string> keys)
    {
        var types = await store.ReadEachAsync(keys, key => [["TYPE", key]], omitsDenied: true);
        var existing = types.Where(each => (string?)each.Replies[0] is not (null or "none"));
        var denied = types.Where(each => each.Replies[0] == RedisServers.Denied);
        return ([.. existing.Select(each => each.Item)], [.. denied.Select(each => each.Item)]);
    }

    /// <summary>Runs one update of the known queues at a time: a poll and a request can both start one.</summary>
    private async Task InTurnAsync(Func<Task> update)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _recognition, done.Task);
        try
        {
            await update();
        }
        finally
        {
            done.SetResult();
        }
    }
}
