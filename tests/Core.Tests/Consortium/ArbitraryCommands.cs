using System.Reflection;
using Quorate.Core.Codec;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Core.Tests.StateMachine.Formats;

namespace Quorate.Core.Tests.Consortium;

/// <summary>
/// Generates every command that there is. Most arguments are plausible and name what the state holds, so that commands get past the limits; a few are extreme.
/// </summary>
internal sealed class ArbitraryCommands(Random random, ClusterState state)
{
    private static readonly Type[] Conditions = [.. Samples.TypesOf<Condition>()];
    private static readonly Type[] Supported = [.. Samples.TypesOf<Command>().Where(DeclarationTests.IsSupported)];
    private static readonly Type[] Others = [.. Samples.TypesOf<Command>().Except(Supported)];
    private static readonly Type[] Operations = [.. Supported.Except([typeof(Batch), typeof(Transaction), typeof(ProcedureCommit)])];
    private static readonly Type[] Definitions =
    [
        typeof(AccessPut), typeof(AccessDelete), typeof(QueueConfigure), typeof(QueueDelete), typeof(CollectionCreate),
        typeof(CollectionDrop), typeof(LimitPut), typeof(LimitDelete), typeof(SyncRetain),
    ];

    private static readonly long[] Extremes = [long.MinValue, -1, 0, int.MaxValue, int.MinValue, 1L << 47, long.MaxValue - 1, long.MaxValue];
    private static readonly string[] OddTexts = ["", ".", "a\0b", "ключ", "a::x", "_system/members/a/x", "_system/_blobs", "a@x", "*.#", new('x', 3000)];
    private static readonly string[] Values = ["1", "{\"a\":[1,2]}", "\"text\""];
    private static readonly string[] OddValues = ["", "{", "1 2", "1e99999999999", "\"\\ud800\"", new string('[', 300) + new string(']', 300)];
    private static readonly NullabilityInfoContext Nullability = new();

    public CommandEnvelope Envelope()
    {
        var command = Chance(2) ? Unsupported() : (Command)Make(Pick(Supported), "");
        return new(
            new RequestId(MemberLog.Client, Chance(5) ? Recent() : state.AppliedIndex.Value + 1), command,
            Chance(10) ? new SessionSequence(Session(), Chance(5) ? Pick(Extremes) : random.Next(1, 200)) : null, Chance(15) ? $"key{random.Next(100)}" : null,
            Chance(10) ? "reason" : null, Chance(2) ? new Fence("x", Token()) : null, RequestWithdraw.IsFor(command) != Chance(5));
    }

    private Command Unsupported() => (Command)Samples.Make(Pick(Others), $"{random.Next()}");

    private ConditionalChange Conditional(Command change) =>
        new(Chance(70) ? DefinitionRevision.Of(state, change) : 1, change);

    private bool Chance(int percent) => random.Next(100) < percent;

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];

    private long Recent() => Math.Max(1, state.AppliedIndex.Value - random.Next(60));

    private long Any(IEnumerable<long> known) => known.ToList() is { Count: > 0 } all && Chance(90) ? Pick(all) : Recent();

    private long Session() => Any(state.Sessions.All().Select(session => session.Id));

    private long Token() => Any(state.Locks.Range("").SelectMany(each => each.Holds).Select(hold => hold.Token)
        .Concat(state.Elections.Range("").Select(election => election.NewestToken)));

    private object Make(Type type, string name) => type switch
    {
        { IsEnum: true } => Pick([.. Enum.GetValues(type).Cast<object>()]),
        _ when type == typeof(string) => Chance(1) ? Pick(OddTexts) : Text(name),
        _ when type == typeof(bool) => Chance(70),
        _ when type == typeof(byte) => (byte)random.Next(3),
        _ when type == typeof(int) => Chance(1) ? (int)Pick(Extremes) : name == "Version" ? state.Formats.Version : name == "Quorum" ? 1 : random.Next(1, 3),
        _ when type == typeof(long) => Chance(1) ? Pick(Extremes) : Number(name),
        _ when type == typeof(ReadOnlyMemory<byte>) => new ReadOnlyMemory<byte>(Bytes(name)),
        _ when type == typeof(KeyValuePair<string, string>) => KeyValuePair.Create(Text(""), "value"),
        _ when type == typeof(Command) => Make(Pick(Operations), ""),
        _ when type == typeof(Condition) => Make(Pick(Conditions), ""),
        _ when type == typeof(Receipt) =>
            Pick([.. state.Queues.Range("").SelectMany(queue => queue.Browse(MessageState.InFlight)).Select(each => each.Receipt), default]),
        { IsGenericType: true } => List(type.GetGenericArguments()[0], name),
        _ => Plausible(Construct(type)),
    };

    private string Text(string name) => name switch
    {
        "Area" => Pick(MemberPolicy.Areas),
        "Members" => Pick(MemberLog.Names),
        "VotingKey" or "GatewayKeys" => MemberLog.KeyOf($"{random.Next()}"),
        "Grants" => Pick(["data:write:", "keys:write:x", "ledger:write:"]),
        "Id" or "DedupId" => $"id{random.Next(6)}",
        "Voters" => Pick(["x", "y", "b::x"]),
        _ => Pick(["x", "x", "y"]),
    };

    private long Number(string name) => name switch
    {
        "Session" => Session(),
        "Token" => Token(),
        "Mark" => Any(state.Consortium.Checkpoints.Select(each => each.Mark)),
        "Id" => Any(state.Approvals.Proposals().Where(each => each.Proposal!.IsOpen).Select(each => each.Id)),
        "Client" => MemberLog.Client,
        "Number" or "Block" or "Ids" => Recent(),
        "Bytes" => 32 << 20,
        "WaitMs" or "DelayMs" => Chance(50) ? 0 : random.Next(3000),
        "Length" => 1,
        _ when name.EndsWith("Ms", StringComparison.Ordinal) => random.Next(1, 8000),
        _ => random.Next(1, 4),
    };

    private byte[] Bytes(string name) => name switch
    {
        _ when Chance(1) => MemberLog.Json(Pick(OddValues)),
        "Hash" => [.. Enumerable.Repeat((byte)(Chance(90) ? 1 : 2), StateReport.HashBytes)],
        "Tables" => [.. Enumerable.Range(0, 24).Select(_ => (byte)random.Next(2))],
        "Content" => MemberLog.Json("{}"),
        _ => MemberLog.Json(Pick(Values)),
    };

    private Array List(Type item, string name)
    {
        var list = Array.CreateInstance(item, item == typeof(Command) ? random.Next(1, 6) : random.Next(Chance(5) ? 0 : 1, Chance(30) ? 4 : 2));
        for (var i = 0; i < list.Length; i++)
        {
            list.SetValue(Make(item, name), i);
        }

        return list;
    }

    private object Construct(Type type)
    {
        var constructor = type.GetConstructors().MaxBy(each => each.GetParameters().Length)!;
        return constructor.Invoke([.. constructor.GetParameters().Select(parameter =>
        {
            var underlying = Nullable.GetUnderlyingType(parameter.ParameterType);
            var isOptional = underlying is not null || Nullability.Create(parameter).WriteState == NullabilityState.Nullable;
            return isOptional && Chance(parameter.Name == "TtlMs" ? 25 : 70) ? null : Make(underlying ?? parameter.ParameterType, parameter.Name!);
        })]);
    }

    /// <summary>Aligns arguments that depend on each other.</summary>
    private object Plausible(object value) => Chance(3) ? value : value switch
    {
        LockAcquire { Mode: LockMode.Semaphore } acquire => acquire with { Permits = 2 },
        LockPart { Mode: LockMode.Semaphore } part => part with { Permits = 2 },
        LockAcquireAll all => all with { Parts = [.. all.Parts.DistinctBy(part => part.Name).OrderBy(part => part.Name, StringComparer.Ordinal)] },
        Transaction transaction => transaction with { Compare = Chance(70) ? [] : transaction.Compare, Then = Branch(), Else = Chance(70) ? [] : Branch() },
        ProcedureCommit commit => commit with { Definition = state.Procedures.Get(commit.Name)?.Revision ?? 0, Fences = Chance(90) ? [] : commit.Fences },
        ProposalOpen open => open with { Change = Chance(30) ? default : ProposalOpen.Encode((Transaction)Make(typeof(Transaction), "")) },
        ConditionalChange => Conditional((Command)Make(Pick(Definitions), "")),
        MotionPropose propose => MotionPropose.Of((Command)Make(Pick(Supported), ""), propose.TtlMs + 1000),
        MotionVote vote => vote with { Id = Any(state.Consortium.Motions().Where(each => each.Status == MotionStatus.Pending).Select(each => each.Id)) },
        MemberPut put => new MemberPut(put.Member with { Name = "x", Weight = 1 }),
        PolicyPut put => new PolicyPut(put.Policy with { Prefix = "y", Required = 1 }),
        PolicyDelete when state.Consortium.Policies is [var first, ..] => new PolicyDelete(first.Area, first.Prefix),
        ClusterLinkOpen open => open with { Settings = open.Settings with { Source = Pick(["x", null]), Target = "y" } },
        ClusterLinkSubmit submit => submit with { Proof = StatementFor(submit.Name) },
        Packet packet => packet with { DeadlineMs = Chance(80) ? long.MaxValue : 0, Message = (NewMessage)Make(typeof(NewMessage), "") },
        Workflow workflow => workflow with { Steps = [.. workflow.Steps.Select(Step)] },
        RunStart start => start with { Proposals = [.. AwaitedBy(start.Workflow)] },
        RunSignal signal => signal with { Step = $"step{random.Next(2)}" },
        TaskReport report => report with { Token = Any(state.Workflows.Runs("").SelectMany(run => run.Steps).Where(IsRunning).Select(step => step.Number)) },
        _ => value,
    };

    /// <summary>A proof for <see cref="StubPeerVerifier"/>.</summary>
    private byte[] StatementFor(string link)
    {
        var statement = (ClusterLinkResult.Statement)Make(typeof(ClusterLinkResult.Statement), "");
        statement = Chance(80) ? statement with { Name = link, Peer = "x", Settled = state.ClusterLinks.Get(link)?.Received ?? 0 } : statement;
        return new ByteWriter().Item(statement, ClusterLinkResult.Statement.Write).ToArray();
    }

    private static bool IsRunning(StepState step) => step.Status == StepStatus.Running;

    private IEnumerable<AwaitedProposal> AwaitedBy(string workflow) =>
        (state.Workflows.Get(workflow)?.Steps ?? []).Where(step => step.Kind == StepKind.Proposal).Select(step => new AwaitedProposal(step.Name, Number("Id")));

    private WorkflowStep Step(WorkflowStep step, int place) =>
        (step with { Name = $"step{place}", After = place > 0 && Chance(60) ? [place - 1] : [] }) is var named && Chance(50)
            ? named with { Kind = StepKind.Task, Voters = [], Quorum = 0 }
        : step.Kind == StepKind.Approval ? named with { Queue = "", Compensation = null, TimeoutMs = 4000 }
        : named with { Queue = step.Kind == StepKind.Task ? step.Queue : "", Compensation = null, Voters = [], Quorum = 0 };

    private Command[] Branch()
    {
        var claims = new TransactionClaims();
        return [.. Enumerable.Range(0, 5).Select(_ => (Command)Make(typeof(Command), "")).Where(each => Transaction.Allows(each) && claims.Add(each) is null)];
    }
}
