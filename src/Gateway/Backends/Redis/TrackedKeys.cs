using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The existing queues, or the existing locks, of one primary. The scan adds candidates from its thread. Polls read them in turns.</summary>
internal sealed class TrackedKeys
{
    public const int MaxKeys = 10_000;

    private const int KeysPerPoll = 1000;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, KeyObservation> _rows = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string? Type, int Pass)> _candidates = [];
    private string _last = "";
    private int _pass;
    private int _overflowPass = -2;
    private int _deniedPass = -2;

    public IEnumerable<KeyObservation> All => _rows.Values;

    /// <summary>Whether keys were left out in the current scan or the previous one.</summary>
    public bool IsFull => _rows.Count >= MaxKeys || Volatile.Read(ref _overflowPass) >= Volatile.Read(ref _pass) - 1;

    /// <summary>Whether the user could not read a key in the current scan or the previous one.</summary>
    public bool HasDenied => _deniedPass >= Volatile.Read(ref _pass) - 1;

    public void NoteDenied(bool isDenied) => _deniedPass = isDenied ? Volatile.Read(ref _pass) : _deniedPass;

    public bool Contains(string key) => _rows.ContainsKey(key);

    /// <param name="type">What the key is remembered as if it is gone before it is read; null to forget it then.</param>
    public void Offer(string key, string? type)
    {
        lock (_gate)
        {
            if (_rows.ContainsKey(key))
            {
                return;
            }

            if (_candidates.Count < MaxKeys || _candidates.ContainsKey(key))
            {
                _candidates[key] = (type, _pass);
            }
            else
            {
                _overflowPass = _pass;
            }
        }
    }

    /// <summary>A candidate that a whole scan did not find again no longer exists.</summary>
    public void EndPass()
    {
        lock (_gate)
        {
            _candidates.Where(each => each.Value.Pass < _pass).ToList().ForEach(each => _candidates.Remove(each.Key));
            _pass++;
        }
    }

    /// <summary>Selects the keys to read now. Candidates are drawn at random, so that a stream of short-lived keys cannot starve a lasting one.</summary>
    /// <param name="isWanted">Candidates that are not wanted are dropped.</param>
    /// <param name="unread">The number of candidates that must wait.</param>
    /// <returns>The keys, with the types of the candidates.</returns>
    public Dictionary<string, string?> TakeTurn(Func<string, bool> isWanted, out int unread)
    {
        lock (_gate)
        {
            _candidates.Keys.Concat(_rows.Keys).Where(key => !isWanted(key)).ToList().ForEach(key => Set(key, null));
            var drawn = _candidates.Shuffle().Take(Math.Clamp(MaxKeys - _rows.Count, 0, KeysPerPoll)).ToDictionary(each => each.Key, each => each.Value.Type);
            unread = _candidates.Count - drawn.Count;
            Budget.InTurn(_rows.Keys, KeysPerPoll, ref _last).ForEach(key => drawn[key] = null);
            return drawn;
        }
    }

    /// <summary>Replaces the observation of a key. A key without one is no longer tracked.</summary>
    public void Set(string key, KeyObservation? observed)
    {
        lock (_gate)
        {
            _candidates.Remove(key);
            _rows.Remove(key);
            if (observed is not null && _rows.Count < MaxKeys)
            {
                _rows[key] = observed;
            }
        }
    }

    /// <summary>Keys that cannot be read keep their rows, with the state <c>unknown</c>.</summary>
    /// <param name="keys">Null for all keys.</param>
    public void MarkUnknown(IEnumerable<string>? keys = null) =>
        (keys ?? _rows.Keys).Where(Contains).ToList().ForEach(key => Set(key, _rows[key].AsUnread()));
}
