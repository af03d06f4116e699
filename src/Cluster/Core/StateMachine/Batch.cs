namespace Quorate.Core.StateMachine;

/// <summary>
/// Commands that share one entry of the log: one round of consensus and one fsync for all. Each has its own result, and one that
/// fails changes nothing for the others. They are applied in order, at the same index and time.
/// </summary>
/// <param name="Commands">1 to <see cref="MaxCommands"/>; not batches themselves.</param>
public sealed record Batch(IReadOnlyList<Command> Commands) : Command
{
    public const int MaxCommands = 1000;

    internal override int Since => Commands.Max(command => command.Since);

    internal override bool CanBeWithdrawn => Commands.Any(command => command.CanBeWithdrawn);

    public override bool IsRenewal => Commands.All(command => command.IsRenewal);

    public override string? Caller => Commands[0].Caller;

    internal override bool HasLongAnswer => Commands.Any(command => command.HasLongAnswer);

    internal override bool MultipliesWork => true;

    internal override void CountWork(WorkMeter meter)
    {
        for (var i = 0; i < Commands.Count; i++)
        {
            Commands[i].CountWork(meter);
        }
    }

    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        var results = new CommandResult[Commands.Count];
        long? maxGrowth = 0;
        for (var i = 0; i < results.Length && maxGrowth is not null; i++)
        {
            maxGrowth += Commands[i].MaxGrowth;
        }

        // A metered write also grows the ledger, which its bound does not include.
        var allFit = state.Ledger.MeterCount == 0 && state.HasRoomFor(maxGrowth);
        for (var i = 0; i < results.Length; i++)
        {
            if (i % Group.Size == 0)
            {
                state.Kv.Prefetch(Commands, i);
            }

            var command = Commands[i].WithoutWaiting;
            results[i] = state.Admit(command, allFit || state.HasRoomFor(command.MaxGrowth), context);
        }

        return new CommandResult.Batched(results);
    }

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer is CommandResult.Batched { Results: var results }
        ? new CommandResult.Batched([.. Commands.Zip(results, (command, result) => command.AsOfNow(result, state))])
        : answer;

    internal override IEnumerable<Command> Undo(CommandResult result) =>
        result is CommandResult.Batched { Results: var results } ? Commands.Zip(results, (command, each) => command.Undo(each)).SelectMany(undo => undo) : [];

    internal override void Declare(Footprint footprint) =>
        footprint.Alone().Each(Commands, 1, MaxCommands, "operations", command => footprint.Includes(command));
}
