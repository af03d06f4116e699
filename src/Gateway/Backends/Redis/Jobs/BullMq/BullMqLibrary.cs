using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Bull;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.BullMq;

/// <summary>BullMQ 5 and 6. A queue is found by its hash <c>meta</c>, whatever its prefix, because a queue's name contains no colon.</summary>
internal sealed class BullMqLibrary(JobStore store, string[] prefixes) : BullFamily(store, prefixes, ":meta"), IJobLibrary
{
    /// <summary>The queues without a recorded version that have shown a key or field which version 5 introduced.</summary>
    private readonly HashSet<string> _sinceVersion5 = [];

    private readonly BullMqThrottling _throttling = new();

    public string Name => JobLibraries.BullMq;

    public string Title => "BullMQ";

    /// <summary>The known prefixes have patterns of their own, because the matches of each pattern are limited.</summary>
    public IEnumerable<string> Patterns => ["*:meta", .. Prefixes.Select(prefix => KeyPattern.Starting(prefix) + ":meta")];

    public string Script => MoveList + BullMqScript.Text;

    public IJobInspector Inspector { get; } = new BullMqInspector();

    public IJobEditor Editor { get; } = new BullEditor(null);

    public string[] QueueActions => [SystemActions.RemoveSchedule];

    protected override bool HasFlows => true;

    public async Task<List<JobQueue>> AddWaitsAsync(List<JobQueue> queues, DateTimeOffset now) =>
        await _throttling.AddAsync(Store, await Unnamed.AddAsync(queues, now), now);

    protected override bool IsCandidate(string queue) => queue.LastIndexOf(':') is > 0 and var colon && colon < queue.Length - 1;

    protected override async Task<List<JobLayout>> DescribeAsync(List<string> candidates)
    {
        var queues = (await Store.ReadEachAsync(candidates, CommandsOf)).Where(each => IsBullMq(each.Replies))
            .Select(each => (Name: each.Item, Meta: RedisServers.Items(each.Replies[0]))).ToList();
        var unversioned = queues.Where(queue => queue.Meta[0].IsNull).Select(queue => queue.Name).ToList();
        _sinceVersion5.ExceptWith(candidates.Except(unversioned));
        var unknown = unversioned.Except(_sinceVersion5).ToList();
        _sinceVersion5.UnionWith(await new BullMqVersions(Store).FindSinceVersion5Async(unknown));
        return queues.ConvertAll(
            queue => Describe(queue.Name, (string?)queue.Meta[0], isPaused: !queue.Meta[1].IsNull, LimitsOf(queue.Meta)));
    }

    private static JobLimits LimitsOf(RedisResult[] meta)
    {
        return new(NumberOf(meta[3]), NumberOf(meta[4]), NumberOf(meta[5]));

        static long? NumberOf(RedisResult field) => (long?)JobData.NumberOf((string?)field);
    }

    /// <summary>A version that names BullMQ identifies it without the type of the event stream.</summary>
    private object[][] CommandsOf(string queue)
    {
        var commands = KindCommands(queue);
        return NamesBullMq(EarlierOf(queue)?.Option) ? commands[..1] : commands;
    }

    private JobLayout Describe(string queue, string? recorded, bool isPaused, JobLimits limits)
    {
        var earlier = EarlierOf(queue);
        if (earlier?.Version is not null && earlier.Option == recorded && earlier.IsPaused == isPaused
            && earlier.Limits == limits)
        {
            return earlier;
        }

        var version = recorded is null ? null : JobData.After(recorded, "bullmq:") ?? recorded;
        JobSet[] sets =
        [
            .. SetsOf(queue),
            new(JobStates.Ready, $"{queue}:prioritized", JobSetKind.SortedSet)
            {
                Priorities = new($"{queue}:prioritized", Scale: 1L << 32),
            },
            new(JobStates.Blocked, $"{queue}:waiting-children", JobSetKind.SortedSet),
        ];
        return new(queue, queue[(queue.LastIndexOf(':') + 1)..], queue + ":", sets)
        {
            IsPaused = isPaused,
            Limits = limits,
            Version = version,
            Option = recorded ?? "",
            EventsKey = $"{queue}:events",
            LengthCommands = [["XLEN", $"{queue}:events"]],

            // The JavaScript client has recorded its version only since version 5. A lower one is that of a client in another language.
            ReadOnlyReason = version is null && !_sinceVersion5.Contains(queue)
                ? "The queue does not record its BullMQ version, and may be older than version 5. "
                    + "Creating a Queue object for it in the application records the version."
                : JobLayout.UnknownVersion(Title, version, 1, 6),
        };
    }
}
