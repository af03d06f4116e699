namespace Quorate.Core.StateMachine;

/// <summary>The limit on the work of one command; see <see cref="WorkMeter"/>.</summary>
public sealed partial class ClusterState
{
    public const long MaxWorkBytes = WorkMeter.MaxBytes;

    /// <summary>
    /// The result of a new request that exceeds the limit; otherwise null. Log format 11 applies any amount of work, so
    /// its gateways must keep such a request out of the log. A retry of an applied request passes, and gets its result.
    /// </summary>
    public CommandResult? WouldRefuseWork(Command command, SessionSequence? number, string? idempotencyKey)
    {
        if (number is { } sequence && WasApplied(sequence))
        {
            return null;
        }

        if (idempotencyKey is not null && Retries.Knows(idempotencyKey))
        {
            return null;
        }

        return RefuseWork(command);

        // A session keeps the replies of its newest writes only.
        bool WasApplied(SessionSequence write) =>
            Sessions.Reply(write) is not null || write.Sequence < Sessions.Get(write.Session)?.OldestKept;
    }

    /// <summary>The result of a command that exceeds the limit in the present state; otherwise null.</summary>
    public CommandResult.WorkExceeded? RefuseWork(Command command)
    {
        if (!command.MultipliesWork)
        {
            return null;
        }

        return WorkMeter.Refuse(WorkMeter.Of(command, this));
    }
}
