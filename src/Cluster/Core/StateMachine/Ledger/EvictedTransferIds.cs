using Quorate.Core.StateMachine.Markers;

namespace Quorate.Core.StateMachine.Ledger;

/// <summary>
/// Markers of the transfers that were evicted before <see cref="LedgerJournal.KeptMs"/> had passed, by payer. Each stays
/// for the rest of that time, so that its id cannot move an amount again.
/// </summary>
internal sealed class EvictedTransferIds
{
    /// <summary>The payer of all transfers outside of a Byzantine cluster, and of an issuer's transfers in one.</summary>
    public const string Cluster = "";

    private readonly SortedList<string, MarkerSet> _byPayer = new(StringComparer.Ordinal);

    public long Count { get; private set; }

    public long Bytes => Count * MarkerSet.BytesEach;

    public long BytesOf(string payer) => _byPayer.GetValueOrDefault(payer)?.Bytes ?? 0;

    /// <summary>The result of a transfer whose id has a marker; null if it has none.</summary>
    public LedgerResult? Refuse(LedgerTransfer transfer)
    {
        if (Count == 0)
        {
            return null;
        }

        var fingerprint = FingerprintOf(transfer.From, transfer.To, transfer.Amount, transfer.TtlMs, transfer.Memo);
        var marker = Marker.Of(transfer.Id, fingerprint);
        for (var i = 0; i < _byPayer.Count; i++)
        {
            if (_byPayer.GetValueAtIndex(i).Find(marker) is { } known)
            {
                return known == marker
                    ? new LedgerResult.AlreadyApplied(transfer.Id)
                    : new LedgerResult.IdReused(transfer.Id);
            }
        }

        return null;
    }

    /// <summary>The result of a new transfer for which the payer has no room. The payer must have a marker.</summary>
    public CommandResult.DeduplicationFull Full(string payer, LeaseTime now) =>
        new(DeduplicatedIds.TransferIds, _byPayer[payer].OldestPageTime!.Value.Ms - now.Ms);

    public void Add(string payer, Transfer transfer)
    {
        var fingerprint = FingerprintOf(transfer.From, transfer.To, transfer.Amount, transfer.TtlMs, transfer.Memo);
        SetOf(payer).Add(Marker.Of(transfer.Id, fingerprint), transfer.Until);
        Count++;
    }

    public void ExpireDue(LeaseTime now)
    {
        for (var i = _byPayer.Count - 1; i >= 0; i--)
        {
            var markers = _byPayer.GetValueAtIndex(i);
            Count -= markers.Count;
            for (var pages = 0; pages < MarkerSet.MaxExpiredPages && markers.OldestPageTime <= now; pages++)
            {
                markers.RemoveOldestPage();
            }

            Count += markers.Count;
            if (markers.Count == 0)
            {
                _byPayer.RemoveAt(i);
            }
        }
    }

    public IEnumerable<SnapshotRecord> Freeze() => _byPayer
        .Select(payer => payer.Value.Freeze(LedgerFormat.EvictedIdsTag, writer => writer.String(payer.Key)))
        .ToList()
        .SelectMany(records => records);

    public void Restore(ref ByteReader reader)
    {
        var markers = SetOf(reader.String());
        Count -= markers.Count;
        markers.Restore(ref reader);
        Count += markers.Count;
    }

    /// <summary>FNV-1a suffices, because the fingerprint only chooses between two refusals. Snapshots store it.</summary>
    private static uint FingerprintOf(string from, string to, long amount, long? ttlMs, string? memo)
    {
        var hash = 14_695_981_039_346_656_037;
        AddText(from);
        AddText(to);
        AddText(memo);
        AddNumber(amount);
        AddNumber(ttlMs ?? 0);
        return unchecked((uint)(hash ^ (hash >> 32)));

        void AddNumber(long number) => hash = unchecked((hash ^ (ulong)number) * 1_099_511_628_211);

        void AddText(string? text)
        {
            AddNumber(text?.Length ?? -1);
            foreach (var character in text.AsSpan())
            {
                AddNumber(character);
            }
        }
    }

    private MarkerSet SetOf(string payer)
    {
        if (!_byPayer.TryGetValue(payer, out var markers))
        {
            markers = new MarkerSet();
            _byPayer.Add(payer, markers);
        }

        return markers;
    }
}
