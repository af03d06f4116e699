using System.Collections.Concurrent;
using Quorate.Core.StateMachine.Limits;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Limits;

/// <summary>What a caller who asked for permits is answered.</summary>
/// <param name="RetryAfterMs">About when there will be permits; 0: there are.</param>
/// <param name="Refusal">Why it cannot be decided, such as a limit that does not exist.</param>
internal readonly record struct PermitAnswer(bool IsGranted, long Remaining, long RetryAfterMs, CommandResult? Refusal = null);

/// <summary>The permits of all rate limits that this gateway holds, and who waits for some. A limit and key is here for as long as somebody asks for it.</summary>
internal sealed class LimitPermits(ClusterClient cluster) : IStateFollower
{
    private readonly ConcurrentDictionary<(string Name, string Key), LimitQueue> _queues = [];

    public void Note(MirrorChange change)
    {
        HashSet<string>? changed = null;
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is LimitChanged limit)
            {
                (changed ??= []).Add(limit.Name);
            }
        }

        if (changed is null && !change.Restored)
        {
            return;
        }

        foreach (var (id, queue) in _queues)
        {
            if (change.Restored || changed!.Contains(id.Name))
            {
                queue.Invalidate();
            }
        }
    }

    /// <param name="key">Empty when all callers share the permits.</param>
    /// <param name="gone">The caller has gone away, and waits no more.</param>
    /// <exception cref="NoQuorumException">Nothing is held here, and no quorum gives more.</exception>
    /// <exception cref="OverloadedException">Too many callers wait, or too many keys are in use.</exception>
    public async ValueTask<PermitAnswer> AcquireAsync(string name, string key, int permits, TimeSpan wait, CancellationToken gone)
    {
        if (!_queues.TryGetValue((name, key), out var queue))
        {
            // Whoever asks for what does not exist is not to fill the log.
            if (cluster.Peek(state => state.Limits.Get(name)) is null && await cluster.ReadAsync(state => state.Limits.Get(name), gone) is null)
            {
                return new PermitAnswer { Refusal = new LimitResult.NotFound() };
            }

            if (_queues.Count >= LimitTable.MaxKeys)
            {
                throw new OverloadedException();
            }

            queue = _queues.GetOrAdd((name, key), _ => new LimitQueue(name, key, cluster, Forget));
        }

        return await queue.AcquireAsync(permits, wait, gone);
    }

    /// <summary>Callers who wait for permits of a limit, for all keys.</summary>
    public int Waiting(string name) => _queues.Where(queue => queue.Key.Name == name).Sum(queue => queue.Value.Waiting);

    private void Forget(LimitQueue queue) => _queues.TryRemove(KeyValuePair.Create((queue.Name, queue.Key), queue));
}
