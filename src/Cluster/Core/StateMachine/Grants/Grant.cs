namespace Quorate.Core.StateMachine.Grants;

/// <summary>Takes back requests whose callers have gone before a byte of the answer was sent. May be applied before the requests themselves, and again.</summary>
/// <param name="Requests">1 to <see cref="MaxRequests"/>.</param>
public sealed record RequestWithdraw(IReadOnlyList<RequestId> Requests) : Command
{
    public const int MaxRequests = 1000;

    /// <summary>Whether a command may get its caller something to hold or to wait for.</summary>
    public static bool IsFor(Command command) => command.CanBeWithdrawn;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        foreach (var request in Requests)
        {
            if (state.Grants.Withdraw(request) is not var (sharer, undo, forget))
            {
                continue;
            }

            foreach (var command in undo)
            {
                if (state.Signer is null || state.Consortium.Gate.MayUndo(command))
                {
                    state.Carry(command, context);
                }
            }

            if (forget)
            {
                state.Retries.Forget(sharer.Reply);
                if (sharer.Number is { } number)
                {
                    state.Sessions.Forget(number);
                }
            }
        }

        return new CommandResult.Done();
    }

    internal override void Declare(Footprint footprint) => footprint.Alone().Range(Requests.Count, 1, MaxRequests, "requests");
}

/// <summary>What requests got, or wait for.</summary>
/// <param name="Ticket">Log index of the first of them.</param>
/// <param name="Undo">The commands that take it back. None: nothing was got, the request was withdrawn before it came.</param>
/// <param name="Sharers">At least one. Several, when an owner asked again for what it waited for, or a retry was given the first answer.</param>
public sealed record Grant(long Ticket, IReadOnlyList<Command> Undo, IReadOnlyList<Sharer> Sharers);

/// <summary>A request that was not withdrawn. Whether it was answered the state does not know.</summary>
/// <param name="Reply">Log index of the entry whose answer it gets: its own, or that of the request which it repeats.</param>
/// <param name="Number">Under which the answer is kept in a session.</param>
public readonly record struct Sharer(RequestId Request, long Reply, SessionSequence? Number);
