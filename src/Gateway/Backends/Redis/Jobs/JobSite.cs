using System.Text;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>The job libraries on one replication group. All keys of a queue are in one group, because libraries use hash tags in a cluster.</summary>
internal sealed class JobSite(string group, JobStore store, IJobLibrary[] libraries)
{
    public const int MaxQueues = 1000;

    /// <summary>How long the registries are not read after a denial, which the server logs.</summary>
    private static readonly TimeSpan DeniedPause = TimeSpan.FromMinutes(10);

    private readonly Installation[] _installations = [.. libraries.Select(library => new Installation(library, new(store, library)))];
    private Task _recognition = Task.CompletedTask;
    private DateTimeOffset _deniedAt;

    public string Group => group;

    public JobStore Store => store;

    public IEnumerable<IJobLibrary> Libraries => libraries;

    public IEnumerable<JobQueue> Queues => _installations.SelectMany(each => each.Queues);

    public IJobLibrary? OwnerOf(string key)
    {
        foreach (var each in _installations)
        {
            if (each.Library.Owns(key) || each.Keys.Contains(key))
            {
                return each.Library;
            }
        }

        return null;
    }

    public Task RecognizeAsync(IReadOnlyCollection<string> scanned, Reading reading) => InTurnAsync(async () =>
    {
        var registries = await reading.OrGapAsync(FindRegistriesAsync());
        HashSet<string> found = [.. scanned, .. registries ?? []];
        foreach (var each in _installations)
        {
            await reading.OrGapAsync(UpdateAsync(each, found, reading));
        }
    });

    public async Task FollowCluesAsync(string[] clues)
    {
        if (await OrNothingIfDeniedAsync(clues) is { Count: > 0 } found)
        {
            await InTurnAsync(async () =>
            {
                foreach (var each in _installations)
                {
                    await UpdateAsync(each, found, null);
                }
            });
        }
    }

    public async Task CountAsync(Reading reading)
    {
        foreach (var each in _installations)
        {
            var counted = each.RecognizedIn == reading ? await reading.OrGapAsync(each.Counter.CountAsync(each.Names, reading)) : null;
            each.Queues = counted ?? [.. each.Queues.Select(queue => queue with { Row = Reading.AsUnknown(queue.Row) })];
            each.Keys = [.. each.Queues.SelectMany(queue => queue.Layout.Sets).Select(set => set.Key)];
        }
    }

    /// <summary>Whether a route can carry the name of a queue.</summary>
    public static bool IsUsable(string name) => name != "" && Encoding.UTF8.GetByteCount(name) <= Names.MaxBytes && !name.Any(char.IsControl);

    /// <param name="reading">Null outside of a poll.</param>
    private static async Task UpdateAsync(Installation installation, HashSet<string> found, Reading? reading)
    {
        var names = await installation.Library.RecognizeAsync(found);
        (installation.Names, installation.RecognizedIn) = (names, reading ?? installation.RecognizedIn);
    }

    private async Task<HashSet<string>> FindRegistriesAsync()
    {
        if (DateTimeOffset.UtcNow - _deniedAt < DeniedPause)
        {
            return [];
        }

        var found = await OrNothingIfDeniedAsync(libraries.SelectMany(library => library.Registries));
        _deniedAt = found is null ? DateTimeOffset.UtcNow : default;
        return found ?? [];
    }

    /// <returns>The keys that exist; null if the user may read none of them. A user can be restricted to the keys of one application.</returns>
    private async Task<HashSet<string>?> OrNothingIfDeniedAsync(IEnumerable<string> keys)
    {
        var all = keys.ToList();
        try
        {
            return [.. (await store.ReadEachAsync(all, key => [["TYPE", key]])).Where(each => (string?)each.Replies[0] is not (null or "none"))
                .Select(each => each.Item)];
        }
        catch (SystemFailure failure) when (failure.Gap.IsDenied)
        {
            var byPrefix = all.GroupBy(key => key[..(key.LastIndexOf(':') + 1)]).ToList();
            HashSet<string>? found = null;
            foreach (var some in byPrefix.Count > 1 ? byPrefix : [])
            {
                found = await OrNothingIfDeniedAsync(some) is { } allowed ? [.. found ?? [], .. allowed] : found;
            }

            return found;
        }
    }

    /// <summary>Runs one recognition at a time: a poll and the guard of an action can both start one.</summary>
    private async Task InTurnAsync(Func<Task> recognize)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _recognition, done.Task);
        try
        {
            await recognize();
        }
        finally
        {
            done.SetResult();
        }
    }

    private sealed class Installation(IJobLibrary library, JobCounter counter)
    {
        public IJobLibrary Library => library;

        public JobCounter Counter => counter;

        public IReadOnlyCollection<string> Names { get; set; } = [];

        public Reading? RecognizedIn { get; set; }

        public List<JobQueue> Queues { get; set; } = [];

        /// <summary>The keys of the listed queues. A queue whose jobs are all in shared sets is in no registry. Replaced as a whole.</summary>
        public HashSet<string> Keys { get; set; } = [];
    }
}
