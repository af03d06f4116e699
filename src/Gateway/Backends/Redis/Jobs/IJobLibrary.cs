using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>
/// The key layout and the transitions of one job library, with one key prefix, on one primary. Counting, paging, search and bulk actions are the same
/// for all libraries, and work on the <see cref="JobSet"/>s that a library declares.
/// </summary>
internal interface IJobLibrary
{
    /// <summary>One of <see cref="JobLibraries"/>.</summary>
    string Name { get; }

    /// <summary>The library's name in messages.</summary>
    string Title { get; }

    /// <summary>SCAN patterns for the keys that reveal a queue.</summary>
    IEnumerable<string> Patterns => [];

    /// <summary>The keys with fixed names that reveal the library.</summary>
    IEnumerable<string> Registries => [];

    /// <summary>The sets that hold jobs of several queues. Empty until the library is recognised.</summary>
    IReadOnlyList<JobSet> SharedSets => [];

    /// <summary>Whether the sets contain job ids. Otherwise they contain whole jobs.</summary>
    bool HasIds { get; }

    /// <summary>Whether a ready job records when it became ready.</summary>
    bool HasReadyTimes => true;

    /// <summary>Lua that defines the function <c>change</c>. See <see cref="JobFrame"/>.</summary>
    string Script { get; }

    /// <summary>
    /// The counters of all queues together: one of attempts, and optionally one of the failed attempts that it includes.
    /// Empty if the library has none, and until it is recognised.
    /// </summary>
    string[] AttemptCounters => [];

    IJobInspector Inspector { get; }

    /// <summary>Null if the gateway cannot write the library's jobs.</summary>
    IJobEditor? Editor { get; }

    /// <summary>The reason for a null <see cref="Editor"/>.</summary>
    string? WhyNoEditor => null;

    /// <summary>If entries are whole jobs: the JSON member with the payload.</summary>
    string? PayloadMember => null;

    /// <summary>Updates the known queues and their workers. Calls never overlap, but all other members can be used meanwhile.</summary>
    /// <param name="found">Existing keys: registries, and scan results of any library.</param>
    /// <returns>The names of the queues, as <see cref="LayoutOf"/> takes them.</returns>
    Task<IReadOnlyCollection<string>> RecognizeAsync(IReadOnlySet<string> found);

    /// <summary>Reads again what the library records for each of these queues alone. It never overlaps with a recognition.</summary>
    Task RefreshAsync(IReadOnlyCollection<string> queues) => Task.CompletedTask;

    /// <summary>Replaces a count of workers that <see cref="RefreshAsync"/> can have taken from a cache.</summary>
    Task RecountWorkersAsync() => Task.CompletedTask;

    JobLayout LayoutOf(string queue);

    /// <summary>Adds the waits that no set shows to counted queues, such as those for a rate limit.</summary>
    Task<List<JobQueue>> AddWaitsAsync(List<JobQueue> queues, DateTimeOffset now) => Task.FromResult(queues);

    /// <summary>Whether a key belongs to what was last recognised. Locks are included.</summary>
    bool Owns(string key);

    /// <summary>Whether a list is the library's, judging by its next element. It applies where no registry can be read.</summary>
    bool OwnsList(string key, byte[] next, bool isPrefixGuessed) => IsJobFor(key, next);

    /// <summary>Whether a value is a whole job that a worker could take from this key. An id is not a job.</summary>
    bool IsJobFor(string key, byte[] value) => false;

    /// <summary>A valid job, changed so that its retries also go to the queue of this key.</summary>
    byte[] AddressTo(string key, byte[] job) => job;

    /// <summary>Whether the library's workers or clients listen on a channel. They do not validate its messages.</summary>
    bool OwnsChannel(string channel) => false;

    /// <summary>Whether a key that the library owns is a lock.</summary>
    bool IsLock(string key) => false;

    /// <summary>The keys whose existence suggests that the library owns <paramref name="key"/>, even if no poll has recognised it yet.</summary>
    /// <param name="isThorough">If false, the result must be empty for an ordinary name.</param>
    IEnumerable<string> CluesFor(string key, bool isThorough);

    /// <summary>The keys that reveal the queue with this row name, if neither a registry nor <see cref="CluesFor"/> does.</summary>
    IEnumerable<string> MarkersOf(string row) => [];

    /// <summary>Everything that <see cref="ReadAsync"/> loads for an entry, and that can be large.</summary>
    IEnumerable<JobPart> PartsOf(JobEntry entry, JobDepth depth) => [];

    /// <summary>
    /// Decodes the jobs of some entries, in their order. Call it through a <see cref="JobReader"/>, which bounds the reply.
    /// </summary>
    Task<List<Job>> ReadAsync(IReadOnlyList<JobEntry> entries, JobDepth depth);

    /// <summary>The last errors of failing jobs by id, if the library stores them apart from the jobs.</summary>
    Task<Dictionary<string, string?>> ErrorsOfAsync(IEnumerable<string> ids) =>
        Task.FromResult<Dictionary<string, string?>>([]);

    /// <summary>Looks up jobs that a sample no longer has.</summary>
    /// <returns>For each job, the one of <see cref="JobStates"/> in which it waits or runs; otherwise null.</returns>
    Task<List<string?>> StatesOfAsync(List<(JobLayout Queue, string Id)> jobs) =>
        Task.FromResult(jobs.ConvertAll(_ => (string?)null));

    /// <summary>The entries of a set that <see cref="JobSet.IsAsked"/>.</summary>
    Task<List<JobEntry>> AskForAsync(JobSet set) => Task.FromResult<List<JobEntry>>([]);

    /// <summary>
    /// The number of leading entries to read at once, if their large parts are not in <see cref="PartsOf"/>.
    /// </summary>
    Task<int> CountFittingAsync(List<JobEntry> entries, int maxBytes) => Task.FromResult(entries.Count);

    /// <summary>Effects of an action on the jobs of one state that a user might not expect.</summary>
    string? ConsequenceOf(string action, string state) => null;

    /// <summary>
    /// What else is lost with a deleted job, if its entry records that. The <see cref="Script"/> names all other losses.
    /// </summary>
    string? LossOf(Job job) => null;

    /// <summary>The actions that the library has for a job in this state.</summary>
    string[] ActionsOf(string state);

    /// <summary>The library's actions on a queue that select no jobs, other than pausing and adding.</summary>
    string[] QueueActions => [];

    /// <summary>What the removal of a queue changes beside its own sets.</summary>
    Task<QueueRemains> RemainsOfAsync(JobLayout layout);

    /// <summary>The value of <c>job.data</c> in the <see cref="Script"/>.</summary>
    RedisValue DataOf(Job job) => job.Hint;
}

/// <summary>The limits that a library stores for all workers of a queue.</summary>
internal readonly record struct JobLimits(long? RateMax, long? RateDurationMs, long? Concurrency);

/// <summary>The keys of one queue, and what its library records beside the jobs.</summary>
/// <param name="Name">The name of the queue's row.</param>
/// <param name="Queue">The queue's name in its library.</param>
/// <param name="Base">The beginning of the keys that the library's script uses.</param>
internal sealed record JobLayout(string Name, string Queue, string Base, JobSet[] Sets)
{
    /// <summary>The keys of the sets that were empty at the last count. See <see cref="SetSizes"/>.</summary>
    public string[] EmptyKeys { get; init; } = [];

    /// <summary>Those of the last count, if the next one may reuse them.</summary>
    public ReadyEnds? Ends { get; init; }

    public int? Workers { get; init; }

    /// <inheritdoc cref="Adapters.Observed.QueueObservation.QuietWorkers"/>
    public int QuietWorkers { get; init; }

    /// <inheritdoc cref="Adapters.Observed.QueueObservation.UrgentQueues"/>
    public string[]? UrgentQueues { get; init; }

    public bool? IsPaused { get; init; }

    /// <summary>Whether the queue is paused, or has no known worker.</summary>
    public bool IsUnattended => IsPaused == true || Workers is null or 0;

    public bool CanPause { get; init; }

    public JobLimits Limits { get; init; }

    public string? Version { get; init; }

    public string? ReadOnlyReason { get; init; }

    /// <summary>One of <see cref="SystemCaveats"/>.</summary>
    public string? Caveat { get; init; }

    /// <summary>The actions of the library that do not apply to this queue.</summary>
    public string[] LackingActions { get; init; } = [];

    /// <summary>Further values of <see cref="SystemCaveats"/>.</summary>
    public string[] Caveats { get; init; } = [];

    /// <summary>The size of the set that <see cref="JobSet.IsAsked"/>; null if a worker has not replied.</summary>
    public long? AskedJobs { get; init; }

    /// <summary>The most failed jobs that their set takes; null for no limit.</summary>
    public long? MaxFailed { get; init; }

    /// <summary>Whether an empty set of failed jobs proves nothing.</summary>
    public bool MayMissFailures { get; init; }

    /// <summary>The key that has the id of the job that was added last; null if the library has none.</summary>
    public string? LastIdKey { get; init; }

    /// <summary>The stream that has an event for each completed job; null if the library has none.</summary>
    public string? EventsKey { get; init; }

    /// <summary>The value of <c>option</c> in the library's script.</summary>
    public string Option { get; init; } = "";

    /// <summary>LLEN or XLEN for each list and stream of the queue that is not one of its sets.</summary>
    public object[][] LengthCommands { get; init; } = [];

    /// <summary>Effects of each action that a user might not expect.</summary>
    public Func<string, string?> ConsequenceOf { get; init; } = _ => null;

    /// <returns>Null if the version is not recorded, or its major version is in the range.</returns>
    public static string? UnknownVersion(string title, string? version, int oldest, int newest) =>
        version is null || (int.TryParse(version.Split('.')[0], out var major) && major >= oldest && major <= newest) ? null
            : $"The gateway does not know {title} version {JobData.Cut(version, 40)}. It changes only the queues of versions {oldest} to {newest}.";
}
