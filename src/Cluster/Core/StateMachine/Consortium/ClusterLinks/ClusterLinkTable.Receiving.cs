using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine.Consortium.ClusterLinks;

/// <summary>Proofs of the peer. A verified statement is still input from a cluster that may be faulty as a whole.</summary>
public sealed partial class ClusterLinkTable
{
    private const int MaxPackets = ClusterLink.MaxPendingMessages + ClusterLink.MaxPendingTransfers;

    /// <summary>The messages that arrive on all links may use this part of the quota, so that no peer takes the members' shares.</summary>
    private const int QuotaPart = 8;

    internal CommandResult Submit(ClusterLink link, ReadOnlyMemory<byte> bytes, in ApplyContext context)
    {
        var (nowMs, signatures) = (context.Time.UnixMs, 0);
        if (link.Distrust(nowMs) is { } distrust)
        {
            return new ClusterLinkResult.Rejected(distrust);
        }

        var proof = _state.Consortium.Verifier?.VerifyPeerProof(bytes, out signatures);
        _state.Consortium.Gate.Spend(_state.Actor!, (long)IChainVerifier.SignatureWork * signatures);
        if (proof is null || proof.Headers.Any(header => header.Cluster != link.Peer))
        {
            return new ClusterLinkResult.Rejected(proof is null ? ClusterLinkError.InvalidProof : ClusterLinkError.WrongLink);
        }

        var before = link;
        link = link with { Trust = link.Trust.Follow(proof.Headers, nowMs, link.Settings.TrustMs) };
        if (link.Trust.Conflict is { } conflict)
        {
            return Change(link, new ClusterLinkResult.Froze(conflict), context);
        }

        if (Check(link, proof) is { } error)
        {
            return new ClusterLinkResult.Rejected(error);
        }

        if (proof.Statement is { } statement)
        {
            // Acknowledgements come first, because they free the escrow that returning credit draws on.
            link = Settle(link, statement.Received, number => statement.Refusals.FirstOrDefault(each => each.Sequence == number)?.Fault, context);
            link = Receive(link, statement, context);
            link = link with { Trust = link.Trust with { VerifiedAtMs = Math.Max(link.Trust.VerifiedAtMs, Math.Min(proof.UnixMs, nowMs)) } };
        }

        var (refused, returned) = (link.Refused - before.Refused, link.Returned - before.Returned);
        var (delivered, acknowledged) = (link.Received - before.Received - refused, link.Settled - before.Settled - returned);
        return Change(link, new ClusterLinkResult.Accepted(link.Trust.Height, delivered, refused, acknowledged, returned), context);
    }

    private ClusterLinkError? Check(ClusterLink link, PeerProof proof) =>
        !link.Trust.Accepts(proof.Headers[^1]) ? ClusterLinkError.Untrusted
        : proof.Statement is not { } statement ? null
        : statement.Name != link.Name || statement.Peer != _state.Consortium.Verifier!.Cluster ? ClusterLinkError.WrongLink
        : statement.Settled < 0 || statement.Pending.Count > MaxPackets || statement.Refusals.Count > MaxPackets ? ClusterLinkError.InvalidProof
        : null;

    /// <summary>Delivers or refuses the packets that follow the last one received, until one must wait.</summary>
    private ClusterLink Receive(ClusterLink link, ClusterLinkResult.Statement statement, in ApplyContext context)
    {
        var (received, refused, blocked) = (link.Received, link.Refused, link.Blocked);
        var refusals = link.Refusals.Where(refusal => refusal.Sequence > statement.Settled).ToList();
        for (; received >= statement.Settled && received - statement.Settled < statement.Pending.Count; received++)
        {
            var packet = statement.Pending[(int)(received - statement.Settled)];
            var fault = link.IsClosed ? PacketFault.Closed
                : context.Time.UnixMs > packet.DeadlineMs ? PacketFault.TimedOut
                : packet.Credit is { } credit ? Deliver(link, credit, received + 1, context)
                : Deliver(link, packet.Message, context);
            blocked = fault is PacketFault.QueueNotFound or PacketFault.QueueFull or PacketFault.QuotaExceeded ? fault : null;
            if (blocked is not null)
            {
                break;
            }

            if (fault is { } reason)
            {
                refusals.Add(new(received + 1, reason));
                refused++;
            }
        }

        // A peer that closed its end by force no longer sends the packet that waited.
        return link with { Received = received, Refused = refused, Refusals = refusals, Blocked = statement.Settled > received ? null : blocked };
    }

    /// <summary>Credit that is still pending stays in escrow, so that every refund is within the limit.</summary>
    private PacketFault? Deliver(ClusterLink link, PacketCredit credit, long sequence, in ApplyContext context)
    {
        var balance = link.Pending.Aggregate((Int128)_state.Ledger.Get(link.Account)!.Balance, (left, packet) => left - (packet.Credit?.Amount ?? 0));
        return _state.Ledger.Get(credit.To) is null || credit.To.StartsWith(LedgerTable.SystemPrefix, StringComparison.Ordinal) ? PacketFault.AccountNotFound
            : credit.Amount > balance + link.Settings.CreditLimit ? PacketFault.CreditLimit
            : credit.Amount > 0 && _state.Ledger.Post(link.Account, credit.To, credit.Amount, $"packet {sequence} from {link.PeerName}", context) is null ? null
            : PacketFault.Invalid;
    }

    /// <summary>The message is charged to the link. No meter applies, because the peer could drain the meter's account.</summary>
    private PacketFault? Deliver(ClusterLink link, NewMessage? message, in ApplyContext context)
    {
        if (link.Settings.Target is not { } target || message is null)
        {
            return message is null ? PacketFault.Invalid : PacketFault.NoTarget;
        }

        var (enqueue, bytes) = (new QueueEnqueue(target, [message with { DelayMs = 0, DedupId = null }]), MessageQueue.SizeOf(message));
        var (growth, receivers) = (StateSize.Item + bytes, All().Count(each => each is { IsClosed: false, Settings.Target: not null }));
        var share = _state.Quota.Bytes / QuotaPart / receivers;
        PacketFault? fault = new Footprint(_state, context).Includes(enqueue).InvalidField is not null ? PacketFault.Invalid
            : _state.Queues.Get(target) is not { } queue ? PacketFault.QueueNotFound
            : queue.Length >= queue.Settings.MaxLength || queue.Bytes + bytes > queue.Settings.MaxBytes ? PacketFault.QueueFull
            : _state.Consortium.UsageOf(link.Owner) + growth > share || _state.NoRoom(growth, reserve: 0, context) is not null ? PacketFault.QuotaExceeded
            : null;
        if (fault is null)
        {
            _state.Consortium.Gate.NoteCreated(enqueue, _state.Queues.Apply(enqueue, context), link.Owner);
        }

        return fault;
    }
}
