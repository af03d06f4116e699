using System.Collections.Concurrent;
using Quorate.Core.StateMachine.Replication;
using Quorate.Server.Platform;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>
/// Measures the age of the oldest change that each read replica lacks. Retention can delete that change, so its time
/// is remembered. The first retained change gives only a lower bound.
/// </summary>
internal sealed class ReplicaAges
{
    private readonly ConcurrentDictionary<string, (long Sequence, long UnixMs, bool IsAtLeast)> _oldest = [];

    public Estimate Of(SyncTable log, string replica, long sequence, DateTimeOffset now)
    {
        if (sequence >= log.Last)
        {
            _oldest.TryRemove(replica, out _);
            return default;
        }

        var isRemembered = _oldest.TryGetValue(replica, out var oldest) && oldest.Sequence == sequence;
        var next = log.Get(sequence + 1);
        if (next is not null || !isRemembered)
        {
            var change = next ?? log.Get(log.First);
            if (change is null)
            {
                return Estimate.Unknown;
            }

            oldest = (sequence, change.At.UnixMs, next is null);
            _oldest[replica] = oldest;
        }

        return new(Math.Max(0, (now.ToUnixTimeMilliseconds() - oldest.UnixMs) / 1000.0), oldest.IsAtLeast);
    }

    public void EvictUnregistered(SyncTable log) => _oldest.RemoveWhere(each => log.GetFollower(each.Key) is null);

    public void Remove(string replica) => _oldest.TryRemove(replica, out _);
}
