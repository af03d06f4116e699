namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Authenticated links that lose, repeat, delay and reorder messages. A message to a key reaches every process that has the key.</summary>
internal sealed class Network(World world)
{
    // A partition is a bit mask with one bit for each process. Processes with equal bits can communicate.
    private readonly Dictionary<(long Height, int Round, VoteKind Kind), (int Sides, long UntilMs)> _rounds = [];
    private int _sides;
    private bool _isNoticed;

    public void Send(SimProcess from, PublicKey to, IMessage message, int extraDelayMs = 0)
    {
        var (sides, loss) = world.IsHealed ? (0, 0) : (SidesOf(message), world.Scenario.Loss);
        foreach (var target in world.Processes)
        {
            if (target.Key != to || Separates(_sides, from, target) || Separates(sides, from, target) || Withholds(message, from, target) || world.Chance(loss))
            {
                continue;
            }

            for (var copies = world.Chance(loss) ? 2 : 1; copies > 0; copies--)
            {
                // Encoding every message would dominate the run time.
                var sent = world.Chance(0.02) ? MessageCodec.Decode(MessageCodec.Encode(message)) : message;
                var latencyMs = world.Random.Next(1, world.Chance(loss) ? 1000 : world.Scenario.MaxLatencyMs + 1);
                world.After(latencyMs + extraDelayMs, () => target.Receive(from, sent));
            }
        }
    }

    /// <param name="isNoticed">Whether connections close. Otherwise messages only disappear.</param>
    public void Partition(int sides, bool isNoticed)
    {
        world.Log($"partition {sides:b}, noticed: {isNoticed}");
        (_sides, _isNoticed) = (sides, isNoticed);
        UpdateConnections();
    }

    public void Heal() => Partition(0, isNoticed: false);

    /// <summary>Random sides, with the two processes of each twin apart.</summary>
    public int DrawSides()
    {
        var sides = world.Random.Next(1 << world.Processes.Count);
        foreach (var second in world.Processes)
        {
            if (world.Processes.Find(first => first.Key == second.Key) is { } first && first != second && !Separates(sides, first, second))
            {
                sides ^= 1 << second.Id;
            }
        }

        return sides;
    }

    public bool Reaches(SimProcess from, SimProcess to) => to.IsUp && !Separates(_sides, from, to);

    public void UpdateConnections()
    {
        foreach (var process in world.Processes)
        {
            process.Connect([.. world.Processes.Where(peer => peer.Key != process.Key && (_isNoticed ? Reaches(process, peer) : peer.IsUp))
                .Select(peer => peer.Key)]);
        }
    }

    /// <summary>Keeps one member from prevoting for each proposal, so that the faulty member's prevote decides who sees a quorum.</summary>
    private bool Withholds(IMessage message, SimProcess from, SimProcess to) => world.Scenario.ContestsLocks && !world.IsHealed && message switch
    {
        Proposal { Vote: var vote } => to == world.FavoredIn(vote.Height, vote.Round + (vote.Block.FirstByte % 3 == 0 ? 1 : 2)),
        CertifiedBlock { Certificate.Kind: VoteKind.Prevote } => from.IsHonest,
        _ => false,
    };

    private static bool Separates(int sides, SimProcess one, SimProcess other) => (((sides >> one.Id) ^ (sides >> other.Id)) & 1) != 0;

    /// <summary>The partition of a message's step. It ends after a while, because a round without a quorum on either side would never finish.</summary>
    private int SidesOf(IMessage message)
    {
        (long, int, VoteKind)? step = !world.Scenario.RoundPartitions ? null : message switch
        {
            Vote vote => (vote.Height, vote.Round, vote.Kind),
            Proposal { Vote: var vote } => (vote.Height, vote.Round, vote.Kind),
            CertifiedBlock { Certificate: var certificate } => (certificate.Height, certificate.Round, certificate.Kind),
            _ => null,
        };
        if (step is not var (height, round, kind))
        {
            return 0;
        }

        if (!_rounds.TryGetValue(step.Value, out var partition))
        {
            var keepsSides = _rounds.TryGetValue((height, round, kind - 1), out var before) && world.Chance(0.4);
            var sides = keepsSides ? before.Sides : world.Chance(0.3) ? 0 : world.Chance(0.5) ? DrawSides() : 1 << world.Random.Next(world.Processes.Count);
            _rounds[step.Value] = partition = (sides, world.Now + world.Random.Next(2 * world.Config.ProposeTimeoutMs));
        }

        return world.Now < partition.UntilMs ? partition.Sides : 0;
    }
}
