using System.Collections.Immutable;

namespace Quorate.Client;

/// <summary>The owner of a handle, with the locks that it and the handles around it hold.</summary>
internal sealed record LockOwner(string Name)
{
    private ImmutableDictionary<string, (LockRequestPart Part, TimeSpan Ttl)> Held { get; init; } =
        ImmutableDictionary<string, (LockRequestPart, TimeSpan)>.Empty;

    public LockOwner Holding(IEnumerable<LockRequestPart> parts, TimeSpan ttl)
    {
        var held = Held;
        foreach (var part in parts.Where(part => !Held.ContainsKey(part.Name)))
        {
            held = held.SetItem(part.Name, (part, ttl));
        }

        return this with { Held = held };
    }

    /// <summary>The options with which this owner acquires further locks.</summary>
    /// <exception cref="ArgumentException">The options name another owner, or would upgrade a lock.</exception>
    public LockOptions Nest(IEnumerable<LockRequestPart> parts, LockOptions options)
    {
        if (options.Owner is not null && options.Owner != Name)
        {
            throw new ArgumentException("A nested lock has the owner of its outer lock. Omit Owner.", nameof(options));
        }

        foreach (var part in parts)
        {
            if (!Held.TryGetValue(part.Name, out var outer))
            {
                continue;
            }

            // The cluster would issue a new token, and the outer handle could neither renew nor release the lock.
            if (!IsExclusive(outer.Part) && outer.Part != part)
            {
                throw new ArgumentException(
                    $"The lock '{part.Name}' is already held with another mode or other permits.", nameof(options));
            }

            // The cluster renews a reentered lock for its first TTL.
            if (outer.Ttl < options.Ttl)
            {
                options = options with { Ttl = outer.Ttl };
            }
        }

        return options with { Owner = Name };
    }

    private static bool IsExclusive(LockRequestPart part) =>
        part is { Permits: null, Mode: null or LockModes.Exclusive };
}
