using System.Diagnostics;

namespace Quorate.Node.Access;

/// <summary>
/// Large writes beyond a send window wait in the client, oldest first. A healthy cluster can need longer than the timeout for
/// all of <see cref="ClusterClientOptions.MaxPendingBytes"/>. A write that times out in the leader's queue has an unknown outcome, and
/// delays reads and renewals. One that times out here was never sent, so it is rejected as overload. Call these with the gate held.
/// </summary>
public sealed partial class ClusterClient
{
    /// <summary>A cluster on two cores commits about 40 MB per second, so this takes a small part of the default timeout.</summary>
    private const long SendWindowBytes = 8 << 20;

    /// <summary>
    /// A write travels to the leader, to each follower and back to this client. Its deadline allows for that on a link
    /// of about 30 Mbit/s.
    /// </summary>
    private const int TransferBytesPerMs = 1 << 10;

    /// <summary>A write that has ended stays until it is at the front.</summary>
    private readonly Queue<PendingWrite> _held = [];
    private long _heldBytes;
    private long _answeredAt;

    private bool IsWindowFull => _pendingBytes - _heldBytes >= SendWindowBytes;

    private void SendOrHold(PendingWrite write)
    {
        // A member of a Byzantine cluster bounds its own backlog.
        write.IsHeld = write.Bytes.Length > ByteBound.Small && (IsWindowFull || _heldBytes > 0) && _mirror.LocalMember is null;
        Add(write);
        if (!write.IsHeld)
        {
            SendFirst(write);
            return;
        }

        _held.Enqueue(write);
        _heldBytes += write.Bytes.Length;
    }

    private void SendHeld()
    {
        while (_held.Count > 0 && (!_held.Peek().IsHeld || (CanSend && !IsWindowFull)))
        {
            var write = _held.Dequeue();
            if (!write.IsHeld)
            {
                continue;
            }

            // The time behind other writes was not spent without a quorum.
            if (HasCommittedSince(write))
            {
                write.Deadline = Environment.TickCount64 + TimeoutMs;
            }

            EndHold(write);
            SendFirst(write);
        }
    }

    private void SendFirst(PendingWrite write)
    {
        write.Deadline += write.Bytes.Length / TransferBytesPerMs;
        Send(write);
    }

    private void EndHold(PendingWrite? write)
    {
        if (write is { IsHeld: true })
        {
            write.IsHeld = false;
            _heldBytes -= write.Bytes.Length;
        }
    }

    private void NoteAnswer()
    {
        if (_held.Count > 0)
        {
            _answeredAt = Stopwatch.GetTimestamp();
            _hasParked = true;
        }
    }

    private bool HasCommittedSince(PendingWrite write) => _answeredAt >= write.StartedAt;
}
