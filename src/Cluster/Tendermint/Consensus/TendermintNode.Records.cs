using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

public sealed partial class TendermintNode
{
    /// <summary>Sequence numbers begin at the height, shifted by this many bits. They therefore increase across restarts without being saved.</summary>
    private const int SequenceBits = 20;

    private readonly RecordPool _pool = new();

    // Own records that a decided block made obsolete. They are signed again when the next height starts.
    private readonly List<SignedRecord> _skipped = [];
    private long _sequence;

    public int PendingRecords => _pool.Count;

    public bool HasOwnPendingRecord => _skipped.Count > 0 || _pool.Of(_signer.Key).Length > 0;

    /// <summary>
    /// Signs a payload and sends it to all members. While the node runs and its key is admitted, it keeps the payload until a block contains it.
    /// A payload can be decided more than once, and payloads can overtake each other.
    /// </summary>
    /// <returns>False if the key is not admitted, or if too many records of its member are pending.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The payload is longer than <see cref="SignedRecord.MaxPayloadBytes"/>.</exception>
    public bool Submit(ReadOnlyMemory<byte> payload)
    {
        if (Divergence is not null || Chain.Validators.MemberOf(_signer.Key) is not { } member)
        {
            return false;
        }

        _sequence = Math.Max(Math.Max(_sequence, _pool.DecidedSequence(_signer.Key)), Height << SequenceBits) + 1;
        var record = SignedRecord.Sign(Chain.Cluster, _sequence, payload, _signer);
        if (!_pool.HasRoomFor(record, member))
        {
            return false;
        }

        _pool.Add(record, member, _nowMs);
        Send(_recipients, record);
        return true;
    }

    private void OnRecord(Peer peer, SignedRecord record)
    {
        if (Chain.Validators.MemberOf(record.Signer) is { } member && _pool.HasRoomFor(record, member) && !_pool.Contains(record)
            && Trusts(peer, _rules.IsSigned(record, Chain.Cluster, _verifier)))
        {
            _pool.Add(record, member, _nowMs);
        }
    }

    /// <summary>The paper's valid(v). The records of a repeated proposal were checked by the quorum that prevoted for it.</summary>
    private bool IsValid(Proposal proposal) =>
        Chain.Mismatch(proposal.Block.Header) is null && (proposal.Justification is not null || proposal.Block.Records.All(IsValid));

    private bool IsValid(SignedRecord record)
    {
        if (_pool.Contains(record))
        {
            return true;
        }

        if (Chain.Validators.MemberOf(record.Signer) is not { } member || !_rules.IsSigned(record, Chain.Cluster, _verifier))
        {
            return false;
        }

        // The copy that its signer sent may still be in flight, and then needs no second check.
        if (_pool.HasRoomFor(record, member))
        {
            _pool.Add(record, member, _nowMs);
        }

        return true;
    }
}
