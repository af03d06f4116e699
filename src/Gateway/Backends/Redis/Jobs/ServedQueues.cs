namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>The queues of the workers of a library in which one worker can serve several.</summary>
internal sealed class ServedQueues
{
    /// <summary>Only this many queues of each worker count as more urgent than its others.</summary>
    private const int MaxUrgent = 20;

    private readonly Dictionary<string, int> _workers = [];

    /// <summary>Null for a queue that some worker serves first.</summary>
    private readonly Dictionary<string, HashSet<string>?> _urgent = [];

    /// <param name="workers">The queues of each worker, in the order in which it takes their jobs.</param>
    public ServedQueues(IEnumerable<IEnumerable<string>> workers)
    {
        foreach (var queues in workers.Select(each => each.Distinct().ToList()))
        {
            foreach (var (rank, queue) in queues.Index())
            {
                _workers[queue] = WorkersOf(queue) + 1;
                var urgent = _urgent.GetValueOrDefault(queue, []);
                urgent?.UnionWith(queues.Take(Math.Min(rank, MaxUrgent)));
                _urgent[queue] = rank == 0 ? null : urgent;
            }
        }
    }

    public IEnumerable<string> Names => _workers.Keys;

    public int WorkersOf(string queue) => _workers.GetValueOrDefault(queue);

    /// <summary>The rows of the queues that the workers serve first; null unless each worker has such a queue.</summary>
    /// <param name="rowPrefix">Precedes a queue's name in its row.</param>
    public string[]? MoreUrgentThan(string queue, string rowPrefix) =>
        _urgent.GetValueOrDefault(queue)?.Select(name => rowPrefix + name).ToArray();
}
