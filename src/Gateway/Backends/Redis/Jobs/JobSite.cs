using System.Text;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>The job libraries on one replication group. All keys of a queue are in one group, because libraries use hash tags in a cluster.</summary>
internal sealed class JobSite(string group, JobStore store, IJobLibrary[] libraries)
{
    /// <summary>The queues of one library that are listed.</summary>
    public const int MaxQueues = 20_000;

    /// <summary>How long a denied registry is not read again. The server logs each denial.</summary>
    private static readonly TimeSpan DeniedPause = TimeSpan.FromMinutes(10);

    private readonly JobInstallation[] _installations = [.. libraries.Select(library => new JobInstallation(store, library))];
    private readonly Dictionary<string, DateTimeOffset> _deniedAt = [];
    private Task _recognition = Task.CompletedTask;

    public string Group => group;

    public JobStore Store => store;

    public IEnumerable<IJobLibrary> Libraries => libraries;

    public IEnumerable<JobQueue> Queues => _installations.SelectMany(each => each.Queues);

    public IJobLibrary? OwnerOf(string key) => Array.Find(_installations, each => each.Owns(key))?.Library;

    public Task RecognizeAsync(IEnumerable<string> scanned, Reading reading) => InTurnAsync(async () =>
    {
        var registries = await reading.OrGapAsync(FindRegistriesAsync()) ?? [];
        var (existing, _) = await reading.OrGapAsync(FindAsync(scanned.Where(key => !IsOfListedQueue(key))));
        HashSet<string> found = [.. registries, .. existing ?? []];
        foreach (var each in _installations)
        {
            await reading.OrGapAsync(each.RecognizeAsync(each.IsFull ? registries : found, reading));
        }
    });

    public async Task FollowCluesAsync(string[] clues)
    {
        var (found, _) = await FindAsync(clues);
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
                    await each.Counter.CountSharedAsync(reading);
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
        var registries = libraries.SelectMany(library => library.Registries);
        var (found, denied) = await FindAsync(registries.Where(key => now - _deniedAt.GetValueOrDefault(key) > DeniedPause));
        foreach (var key in denied)
        {
            _deniedAt[key] = now;
        }

        return found;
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
