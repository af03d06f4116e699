using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>Bull 3 and 4. A queue is found by its id counter. The sorted set <c>priority</c> repeats ids from <c>wait</c>, and is not counted.</summary>
internal sealed class BullLibrary(JobStore store, string[] prefixes) : BullFamily(store, prefixes, ":id"), IJobLibrary
{
    public string Name => JobLibraries.Bull;

    public string Title => "Bull";

    public IEnumerable<string> Patterns => Prefixes.Select(prefix => KeyPattern.Starting(prefix) + ":id");

    public string Script => MoveList + BullScript.Text;

    public IJobInspector Inspector { get; } = new BullInspector();

    public IJobEditor Editor { get; } = new BullEditor("__default__");

    public bool OwnsChannel(string channel) => Owns(channel);

    public async Task<List<JobQueue>> AddWaitsAsync(List<JobQueue> queues, DateTimeOffset now) =>
        await BullThrottling.AddAsync(new(Store, this), Store, await Unnamed.AddAsync(queues, now), now);

    protected override bool IsCandidate(string queue) => PrefixOf(queue)?.Length < queue.Length;

    protected override async Task<List<JobLayout>> DescribeAsync(List<string> candidates) =>
    [
        .. from each in await Store.ReadEachAsync(
               candidates, queue => [.. KindCommands(queue), ["GETRANGE", $"{queue}:id", 0, 20], ["EXISTS", $"{queue}:meta-paused"]])
           where !IsBullMq(each.Replies) && $"{each.Replies[1]}" != "stream" && long.TryParse($"{each.Replies[2]}", out _)
           select new JobLayout(each.Item, each.Item[PrefixOf(each.Item)!.Length..], each.Item + ":", PrioritizedSetsOf(each.Item))
           {
               IsPaused = (long?)each.Replies[3] == 1,
           },
    ];

    /// <summary>Bull inserts a job into its list by priority, and keeps the priorities in a set beside it.</summary>
    private static JobSet[] PrioritizedSetsOf(string queue) => Array.ConvertAll(
        SetsOf(queue),
        set => set.State == JobStates.Ready ? set with { Priorities = new($"{queue}:priority", Scale: 1) } : set);
}
