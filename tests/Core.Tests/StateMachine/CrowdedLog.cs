using System.Security.Cryptography;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>A random log with long queues at a few locks, one election and one barrier, in which deadlocks, expiry and session ends occur.</summary>
internal static class CrowdedLog
{
    /// <summary>A hash of every result, every ended wait and the states on the way.</summary>
    public static string Hash(int seed, int steps, int format = 6, Action<ClusterState>? check = null)
    {
        var (random, replica, sessions) = (new Random(seed), new Replica(), new List<long>());
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        replica.Apply(new FormatRaise(format));
        for (var step = 1; step <= steps; step++)
        {
            replica.Advance(random.Next(500) == 0 ? 1500 : random.Next(4));
            var result = replica.Apply(Next(random, replica.State, sessions, owners: 30 + (30 * (seed % 8))));
            if (result is CommandResult.SessionOpened opened)
            {
                sessions.Add(opened.Session.Id);
            }

            check?.Invoke(replica.State);
            hash.AppendData(Replica.Bytes(result));
            foreach (var ended in replica.Events.OfType<IWaitEnded>())
            {
                hash.AppendData([.. BitConverter.GetBytes(ended.Ticket), .. Replica.Bytes(ended.Result)]);
            }

            if (step % 500 == 0)
            {
                hash.AppendData([.. BitConverter.GetBytes(replica.State.Bytes), .. Convert.FromHexString(replica.State.Freeze().Hash())]);
                replica = replica.Restarted();
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..16];
    }

    private static Command Next(Random random, ClusterState state, List<long> sessions, int owners)
    {
        var (owner, ms, part) = ($"o{random.Next(owners)}", 200 + random.Next(3000), Part(random, random.Next(4)));
        long? session = sessions.Count > 0 && random.Next(5) == 0 ? sessions[^(1 + random.Next(Math.Min(3, sessions.Count)))] : null;
        var (holds, waits) = (state.Locks.Get(part.Name)?.Holds ?? [], state.Locks.Get(part.Name)?.Waits ?? []);
        var hold = holds.Count > 0 ? holds[random.Next(holds.Count)] : null;
        var wait = waits.Count > 0 ? waits[random.Next(waits.Count)] : null;
        return random.Next(100) switch
        {
            < 1 => new SessionOpen(ms, null),
            < 2 => new LockForceRelease(part.Name),
            < 12 when hold is not null => new LockRelease(part.Name, hold.Owner, hold.Token),
            < 15 when hold is not null => new LockRenew(part.Name, hold.Owner, hold.Token, ms),
            < 17 when wait is not null => new LockCancelWait(part.Name, wait.Owner, wait.Ticket),
            < 19 when wait is not null => new LockAcquire(part.Name, wait.Owner, wait.Mode, wait.TtlMs, ms, wait.Session, part.Permits, wait.Permits),
            < 52 => new LockAcquire(part.Name, owner, part.Mode, ms, random.Next(10) == 0 ? 0 : ms, session, part.Permits, part.Take),
            < 60 => new LockAcquireAll([Part(random, random.Next(2)), Part(random, 2 + random.Next(2))], owner, ms, ms, session),
            < 74 => new ElectionCampaign("e", owner, new byte[random.Next(9)], ms, session),
            < 77 => new ElectionResign("e", random.Next(2) == 0 ? owner : state.Elections.Get("e")?.Leader?.Candidate.Name ?? owner, null),
            < 94 => new BarrierEnter("b", owner, 20, ms, 2 * ms, session),
            < 99 => new BarrierLeave("b", owner),
            _ => random.Next(5) == 0 ? new BarrierBreak("b", random.Next(2) == 0) : new BarrierCancelWait("b", state.AppliedIndex.Value - random.Next(20)),
        };
    }

    private static LockPart Part(Random random, int number) => number == 3
        ? new("l3", LockMode.Semaphore, 40, 1 + random.Next(3))
        : new($"l{number}", random.Next(number == 0 ? 30 : 1 + number) == 0 ? LockMode.Exclusive : LockMode.Shared);
}
