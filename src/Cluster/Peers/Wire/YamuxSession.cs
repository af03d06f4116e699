using System.Buffers;

namespace Quorate.Peers.Wire;

/// <summary>
/// Multiplexes streams over one connection. One lock guards the session and its streams.
/// There is no writer thread: the thread that queues a frame also writes it, unless a write is in progress. That write's thread then sends
/// everything that was queued in the meantime with its next write. Data stays in its stream until both the window and the socket can take it.
/// </summary>
internal sealed class YamuxSession(Stream transport, bool isDialer)
{
    public const string Protocol = "/yamux/1.0.0";
    public const int MaxOutboundStreams = 64;

    /// <summary>Limits the replies that accumulate for a peer that sends but does not read.</summary>
    public const int MaxPendingBytes = 1 << 20;

    private const int WriteBatchBytes = 64 << 10;
    private const int ReadBufferBytes = 32 << 10;

    private readonly Dictionary<uint, YamuxStream> _streams = [];
    private readonly Queue<YamuxStream> _sendable = new();
    private readonly List<TaskCompletionSource> _inlineReaders = [];
    private readonly CancellationTokenSource _closed = new();
    private ArrayBufferWriter<byte> _pending = new(), _writing = new();
    private bool _isWriting;
    private long _nextId = isDialer ? 1 : 2;
    private int _inbound, _outbound;

    // The frame whose data is being received.
    private YamuxHeader _frame;
    private int _remaining;

    public Lock Gate { get; } = new();

    public CancellationToken Closed => _closed.Token;

    public string? CloseReason { get; private set; }

    /// <summary>Reads until the session closes. Never throws.</summary>
    /// <param name="maxInbound">Streams above this number are reset.</param>
    /// <param name="accept">Runs on the thread pool for each inbound stream, and must dispose it.</param>
    public async Task RunAsync(Func<int> maxInbound, Func<YamuxStream, Task> accept)
    {
        var buffer = new byte[ReadBufferBytes];
        var kept = 0;
        try
        {
            while (CloseReason is null && await transport.ReadAsync(buffer.AsMemory(kept)).ConfigureAwait(false) is > 0 and var count)
            {
                lock (Gate)
                {
                    var rest = Parse(buffer.AsSpan(0, kept + count), maxInbound, accept);
                    rest.CopyTo(buffer);
                    kept = rest.Length;
                }

                Flush();
                _inlineReaders.ForEach(reader => reader.TrySetResult());
                _inlineReaders.Clear();
            }

            Close("The peer closed the connection.");
        }
        catch (Exception error)
        {
            Close(error.Message);
            _inlineReaders.ForEach(reader => reader.TrySetResult());
        }
    }

    /// <summary>The peer learns of the stream with the next write.</summary>
    /// <param name="ignoresLimit">For the keepalive, which must work while all other streams are stuck.</param>
    public YamuxStream Open(bool ignoresLimit)
    {
        if (Volatile.Read(ref _nextId) > uint.MaxValue - MaxOutboundStreams)
        {
            Close("The connection has used all stream ids.");
        }

        lock (Gate)
        {
            if (CloseReason is not null || (_outbound >= MaxOutboundStreams && !ignoresLimit))
            {
                throw new IOException(CloseReason ?? $"The connection already has {MaxOutboundStreams} outbound streams.");
            }

            var stream = new YamuxStream(this, (uint)_nextId, isInbound: false);
            (_streams[stream.Id], _nextId, _outbound) = (stream, _nextId + 2, _outbound + 1);
            Signal(stream.Id, YamuxFlags.Syn);
            return stream;
        }
    }

    /// <summary>Fails all streams. Their continuations do not run on the caller's thread.</summary>
    public void Close(string reason)
    {
        lock (Gate)
        {
            if (CloseReason is not null)
            {
                return;
            }

            CloseReason = reason;
            foreach (var stream in _streams.Values.ToArray())
            {
                stream.Fail(reason);
            }
        }

        _ = _closed.CancelAsync();
        transport.Dispose();
    }

    /// <summary>Writes what is queued. The caller must not hold the lock.</summary>
    public void Flush()
    {
        lock (Gate)
        {
            if (_isWriting || !TakeBatch())
            {
                return;
            }
        }

        _ = WriteAsync();
    }

    // The members from here to Release require the lock.
    public void Signal(uint stream, YamuxFlags flags, int windowGrowth = 0) =>
        new YamuxHeader(YamuxType.WindowUpdate, flags, stream, (uint)windowGrowth).Write(_pending);

    public void Schedule(YamuxStream stream) => _sendable.Enqueue(stream);

    public void WakeInline(TaskCompletionSource reader) => _inlineReaders.Add(reader);

    public void Remove(YamuxStream stream)
    {
        // The peer may have reused the id of a finished stream.
        if (_streams.GetValueOrDefault(stream.Id) == stream)
        {
            _streams.Remove(stream.Id);
            _outbound -= stream.IsInbound ? 0 : 1;
        }
    }

    /// <summary>An inbound stream counts until its handler has ended, so that resetting streams cannot multiply handlers.</summary>
    public void Release() => _inbound--;

    private async Task WriteAsync()
    {
        try
        {
            for (var more = true; more;)
            {
                await transport.WriteAsync(_writing.WrittenMemory).ConfigureAwait(false);
                lock (Gate)
                {
                    more = TakeBatch();
                }
            }
        }
        catch (Exception error)
        {
            Close(error.Message);
        }
    }

    private bool TakeBatch()
    {
        while (_pending.WrittenCount < WriteBatchBytes && _sendable.TryDequeue(out var stream))
        {
            stream.WriteFrame(_pending, WriteBatchBytes - YamuxHeader.Size);
        }

        _writing.ResetWrittenCount();
        (_pending, _writing) = (_writing, _pending);
        return _isWriting = _writing.WrittenCount > 0 && CloseReason is null;
    }

    /// <summary>Returns the bytes of an incomplete header.</summary>
    private ReadOnlySpan<byte> Parse(ReadOnlySpan<byte> bytes, Func<int> maxInbound, Func<YamuxStream, Task> accept)
    {
        while (CloseReason is null && bytes.Length >= (_remaining > 0 ? 1 : YamuxHeader.Size))
        {
            if (_remaining == 0)
            {
                _frame = YamuxHeader.Read(bytes);
                bytes = bytes[YamuxHeader.Size..];
                BeginFrame(maxInbound, accept);
            }

            var data = bytes[..Math.Min(_remaining, bytes.Length)];
            bytes = bytes[data.Length..];
            _remaining -= data.Length;
            if (_frame.Type != YamuxType.Ping && _streams.TryGetValue(_frame.Stream, out var stream))
            {
                stream.Receive(data, _remaining == 0 ? _frame.Flags : YamuxFlags.None);
            }
        }

        return _pending.WrittenCount <= MaxPendingBytes ? bytes : throw new IOException("The peer does not read the replies to its frames.");
    }

    private void BeginFrame(Func<int> maxInbound, Func<YamuxStream, Task> accept)
    {
        switch (_frame.Type)
        {
            case YamuxType.GoAway:
                throw new IOException("The peer ended the session.");
            case YamuxType.Ping:
                if (_frame.Has(YamuxFlags.Syn))
                {
                    new YamuxHeader(YamuxType.Ping, YamuxFlags.Ack, 0, _frame.Length).Write(_pending);
                }

                return;
        }

        if (_frame.Has(YamuxFlags.Syn))
        {
            Accept(_frame.Stream, maxInbound(), accept);
        }

        var stream = _streams.GetValueOrDefault(_frame.Stream);
        if (_frame.Type == YamuxType.WindowUpdate)
        {
            stream?.GrowSendWindow(_frame.Length);
            return;
        }

        _remaining = _frame.Length <= (stream?.ReceiveWindow ?? YamuxStream.Window)
            ? (int)_frame.Length
            : throw new IOException("The peer exceeded the receive window.");
        if (stream is null && _remaining > 0)
        {
            Signal(_frame.Stream, YamuxFlags.Reset);
        }
    }

    private void Accept(uint id, int maxInbound, Func<YamuxStream, Task> accept)
    {
        if (id == 0 || id % 2 == _nextId % 2 || _streams.ContainsKey(id))
        {
            throw new IOException("The peer opened a stream with an invalid id.");
        }

        Signal(id, _inbound < maxInbound ? YamuxFlags.Ack : YamuxFlags.Reset);
        if (_inbound < maxInbound)
        {
            var stream = _streams[id] = new(this, id, isInbound: true);
            _inbound++;
            _ = Task.Run(() => accept(stream));
        }
    }
}
