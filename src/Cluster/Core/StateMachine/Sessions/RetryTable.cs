using System.Security.Cryptography;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Markers;

namespace Quorate.Core.StateMachine.Sessions;

/// <summary>The first answer to a write that carried an idempotency key.</summary>
/// <param name="At">The time from which its retention counts. It is later than the write if the request may wait.</param>
/// <param name="Fingerprint">See <see cref="RetryFingerprint"/>.</param>
public sealed record KeyedReply(string Key, long Index, LeaseTime At, ReadOnlyMemory<byte> Fingerprint, CommandResult Result)
{
    /// <summary>What it counts for in <see cref="RetryTable.MaxBytes"/>: the length of the answer, and a share for everything around it.</summary>
    internal long Bytes { get; init; }

    /// <summary>
    /// Its marker, if a lookup has computed it. That saves a second hash, and is not part of the state.
    /// </summary>
    internal Marker? Marker { get; init; }
}

/// <summary>
/// Results by idempotency key. A result is kept for a day, unless there are more than <see cref="Capacity"/> of them or
/// they exceed <see cref="MaxBytes"/>. An evicted result leaves a marker, so that a retry is refused and not applied.
/// <code>
///   write ──▶ result ──evicted──▶ marker ──GuaranteedMs after the write, at the earliest──▶ unknown
/// </code>
/// No marker is removed early. When there are too many, writes with a new key are refused.
/// </summary>
public sealed class RetryTable : StateTable
{
    /// <summary>The lease time for which every key is remembered. The clients retry for half of it.</summary>
    public const long GuaranteedMs = 120_000;

    /// <summary>The longest wait that extends the retention of a key. The API allows no longer one.</summary>
    internal const long MaxWaitMs = 600_000;

    internal const long KeptMs = 24L * 60 * 60 * 1000;

    public const int Capacity = 100_000;

    public const long MaxBytes = 64L << 20;

    private const long Overhead = 256;

    private const long ExpiryStride = 256;

    private readonly CowTree<string, KeyedReply> _replies = new(StringComparer.Ordinal, reply => reply.Bytes);
    private readonly CowTree<long, string> _finalByAge = new(Comparer<long>.Default);
    private readonly CowTree<long, string> _waitingByAge = new(Comparer<long>.Default);
    private readonly EvictedKeys _evicted = new();

    // Replies that say "waiting", by ticket. Looked up, never enumerated.
    private readonly Dictionary<long, List<string>> _waiting = [];

    // To find out how long an answer is.
    private readonly ByteWriter _measure = new() { IsMeasuring = true };

    public int Count => _replies.Count;

    /// <summary>What the answers count for.</summary>
    public long Bytes => _replies.Bytes;

    public KeyedReply? Get(string key) => _replies.TryGet(key, out var reply) ? reply : null;

    /// <summary>Whether a write with this key would not be applied, because the key has a result or a marker.</summary>
    public bool Knows(string key) =>
        Get(key) is not null || (_evicted.Count > 0 && _evicted.Find(Marker.Of(key, fingerprint: 0)) is not null);

    internal long MarkerBytes => _evicted.Bytes;

    internal override long Size => Bytes + MarkerBytes;

    internal override IEnumerable<SnapshotRecord> Freeze() =>
        SnapshotRecord.Of(SessionFormat.KeyedReplyTag, _replies.Freeze(), SessionFormat.Write).Concat(_evicted.Freeze());

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag == SessionFormat.EvictedKeysTag)
        {
            _evicted.Restore(ref reader);
            return true;
        }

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
    /// <param name="marker">The key's marker, if the lookup has computed it.</param>
    internal CommandResult? Refuse(string key, ReadOnlyMemory<byte> fingerprint, out Marker? marker)
    {
        marker = null;
        if (_replies.TryGet(key, out var reply))
        {
            return RetryFingerprint.ResultOf(fingerprint, reply.Fingerprint, reply.Result)
                ?? new CommandResult.IdempotencyKeyReused();
        }

        if (_evicted.Count == 0)
        {
            return null;
        }

        marker = MarkerOf(key, fingerprint);
        if (_evicted.Find(marker.Value) is not { } known)
        {
            return null;
        }

        if (RetryFingerprint.MatchesShortened(fingerprint, known.Fingerprint))
        {
            return new CommandResult.ResultUnavailable();
        }

        return new CommandResult.IdempotencyKeyReused();
    }

    /// <summary>The result of a write with a new key while the table is full; null if there is room.</summary>
    /// <param name="capacity">The number of markers at which the table is full.</param>
    internal CommandResult.DeduplicationFull? RefuseNewKey(long capacity, LeaseTime now)
    {
        if (_evicted.Count < capacity)
        {
            return null;
        }

        return new(DeduplicatedIds.IdempotencyKeys, _evicted.MsUntilRoom(now));
    }

    internal void Remember(KeyedReply reply, in ApplyContext context)
    {
        Store(reply);
        Shorten(MaxBytes, context.Lease, context.Format);
    }

    /// <summary>Evicts the oldest results, until they count for no more than this.</summary>
    internal void Shorten(long bytes, LeaseTime now, int format)
    {
        while (_replies.Count > Capacity || Bytes > bytes)
        {
            if (!LogRules.Of(format).KeepsUsedIds)
            {
                Drop(Oldest());
                continue;
            }

            var reply = NextToEvict();
            Drop(reply);
            _evicted.Add(reply.Marker ?? MarkerOf(reply.Key, reply.Fingerprint), reply.At, now);
        }
    }

    /// <param name="capacity">As in <see cref="RefuseNewKey"/>.</param>
    internal void ExpireMarkers(long capacity, LeaseTime now) => _evicted.Expire(capacity, now);

    /// <summary>Commands were answered "waiting" with this ticket; this is what the waiting came to.</summary>
    internal void Revise(long ticket, CommandResult result)
    {
        if (_waiting.Remove(ticket, out var keys))
        {
            foreach (var key in keys)
            {
                if (_replies.TryGet(key, out var reply) && reply.Result is IQueuedResult queued && queued.Ticket == ticket)
                {
                    var revised = Measured(reply with { Result = result });
                    _replies.Set(key, revised);
                    _waitingByAge.Remove(reply.Index);
                    AgesOf(revised).Set(reply.Index, key);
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
        var isKnown = _finalByAge.TryGet(index, out var key) || _waitingByAge.TryGet(index, out key);
        if (isKnown && Get(key!) is { Result: not CommandResult.Batched } reply)
        {
            Drop(reply);
        }
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        // No clock entry is worth an old answer: they go now and then, when something else is applied.
        while (context.Index % ExpiryStride == 0 && _replies.Count > 0 && Oldest().At.AddMs(KeptMs) <= context.Over)
        {
            Drop(Oldest());
        }
    }

    private static Marker MarkerOf(string key, ReadOnlyMemory<byte> fingerprint) =>
        Marker.Of(key, RetryFingerprint.Shorten(fingerprint));

    private KeyedReply Oldest()
    {
        var isWaiting = _finalByAge.Count == 0
            || (_waitingByAge.Count > 0 && _waitingByAge.First.Key < _finalByAge.First.Key);
        return FirstOf(isWaiting ? _waitingByAge : _finalByAge);
    }

    /// <summary>
    /// A waiting request keeps its result longest, because its retry needs the ticket to rejoin the wait.
    /// </summary>
    private KeyedReply NextToEvict()
    {
        var isWaiting = _finalByAge.Count == 0 || _waitingByAge.Count > Capacity / 4 * 3;
        return FirstOf(isWaiting ? _waitingByAge : _finalByAge);
    }

    private KeyedReply FirstOf(CowTree<long, string> ages) => Get(ages.First.Value)!;

    private CowTree<long, string> AgesOf(KeyedReply reply) => reply.Result is IQueuedResult ? _waitingByAge : _finalByAge;

    private void Store(KeyedReply reply)
    {
        reply = Measured(reply);
        _replies.Set(reply.Key, reply);
        AgesOf(reply).Set(reply.Index, reply.Key);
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

    private void Drop(KeyedReply reply)
    {
        // A motion can wait for weeks, so its list must not keep evicted keys.
        if (reply.Result is IQueuedResult queued && _waiting.TryGetValue(queued.Ticket, out var keys))
        {
            keys.Remove(reply.Key);
        }

        _replies.Remove(reply.Key);
        AgesOf(reply).Remove(reply.Index);
    }
}
