using System.Security.Cryptography;

namespace Quorate.Core.StateMachine.Sessions;

/// <summary>The first answer to a write that carried an idempotency key.</summary>
/// <param name="Fingerprint">Of the command, so that a key reused for something else is noticed.</param>
public sealed record KeyedReply(string Key, long Index, LeaseTime At, ReadOnlyMemory<byte> Fingerprint, CommandResult Result)
{
    /// <summary>What it counts for in <see cref="RetryTable.MaxBytes"/>: the length of the answer, and a share for everything around it.</summary>
    internal long Bytes { get; init; }
}

/// <summary>
/// Answers by idempotency key, kept for a day and at most <see cref="Capacity"/> of them with <see cref="MaxBytes"/> together, oldest
/// dropped first. An answer may hold a value or several messages: counting answers alone would bound nothing.
/// </summary>
public sealed class RetryTable : StateTable
{
    public const int Capacity = 100_000;

    public const long MaxBytes = 64L << 20;

    private const long Overhead = 256;

    private const long KeptMs = 24L * 60 * 60 * 1000;

    private const long ExpiryStride = 256;

    private readonly CowTree<string, KeyedReply> _replies = new(StringComparer.Ordinal, reply => reply.Bytes);
    private readonly CowTree<long, string> _byAge = new(Comparer<long>.Default);

    // Replies that say "waiting", by ticket. Looked up, never enumerated.
    private readonly Dictionary<long, List<string>> _waiting = [];

    // To find out how long an answer is.
    private readonly ByteWriter _measure = new();

    public int Count => _replies.Count;

    /// <summary>What the answers count for.</summary>
    public long Bytes => _replies.Bytes;

    public KeyedReply? Get(string key) => _replies.TryGet(key, out var reply) ? reply : null;

    internal override long Size => Bytes;

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(SessionFormat.KeyedReplyTag, _replies.Freeze(), SessionFormat.Write);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != SessionFormat.KeyedReplyTag)
        {
            return false;
        }

        Store(SessionFormat.ReadKeyedReply(ref reader));
        return true;
    }

    internal static ReadOnlyMemory<byte> Fingerprint(ReadOnlyMemory<byte> command)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(command.Span, hash);
        return hash[..8].ToArray();
    }

    /// <summary>What a command with a known key is answered; null when the key is new.</summary>
    internal CommandResult? Refuse(string key, ReadOnlyMemory<byte> fingerprint)
    {
        if (!_replies.TryGet(key, out var reply))
        {
            return null;
        }

        return reply.Fingerprint.Span.SequenceEqual(fingerprint.Span) ? reply.Result : new CommandResult.IdempotencyKeyReused();
    }

    internal void Remember(string key, ReadOnlyMemory<byte> fingerprint, CommandResult result, in ApplyContext context)
    {
        Store(new KeyedReply(key, context.Index, context.Lease, fingerprint, result));
        Shorten(MaxBytes);
    }

    /// <summary>Forgets the oldest answers, until no more than this is left.</summary>
    internal void Shorten(long bytes)
    {
        while (_replies.Count > Capacity || Bytes > bytes)
        {
            Drop(_byAge.First);
        }
    }

    /// <summary>Commands were answered "waiting" with this ticket; this is what the waiting came to.</summary>
    internal void Revise(long ticket, CommandResult result)
    {
        if (_waiting.Remove(ticket, out var keys))
        {
            foreach (var key in keys)
            {
                if (_replies.TryGet(key, out var reply) && reply.Result is IQueuedResult queued && queued.Ticket == ticket)
                {
                    _replies.Set(key, Measured(reply with { Result = result }));
                    if (result.IsTransient)
                    {
                        Forget(reply.Index);
                    }
                }
            }
        }
    }

    /// <summary>What the request at this index was given was taken back: a retry asks anew. A batch did more than that, and is not done again.</summary>
    internal void Forget(long index)
    {
        if (_byAge.TryGet(index, out var key) && Get(key) is { Result: not CommandResult.Batched })
        {
            Drop(new KeyValuePair<long, string>(index, key));
        }
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        // No clock entry is worth an old answer: they go now and then, when something else is applied.
        while (context.Index % ExpiryStride == 0
            && _replies.Count > 0
            && _byAge.First is var oldest
            && _replies.TryGet(oldest.Value, out var reply)
            && reply.At.AddMs(KeptMs) <= context.Over)
        {
            Drop(oldest);
        }
    }

    private void Store(KeyedReply reply)
    {
        reply = Measured(reply);
        _replies.Set(reply.Key, reply);
        _byAge.Set(reply.Index, reply.Key);
        if (reply.Result is IQueuedResult { Ticket: var ticket })
        {
            if (!_waiting.TryGetValue(ticket, out var keys))
            {
                _waiting[ticket] = keys = [];
            }

            keys.Add(reply.Key);
        }
    }

    private KeyedReply Measured(KeyedReply reply)
    {
        return reply with { Bytes = Overhead + reply.Key.Length + ResultCodec.Measure(_measure, reply.Result) };
    }

    private void Drop(KeyValuePair<long, string> aged)
    {
        // A motion can wait for weeks, so its list must not keep evicted keys.
        if (_waiting.Count > 0 && Get(aged.Value)?.Result is IQueuedResult queued && _waiting.TryGetValue(queued.Ticket, out var keys))
        {
            keys.Remove(aged.Value);
        }

        _replies.Remove(aged.Value);
        _byAge.Remove(aged.Key);
    }
}
