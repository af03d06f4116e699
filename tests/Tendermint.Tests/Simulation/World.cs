using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>
/// One run in virtual time, determined by its scenario. First the network and the machines misbehave. Then they are repaired, and every honest
/// process must complete a write while the faulty members continue.
/// </summary>
internal sealed class World
{
    public static readonly Hash Cluster = Hash.Of("simulation"u8);

    private const int RecoveryLimitMs = 30_000;
    private const int MaxEvents = 3_000_000;

    private readonly PriorityQueue<Action, long> _events = new();
    private long _scheduled;

    public World(Scenario scenario, Mutation mutation = Mutation.None, TextWriter? trace = null)
    {
        (Scenario, Mutation, Trace, Random) = (scenario, mutation, trace, new Random(scenario.Seed));
        Config = mutation == Mutation.None ? scenario.Config : scenario.Config with { Rules = new MutatedRules(mutation) };
        (Network, Protocol, Application) = (new Network(this), new ProtocolWatch(this), new ApplicationWatch(this));
        for (var i = 0; i < scenario.Weights.Length; i++)
        {
            Add($"m{i}", i, scenario.Faults[i]);
        }

        var founders = Processes.Select((process, i) => new Validator(process.Member, process.Key, scenario.Weights[i])).ToList();
        foreach (var twin in Processes.FindAll(process => process.Fault == Misbehavior.Twin))
        {
            Add(twin.Member, twin.Id, Misbehavior.Twin);
        }

        if (scenario.HasGateway)
        {
            var owner = Honest.First();
            founders[owner.Id] = founders[owner.Id] with { GatewayKeys = [Add(owner.Member, 100, Misbehavior.None).Key] };
        }

        if (scenario.Change == MemberChange.Admit)
        {
            Add("newcomer", 101, Misbehavior.None);
        }

        Genesis = ChainState.Genesis(Cluster, new ValidatorSet(founders));
    }

    public Scenario Scenario { get; }

    public Mutation Mutation { get; }

    public TendermintConfig Config { get; }

    public TextWriter? Trace { get; }

    public Random Random { get; }

    public Network Network { get; }

    public ProtocolWatch Protocol { get; }

    public ApplicationWatch Application { get; }

    public ChainState Genesis { get; }

    public List<SimProcess> Processes { get; } = [];

    public IEnumerable<SimProcess> Honest => Processes.Where(process => process.IsHonest);

    public long Now { get; private set; }

    public bool IsHealed { get; private set; }

    /// <summary>How often each notable thing happened, so that tests can show that the faults took effect.</summary>
    public SortedDictionary<string, long> Counts { get; } = new(StringComparer.Ordinal);

    /// <returns>The violated invariant, or null.</returns>
    public SimulationFailure? Run()
    {
        try
        {
            Processes.ForEach(process => process.Start());
            new Nemesis(this).Start();
            RunUntil(() => Now >= Scenario.FaultMs);
            Heal();
            RunUntil(() => Application.HasRecovered || Now > Scenario.FaultMs + RecoveryLimitMs);
            SimulationFailure.Unless(Application.HasRecovered, Invariant.Progress, $"no recovery after healing: {string.Join("; ", Processes)}");
            Count("heights", Protocol.Height);
            return null;
        }
        catch (SimulationFailure failure)
        {
            return failure;
        }
        catch (Exception error)
        {
            return new SimulationFailure(Invariant.NoException, error.ToString());
        }
    }

    /// <summary>Events of the same millisecond run in the order in which they were scheduled.</summary>
    public void After(long delayMs, Action action) => _events.Enqueue(action, ((Now + delayMs) << 32) | _scheduled++);

    /// <summary>Where locks are contested, the one of the three honest founders that sees a quorum of prevotes.</summary>
    public SimProcess FavoredIn(long height, int round) => Honest.ElementAt((int)((height + round + Scenario.Seed) % 3));

    public bool Chance(double probability) => probability > 0 && Random.NextDouble() < probability;

    public T Pick<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public void Count(string name, long amount = 1) => Counts[name] = Counts.GetValueOrDefault(name) + amount;

    public void Log(string text) => Trace?.WriteLine($"{Now,6} {text}");

    private SimProcess Add(string member, int keyNumber, Misbehavior fault)
    {
        Processes.Add(new SimProcess(this, Processes.Count, member, new FakeSigner(keyNumber) { Signing = Protocol.Signed }, fault));
        return Processes[^1];
    }

    private void RunUntil(Func<bool> isDone)
    {
        while (!isDone() && _events.TryDequeue(out var action, out var time))
        {
            SimulationFailure.Unless(_scheduled < MaxEvents, Invariant.Progress, "the run exceeded its budget of events");
            Now = time >> 32;
            action();
        }
    }

    private void Heal()
    {
        Log("healed");
        IsHealed = true;
        Network.Heal();
        Application.Healed();
        Processes.ForEach(process => process.Repair());
    }
}
