using System.Runtime.CompilerServices;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Node.Hosting;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>The messages that one subscriber has not received yet. Over its limit, it drops the oldest and counts them.</summary>
/// <param name="total">The bytes in all backlogs of the system.</param>
internal sealed class ChannelBacklog(string encoding, StrongBox<long> total) : IDisposable
{
    private const int MaxBytes = 4 << 20;
    private const int MaxTotalBytes = 256 << 20;
    private const int MaxEventBytes = 64 << 10;

    private readonly Queue<Message> _messages = [];
    private readonly Pulse _changed = new();
    private long _bytes;
    private long _missed;
    private bool _isInterrupted;
    private bool _isEnded;

    public void Add(Message message)
    {
        lock (_messages)
        {
            if (_isEnded)
            {
                return;
            }

            _messages.Enqueue(message);
            _bytes += message.Size;
            Interlocked.Add(ref total.Value, message.Size);
            for (; _messages.Count > 1 && (_bytes > MaxBytes || (_bytes > MaxEventBytes && Interlocked.Read(ref total.Value) > MaxTotalBytes)); _missed++)
            {
                Dequeue();
            }
        }

        _changed.Beat();
    }

    public void Interrupt()
    {
        lock (_messages)
        {
            _isInterrupted = true;
        }

        _changed.Beat();
    }

    public void End()
    {
        lock (_messages)
        {
            _isEnded = true;
        }

        _changed.Beat();
    }

    /// <returns>Null after <see cref="End"/> and the last message.</returns>
    public async Task<SystemChannelEvent?> TakeAsync(CancellationToken cancel)
    {
        for (var taken = new List<Message>(); ;)
        {
            var changed = _changed.Next;
            long missed;
            bool isInterrupted, isEnded;
            lock (_messages)
            {
                for (var left = _bytes - MaxEventBytes; _messages.Count > 0 && _bytes > left;)
                {
                    taken.Add(Dequeue());
                }

                (missed, isInterrupted, isEnded, _missed, _isInterrupted) = (_missed, _isInterrupted, _isEnded, 0, false);
            }

            if (taken.Count > 0 || isInterrupted || isEnded)
            {
                return taken.Count > 0 || isInterrupted ? new(taken.ConvertAll(message => message.ViewIn(encoding)), missed, isInterrupted, null) : null;
            }

            await changed.WaitAsync(cancel);
        }
    }

    public void Dispose()
    {
        lock (_messages)
        {
            Interlocked.Add(ref total.Value, -_bytes);
            (_isEnded, _bytes) = (true, 0);
            _messages.Clear();
        }
    }

    private Message Dequeue()
    {
        var message = _messages.Dequeue();
        _bytes -= message.Size;
        Interlocked.Add(ref total.Value, -message.Size);
        return message;
    }

    /// <summary>All subscribers of a channel share its bytes, and the view that was requested last.</summary>
    internal sealed class Message(byte[] bytes)
    {
        private const int Overhead = 128;

        private volatile Tuple<string, SystemChannelMessage>? _view;

        public int Size => bytes.Length + Overhead;

        public SystemChannelMessage ViewIn(string encoding)
        {
            if (_view is not { } view || view.Item1 != encoding)
            {
                var (json, actual) = RecordFormat.ViewOf(bytes, encoding)!.Value;
                _view = view = new(encoding, new(json, actual));
            }

            return view.Item2;
        }
    }
}
