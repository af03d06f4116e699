using System.Collections.Concurrent;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Blobs;

/// <summary>Transfers under way at this gateway, and what has gone through since it started.</summary>
internal sealed class BlobTransfers(TimeProvider time)
{
    /// <summary>The server's own minimum rate would keep a client that has stopped reading for over an hour.</summary>
    public static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<Transfer, byte> _active = new();
    private long _received;
    private long _sent;
    private long _arrived;

    /// <summary>Bytes of uploads taken in.</summary>
    public long Received => Interlocked.Read(ref _received);

    /// <summary>Bytes of downloads handed out.</summary>
    public long Sent => Interlocked.Read(ref _sent);

    /// <summary>Bytes of blobs that came from other regions.</summary>
    public long Arrived => Interlocked.Read(ref _arrived);

    public IEnumerable<Transfer> Active => _active.Keys;

    /// <summary>Begins a transfer of a region's blob, which ends when it is disposed of.</summary>
    /// <param name="abort">Ends the transfer if it has stalled and another one needs its place.</param>
    /// <exception cref="OverloadedException">Too many are under way.</exception>
    public Transfer Begin(string region, string id, string kind, long? size, Action? abort = null)
    {
        var transfer = new Transfer(this, region, id, kind, size, time, abort);
        _active.TryAdd(transfer, 0);
        var active = _active.Keys.Where(other => other.Kind == kind).ToList();
        if (active.Count <= ChunkBuffers.MaxTransfers)
        {
            return transfer;
        }

        var idlest = active.MaxBy(other => other.Idle)!;
        if (abort is null || idlest.Idle < StalledAfter)
        {
            transfer.Dispose();
            throw new OverloadedException();
        }

        idlest.Abort();
        return transfer;
    }

    internal sealed class Transfer(
        BlobTransfers owner, string region, string id, string kind, long? size, TimeProvider time, Action? abort)
        : IDisposable
    {
        private readonly long _begun = time.GetTimestamp();
        private readonly Lock _gate = new();
        private long _movedAt = time.GetTimestamp();
        private long _done;
        private long _moved;

        public string Region => region;

        public string Id => id;

        public string Kind => kind;

        public long? Size => size;

        public DateTimeOffset StartedAt { get; } = time.GetUtcNow();

        /// <summary>Bytes from the beginning of the blob, or of the range that was asked for.</summary>
        public long Done => Interlocked.Read(ref _done);

        public double BytesPerSecond => Interlocked.Read(ref _moved) / Math.Max(0.001, time.GetElapsedTime(_begun).TotalSeconds);

        public TimeSpan Idle => time.GetElapsedTime(Interlocked.Read(ref _movedAt));

        /// <summary>Bytes that had been transferred before.</summary>
        public void Resume(long bytes) => Interlocked.Exchange(ref _done, bytes);

        public void Move(long bytes)
        {
            Interlocked.Exchange(ref _movedAt, time.GetTimestamp());
            Interlocked.Add(ref _done, bytes);
            Interlocked.Add(ref _moved, bytes);
            Interlocked.Add(
                ref kind == BlobTransferKinds.Upload ? ref owner._received : ref kind == BlobTransferKinds.Download ? ref owner._sent : ref owner._arrived, bytes);
        }

        /// <summary>
        /// The lock keeps the request from ending meanwhile: its connection could then serve another.
        /// </summary>
        public void Abort()
        {
            lock (_gate)
            {
                var wasActive = owner._active.TryRemove(this, out _);
                if (wasActive)
                {
                    abort?.Invoke();
                }
            }
        }

        public void Dispose()
        {
            lock (_gate)
            {
                owner._active.TryRemove(this, out _);
            }
        }
    }
}
