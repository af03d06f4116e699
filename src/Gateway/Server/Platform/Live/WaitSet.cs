using Quorate.Node.Hosting;

namespace Quorate.Server.Platform.Live;

/// <summary>Waiters grouped by what they wait for. Each operation costs O(1) for each waiter, and a key without waiters costs one look-up.</summary>
/// <remarks>Waking removes a waiter, so it adds itself again before each read. Thread-safe.</remarks>
internal sealed class WaitSet<TKey>
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TKey, HashSet<Pulse>> _waiters = [];
    private volatile bool _isEmpty = true;

    public bool IsEmpty => _isEmpty;

    public void Add(TKey key, Pulse waiter)
    {
        lock (_gate)
        {
            if (!_waiters.TryGetValue(key, out var waiters))
            {
                _waiters[key] = waiters = [];
            }

            waiters.Add(waiter);
            _isEmpty = false;
        }
    }

    public void Remove(TKey key, Pulse waiter)
    {
        lock (_gate)
        {
            if (_waiters.TryGetValue(key, out var waiters) && waiters.Remove(waiter) && waiters.Count == 0)
            {
                _waiters.Remove(key);
                _isEmpty = _waiters.Count == 0;
            }
        }
    }

    public void Wake(TKey key)
    {
        HashSet<Pulse>? woken;
        lock (_gate)
        {
            if (!_waiters.Remove(key, out woken))
            {
                return;
            }

            _isEmpty = _waiters.Count == 0;
        }

        foreach (var waiter in woken)
        {
            waiter.Beat();
        }
    }

    public List<TKey> Keys()
    {
        lock (_gate)
        {
            return [.. _waiters.Keys];
        }
    }

    public void WakeAll() => Keys().ForEach(Wake);
}
