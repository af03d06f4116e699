namespace Quorate.Client;

/// <summary>The owner of a handle and of all handles nested in it, with the locks that they hold or wait for.</summary>
internal sealed class LockOwner(string name)
{
    private readonly List<Claim> _claims = [];

    public string Name => name;

    /// <summary>Registers an acquisition, and adapts it to the owner's other ones.</summary>
    /// <exception cref="ArgumentException">The options name another owner, or would upgrade a lock.</exception>
    public Claim Begin(LockRequestPart[] parts, LockOptions options)
    {
        if (options.Owner is not null && options.Owner != name)
        {
            throw new ArgumentException("A nested lock has the owner of its outer lock. Omit Owner.", nameof(options));
        }

        lock (_claims)
        {
            _claims.RemoveAll(each => each.IsOver);
            var ttl = parts.Select(part => TtlOf(part, options)).DefaultIfEmpty(options.Ttl).Min();
            var claim = new Claim(parts, options with { Ttl = ttl });
            _claims.Add(claim);
            return claim;
        }
    }

    private static bool IsExclusive(LockRequestPart part) =>
        part is { Permits: null, Mode: null or LockModes.Exclusive };

    /// <summary>The cluster renews a reentered lock for its first TTL.</summary>
    private TimeSpan TtlOf(LockRequestPart part, LockOptions options)
    {
        foreach (var claim in _claims)
        {
            if (Array.Find(claim.Parts, each => each.Name == part.Name) is not { } first)
            {
                continue;
            }

            // The cluster would issue a new token, and the first handle could neither renew nor release the lock.
            if (!IsExclusive(first) && first != part)
            {
                throw new ArgumentException(
                    $"The lock '{part.Name}' is already held with another mode or other permits.", nameof(options));
            }

            return claim.Options.Ttl;
        }

        return options.Ttl;
    }

    /// <summary>Lasts until it is disposed, and then for as long as its handle is held.</summary>
    internal sealed record Claim(LockRequestPart[] Parts, LockOptions Options) : IDisposable
    {
        private volatile bool _hasReturned;

        public Lease? Handle { get; set; }

        public bool IsOver => _hasReturned && Handle?.IsHeld != true;

        public void Dispose() => _hasReturned = true;
    }
}
