namespace Quorate.Core.StateMachine.Ledger;

/// <summary>
/// The accounts by name. Every transfer reads and writes two, so their current records are in a hash table. The sorted tree, which serves listings and
/// snapshots, always has every name, but receives changed records only before it is frozen.
/// </summary>
internal sealed class AccountMap
{
    /// <summary>Bounds the work of <see cref="Freeze"/>.</summary>
    private const int MaxStale = 4096;

    // Looked up, never enumerated.
    private readonly Dictionary<string, Slot> _slots = new(StringComparer.Ordinal);
    private readonly CowTree<string, LedgerAccount> _tree = new(StringComparer.Ordinal, account => LedgerAccount.SizeOf(account.Name));
    private readonly List<Slot> _stale = [];

    public int Count => _tree.Count;

    public long Bytes => _tree.Bytes;

    /// <summary>Only the names are current.</summary>
    public CowTree<string, LedgerAccount> Sorted => _tree;

    public LedgerAccount? Get(string name) => _slots.TryGetValue(name, out var slot) ? slot.Account : null;

    public void Set(LedgerAccount account)
    {
        if (!_slots.TryGetValue(account.Name, out var slot))
        {
            _slots.Add(account.Name, new Slot { Account = account });
            _tree.Set(account.Name, account);
            return;
        }

        slot.Account = account;
        if (!slot.IsStale)
        {
            slot.IsStale = true;
            _stale.Add(slot);
            if (_stale.Count >= MaxStale)
            {
                UpdateTree();
            }
        }
    }

    public bool Remove(string name)
    {
        UpdateTree();
        return _slots.Remove(name) && _tree.Remove(name);
    }

    public CowTree<string, LedgerAccount>.Frozen Freeze()
    {
        UpdateTree();
        return _tree.Freeze();
    }

    private void UpdateTree()
    {
        foreach (var slot in _stale)
        {
            _tree.Set(slot.Account.Name, slot.Account);
            slot.IsStale = false;
        }

        _stale.Clear();
    }

    private sealed class Slot
    {
        public required LedgerAccount Account { get; set; }

        /// <summary>Whether the tree has an older record.</summary>
        public bool IsStale { get; set; }
    }
}
