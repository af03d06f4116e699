namespace Quorate.Core.StateMachine.Ledger;

/// <summary>A finished transfer. The entries of an account form a linked list, so a statement needs no index.</summary>
/// <param name="FromBalance">The balance of the debited account afterwards.</param>
/// <param name="FromPrevious">The sequence number of that account's previous entry; 0: none.</param>
internal readonly record struct JournalEntry(
    long Sequence, Transfer Transfer, HlcTimestamp At, long FromBalance, long ToBalance, long FromPrevious, long ToPrevious);

/// <summary>A line of an account's statement.</summary>
/// <param name="Position">Decreases from each line to the next older one.</param>
/// <param name="Transfer">Null for the net metering charges between two transfers.</param>
/// <param name="Change">Negative for a debit.</param>
/// <param name="Balance">The balance afterwards.</param>
public sealed record StatementLine(long Position, Transfer? Transfer, HlcTimestamp? At, long Change, long Balance);

/// <summary>The finished transfers in order. It makes a transfer happen once for each id, and it is the source of statements.</summary>
public sealed class LedgerJournal
{
    public const int Capacity = 1_000_000;

    public const long KeptMs = 7 * 86_400_000L;

    /// <summary>Bounds the work of one log entry after an idle period.</summary>
    private const int MaxExpiredPerEntry = 1000;

    /// <summary>What an entry counts for beside its encoding: its offset and its place in the index.</summary>
    private const int EntryBytes = 48;

    private readonly JournalPages _entries = new();

    // A set of sequence numbers that is searched by transfer id, and so holds no object for an entry. Looked up, never enumerated.
    private Dictionary<long, bool>.AlternateLookup<string> _byId;

    private JournalEntry? _oldest;

    public int Count => _entries.Count;

    /// <summary>Whether the last eviction was caused by <see cref="Capacity"/> or the quota, rather than by age.</summary>
    public bool IsShortened { get; private set; }

    /// <summary>When the oldest retained transfer finished; null if none is retained.</summary>
    public HlcTimestamp? OldestAt => _oldest?.At;

    /// <summary>Receives each transfer that is evicted before its time.</summary>
    internal Action<Transfer>? OnEvictedEarly { get; set; }

    internal long Bytes => _entries.Bytes + ((long)Count * EntryBytes);

    internal long LastSequence { get; private set; }

    /// <summary>An account's retained lines, newest first. The journal must not change meanwhile.</summary>
    /// <param name="before">The position of the last line that was read; null: from the newest.</param>
    /// <remarks>
    /// Metering charges have no entries, because they would evict the ids of transfers. They are the difference between the balances of two consecutive
    /// entries. Entry n has position 2n, and the charges that follow it have position 2n + 1.
    /// </remarks>
    public IEnumerable<StatementLine> Statement(LedgerAccount account, long? before = null)
    {
        long? newer = before is null ? account.Balance : null;
        var sequence = before / 2 ?? account.LastEntry;
        while (Read(sequence) is { } entry && (entry.Transfer.From == account.Name || entry.Transfer.To == account.Name))
        {
            var (change, balance, previous) = entry.Transfer.From == account.Name
                ? (-entry.Transfer.PostedAmount, entry.FromBalance, entry.FromPrevious)
                : (entry.Transfer.PostedAmount, entry.ToBalance, entry.ToPrevious);
            if (newer is { } charged && charged != balance)
            {
                yield return new StatementLine((2 * sequence) + 1, Transfer: null, At: null, long.CreateSaturating((Int128)charged - balance), charged);
            }

            if (2 * sequence != before)
            {
                yield return new StatementLine(2 * sequence, entry.Transfer, entry.At, change, balance);
            }

            (newer, sequence) = (balance - change, previous);
        }

        if (sequence == 0 && newer is { } first and not 0)
        {
            yield return new StatementLine(1, Transfer: null, At: null, first, first);
        }
    }

    /// <summary>Oldest first. The journal must not change meanwhile.</summary>
    internal IEnumerable<JournalEntry> Entries() => Enumerable.Range(1 - Count, Count).Select(offset => Read(LastSequence + offset)!.Value);

    internal Transfer? Get(string id) => Count > 0 && _byId.TryGetValue(id, out var sequence, out _) ? Read(sequence)!.Value.Transfer : null;

    /// <exception cref="FormatException">The entry does not follow the last one, or repeats an id, as only a corrupt snapshot can.</exception>
    internal void Append(in JournalEntry entry)
    {
        if (Count > 0 && entry.Sequence != LastSequence + 1)
        {
            throw new FormatException($"journal entry {entry.Sequence} does not follow {LastSequence}");
        }

        if (_byId.Dictionary is null)
        {
            _byId = new Dictionary<long, bool>(new IdComparer(this)).GetAlternateLookup<string>();
        }

        _entries.Append(entry);
        LastSequence = entry.Sequence;
        if (!_byId.TryAdd(entry.Transfer.Id, true))
        {
            throw new FormatException($"journal entry {entry.Sequence} repeats an id");
        }

        _oldest ??= entry;
        if (Count > Capacity)
        {
            EvictOldest(isEarly: true);
        }
    }

    /// <summary>Old transfers are evicted when other entries are applied. They never cause a clock entry.</summary>
    internal void ExpireDue(LeaseTime now)
    {
        for (var i = 0; _oldest?.Transfer.Until <= now && i < MaxExpiredPerEntry; i++)
        {
            EvictOldest(isEarly: false);
        }
    }

    /// <summary>Evicts the oldest transfers until the journal counts for at most this many bytes.</summary>
    internal void Shorten(long bytes)
    {
        while (Bytes > bytes)
        {
            EvictOldest(isEarly: true);
        }
    }

    internal IEnumerable<SnapshotRecord> Freeze()
    {
        var (last, isShortened) = (LastSequence, IsShortened);
        return last == 0 ? [] : _entries.Freeze()
            .Select(entry => new SnapshotRecord(LedgerFormat.EntryTag, writer => writer.Raw(entry.Span)))
            .Append(new SnapshotRecord(LedgerFormat.JournalTag, writer => writer.VarInt(last).Bool(isShortened)));
    }

    /// <exception cref="FormatException">The restored entries end at another sequence number.</exception>
    internal void Restore(long lastSequence, bool isShortened) => (LastSequence, IsShortened) = Count == 0 || lastSequence == LastSequence
        ? (lastSequence, isShortened)
        : throw new FormatException($"the journal ends at {LastSequence} instead of {lastSequence}");

    /// <returns>Null if the entry was evicted or does not exist.</returns>
    private JournalEntry? Read(long sequence)
    {
        if (sequence > LastSequence || sequence <= LastSequence - Count)
        {
            return null;
        }

        var reader = new ByteReader(_entries[(int)(sequence - LastSequence + Count - 1)]);
        return LedgerFormat.ReadEntry(ref reader);
    }

    private void EvictOldest(bool isEarly)
    {
        var oldest = _oldest!.Value;
        _byId.Remove(oldest.Transfer.Id);
        _entries.EvictOldest();
        (_oldest, IsShortened) = (Read(oldest.Sequence + 1), isEarly);
        if (isEarly)
        {
            OnEvictedEarly?.Invoke(oldest.Transfer);
        }
    }

    /// <summary>Compares a sequence number with an id by reading its entry. Hash codes differ between processes, but affect only speed.</summary>
    private sealed class IdComparer(LedgerJournal journal) : IEqualityComparer<long>, IAlternateEqualityComparer<string, long>
    {
        public bool Equals(long x, long y) => x == y;

        public int GetHashCode(long obj) => GetHashCode(IdOf(obj));

        public bool Equals(string alternate, long other) => IdOf(other) == alternate;

        public int GetHashCode(string alternate) => StringComparer.Ordinal.GetHashCode(alternate);

        /// <summary>An id is added immediately after its entry.</summary>
        public long Create(string alternate) => journal.LastSequence;

        private string IdOf(long sequence) => journal.Read(sequence)!.Value.Transfer.Id;
    }
}
