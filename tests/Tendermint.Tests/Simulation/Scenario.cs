using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>What a faulty member does. It continues after the network has healed.</summary>
[Flags]
internal enum Misbehavior
{
    None = 0,
    Equivocate = 1,
    Silent = 2,
    Censor = 4,
    Delay = 8,
    Replay = 16,
    Forge = 32,
    LieAboutTime = 64,
    HostileCommands = 128,

    /// <summary>Two unmodified processes share the member's key (arXiv 2004.10617).</summary>
    Twin = 256,
}

internal enum MemberChange
{
    None,
    Admit,
    RemoveFaulty,
    RaiseWeight,
}

/// <summary>Everything that a seed chooses before the run. Each kind of fault occurs in only some seeds, so that it cannot mask the others.</summary>
internal sealed record Scenario(int Seed, long[] Weights, Misbehavior[] Faults)
{
    /// <summary>The credit of a faulty member that is alone. Only the cap keeps it below a third of the weight.</summary>
    public const long WhaleCredit = 100_000;

    /// <summary>Several faulty members have less than this each, and no credit, so they stay below a third together.</summary>
    public const long LeastHonestBond = 300;

    private static readonly TendermintConfig ShortTimeouts =
        new() { ProposeTimeoutMs = 120, VoteTimeoutMs = 30, TimeoutStepMs = 10, RepairMs = 50, HeartbeatMs = 200, SilenceMs = 600 };

    public TendermintConfig Config { get; init; } = new();

    /// <summary>How long the network and the machines misbehave.</summary>
    public int FaultMs { get; init; } = 3000;

    public int MaxLatencyMs { get; init; } = 20;

    /// <summary>The share of messages that are lost. The same share is duplicated, and the same share is very late.</summary>
    public double Loss { get; init; }

    public bool Partitions { get; init; }

    /// <summary>Whether each round has its own partition, as in Twins.</summary>
    public bool RoundPartitions { get; init; }

    /// <summary>Whether the honest members stay in two halves, each with one twin of every faulty member.</summary>
    public bool SplitBrain { get; init; }

    /// <summary>Whether the network and a faulty member cooperate so that single members lock on different blocks, round after round.</summary>
    public bool ContestsLocks { get; init; }

    /// <summary>Whether processes crash, pause and abstain for a while, and whether all lose power together.</summary>
    public bool Outages { get; init; }

    /// <summary>The probability of a crash at a save, followed by a quick restart.</summary>
    public double CrashAtSave { get; init; }

    public bool HasGateway { get; init; }

    public bool TrimsBlocks { get; init; }

    public MemberChange Change { get; init; }

    /// <summary>Null without proof of stake.</summary>
    public StakeFound? Stake { get; init; }

    /// <summary>Whether each process also runs a <see cref="SharingClient"/>, under a small quota.</summary>
    public bool Shares { get; init; }

    public static Scenario Of(int seed)
    {
        var random = new Random(seed * 7919 + 13);
        var size = random.Next(100) switch { < 78 => 4, < 93 => 7, _ => 10 };
        var isWeighted = Chance(0.3);
        var weights = Enumerable.Range(0, size).Select(_ => isWeighted ? random.NextInt64(1, 6) : 1).ToArray();
        var (faults, isTwins, left) = (new Misbehavior[size], Chance(0.25), (weights.Sum() - 1) / 3);
        foreach (var member in Enumerable.Range(0, size).OrderBy(_ => random.Next()).ToList())
        {
            if (weights[member] <= left)
            {
                left -= weights[member];
                faults[member] = isTwins ? Misbehavior.Twin : AnyOf(random) | AnyOf(random) | (Chance(0.5) ? AnyOf(random) : Misbehavior.None);
            }
        }

        var contests = size == 4 && !isWeighted && !isTwins && Chance(0.3);
        faults = [.. faults.Select(fault => contests && fault != Misbehavior.None ? Misbehavior.Equivocate | Misbehavior.Forge : fault)];
        return new Scenario(seed, weights, faults)
        {
            ContestsLocks = contests,
            Config = contests || (size == 4 && Chance(0.5)) ? ShortTimeouts : new(),
            FaultMs = size == 4 ? 2500 : 1800,
            MaxLatencyMs = size == 4 ? random.Next(5, 50) : random.Next(30, 70),
            Loss = Chance(0.5) ? random.NextDouble() * 0.2 : 0,
            Partitions = Chance(0.4),
            RoundPartitions = isTwins || (!contests && Chance(0.4)),
            SplitBrain = isTwins && Chance(0.2),
            Outages = Chance(0.4),
            CrashAtSave = Chance(0.4) ? random.NextDouble() * 0.2 : 0,
            HasGateway = Chance(0.2),
            TrimsBlocks = Chance(0.2),
            Change = Chance(0.3) ? (MemberChange)random.Next(1, 4) : MemberChange.None,
        };

        bool Chance(double probability) => random.NextDouble() < probability;
    }

    /// <summary>Equal members, of which the first <paramref name="twins"/> run twice, with a partition between the copies.</summary>
    public static Scenario Split(int seed, int size, int twins) =>
        new(seed, [.. Enumerable.Repeat(1L, size)], [.. Enumerable.Range(0, size).Select(i => i < twins ? Misbehavior.Twin : Misbehavior.None)])
        {
            SplitBrain = true,
        };

    /// <summary>The faults of <see cref="Of"/> for a longer time, with proof of stake.</summary>
    public static Scenario WithStake(int seed)
    {
        var (plain, random) = (Of(seed), new Random(seed));
        var tolerated = (plain.Faults.Length - 1) / 3;
        Misbehavior[] faults = [.. plain.Faults.Select(fault => fault != Misbehavior.None && tolerated-- > 0 ? fault : Misbehavior.None)];
        var change = plain.Change == MemberChange.RaiseWeight ? MemberChange.None : plain.Change;
        return (plain with { Faults = faults, Change = change, FaultMs = plain.FaultMs + 1500 })
            .Staking([.. faults.Select(fault => fault == Misbehavior.None ? LeastHonestBond + random.Next(300) : random.Next(100, 200))]);
    }

    /// <summary>The faults of <see cref="Of"/> for as long as several motions in a row take.</summary>
    public static Scenario WithSharing(int seed) => Of(seed) with { Shares = true, FaultMs = 10_000 };

    public Scenario Staking(long[] bonds)
    {
        var faultyCredit = Faults.Count(fault => fault != Misbehavior.None) == 1 ? WhaleCredit : 0;
        var members = bonds.Select((bond, i) => new InitialStake($"m{i}", bond, Faults[i] == Misbehavior.None ? 1000 : faultyCredit));
        return this with { Weights = StakeWeights.Of(bonds), Stake = new StakeFound(new StakePeriods(EvidenceMs: 1000, UnbondingMs: 1200), [.. members]) };
    }

    public override string ToString() =>
        $"seed {Seed}: weights {string.Join('/', Weights)}; faults {string.Join(" / ", Faults)}; proposal timeout {Config.ProposeTimeoutMs} ms; " +
        $"stake {Stake is not null}; latency {MaxLatencyMs} ms; loss {Loss:F2}; partitions {Partitions}, by round {RoundPartitions}, split {SplitBrain}; " +
        $"contests locks {ContestsLocks}; outages {Outages}; crash at save {CrashAtSave:F2}; gateway {HasGateway}; trims {TrimsBlocks}; change {Change}";

    private static Misbehavior AnyOf(Random random) => (Misbehavior)(1 << random.Next(8));
}
