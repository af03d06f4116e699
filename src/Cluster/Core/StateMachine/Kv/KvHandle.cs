namespace Quorate.Core.StateMachine.Kv;

/// <summary>
/// A reference to a key as it was when it was listed. It stays valid while the table changes, and any thread can read it. A caller can therefore search and
/// sort a million keys after releasing the state's lock, and copy only those that it returns.
/// </summary>
public readonly struct KvHandle
{
    private readonly KvSlot _slot;

    internal KvHandle(KvSlot slot)
    {
        slot.Page.Freeze();
        _slot = slot;
    }

    public string Key => _slot.Key;

    public int ValueLength => _slot.Read().Value.Length;

    public long Revision => _slot.Read().Revision;

    public HlcTimestamp ModifiedAt => _slot.Read().ModifiedAt;

    public LeaseTime? ExpiresAt => _slot.Read().ExpiresAt;

    public KvItem ToItem() => _slot.Read().ToItem(Key);
}
