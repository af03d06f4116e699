using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine.Consortium.ClusterLinks;

/// <summary>
/// The local ends of the links to other Byzantine clusters. Empty in every other cluster. This file sends and settles; the other one receives.
/// <code>
///   source queue ──poll──┐                              ┌──▶ target queue or account
///                        ├──▶ pending ══ statement ══▶ next number, in time?
///   account ──escrow─────┘       │                      └──▶ refusal
///   dead letter or refund ◀──────┴──◀══ statement: received numbers and refusals ══
/// </code>
/// </summary>
/// <remarks>Only the receiver decides the outcome of a packet, so a packet is never both delivered and returned.</remarks>
public sealed partial class ClusterLinkTable : StateTable
{
    /// <summary>A pending message stays in flight until the peer settles it.</summary>
    private const long HoldMs = 100 * Footprint.YearMs;

    private readonly ClusterState _state;
    private CowTree<string, ClusterLink>? _links;

    internal ClusterLinkTable(ClusterState state) => _state = state;

    public int Count => _links?.Count ?? 0;

    internal override long Size => _links?.Bytes ?? 0;

    internal override StateFormat? Format => ClusterLinkFormat.Declare;

    public ClusterLink? Get(string name) => _links is not null && _links.TryGet(name, out var link) ? link : null;

    /// <summary>By name. The table must not change meanwhile.</summary>
    public IEnumerable<ClusterLink> All() => _links?.All().Select(pair => pair.Value) ?? [];

    /// <summary>Whether a pending transfer can be refunded to an account, which therefore must not be deleted.</summary>
    internal bool MayRefund(string account) => Count > 0 && All().Any(link => link.Pending.Any(packet => packet.Credit?.From == account));

    internal CommandResult Apply(ClusterLinkOpen open, PeerGenesis peer, in ApplyContext context)
    {
        var link = Get(open.Name) ?? new ClusterLink(open.Name, peer.Cluster, peer.Name, open.Settings, new PeerTrust(peer.Members, context.Time.UnixMs));
        _state.Ledger.Open(link.Account, isIssuer: true, context);
        return Change(link with { Settings = open.Settings }, new CommandResult.Done(), context);
    }

    internal CommandResult Resume(ClusterLink link, in ApplyContext context)
    {
        var trust = link.Trust with { VerifiedAtMs = context.Time.UnixMs, Conflict = null, Dismissed = link.Trust.Conflict?.Height ?? link.Trust.Dismissed };
        return Change(link with { Trust = trust }, new CommandResult.Done(), context);
    }

    internal CommandResult Close(ClusterLink link, bool force, in ApplyContext context) =>
        Change(Settle(link, force ? link.Sent : 0, _ => PacketFault.Closed, context) with { IsClosed = true }, new CommandResult.Done(), context);

    internal CommandResult Poll(ClusterLink link, in ApplyContext context)
    {
        if (link.StatusAt(context.Time.UnixMs) == ClusterLinkStatus.Open && link.Settings.Source is { } name && _state.Queues.Get(name) is { } source)
        {
            link = link with { Pending = [.. link.Pending, .. Take(link, source, context)] };
        }

        return Change(link, new ClusterLinkResult.Statement(link.Name, link.Peer, link.Settled, link.Pending, link.Received, link.Refusals), context);
    }

    internal CommandResult Send(ClusterLink link, ClusterLinkTransfer transfer, in ApplyContext context)
    {
        var (member, nowMs) = (_state.Actor!, context.Time.UnixMs);
        var credits = link.Pending.Select(packet => packet.Credit).OfType<PacketCredit>().ToList();
        var isFull = credits.Count >= ClusterLink.MaxPendingTransfers
            || credits.Count(credit => credit.Member == member) >= ClusterLink.MaxPendingTransfers / _state.Consortium.Roster.Members.Count;
        var error = link.IsClosed ? ClusterLinkError.Closed : link.Distrust(nowMs) ?? (isFull ? ClusterLinkError.TooManyTransfers : null);
        if (error is not null && _state.Ledger.GetTransfer(transfer.Id) is null)
        {
            return new ClusterLinkResult.Rejected(error.Value);
        }

        var escrow = new LedgerTransfer(
            transfer.Id, transfer.From, link.Account, transfer.Amount, TtlMs: null, transfer.To);
        var result = escrow.Apply(_state, context);
        if (result is not LedgerResult.Transferred { Replayed: false })
        {
            return result is LedgerResult.Transferred ? new ClusterLinkResult.Escrowed(Sequence: null) : result;
        }

        var packet = new Packet(nowMs, nowMs + link.Settings.TimeoutMs, null, default, new(member, transfer.From, transfer.To, transfer.Amount));
        return Change(link with { Pending = [.. link.Pending, packet] }, new ClusterLinkResult.Escrowed(link.Sent + 1), context);
    }

    internal override IEnumerable<SnapshotRecord> Freeze() =>
        _links is null ? [] : SnapshotRecord.Of(ClusterLinkFormat.SnapshotTag, _links.Freeze(), ClusterLinkFormat.Write);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag == ClusterLinkFormat.SnapshotTag)
        {
            Store(ClusterLinkFormat.ReadLink(ref reader));
        }

        return tag == ClusterLinkFormat.SnapshotTag;
    }

    internal void Store(ClusterLink link) => (_links ??= new(StringComparer.Ordinal, each => each.Size)).Set(link.Name, link);

    private CommandResult Change(ClusterLink link, CommandResult result, in ApplyContext context)
    {
        Store(link);
        context.Events.Add(new ClusterLinkChanged(link.Name));
        return result;
    }

    /// <summary>Dequeues the messages that fit. The link owns the deliveries, so no member can settle, requeue or purge them.</summary>
    private List<Packet> Take(ClusterLink link, MessageQueue source, in ApplyContext context)
    {
        var (packets, held) = (new List<Packet>(), link.Pending.Where(packet => packet.Message is not null).ToList());
        var (bytes, maxBytes) = (held.Sum(packet => packet.Size), ClusterLink.MaxPendingBytes(_state.Quota.Bytes));
        for (var count = held.Count; count < ClusterLink.MaxPendingMessages && source.Browse(MessageState.Ready).FirstOrDefault() is { } next; count++)
        {
            var (readyAtMs, isTooLarge) = (next.Since.UnixMs, next.Size > ClusterLink.MaxMessageBytes);
            var packet = new Packet(readyAtMs, readyAtMs + link.Settings.TimeoutMs, new(next.Body, next.Priority, 0, null, next.Headers), default, null);
            if (!isTooLarge && bytes > 0 && bytes + packet.Size > maxBytes)
            {
                break;
            }

            var taken = (QueueResult.Delivered)_state.Queues.Apply(new QueueDequeue(source.Name, link.Owner, Max: 1, HoldMs, WaitMs: 0), context);
            packet = packet with { Delivery = taken.Messages[0].Receipt };
            _state.Consortium.Owners.Update(new StateItem(QueueTable.AreaName, source.Name, ItemKind.Delivery, Number: next.Id), link.Owner);
            if (isTooLarge)
            {
                Return(link, packet, sequence: 0, PacketFault.TooLarge, context);
                continue;
            }

            packets.Add(packet);
            bytes += packet.Size;
        }

        return packets;
    }

    /// <summary>Ends the pending packets up to a sequence number.</summary>
    /// <param name="faultOf">Returns null for a packet that was delivered.</param>
    private ClusterLink Settle(ClusterLink link, long last, Func<long, PacketFault?> faultOf, in ApplyContext context)
    {
        var (settled, returned, lastReturn) = (link.Settled, link.Returned, link.LastReturn);
        for (; settled < Math.Min(last, link.Sent); settled++)
        {
            var packet = link.Pending[(int)(settled - link.Settled)];
            if (faultOf(settled + 1) is { } fault)
            {
                if (!Return(link, packet, settled + 1, fault, context))
                {
                    break;
                }

                (returned, lastReturn) = (returned + 1, new(settled + 1, fault));
            }
            else if (packet.Message is not null)
            {
                _state.Queues.Apply(new QueueAck(link.Settings.Source!, [packet.Delivery]), context);
                _state.Consortium.Owners.Update(MessageItem(link.Settings.Source!, packet.Delivery.Message), member: null);
            }
        }

        return link with { Settled = settled, Pending = [.. link.Pending.Skip((int)(settled - link.Settled))], Returned = returned, LastReturn = lastReturn };
    }

    /// <returns>False if a refund would overflow its account. The packet then stays pending.</returns>
    private bool Return(ClusterLink link, Packet packet, long sequence, PacketFault fault, in ApplyContext context)
    {
        if (packet.Credit is { } credit)
        {
            return _state.Ledger.Post(link.Account, credit.From, credit.Amount, $"refund of packet {sequence}: {fault}", context) is null;
        }

        _state.Queues.DeadLetter(link.Settings.Source!, packet.Delivery, $"{link.Owner} ({fault})", context);
        return true;
    }

    private static StateItem MessageItem(string queue, long id) => new(QueueTable.AreaName, queue, ItemKind.Message, Number: id);
}
