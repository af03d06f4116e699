using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Core.Tests.StateMachine;
using Quorate.Core.Tests.StateMachine.Formats;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

[Trait("Category", "Slow")]
public sealed class HostileCommandProperties
{
    private const int Steps = 3000;

    [Fact]
    public void AnyDecodableCommand_NeverThrows_AndReplicasAgree()
    {
        var applied = new HashSet<Type>();
        for (var seed = 0; seed < 6 * Properties.Factor; seed++)
        {
            Run(seed, applied);
        }

        // The generator is of use only if its commands get past the gate.
        Assert.Empty(Samples.TypesOf<Command>().Where(DeclarationTests.IsSupported).Except(applied));
    }

    [Fact]
    public void AnyCommandsOfOneMember_LeaveWhatAnotherHoldsUnchanged()
    {
        for (var seed = 0; seed < 2 * Properties.Factor; seed++)
        {
            var log = new MemberLog(32 << 20, new MemberPolicy("keys", "x", [A], 1), new MemberPolicy("workflows", "x", [A], 1));
            var describe = Acquire(log);
            var (random, before) = (new Random(seed), describe());
            var commands = new ArbitraryCommands(random, log.State);
            for (var step = 1; step <= Steps; step++)
            {
                var envelope = commands.Envelope();
                log.Apply(D, envelope);
                Assert.True(before == describe(), $"seed {seed}, step {step}: {envelope}");
                if (step % 8 == 0)
                {
                    log.Pass(random.Next(200));
                }
            }
        }
    }

    /// <summary>Applies commands to a state, and to a replica that restarts from a snapshot now and then.</summary>
    private static void Run(int seed, HashSet<Type> applied)
    {
        var (random, log) = (new Random(seed), new MemberLog(quota: seed % 3 == 2 ? 256 << 10 : 32 << 20));
        if (seed % 3 == 1)
        {
            log.Apply(null, new StakeFound(new StakePeriods(1000, 2000), [.. Names.Select(name => new InitialStake(name, 100, 1000))]));
        }

        var (commands, replica) = (new ArbitraryCommands(random, log.State), log.Restored());
        for (var step = 1; step <= Steps; step++)
        {
            var envelope = commands.Envelope();

            // With one signer, owners rarely stand in the way, and the tables see more.
            var result = Apply(seed % 2 == 0 && envelope.Command is not ConsortiumCommand ? A : Names[random.Next(Names.Count)], envelope);
            var isApplied = envelope is { Session: null, IdempotencyKey: null, Fence: null, Withdrawable: false } or { Command.CanBeWithdrawn: true }
                && result is not (ConsortiumResult.Rejected or CommandResult.Malformed);
            if (result is ConsortiumResult.Rejected { Kind: RejectionKind.NeedsSupermajority or RejectionKind.NotOwner } && random.Next(3) == 0)
            {
                var propose = new CommandEnvelope(default, MotionPropose.Of(envelope.Command, 5000));
                isApplied = Names.Any(member => Apply(member, propose) is ConsortiumResult.Voted { Status: MotionStatus.Passed });
            }
            else if (result is ConsortiumResult.Confirming call && random.Next(3) > 0)
            {
                Apply(B, new CommandEnvelope(default, new MotionVote(call.Ticket, Agrees: true)));
            }

            applied.UnionWith(isApplied ? [envelope.Command.GetType()] : []);
            if (step % 8 == 0)
            {
                log.Pass(random.Next(200));
                replica.Apply(log.Last, [], out _);
            }

            // Only after a clock entry: a timer without delay is still due after the command that started it.
            if (step % 96 == 0)
            {
                Assert.Equal(log.State.Freeze().TableDigests(), replica.Freeze().TableDigests());
                Assert.All(Names, member => Assert.Equal(log.State.Consortium.UsageOf(member), replica.Consortium.UsageOf(member)));
                StateInvariants.Check(log.State, mayTakeBackAnswers: true);
                replica = log.Restored();
                replica.LocalMember = Names[random.Next(Names.Count)];
            }
        }

        CommandResult Apply(string signer, CommandEnvelope envelope)
        {
            var result = Explain(() => log.Apply(signer, envelope), () => $"seed {seed}, entry {log.Last.Index}: {envelope}");
            Assert.Equal(Replica.Bytes(result), Replica.Bytes(replica.Apply(log.Last, [], out _)));
            return result;
        }
    }

    private static CommandResult Explain(Func<CommandResult> apply, Func<string> where)
    {
        try
        {
            return apply();
        }
        catch (Exception error)
        {
            throw new InvalidOperationException(where(), error);
        }
    }

    /// <summary>Lets a member take one of everything, under the names that the generator uses.</summary>
    /// <returns>A description of what it has.</returns>
    private static Func<string> Acquire(MemberLog log)
    {
        var session = log.Apply<CommandResult.SessionOpened>(A, new SessionOpen(Hour, "x")).Session.Id;
        Command[] commands =
        [
            new LockAcquire("x", "x", LockMode.Exclusive, null, 0, session), new ElectionCampaign("y", "x", Json("1"), Hour, null),
            new BarrierEnter("x", "x", 1000, 600_000, Hour, null), new KvPut("x", null, null, Json("1")), new QueueConfigure("x", QueueSettings.Default),
            new QueueEnqueue("x", [new NewMessage(Json("1"), 0, 0, null, [])]), new QueueDequeue("x", "x", 1, Hour, 0),
            new WorkflowDefine(new Workflow("x", [new WorkflowStep("s", StepKind.Task, [], "x", null, 1, 0, null, [], 0)], null, Hour, 0)),
            new RunStart("x", "id0", default, []), new TaskTake("x", "x", Hour, 0), new AccessPut(AccessKind.Account, "x", ["admin"], null),
            new LedgerAccountPut("x", null, 5),
        ];
        Assert.All(commands, command => Assert.IsNotType<ConsortiumResult.Rejected>(log.Apply(A, command)));
        var state = log.State;
        state.LocalMember = A;
        return () => string.Join('\n', (object?[])
        [
            state.Sessions.Get(session), state.Locks.Get("x")!.Holds.Single(), state.Elections.Get("y")!.Leader, state.Barriers.Get("x")!.Find("x"),
            state.Kv.Get("x")!.Revision, state.Queues.Get("x")!.Find(MessageState.InFlight, 1), state.Workflows.GetRun("x", "id0")!.Revision,
            state.Access.Get(AccessKind.Account, "x")!.Values.Single(), state.Ledger.Get("x")!.LowBalance, state.Retries.Count,
            state.Consortium.Roster.TotalWeight,
        ]);
    }
}
