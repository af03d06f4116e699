namespace Quorate.Core.StateMachine.Queues;

/// <summary>Counts what the dequeues of one command will return from one queue. It does not change the queue.</summary>
/// <remarks>
/// Each dequeue continues where the one before it ended. A message that the same command enqueues is delivered once,
/// so it is within the command's own length. Only a nack can have a message delivered again.
/// </remarks>
internal sealed class DeliveryForecast(MessageQueue queue, WorkMeter meter)
{
    private BrowsePosition? _position;
    private long _longest;
    private long _returnedBytes;
    private long _returnedCount;

    public void Enqueue(IReadOnlyList<NewMessage> messages)
    {
        for (var i = 0; i < messages.Count; i++)
        {
            _longest = Math.Max(_longest, MessageQueue.SizeOf(messages[i]));
        }
    }

    /// <summary>A message that is not in flight yet may be one that an earlier operation receives.</summary>
    public void Nack(IReadOnlyList<Receipt> receipts)
    {
        foreach (var receipt in receipts)
        {
            var size = queue.Find(MessageState.InFlight, receipt.Message)?.Size ?? _longest;
            _longest = Math.Max(_longest, size);
            _returnedBytes += size;
            _returnedCount++;
        }
    }

    public void Dequeue(int max)
    {
        if (queue.IsPaused || meter.IsExceeded)
        {
            return;
        }

        CountReturned(max);
        var count = 0;
        var bytes = 0L;
        foreach (var message in queue.Browse(MessageState.Ready, _position).Take(max))
        {
            var size = message.Size;
            if (count > 0 && bytes + size > MessageQueue.MaxDeliveredBytes)
            {
                break;
            }

            count++;
            bytes += size;
            _longest = Math.Max(_longest, size);
            _position = BrowsePosition.Of(message, MessageState.Ready);
        }

        meter.Moves(count);
        meter.Returns(bytes);
    }

    private void CountReturned(int max)
    {
        var count = Math.Clamp(max, 0, _returnedCount);
        var bytes = Math.Min(_returnedBytes, Math.Max(MessageQueue.MaxDeliveredBytes, _longest));
        meter.Moves(count);
        meter.Returns(bytes);
        _returnedCount -= count;
        _returnedBytes -= bytes;
    }
}
