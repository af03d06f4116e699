namespace Quorate.Server.Platform.Api;

/// <summary>The steps of a write that depend on whether the writers of the log trust each other. Primitives use this instead of testing the mode.</summary>
internal interface ICommitStrategy
{
    /// <summary>The member on whose behalf this gateway writes; null if the cluster has a single operator.</summary>
    string? Member { get; }

    /// <summary>The account that receives a meter's charges by default; null if a meter must name one.</summary>
    string? FeeAccount { get; }

    /// <summary>Whether a procedure call yields to the claims of calls on other gateways.</summary>
    bool HonorsClaims { get; }

    /// <summary>Whether the commit of a procedure call carries its arguments, reads and result, so that another process can repeat the call.</summary>
    bool RecordsCalls { get; }

    /// <summary>Returns the member that owns a ledger account, if any.</summary>
    string? OwnerOf(string account);

    /// <summary>Returns the author to store in a command of the given caller.</summary>
    string? AuthorOf(string? caller);

    /// <summary>Runs a procedure call until its result is final.</summary>
    /// <exception cref="RefusedRequestException">The call was not admitted.</exception>
    Task<CommandResult> CommitCallAsync(ReadOnlyMemory<byte> arguments, Func<Task<CommandResult>> attempt, CancellationToken cancel);

    /// <returns>Null if the result means the same for a procedure call as for any write.</returns>
    ProblemResult? ProblemOfCall(CommandResult result);
}

/// <summary>For Raft and log backends: a write is final when the log has it.</summary>
internal sealed class DirectCommits : ICommitStrategy
{
    public string? Member => null;

    public string? FeeAccount => null;

    public bool HonorsClaims => true;

    public bool RecordsCalls => false;

    public string? OwnerOf(string account) => null;

    public string? AuthorOf(string? caller) => caller;

    public Task<CommandResult> CommitCallAsync(ReadOnlyMemory<byte> arguments, Func<Task<CommandResult>> attempt, CancellationToken cancel) => attempt();

    public ProblemResult? ProblemOfCall(CommandResult result) => null;
}
