namespace Quorate.Gateway.Backends.Redis;

/// <summary>Merges the copies that the independent servers of a RedLock have of each lock, and reports copies with different owners.</summary>
internal sealed class RedisLockDisputes
{
    private HashSet<string> _disputed = [];

    /// <param name="locks">Those of reachable groups first.</param>
    /// <param name="isLive">Whether a replication group was read in this poll.</param>
    public List<SystemRow> Merge(IEnumerable<(string Group, SystemLock Lock)> locks, Func<string, bool> isLive)
    {
        var rows = new List<SystemRow>();
        (var before, _disputed) = (_disputed, []);
        foreach (var all in locks.GroupBy(each => each.Lock.Name))
        {
            var (first, copies) = (all.First().Lock, all.Where(copy => isLive(copy.Group)).ToList());
            var merged = first with { Holders = [.. copies.SelectMany(copy => copy.Lock.Holders).Prepend(first.Holders[0]).Distinct()] };
            if (copies.TrueForAll(copy => copy.Lock.Type is DistributedLocks.ReadersType or DistributedLocks.SemaphoreType))
            {
                // Each holder of a shared lock needs only a majority of the servers.
                rows.Add(copies is [] ? first : merged);
                continue;
            }

            // The servers are read one after the other, while the lock may change hands: it takes the same claims twice.
            var claims = copies.ConvertAll(copy => $"{copy.Group}: {string.Join(", ", copy.Lock.Holders)}");
            var dispute = string.Join('\n', claims.Prepend(all.Key));
            rows.AddRange(copies.Exists(copy => !copy.Lock.Holders.SequenceEqual(first.Holders)) && _disputed.Add(dispute) && before.Contains(dispute)
                ? [merged with { State = SystemStates.Conflict }, new SystemConflict(all.Key, "two_owners", SystemStates.Conflict, claims)]
                : [first]);
        }

        return rows;
    }
}
