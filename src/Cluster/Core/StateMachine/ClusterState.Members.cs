using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Core.StateMachine;

/// <summary>The path of an entry in a Byzantine cluster, where each command has a signer and no gateway is trusted.</summary>
public sealed partial class ClusterState
{
    private readonly (AccessTable Access, GatewayRecordTable Records, RetryTable Retries) _unowned;
    private string? _localMember;

    /// <summary>
    /// The member that this replica serves. Between entries, <see cref="Access"/>, <see cref="GatewayRecords"/>, <see cref="Retries"/> and the requests in
    /// <see cref="Approvals"/> are that member's. It is not part of the replicated state.
    /// </summary>
    public string? LocalMember
    {
        get => _localMember;
        set => SelectTables(_localMember = value);
    }

    /// <summary>The member that signed the entry being applied; null if no member did.</summary>
    internal string? Signer { get; private set; }

    /// <summary>The member whose command is being applied: the signer, or the proposer of a change that the signer's vote completes.</summary>
    internal string? Actor { get; set; }

    /// <summary>Applies a command with the rights of a member, such as the change of a proposal that the member opened.</summary>
    internal CommandResult AdmitFor(string? member, Command command, in ApplyContext context)
    {
        if (context.Rules.BoundsWork && RefuseWork(command) is { } excessive)
        {
            if (member is not null)
            {
                // Counting the work is work too.
                Consortium.Gate.Spend(member, WorkMeter.MaxBytes);
            }

            return excessive;
        }

        return member is null ? Admit(command, context) : Consortium.Gate.Run(command, member, context);
    }

    /// <summary>Reports the operations of a transaction, whose results the enclosing command may not return.</summary>
    internal void NoteOperations(IReadOnlyList<Command> operations, CommandResult[] results)
    {
        for (var i = 0; Actor is not null && i < results.Length; i++)
        {
            Consortium.Gate.NoteCreated(operations[i], results[i], Actor);
        }
    }

    private CommandResult ApplyAmongMembers(Entry entry, ICollection<StateEvent> events, out RequestId request)
    {
        SelectTables(Signer = entry.Signer);
        var result = ApplyEntry(entry, Consortium.Gate.Events, out request);
        Consortium.Gate.EndEntry(events);
        Signer = null;
        SelectTables(_localMember);
        return result;
    }

    private CommandResult ApplySigned(string signer, Entry entry, in ApplyContext context, out RequestId request)
    {
        // A command of a later format must have the same result in a program that can decode it and in one that cannot.
        request = default;
        if (TryDecode(entry.Data, out var body, out var audit) is not { } envelope || Formats.Refuse(envelope.Command) is not null)
        {
            return new CommandResult.Malformed("");
        }

        if (envelope.RequestDigest is not null && !Formats.Rules.RecognizesRequests)
        {
            return new CommandResult.Malformed("");
        }

        request = envelope.Request;
        if (Consortium.Gate.Refuse(envelope, body.Length, audit.Length, signer) is { } refusal)
        {
            return refusal;
        }

        var answers = Sessions.Size;
        var result = ApplyDecoded(Consortium.Gate.Bind(envelope, signer), body, audit, context);
        Consortium.Gate.ChargeAnswer(envelope.Session, Sessions.Size - answers);
        Consortium.Votes.LapseChanged(context);
        return result;
    }

    /// <summary>A write and the proposal of that write are one request, so they share an idempotency key or a sequence number.</summary>
    private Command RequestOf(Command command)
    {
        var write = command;
        if (command is MotionPropose propose && Consortium.IsolatesMembers)
        {
            write = CommandCodec.TryDecodeBody(propose.Change) ?? command;
        }

        // The revision from which a definition was merged is not the caller's, and differs in a retry.
        if (write is Definitions.ConditionalChange { IsMerge: true } merge && Formats.Rules.KeepsConcurrentEdits)
        {
            return merge.Change;
        }

        return write;
    }

    /// <summary>The result to remember for a retry. The end of a pending motion replaces it.</summary>
    private CommandResult BindToMotion(Command command, CommandResult result) =>
        Consortium.IsolatesMembers && command is MotionPropose && result is ConsortiumResult.Voted { Status: MotionStatus.Pending } voted
            ? new ConsortiumResult.Awaiting(voted.Id)
            : result;

    /// <summary>A remembered result, as a retry gets it. A write whose motion has passed gets its own result.</summary>
    /// <param name="command">Null if it is not known.</param>
    private CommandResult AsOfNow(Command? command, CommandResult kept) => kept switch
    {
        ConsortiumResult.Awaiting awaiting => new ConsortiumResult.Voted(awaiting.Ticket, MotionStatus.Pending, Outcome: null),
        ConsortiumResult.Voted { Status: MotionStatus.Passed, Outcome: { } outcome } when command is not (null or MotionPropose or MotionVote) =>
            command.AsOfNow(outcome, this),
        _ => command?.AsOfNow(kept, this) ?? kept,
    };

    private static CommandEnvelope? TryDecode(ReadOnlyMemory<byte> data, out ReadOnlyMemory<byte> body, out ReadOnlyMemory<byte> audit)
    {
        try
        {
            return CommandCodec.Decode(data, out body, out audit);
        }
        catch (FormatException)
        {
            (body, audit) = (default, default);
            return null;
        }
    }

    private void SelectTables(string? member)
    {
        (Access, GatewayRecords, Retries) = Consortium.StateOf(member) is { } own ? (own.Access, own.Records, own.Retries) : _unowned;
        Approvals.Member = member;
    }
}
