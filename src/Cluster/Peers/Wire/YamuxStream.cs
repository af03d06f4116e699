using System.Buffers;

namespace Quorate.Peers.Wire;

/// <summary>One stream of a <see cref="YamuxSession"/>, with a window in each direction. It supports one reader and any number of writers.</summary>
internal sealed class YamuxStream(YamuxSession session, uint id, bool isInbound) : IDisposable
{
    /// <summary>The initial window of the specification. The receive window never grows beyond it.</summary>
    public const int Window = 256 << 10;

    private readonly Queue<(ReadOnlyMemory<byte> Bytes, TaskCompletionSource? Sent)> _outgoing = new();
    private long _queued, _sendWindow = Window;
    private int _sentOfFirst;
    private byte[] _received = [];
    private int _start, _end, _consumed;
    private TaskCompletionSource? _reader;
    private bool _isScheduled, _isWriteClosed, _isFinSent, _isFinReceived, _isDisposed, _isReleased;
    private string? _error;

    public uint Id => id;

    public bool IsInbound => isInbound;

    /// <summary>Whether a waiting reader resumes on the thread that reads the socket.</summary>
    public bool ReadsInline { get; set; }

    public int ReceiveWindow { get; private set; } = Window;

    /// <summary>The memory that the stream holds for received data.</summary>
    public int BufferBytes => _received.Length;

    public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct)
    {
        int count;
        while (TryRead(buffer.Span, out count) is { } arrival)
        {
            await arrival.WaitAsync(ct).ConfigureAwait(false);
        }

        return count;
    }

    /// <summary>Queues length-prefixed messages, unless the stream is closed or <paramref name="maxQueued"/> bytes are waiting.</summary>
    public bool TrySend(ReadOnlySpan<ReadOnlyMemory<byte>> messages, long maxQueued)
    {
        lock (session.Gate)
        {
            if (_isWriteClosed || _queued >= maxQueued)
            {
                return false;
            }

            foreach (var message in messages)
            {
                Enqueue(Framing.Varint(message.Length), null);
                Enqueue(message, null);
            }
        }

        session.Flush();
        return true;
    }

    public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken ct) => WriteAsync(default, bytes, ct);

    /// <summary>Completes when the bytes have been copied into frames. Cancellation resets the stream, because a part may have been sent.</summary>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> bytes, CancellationToken ct)
    {
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (session.Gate)
        {
            if (_isWriteClosed)
            {
                throw new IOException(_error ?? "The stream is closed for writing.");
            }

            Enqueue(prefix, null);
            Enqueue(bytes, sent);
        }

        session.Flush();
        try
        {
            await sent.Task.WaitAsync(ct).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Reset();
            throw;
        }
    }

    public void CloseWrite()
    {
        lock (session.Gate)
        {
            _isWriteClosed = true;
            Schedule();
        }

        session.Flush();
    }

    public void Reset()
    {
        lock (session.Gate)
        {
            if (_error is null && !(_isFinSent && _isFinReceived))
            {
                session.Signal(id, YamuxFlags.Reset);
                Fail("The stream was reset.");
            }
        }

        session.Flush();
    }

    public void Dispose()
    {
        lock (session.Gate)
        {
            // The session's send queue can keep the stream alive after its slot is free, for as long as the peer does not read.
            (_isDisposed, _received, _start, _end) = (true, [], 0, 0);
            WakeReader(inline: false);
            RemoveIfFinished();
        }

        CloseWrite();
    }

    // The session calls the remaining public members with its lock held.
    public void GrowSendWindow(uint growth)
    {
        _sendWindow = _sendWindow + growth <= uint.MaxValue ? _sendWindow + growth : throw new IOException("The peer overflowed the send window.");
        Schedule();
    }

    public void Receive(ReadOnlySpan<byte> data, YamuxFlags flags)
    {
        ReceiveWindow -= data.Length;
        if (!data.IsEmpty && !_isFinReceived && !_isDisposed)
        {
            Append(data);
            WakeReader(ReadsInline);
        }

        if ((flags & YamuxFlags.Reset) != 0)
        {
            Fail("The peer reset the stream.");
        }
        else if ((flags & YamuxFlags.Fin) != 0)
        {
            _isFinReceived = true;
            WakeReader(inline: false);
            RemoveIfFinished();
        }
    }

    /// <summary>Writes one frame with as much queued data as the window allows.</summary>
    public void WriteFrame(ArrayBufferWriter<byte> output, int maxLength)
    {
        _isScheduled = false;
        if (_error is not null)
        {
            return;
        }

        var length = (int)Math.Min(Math.Min(_queued, _sendWindow), maxLength);
        (_queued, _sendWindow) = (_queued - length, _sendWindow - length);
        _isFinSent = _isWriteClosed && _queued == 0;
        new YamuxHeader(length > 0 ? YamuxType.Data : YamuxType.WindowUpdate, _isFinSent ? YamuxFlags.Fin : YamuxFlags.None, id, (uint)length).Write(output);
        while (_outgoing.TryPeek(out var first))
        {
            var part = Math.Min(length, first.Bytes.Length - _sentOfFirst);
            output.Write(first.Bytes.Span.Slice(_sentOfFirst, part));
            (length, _sentOfFirst) = (length - part, _sentOfFirst + part);
            if (_sentOfFirst < first.Bytes.Length)
            {
                break;
            }

            _sentOfFirst = 0;
            _outgoing.Dequeue().Sent?.SetResult();
        }

        Schedule();
        RemoveIfFinished();
    }

    public void Fail(string reason)
    {
        (_error, _isWriteClosed) = (reason, true);
        while (_outgoing.TryDequeue(out var unsent))
        {
            unsent.Sent?.SetException(new IOException(reason));
        }

        WakeReader(inline: false);
        RemoveIfFinished();
    }

    /// <summary>Returns a task to wait for if nothing can be read yet. Data that the peer completed with FIN stays readable after a failure.</summary>
    private Task? TryRead(Span<byte> buffer, out int count)
    {
        lock (session.Gate)
        {
            if (_isDisposed || (_error is not null && !_isFinReceived))
            {
                throw new IOException(_error ?? "The stream is closed.");
            }

            count = Math.Min(buffer.Length, _end - _start);
            if (count == 0)
            {
                return _isFinReceived ? null : (_reader ??= new()).Task;
            }

            _received.AsSpan(_start, count).CopyTo(buffer);
            (_start, _consumed) = (_start + count, _consumed + count);
            if (_consumed < Window / 2 || _isFinReceived)
            {
                return null;
            }

            session.Signal(id, YamuxFlags.None, _consumed);
            (ReceiveWindow, _consumed) = (ReceiveWindow + _consumed, 0);
        }

        session.Flush();
        return null;
    }

    private void Append(ReadOnlySpan<byte> data)
    {
        if (_start == _end || _end + data.Length > _received.Length)
        {
            var unread = _received.AsSpan(_start.._end);
            var needed = unread.Length + data.Length;
            _received = needed <= _received.Length ? _received : new byte[Math.Min(2 * needed, Window)];
            unread.CopyTo(_received);
            (_start, _end) = (0, unread.Length);
        }

        data.CopyTo(_received.AsSpan(_end));
        _end += data.Length;
    }

    private void Enqueue(ReadOnlyMemory<byte> bytes, TaskCompletionSource? sent)
    {
        _outgoing.Enqueue((bytes, sent));
        _queued += bytes.Length;
        Schedule();
    }

    private void Schedule()
    {
        if (!_isScheduled && !_isFinSent && _error is null && (_queued > 0 ? _sendWindow > 0 : _isWriteClosed))
        {
            _isScheduled = true;
            session.Schedule(this);
        }
    }

    private void WakeReader(bool inline)
    {
        if (_reader is not { } reader)
        {
            return;
        }

        _reader = null;
        if (inline)
        {
            session.WakeInline(reader);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(static waiting => waiting.TrySetResult(), reader, preferLocal: false);
        }
    }

    private void RemoveIfFinished()
    {
        if (_isReleased || (_error is null && !(_isFinSent && (_isFinReceived || _isDisposed))))
        {
            return;
        }

        session.Remove(this);
        _isReleased = _isDisposed;
        if (_isReleased && isInbound)
        {
            session.Release();
        }
    }
}
