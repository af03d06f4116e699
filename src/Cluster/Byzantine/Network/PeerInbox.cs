namespace Quorate.Byzantine.Network;

/// <summary>
/// The messages of one peer that wait for the consensus thread. Only the oldest is in that thread's queue, so peers take turns, and a peer's
/// backlog delays no other peer.
/// </summary>
/// <param name="post">Queues work for the consensus thread.</param>
internal sealed class PeerInbox(Action<Action> post)
{
    public const int MaxBytes = 16 << 20;

    private const int BytesPerMessage = 1024;

    private readonly Queue<(Action Work, int Bytes)> _waiting = new();
    private long _bytes;

    /// <summary>The caller then drops further messages. The consensus core repairs the loss.</summary>
    public bool IsFull => Volatile.Read(ref _bytes) >= MaxBytes;

    public void Add(Action work, int bytes = 0)
    {
        lock (_waiting)
        {
            _waiting.Enqueue((work, bytes + BytesPerMessage));
            _bytes += bytes + BytesPerMessage;
            if (_waiting.Count > 1)
            {
                return;
            }
        }

        post(RunOldest);
    }

    private void RunOldest()
    {
        (Action Work, int Bytes) oldest;
        lock (_waiting)
        {
            oldest = _waiting.Dequeue();
            _bytes -= oldest.Bytes;
            if (_waiting.Count > 0)
            {
                post(RunOldest);
            }
        }

        oldest.Work();
    }
}
