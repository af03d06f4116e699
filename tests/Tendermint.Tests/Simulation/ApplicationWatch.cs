using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Checks each log entry against virtual time when the first honest process applies it.</summary>
internal sealed class ApplicationWatch(World world)
{
    public const string GuardedKey = "guarded/key";

    /// <summary>Lease time is in whole milliseconds.</summary>
    private const int RoundingMs = 2;

    /// <summary>How far lease time must advance after the network has healed.</summary>
    private const int LeaseProgressMs = 300;

    private readonly Dictionary<string, long> _lastsUntilMs = [];
    private readonly List<(string Name, long Token)> _held = [];
    private readonly StakeWatch? _stake = world.Scenario.Stake is { } stake ? new(world, stake) : null;
    private readonly SharingWatch? _sharing = world.Scenario.Shares ? new(world) : null;
    private long _index;
    private long _leastAheadMs = long.MaxValue / 2;
    private long _leaseMs;
    private long _leaseAtStartMs;
    private long _leaseAtHealingMs;
    private Roster? _roster;
    private bool _isChanged;

    /// <summary>Only honest members may write <see cref="GuardedKey"/>, and none does.</summary>
    public GenesisState Genesis => field ??= new(
        World.Cluster.ToString()[..32], Replica.EpochMs, [.. world.Genesis.Validators.Members.Select(MemberOf)],
        [new MemberPolicy(MemberPolicy.AllAreas, GuardedKey, [.. HonestFounders.Select(member => member.Name)], Required: 1), .. SharingPolicies],
        QuotaBytes, FormatTable.Newest, (short)(2 * world.Config.ProposeTimeoutMs))
    {
        Stake = world.Scenario.Stake,
    };

    /// <summary>The lease time that has passed since the genesis.</summary>
    public long LeaseMs => _leaseMs - _leaseAtStartMs;

    public bool HasRecovered =>
        _isChanged && _leaseMs >= _leaseAtHealingMs + LeaseProgressMs && world.Processes.TrueForAll(process => !process.IsHonest || process.Replica.HasWritten);

    private long QuotaBytes => _sharing is null ? 1L << 30 : 1L << 20;

    private MemberPolicy[] SharingPolicies => _sharing is not null && world.Genesis.Validators.Members is var founders
        ? [new(MemberPolicy.AllAreas, SharingClient.AgreedPrefix, [.. founders.Select(member => member.Name)], Required: (founders.Count / 2) + 1)]
        : [];

    private Validator[] HonestFounders =>
        field ??= [.. world.Genesis.Validators.Members.Where(member => world.Honest.Any(process => process.Key == member.Key))];

    private string[] ForbiddenKeys => field ??= [GuardedKey, .. HonestFounders.Select(member => PrivateKeyOf(member.Name))];

    /// <summary>A key that only this member may write, and that it does not write.</summary>
    public static string PrivateKeyOf(string member) => ConsortiumTable.PrivatePrefix(member) + "unused";

    /// <summary>The scenario's change of members, unless it has been made. Each keeps the faulty weight below a third.</summary>
    public Command? PendingChange(Roster roster) => world.Scenario.Change switch
    {
        MemberChange.Admit when world.Processes[^1] is var newcomer && roster.Get(newcomer.Member) is null =>
            new MemberPut(MemberOf(new Validator(newcomer.Member, newcomer.Key, _stake is null ? 1 : MemberPut.WeightFromStake))),
        MemberChange.RemoveFaulty when world.Processes.Find(process => !process.IsHonest) is { } faulty && roster.Get(faulty.Member) is not null =>
            new MemberRemove(faulty.Member),
        MemberChange.RaiseWeight when HonestFounders[0] is var founder && roster.Get(founder.Name)!.Weight == founder.Weight =>
            new MemberPut(MemberOf(founder with { Weight = founder.Weight + 2 })),
        _ => null,
    };

    /// <summary>A client counts its lease from the moment of its request.</summary>
    public void Requested(string name, long ttlMs) => _lastsUntilMs[name] = world.Now + ttlMs;

    public void Healed() => _leaseAtHealingMs = _leaseMs;

    public void Applied(Entry entry, CommandResult result, ClusterState state)
    {
        if (entry.Index.Value <= _index)
        {
            return;
        }

        (_leaseAtStartMs, _index, _leaseMs) = (_index == 0 ? entry.Lease.Ms : _leaseAtStartMs, entry.Index.Value, entry.Lease.Ms);
        _stake?.Applied(entry, result, state);
        _sharing?.Applied(entry, result, state);
        CheckTimes(entry);
        CheckLocks(entry, result, state);
        if (entry.Signer is not null)
        {
            CheckRights(state);
        }

        if (result is ConsortiumResult.Rejected rejected)
        {
            world.Count($"commands rejected as {rejected.Kind}");
        }
    }

    private static ConsortiumMember MemberOf(Validator validator) =>
        new(validator.Name, validator.Name, validator.Weight, validator.Key.ToString(), [.. validator.GatewayKeys.Select(key => key.ToString())]);

    /// <summary>Between any two entries, lease time grows by no more than real time and the slack, for which every expiry waits.</summary>
    private void CheckTimes(Entry entry)
    {
        var aheadMs = entry.Lease.Ms - world.Now;
        if (aheadMs - _leastAheadMs > entry.SlackMs + RoundingMs)
        {
            throw new SimulationFailure(Invariant.LeasesLast, $"entry {entry.Index} is {aheadMs - _leastAheadMs} ms of lease time ahead of an earlier one");
        }

        _leastAheadMs = Math.Min(_leastAheadMs, aheadMs);
        if (entry.Time.UnixMs - Replica.EpochMs - world.Now is var earlyMs && earlyMs > Replica.MaxSkewMs + entry.SlackMs + RoundingMs)
        {
            throw new SimulationFailure(Invariant.WallTimeIsHonest, $"the time of entry {entry.Index} is {earlyMs} ms in the future");
        }
    }

    private void CheckLocks(Entry entry, CommandResult result, ClusterState state)
    {
        if (result is CommandResult.LockGranted { Hold: var granted } && _lastsUntilMs.ContainsKey(granted.Owner))
        {
            _held.Add((granted.Owner, granted.Token));
        }

        for (var i = _held.Count - 1; i >= 0; i--)
        {
            if (_held[i] is var (name, token) && state.Locks.Get(name)?.HoldOf(name)?.Token != token)
            {
                SimulationFailure.Unless(
                    world.Now >= _lastsUntilMs[name], Invariant.LeasesLast,
                    $"entry {entry.Index} of {entry.Signer} ended {name} {_lastsUntilMs[name] - world.Now} ms early");
                world.Count("leases expired");
                _held.RemoveAt(i);
            }
        }
    }

    private void CheckRights(ClusterState state)
    {
        SimulationFailure.Unless(state.Quota.Bytes == QuotaBytes, Invariant.DataIsProtected, "the quota was changed");
        foreach (var key in ForbiddenKeys)
        {
            SimulationFailure.Unless(state.Kv.Get(key) is null, Invariant.DataIsProtected, key);
        }

        if (state.Consortium.Roster is var roster && roster != _roster)
        {
            SimulationFailure.Unless(HonestFounders.All(member => roster.Get(member.Name) is not null), Invariant.DataIsProtected,
                "an honest member was removed");
            (_roster, _isChanged) = (roster, PendingChange(roster) is null);
        }
    }
}
