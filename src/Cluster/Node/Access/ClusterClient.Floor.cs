using System.Diagnostics;

namespace Quorate.Node.Access;

/// <summary>
/// No write is sent while the mirror is below the <see cref="WriteFloor"/>. It waits as it does for a leader, because
/// the mirror may be replaying, or the leader may be about to raise the format.
/// </summary>
public sealed partial class ClusterClient
{
    /// <summary>A raise that nothing blocks takes a few heartbeats.</summary>
    private static readonly TimeSpan RaiseWait = TimeSpan.FromMilliseconds(1500);

    /// <summary>Whether the mirror's log format is too old for writes. Takes no lock.</summary>
    internal bool IsBelowFloor => _mirror.Formats.Version < _options.Floor;

    private bool AwaitsFloor(PendingWrite write) => IsBelowFloor && !WriteFloor.Exempts(write.Command);

    /// <summary>Fails the writes that have waited for the raise in vain. Call it with the gate held.</summary>
    private void RefuseBelowFloor(long now)
    {
        if (!IsBelowFloor || _leader is null || IsReplaying || WriteFloor.Refusal(_mirror) is not { } refusal)
        {
            return;
        }

        foreach (var write in _pending.Values.Where(write => !write.WasSent && AwaitsFloor(write)).ToArray())
        {
            // A cluster has format 1 while it is being founded, so a write then gets its whole timeout.
            var hasWaited = refusal.Version > 1 && Stopwatch.GetElapsedTime(write.StartedAt) > Deadlines.Of(RaiseWait);
            if (hasWaited || write.Deadline <= now)
            {
                TryTake(write.Number, out _);
                write.Fail(new NoQuorumException(refusal));
            }
        }
    }
}
