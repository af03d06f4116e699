namespace Quorate.Core.StateMachine.Consortium;

/// <summary>Why a member's command was rejected. The values are part of the log's format.</summary>
public enum RejectionKind : byte
{
    NotAMember = 1,

    /// <summary>The command declares nothing, because it has no meaning in a Byzantine cluster.</summary>
    Unsupported = 2,

    /// <summary>The subject is the field.</summary>
    Invalid = 3,

    /// <summary>The subject is the policy's area and prefix.</summary>
    Policy = 4,

    /// <summary>The only listed member is the owner.</summary>
    NotOwner = 5,
    NeedsSupermajority = 6,

    /// <summary>Too few members computed the same effects for a procedure.</summary>
    NeedsConfirmation = 7,

    /// <summary>An effect is outside of the procedure's grants.</summary>
    NotGranted = 8,

    /// <summary>The subject names the limit. A later attempt can succeed.</summary>
    LimitReached = 9,
    MotionNotFound = 10,
}

/// <summary>A result that only a Byzantine cluster returns. A closed hierarchy; <see cref="ConsortiumFormat"/> knows every case.</summary>
public abstract record ConsortiumResult : CommandResult
{
    /// <summary>Nothing was changed.</summary>
    /// <param name="Members">The members that can allow the command; empty: all.</param>
    /// <param name="Required">How many of them must agree; 0 if weight decides, or if no agreement helps.</param>
    public sealed record Rejected(RejectionKind Kind, string Subject, IReadOnlyList<string> Members, int Required) : ConsortiumResult
    {
        /// <summary>For people. It is never stored or hashed.</summary>
        public string Message => Kind switch
        {
            RejectionKind.NotAMember => "The signer is not a member of a Byzantine cluster.",
            RejectionKind.Unsupported => $"A Byzantine cluster does not support this {Subject}.",
            RejectionKind.Invalid => $"'{Subject}' is not valid.",
            RejectionKind.Policy when Required == 1 => $"The policy for '{Subject}' allows only these members to write: {Names}.",
            RejectionKind.Policy => $"The policy for '{Subject}' requires a motion that {Required} of these members approve: {Names}.",
            RejectionKind.NotOwner => $"'{Subject}' belongs to member {Names}. Overriding a member requires a motion with over two thirds of the weight.",
            RejectionKind.NeedsSupermajority => $"A change of '{Subject}' requires a motion with over two thirds of the weight.",
            RejectionKind.NeedsConfirmation => $"Members with over a third of the weight must compute the same effects for procedure '{Subject}'.",
            RejectionKind.NotGranted => $"The procedure's grants do not cover '{Subject}'.",
            RejectionKind.LimitReached => $"This member has reached its limit for '{Subject}'.",
            _ => "The motion does not exist, or it ended and was evicted.",
        };

        internal override bool IsTransient => true;

        private string Names => Members.Count == 0 ? "all" : string.Join(", ", Members);
    }

    /// <param name="Outcome">As in <see cref="Motion"/>.</param>
    public sealed record Voted(long Id, MotionStatus Status, CommandResult? Outcome) : ConsortiumResult;

    /// <summary>The outcome of a motion whose target changed while it was pending. Nothing was applied.</summary>
    /// <param name="Subject">The target's area and name.</param>
    public sealed record Lapsed(string Subject) : ConsortiumResult;

    /// <summary>A motion has applied this write before the member's vote arrived. Nothing was applied again.</summary>
    public sealed record Late(long Motion) : ConsortiumResult;

    /// <summary>Remembered for a proposal while its motion is pending. The ticket is the motion's id. A retry gets a <see cref="Voted"/>.</summary>
    public sealed record Awaiting(long Ticket) : ConsortiumResult, IQueuedResult;

    /// <summary>A procedure's effects wait for other members. The ticket is the motion's id, and a <see cref="MotionEnded"/> has the result.</summary>
    public sealed record Confirming(long Ticket) : ConsortiumResult, IQueuedResult;

    /// <summary>The report does not belong to an agreement so far.</summary>
    public sealed record Reported(long Mark) : ConsortiumResult;

    /// <summary>Members with over two thirds of the weight reported this length and hash for a mark.</summary>
    public sealed record StateAgreed(long Mark, long Length, ReadOnlyMemory<byte> Hash) : ConsortiumResult;

    internal static Rejected Reject(RejectionKind kind, string subject) => new(kind, subject, [], 0);
}

public sealed record MembersChanged(Roster Roster) : StateEvent;

public sealed record PoliciesChanged : StateEvent;

/// <summary>A motion was opened, got a vote, ended, or was evicted.</summary>
public sealed record MotionChanged(long Id) : StateEvent;

/// <summary>The motion for a procedure's effects has ended.</summary>
public sealed record MotionEnded(long Ticket, CommandResult Result) : StateEvent, IWaitEnded;

/// <summary>A mark got a report.</summary>
public sealed record CheckpointChanged(long Mark) : StateEvent;
