namespace Quorate.Core.StateMachine.Transactions;

/// <summary>
/// Several operations as one: when every condition holds, all of <paramref name="Then"/> are applied, else all of <paramref name="Else"/>.
/// Either way at one index and time, and nobody sees a part of it. When an operation of the branch cannot be carried out, none is.
/// </summary>
/// <remarks>A branch changes a thing once: see <see cref="TransactionClaims"/>.</remarks>
public sealed record Transaction(IReadOnlyList<Condition> Compare, IReadOnlyList<Command> Then, IReadOnlyList<Command> Else) : Command
{
    /// <summary>Conditions and operations of both branches together.</summary>
    public const int MaxOperations = 1000;

    internal override int Since =>
        Then.Concat(Else).Select(command => command.Since).Concat(Compare.Select(TransactionFormat.Conditions.Since)).Append(base.Since).Max();

    internal override bool HasLongAnswer => true;

    /// <summary>Whether an operation has a condition, whose failure refuses the whole transaction.</summary>
    internal override bool ExpectsRevision => Then.Concat(Else).Any(command => command.ExpectsRevision);

    /// <summary>
    /// Whether a command may be an operation. Commands that wait, or concern sessions or nodes, may not.
    /// </summary>
    public static bool Allows(Command command) => command.Claims is not null;

    /// <summary>
    /// Nothing is ever taken back: every operation of the branch is asked first what stands in its way. That is enough because a branch changes
    /// a thing once, so no operation can spoil another. Only ledger accounts can be shared, and the ledger checks those operations together.
    /// </summary>
    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        var succeeded = Compare.All(condition => condition.Holds(state));
        var branch = succeeded ? Then : Else;
        if (state.NoRoom(branch, context) is { } full)
        {
            return full;
        }

        if (RefusalOf(branch, succeeded, state, context) is { } refused)
        {
            return refused;
        }

        var results = new CommandResult[branch.Count];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = state.Ledger.ApplyMetered(branch[i], isInTransaction: true, state, context);
        }

        state.NoteOperations(branch, results);
        return new CommandResult.TransactionDone(context.Index, succeeded, results);
    }

    /// <summary>The first operation of a branch that cannot be applied; null if all can. Changes nothing.</summary>
    internal static CommandResult.TransactionRefused? RefusalOf(IReadOnlyList<Command> branch, bool succeeded, ClusterState state, in ApplyContext context)
    {
        for (var i = 0; i < branch.Count; i++)
        {
            if (branch[i].Refusal(state, context) is { } refusal)
            {
                return new(succeeded, i, refusal);
            }
        }

        return state.Ledger.Refusal(branch, state, context) is { } unfunded ? new(succeeded, unfunded.Operation, unfunded.Result) : null;
    }

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer is CommandResult.TransactionDone done
        ? done with { Results = [.. (done.Succeeded ? Then : Else).Zip(done.Results, (command, result) => command.AsOfNow(result, state))] }
        : answer;

    internal override bool MultipliesWork => true;

    internal override void CountWork(WorkMeter meter)
    {
        CountConditions(meter);
        meter.RunsEither(Then, Else);
    }

    internal override void Declare(Footprint footprint)
    {
        var conditions = new WorkMeter(footprint.State);
        CountConditions(conditions);
        footprint.OldFormatWork += conditions.Bytes;
        footprint.Each([.. Then, .. Else], 0, MaxOperations, "operations", (Command command) => footprint.Includes(command));
    }

    private void CountConditions(WorkMeter meter)
    {
        meter.Visits(Compare.Count);
        for (var i = 0; i < Compare.Count; i++)
        {
            if (Compare[i] is KvValueCondition condition)
            {
                meter.Compares(condition.Value.Length + meter.State.Kv.LengthOf(condition.Key));
            }
        }
    }
}
