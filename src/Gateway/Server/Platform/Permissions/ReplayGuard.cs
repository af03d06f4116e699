namespace Quorate.Server.Platform.Permissions;

/// <summary>Takes each proof once. What is too old to be remembered is not taken at all.</summary>
/// <param name="lasts">For how long a proof is good.</param>
internal sealed class ReplayGuard(TimeSpan lasts, TimeProvider time)
{
    public const int MaxRemembered = 1 << 16;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly PriorityQueue<string, DateTimeOffset> _byAge = new();
    private DateTimeOffset _forgotten;

    /// <param name="made">When it was made, as the proof itself says.</param>
    public bool Takes(string proof, DateTimeOffset made)
    {
        lock (_gate)
        {
            var now = time.GetUtcNow();
            while (_byAge.TryPeek(out _, out var oldest) && (now - oldest > lasts || _seen.Count >= MaxRemembered))
            {
                _seen.Remove(_byAge.Dequeue());
                _forgotten = oldest;
            }

            if (made <= _forgotten || (now - made).Duration() > lasts || !_seen.Add(proof))
            {
                return false;
            }

            _byAge.Enqueue(proof, made);
            return true;
        }
    }
}
