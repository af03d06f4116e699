using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Primitives.Procedures;

namespace Quorate.Gateway.Consortium.Procedures;

/// <summary>The commit strategy of Byzantine mode. A procedure call waits for the <see cref="CallChecker"/> of other members.</summary>
internal sealed class ConfirmedCommits(ClusterClient cluster, IConsortium consortium) : ICommitStrategy
{
    /// <summary>Half of what the state machine allows a member, which leaves room for a second gateway.</summary>
    private const int MaxOpenCalls = Motion.MaxPendingCalls / 2;

    private static readonly TimeSpan MaxSlotWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ConfirmationPoll = TimeSpan.FromMilliseconds(25);

    private readonly SemaphoreSlim _slots = new(MaxOpenCalls);

    public string? Member => cluster.Peek(state => state.LocalMember);

    public string? FeeAccount => consortium.View.Stake?.FeeAccount;

    public bool HonorsClaims => false;

    public bool RecordsCalls => true;

    public string? OwnerOf(string account) => cluster.Peek(state => state.Consortium.AccountOwner(account));

    /// <summary>Members vote for identical bytes, and an account's name means nothing to another member.</summary>
    public string? AuthorOf(string? caller) => null;

    public async Task<CommandResult> CommitCallAsync(ReadOnlyMemory<byte> arguments, Func<Task<CommandResult>> attempt, CancellationToken cancel)
    {
        if (arguments.Length > ProcedureCommit.MaxArgumentBytes)
        {
            throw new InvalidArgumentException(
                "args", $"'args' must have at most {ProcedureCommit.MaxArgumentBytes} bytes in Byzantine mode, but has {arguments.Length}.");
        }

        if (!await _slots.WaitAsync(MaxSlotWait, cancel))
        {
            throw new RefusedRequestException(ApiProblems.Overload("Too many procedure calls are waiting for other members."));
        }

        try
        {
            // This is a retry, and the first attempt still waits for other members. The read fails if there is no quorum to end that wait.
            CommandResult result;
            while ((result = await attempt()) is ConsortiumResult.Confirming)
            {
                await Task.Delay(ConfirmationPoll, cancel);
                await cluster.ReadAsync(state => state.AppliedIndex, cancel);
            }

            return result;
        }
        finally
        {
            _slots.Release();
        }
    }

    public ProblemResult? ProblemOfCall(CommandResult result) => result is not ConsortiumResult.Rejected rejected ? null : rejected switch
    {
        { Kind: RejectionKind.NeedsConfirmation } => new(
            ProcedureProblems.Unconfirmed,
            $"{rejected.Message} They disagreed, or did not respond within {ProcedureCommit.ConfirmationMs / 1000} seconds. Nothing was changed. "
            + "Check the members' health and logs, then retry the call."),
        { Kind: RejectionKind.NeedsSupermajority } => new(
            ConsortiumRoutes.MemberDenied, "A procedure cannot debit an issuer, because issuing credit needs a vote. Nothing was changed."),
        { Kind: RejectionKind.Policy, Required: > 1 } => new(
            ConsortiumRoutes.MemberDenied,
            $"{rejected.Message} A call opens no motion. To write there, store the procedure with a grant for that prefix. Nothing was changed."),
        _ => null,
    };
}
