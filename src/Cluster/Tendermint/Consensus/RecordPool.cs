using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>Verified records that no block contains yet. Each member has its own bounded queue, so a flood from one member displaces no other.</summary>
/// <remarks>
/// A record is obsolete once a record of its signer with the same or a higher sequence number is decided. The pool does not remember that across
/// a restart, and a faulty proposer can ignore it, so the state machine must tolerate repeated records.
/// </remarks>
internal sealed class RecordPool
{
    public const int MaxRecordsPerMember = 16;
    public const int MaxBytesPerMember = 2 << 20;

    private readonly Dictionary<PublicKey, long> _decided = [];
    private readonly Dictionary<string, (int Records, int Bytes)> _usage = [];

    // In order of arrival.
    private readonly List<Pending> _pending = [];

    public int Count => _pending.Count;

    public bool Contains(SignedRecord record)
    {
        foreach (var each in _pending)
        {
            if (each.Record.Id == record.Id)
            {
                return true;
            }
        }

        return false;
    }

    public long DecidedSequence(PublicKey signer) => _decided.GetValueOrDefault(signer);

    public bool HasRoomFor(SignedRecord record, Validator member) =>
        record.Sequence > DecidedSequence(record.Signer) && _usage.GetValueOrDefault(member.Name) is var usage
        && usage.Records < MaxRecordsPerMember && usage.Bytes + record.Size <= MaxBytesPerMember;

    public void Add(SignedRecord record, Validator member, long nowMs)
    {
        var usage = _usage.GetValueOrDefault(member.Name);
        _usage[member.Name] = (usage.Records + 1, usage.Bytes + record.Size);
        _pending.Add(new Pending(record, member.Name, nowMs));
    }

    /// <summary>Takes one record from each member in turn, beginning with the member that has waited longest, until a block is full.</summary>
    public List<SignedRecord> Fill(Predicate<Pending> includes)
    {
        var included = _pending.FindAll(includes);
        if (included.Count == 0)
        {
            return [];
        }

        var turns = included.GroupBy(each => each.Member)
            .SelectMany(queue => queue.Select((each, turn) => (each.Record, Turn: turn)))
            .OrderBy(each => each.Turn);
        var (records, bytes) = (new List<SignedRecord>(), 0);
        foreach (var (record, _) in turns)
        {
            if (records.Count == Block.MaxRecords || (bytes += record.Size) > Block.MaxBytes)
            {
                break;
            }

            records.Add(record);
        }

        return records;
    }

    public SignedRecord[] Of(PublicKey signer) => [.. _pending.Select(each => each.Record).Where(record => record.Signer == signer)];

    public (PublicKey Signer, long Sequence)[] HighestSequences() =>
        _pending.Count == 0 ? [] : [.. _pending.GroupBy(each => each.Record.Signer, (signer, all) => (signer, all.Max(each => each.Record.Sequence)))];

    /// <summary>Removes the records that a decided block contains or makes obsolete.</summary>
    /// <returns>The records of <paramref name="own"/> that became obsolete without being decided.</returns>
    public List<SignedRecord> Remove(Block block, PublicKey own)
    {
        foreach (var record in block.Records)
        {
            _decided[record.Signer] = Math.Max(record.Sequence, DecidedSequence(record.Signer));
        }

        var removed = Remove(each => each.Record.Sequence <= DecidedSequence(each.Record.Signer));
        removed.RemoveAll(record => record.Signer != own || block.Records.Any(each => each.Id == record.Id));
        return removed;
    }

    /// <summary>Removes everything about keys that are no longer admitted.</summary>
    public void Retain(ValidatorSet validators)
    {
        Remove(each => validators.MemberOf(each.Record.Signer)?.Name != each.Member);
        foreach (var key in _decided.Keys.Where(key => validators.MemberOf(key) is null).ToList())
        {
            _decided.Remove(key);
        }
    }

    public List<SignedRecord> Remove(Predicate<Pending> matches)
    {
        var removed = new List<SignedRecord>();
        _pending.RemoveAll(each =>
        {
            if (!matches(each))
            {
                return false;
            }

            if (_usage.Remove(each.Member, out var usage) && usage.Records > 1)
            {
                _usage[each.Member] = (usage.Records - 1, usage.Bytes - each.Record.Size);
            }

            removed.Add(each.Record);
            return true;
        });
        return removed;
    }

    internal sealed record Pending(SignedRecord Record, string Member, long SinceMs);
}
