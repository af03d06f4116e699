using System.Text;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Votes late, retries votes and payments, and signals other members' runs. One member also floods the ledger's journal.</summary>
internal sealed class SharingClient(World world, SimProcess self)
{
    public const string AgreedPrefix = "agreed/";
    public const string Release = AgreedPrefix + "release";
    public const string PaymentPrefix = "pay/";

    private const string Bank = "bank";
    private const int Signals = 4;
    private const int RoundMs = 2000;

    private bool _hasFlooded;

    /// <summary>The next commands, each with its idempotency key.</summary>
    public IEnumerable<(Command Command, string? Key)> Next(ClusterState state)
    {
        // Every member uses one key for each counter, and the policy needs a majority. A second addition would therefore be a repeated one.
        var counter = $"{AgreedPrefix}{world.Now / RoundMs}";
        yield return (Vote(new CounterAdd(counter, 1, null, null, null, null)), counter);
        yield return (Vote(new KvPut(Release, null, null, Encoding.ASCII.GetBytes($"{world.Random.Next(2)}"))), null);
        foreach (var command in Payments(state.Ledger).Append(RunStep(state.Workflows)))
        {
            yield return (command, null);
        }
    }

    private static MotionPropose Vote(Command command) => MotionPropose.Of(command, ttlMs: 600_000);

    private Command RunStep(WorkflowTable workflows)
    {
        var steps = Enumerable.Range(0, Signals).Select(i => new WorkflowStep($"{i}", StepKind.Signal, [], "", null, 1, 0, null, [], 0));
        return workflows.Get("deal") is null ? new WorkflowDefine(new Workflow("deal", [.. steps], null, 600_000, 0))
            : workflows.GetRun("deal", self.Member) is null ? new RunStart("deal", self.Member, default, [])
            : new RunSignal("deal", world.Pick(world.Processes).Member, $"{world.Random.Next(Signals)}", Encoding.ASCII.GetBytes(new string('1', 4000)));
    }

    private IEnumerable<Command> Payments(LedgerTable ledger)
    {
        var (own, spare, flooder) = (self.Member, self.Member + "/spare", world.Honest.First().Member);
        if (ledger.Get(Bank) is null || ledger.Get(spare) is null)
        {
            return [Vote(new LedgerAccountPut(Bank, true, null)), new LedgerAccountPut(own, null, null), new LedgerAccountPut(spare, null, null)];
        }

        var funding = world.Processes.Select(process => process.Member).Where(member => ledger.Get(member) is { PeakBalance: 0 })
            .Select(Command (member) => Vote(new LedgerTransfer($"{PaymentPrefix}to/{member}", Bank, member, 10_000, null, null)));
        if (own != flooder)
        {
            return funding.Append(new LedgerTransfer(PaymentPrefix + own, own, flooder, 1, null, null));
        }

        if (_hasFlooded || ledger.Get(own)!.Balance <= 10_000)
        {
            return funding;
        }

        _hasFlooded = true;
        return Enumerable.Range(0, 1000).Select(i => new LedgerTransfer($"flood/{i}", own, spare, 1, null, new string('€', 256)))
            .Chunk(25).Select(chain => new LedgerLink(chain));
    }
}
