using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Workflows;
using Xunit.Abstractions;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>The cost of one waiter must grow at most with the logarithm of their number. Work is counted in allocated bytes.</summary>
public sealed class ManyWaitersTests(ITestOutputHelper output)
{
    private const string Name = "hot";
    private const long LongMs = 3_600_000;
    private const int Few = 100;
    private const int Many = 9_900;

    private static readonly Dictionary<string, Kind> Kinds = new()
    {
        ["exclusive lock"] = Lock(LockMode.Exclusive, LockMode.Exclusive),
        ["readers behind a writer"] = Lock(LockMode.Exclusive, LockMode.Shared) with { Wake = null },
        ["semaphore"] = Lock(LockMode.Semaphore, LockMode.Semaphore),
        ["two locks together"] = Lock(LockMode.Exclusive, LockMode.Exclusive) with
        {
            Join = (who, ms) => new LockAcquireAll([new(Name, LockMode.Exclusive), new("other", LockMode.Shared)], who, LongMs, ms, null),
            Wake = null,
        },
        ["waiters that hold another lock"] = Lock(LockMode.Exclusive, LockMode.Exclusive) with
        {
            Join = (who, ms) => new Batch(
                [new LockAcquire("other", who, LockMode.Shared, LongMs, 0, null), new LockAcquire(Name, who, LockMode.Exclusive, LongMs, ms, null)]),
        },
        ["election"] = new(
            new ElectionCampaign(Name, "holder", default, LongMs, null),
            (who, ms) => new ElectionCampaign(Name, who, default, ms, null),
            (who, _) => new ElectionResign(Name, who, null),
            state => new ElectionResign(Name, state.Elections.Get(Name)!.Leader!.Candidate.Name, null),
            state => state.Elections.Get(Name)!.Waiting.Count),
        ["barrier"] = new(
            null,
            (who, ms) => new BarrierEnter(Name, who, BarrierTable.MaxParties, ms, LongMs, null),
            (who, _) => new BarrierLeave(Name, who),
            null,
            state => state.Barriers.Get(Name)!.WaitingCount),
        ["dequeue"] = new(
            new QueueConfigure(Name, QueueSettings.Default),
            (who, ms) => new QueueDequeue(Name, who, 1, LongMs, ms),
            (_, ticket) => new QueueCancelWait(Name, ticket),
            null,
            state => state.Queues.Get(Name)!.Waiting),
        ["task poll"] = new(
            null,
            (who, ms) => new TaskTake(Name, who, LongMs, ms),
            (_, ticket) => new TaskCancelWait(Name, ticket),
            null,
            state => state.Workflows.Claims(Name).Count()),
    };

    public static TheoryData<string> KindNames => [.. Kinds.Keys];

    [Theory]
    [MemberData(nameof(KindNames))]
    public void EveryOperation_WithAHundredTimesTheWaiters_AllocatesAtMostThreeTimesAsMuch(string name)
    {
        var (few, many) = (Costs(Kinds[name], Few), Costs(Kinds[name], Many));

        output.WriteLine($"{name}: {string.Join(", ", few.Select(each => $"{each.Key} {each.Value} / {many[each.Key]}"))}");
        Assert.All(few, each => Assert.InRange(many[each.Key], 0, 3 * each.Value));
    }

    [Fact]
    public void Barrier_OpensAndEmpties_AtABoundedCostForEachParty()
    {
        Assert.InRange(Cost(BarrierTable.MaxParties), 0, 3 * Cost(Few));

        static long Cost(int parties)
        {
            var replica = Start(FormatTable.Newest);
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < parties; i++)
            {
                replica.Apply(new BarrierEnter(Name, $"w{i}", parties, LongMs, LongMs, null));
            }

            Assert.Equal(parties - 1, replica.Events.OfType<BarrierWaitEnded>().Count());
            for (var i = 0; i < parties; i++)
            {
                Assert.Empty(replica.Events.OfType<BarrierRoundEnded>());
                replica.Apply(new BarrierLeave(Name, $"w{i}"));
            }

            Assert.Single(replica.Events.OfType<BarrierRoundEnded>());
            return (GC.GetAllocatedBytesForCurrentThread() - before) / parties;
        }
    }

    [Theory]
    [InlineData("exclusive lock", 1100, 1024)]
    [InlineData("election", 1100, 1023)]
    [InlineData("barrier", 4100, 4000)]
    public void Join_BeforeFormat7_KeepsTheFormerLimit(string name, int joining, int admitted) =>
        Assert.Equal(admitted, Kinds[name].Count(Fill(Kinds[name], joining, format: 6).State));

    [Fact]
    public void WaitEdges_OfALongQueue_GrowLinearly()
    {
        var edges = Fill(Kinds["exclusive lock"], 1000, FormatTable.Newest).State.Locks.WaitEdges().Select(each => each.Edge).ToList();

        Assert.InRange(edges.Count, 1000, 2500);
        Assert.Equal(["holder", "w998"], edges.Where(edge => edge.Owner == "w999").Select(edge => edge.HeldBy));
    }

    /// <summary>The hashes are those of the release at commit f9340098, which kept waiters in arrays.</summary>
    [Theory]
    [InlineData(1, "863146f4ad3b1b53")]
    [InlineData(3, "efeee863d1546f28")]
    [InlineData(7, "c444e0d0d62e83c0")]
    public void Replay_OfLongQueues_GivesTheReleasedResults(int seed, string hash) => Assert.Equal(hash, CrowdedLog.Hash(seed, steps: 3000));

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void LongQueues_InTheNewestFormat_LeaveNoGrantableRequestWaiting(int seed) => CrowdedLog.Hash(seed, steps: 3000, FormatTable.Newest, state =>
    {
        var requests = state.Locks.Range("").SelectMany(each => each.Waits.Select(wait => (wait.Ticket, IsServable: LockOracle.Servable(each, wait))));
        Assert.DoesNotContain(requests.GroupBy(part => part.Ticket), parts => parts.All(part => part.IsServable));
    });

    private static Dictionary<string, long> Costs(Kind kind, int waiters)
    {
        var replica = Fill(kind, waiters, FormatTable.Newest);
        var costs = new Dictionary<string, long>();
        for (var round = 0; round < 20; round++)
        {
            Measure("join", 1, () => replica.Apply(kind.Join($"late{round}", LongMs)));
            Measure("leave", -1, () => replica.Apply(kind.Leave($"late{round}", replica.State.AppliedIndex.Value)));
            Measure("unrelated write", 0, () => replica.Apply(new KvPut("key", null, null, new byte[1])));
            replica.Apply(kind.Join($"brief{round}", 100));
            replica.Advance(200);
            Measure("timeout", -1, replica.Clock);
            if (kind.Wake is { } wake)
            {
                var handOver = wake(replica.State);
                Measure("wake", -1, () => replica.Apply(handOver));
                replica.Apply(kind.Join($"next{round}", LongMs));
            }
            else if (kind.Setup is LockAcquire acquire)
            {
                Measure("reacquire", 0, () => replica.Apply(acquire));
            }
        }

        return costs;

        // The minimum leaves out the occasional growth of a table.
        void Measure(string operation, int change, Action action)
        {
            var (count, before) = (kind.Count(replica.State), GC.GetAllocatedBytesForCurrentThread());
            action();
            costs[operation] = Math.Min(costs.GetValueOrDefault(operation, long.MaxValue), GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.Equal(count + change, kind.Count(replica.State));
        }
    }

    private static Replica Start(int format)
    {
        var replica = new Replica();
        replica.Apply(new FormatRaise(format));
        return replica;
    }

    private static Replica Fill(Kind kind, int waiters, int format)
    {
        var replica = Start(format);
        if (kind.Setup is { } setup)
        {
            replica.Apply(setup);
        }

        for (var i = 0; i < waiters; i++)
        {
            replica.Apply(kind.Join($"w{i}", LongMs));
        }

        return replica;
    }

    private static Kind Lock(LockMode held, LockMode wanted)
    {
        var permits = held == LockMode.Semaphore ? 1 : 0;
        return new(
            new LockAcquire(Name, "holder", held, LongMs, 0, null, permits, permits),
            (who, ms) => new LockAcquire(Name, who, wanted, LongMs, ms, null, permits, permits),
            (who, ticket) => new LockCancelWait(Name, who, ticket),
            state => new LockRelease(Name, state.Locks.Get(Name)!.Holds[0].Owner, state.Locks.Get(Name)!.Holds[0].Token),
            state => state.Locks.Get(Name)!.Waits.Count);
    }

    /// <param name="Join">Takes the waiter's name and how long it waits.</param>
    /// <param name="Leave">Takes the waiter's name and its ticket.</param>
    /// <param name="Wake">Ends the wait of exactly one waiter.</param>
    private sealed record Kind(
        Command? Setup, Func<string, long, Command> Join, Func<string, long, Command> Leave, Func<ClusterState, Command>? Wake, Func<ClusterState, long> Count);
}
