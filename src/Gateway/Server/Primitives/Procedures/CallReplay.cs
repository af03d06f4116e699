using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>Runs another member's call again, and compares the outcome with the commit that the member proposed.</summary>
/// <remarks>
/// The run sees the values that the commit's conditions claim. The log checks those conditions when it applies the commit, so a false claim commits nothing,
/// and the comparison does not depend on when this member makes it.
/// </remarks>
internal sealed class CallReplay(ProcedureCommit commit, string caller, Procedure procedure, Dictionary<ObjectName, StoredValue> reads)
{
    /// <returns>Null if the procedure or a revision that the call read has been replaced.</returns>
    public static CallReplay? Of(ProcedureCommit commit, string caller, ClusterState state)
    {
        if (state.Procedures.Get(commit.Name) is not { } procedure || procedure.Revision != commit.Definition)
        {
            return null;
        }

        var reads = new Dictionary<ObjectName, StoredValue>();
        foreach (var condition in commit.Effects.Compare)
        {
            if (ObjectName.Of(condition) is not { } name)
            {
                continue;
            }

            var read = reads[name] = condition switch
            {
                CounterCondition counter => new StoredValue(default, counter.Operand, 0),
                KvValueCondition key => new StoredValue(key.Value, 0, null),
                KvCondition { Operand: 0 } => new StoredValue(default, 0, 0),
                _ => name.ReadFrom(state),
            };
            if (condition is KvCondition claimed && claimed.Operand != read.Revision)
            {
                return null;
            }
        }

        return new(commit, caller, procedure, reads);
    }

    /// <returns>Whether the run computes the same reads, writes, fencing tokens and result; null if it exceeds a limit of the sandbox.</returns>
    public bool? Matches(Sandbox sandbox)
    {
        // Without grants, the state machine checks the calling member's rights. The size limit is a setting of the caller's gateway.
        var run = new ProcedureTransaction(reads.GetValueOrDefault, procedure, Rights.All, int.MaxValue) { Member = caller };
        RunOutcome outcome;
        try
        {
            outcome = sandbox.Run(procedure, JsonBody.Checked(commit.Arguments.Span, "args"), run);
        }
        catch (Exception error) when (error is RefusedRequestException or InvalidArgumentException or JsonException)
        {
            // No gateway accepts this source or these arguments.
            return false;
        }

        // The caller may add fencing tokens, which can only prevent the commit.
        return outcome.ExceededLimit ? null : outcome.Failure is null && BytesOf(commit).AsSpan().SequenceEqual(BytesOf(commit with
        {
            Effects = new Transaction(run.Conditions(), run.Effects(), []),
            Fences = [.. run.Fences, .. commit.Fences.Skip(run.Fences.Count)],
            Result = outcome.Result,
        }));
    }

    private static byte[] BytesOf(ProcedureCommit each) => CommandCodec.Encode(new CommandEnvelope(default, each));
}
