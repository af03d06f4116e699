using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.Tests.StateMachine.Formats;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Writes correctly signed records whose content is hostile: false times, false writer ids, and commands that the member has no right to.</summary>
internal sealed class HostileClient(World world, SimProcess self)
{
    private static readonly Command[] EveryCommand =
    [
        .. Samples.TypesOf<Command>().SelectMany(type => Enumerable.Range(0, Samples.PerType)
            .Select(i => (Command)Samples.Make(type, $"{Samples.NameOf(type)}#{i}"))),
    ];

    /// <summary>Whether the member writes often and claims as much time as it can. A liar that does not hurry claims none.</summary>
    public bool Hurries { get; } = self.Fault.HasFlag(Misbehavior.LieAboutTime) && world.Scenario.Seed % 2 == 0;

    public Command? NextCommand(ClusterState state)
    {
        if (!self.Fault.HasFlag(Misbehavior.HostileCommands))
        {
            return null;
        }

        world.Count("hostile commands");
        var victim = world.Pick([.. world.Honest]).Member;
        var hold = state.Locks.Range("lock/").SelectMany(each => each.Holds).MaxBy(each => each.Token);
        Command attack = world.Random.Next(hold is null ? 4 : 8) switch
        {
            0 => new KvPut(ApplicationWatch.GuardedKey, null, null, "1"u8.ToArray()),
            1 => new KvPut(ApplicationWatch.PrivateKeyOf(victim), null, null, "1"u8.ToArray()),
            2 => new MemberRemove(victim),
            3 => new QuotaSet(QuotaSet.MinVotedBytes),
            4 => new LockRelease(hold!.Owner, hold.Owner, hold.Token),
            5 => new LockRenew(hold!.Owner, hold.Owner, hold.Token, TtlMs: 1),
            6 => new LockGiveBack(hold!.Owner, hold.Owner, hold.Token, Before: null),
            _ => new LockForceRelease(hold!.Owner),
        };
        return world.Random.Next(5) switch
        {
            0 => world.Pick(EveryCommand),
            1 => MotionPropose.Of(attack, MotionPropose.MinTtlMs),
            2 => new Batch([attack]),
            _ => attack,
        };
    }

    /// <summary>Returns the record to submit in place of the true one, and may submit others before it.</summary>
    public byte[] Falsify(byte[] data, TendermintNode node)
    {
        var record = Submission.Decode(data)!;
        if (self.Fault.HasFlag(Misbehavior.HostileCommands) && world.Chance(0.3))
        {
            // If members trusted each other, the first would silence the honest writer, and the second would stop every reader.
            var stolen = record.Writer with { Id = world.Pick([.. world.Honest]).Replica.WriterId };
            node.Submit(world.Chance(0.5) ? (record with { Writer = stolen, Number = long.MaxValue }).Encode() : [.. data[..4], byte.MaxValue, .. data[5..]]);
        }

        return !self.Fault.HasFlag(Misbehavior.LieAboutTime) ? data
            : Hurries ? (record with { ElapsedMs = long.MaxValue, WallMs = record.WallMs + 3_600_000 }).Encode()
            : (record with { SeenLease = default, ElapsedMs = 0, WallMs = world.Chance(0.5) ? 0 : record.WallMs }).Encode();
    }
}
