namespace Quorate.Gateway.Api.Input;

/// <summary>Names that ask for a specific behavior. An operation that does not read such a name rejects it. The tables are matched by stem.</summary>
internal static class Behaviors
{
    private static readonly HashSet<string> Lifetimes = NearMisses.StemsOf(
        "ttl timeToLive expire expiresAt expireAfter expiry expiration lifetime validFor validUntil lease leaseId leaseTime ephemeral");

    private static readonly HashSet<string> Sessions = NearMisses.StemsOf("session sessionId");

    private static readonly HashSet<string> Anywhere = NearMisses.StemsOf(
        "delay notBefore deliverAt deliverAfter scheduledAt runAt startAt visibleAt cron dedupId dedupKey deduplicationId "
        + "nx xx cas createOnly updateOnly mustExist mustNotExist keepTtl ignoreLease ignoreValue prevKv");

    /// <summary>A member that identifies an operation, and the names that ask for a behavior only there. Elsewhere they can be the caller's notes.</summary>
    private static readonly (string Known, HashSet<string> Stems)[] Specific =
    [
        ("value", NearMisses.StemsOf("merge patch append immutable")),
        ("body", NearMisses.StemsOf("groupId messageGroupId orderingKey maxDeliveries maxAttempts visibility")),
        ("operations", NearMisses.StemsOf("atomic transactional allOrNothing stopOnError")),
        ("args", NearMisses.StemsOf("version readOnly")),
        ("input", NearMisses.StemsOf("version wait timeout deadline priority")),
        ("take", NearMisses.StemsOf("force steal priority autoRenew atLeast")),
        ("uncounted", NearMisses.StemsOf("deadLetter dead discard")),
        ("ifValue", NearMisses.StemsOf("min max initial")),
    ];

    /// <summary>For an operation without a body, such as a deletion.</summary>
    private static readonly HashSet<string> WithoutBody = NearMisses.StemsOf("rev revision version duration forMs");

    /// <param name="known">The names that the operation reads at this place.</param>
    public static bool IsAskedFor(string name, string[] known)
    {
        var stem = NameSimilarity.Stem(name);
        return Anywhere.Contains(stem)
            || ((Lifetimes.Contains(stem) || Sessions.Contains(stem)) && !StartsNoLifetime(known))
            || (known.Length == 0 && WithoutBody.Contains(stem))
            || Array.Exists(Specific, row => known.Contains(row.Known) && row.Stems.Contains(stem));
    }

    /// <summary>
    /// Whether the operation uses an existing lease, or reads or deletes a value. Programs repeat the members of the acquisition or the put there,
    /// and the earlier request has honored them.
    /// </summary>
    private static bool StartsNoLifetime(string[] known) =>
        known.Length == 0 || known.Any(name => name is "fencingToken" or "locks" or "party") || (known.Contains(ObjectVariant.OpMember)
            && known.Any(name => name is "key" or "cache") && !known.Contains("value"));
}
