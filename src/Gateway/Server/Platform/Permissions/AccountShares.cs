namespace Quorate.Server.Platform.Permissions;

/// <summary>A limit that all accounts share, and that no single account can use up.</summary>
/// <remarks>
/// The capacity is twice the limit of one account, and an account never holds more than remains free. One account therefore takes at most
/// half of the capacity, a second at most half of the rest, and so on.
/// </remarks>
/// <param name="limit">The most that one account can hold.</param>
/// <param name="what">The limited resource in the plural, for errors.</param>
internal sealed class AccountShares(long limit, string what)
{
    /// <summary>The capacity as a multiple of one account's limit.</summary>
    public const int CapacityFactor = 2;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Account, object Resource), long> _uses = [];
    private readonly Dictionary<object, long> _accountsByResource = [];
    private readonly Dictionary<string, long> _held = [];
    private long _used;

    /// <summary>Takes a part of the account's share until the result is disposed of.</summary>
    /// <exception cref="RefusedRequestException">The account has used its share.</exception>
    public IDisposable Take(Rights rights, long weight = 1) => Take(rights.View.Account ?? "", new object(), Math.Min(weight, limit));

    /// <summary>Takes a named resource, such as the reader of a topic. It counts once, however many requests use it.</summary>
    /// <exception cref="RefusedRequestException">The account has used its share.</exception>
    public IDisposable Join(Rights rights, string name) => Take(rights.View.Account ?? "", name, 1);

    /// <returns>The new count. An entry that reaches zero is removed.</returns>
    private static long Add<TKey>(Dictionary<TKey, long> counts, TKey key, long change)
        where TKey : notnull
    {
        var count = counts.GetValueOrDefault(key) + change;
        counts[key] = count;
        if (count == 0)
        {
            counts.Remove(key);
        }

        return count;
    }

    private Lease Take(string account, object resource, long weight)
    {
        lock (_gate)
        {
            if (!_uses.ContainsKey((account, resource)))
            {
                var isOpen = _accountsByResource.ContainsKey(resource);
                var share = isOpen ? limit : Math.Min(limit, (CapacityFactor * limit) - _used);
                if (_held.GetValueOrDefault(account) + weight > share)
                {
                    throw new RefusedRequestException(ApiProblems.Overload($"Your account has reached its share of the limit of {what}."));
                }

                Add(_held, account, weight);
                Add(_accountsByResource, resource, 1);
                _used += isOpen ? 0 : weight;
            }

            Add(_uses, (account, resource), 1);
            return new Lease(() => Release(account, resource, weight));
        }
    }

    private void Release(string account, object resource, long weight)
    {
        lock (_gate)
        {
            var remainingUses = Add(_uses, (account, resource), -1);
            if (remainingUses == 0)
            {
                Add(_held, account, -weight);
                var remainingAccounts = Add(_accountsByResource, resource, -1);
                _used -= remainingAccounts == 0 ? weight : 0;
            }
        }
    }

    private sealed class Lease(Action release) : IDisposable
    {
        private Action? _release = release;

        public void Dispose() => Interlocked.Exchange(ref _release, null)?.Invoke();
    }
}
