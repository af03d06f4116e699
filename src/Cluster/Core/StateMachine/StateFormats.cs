using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine;

/// <summary>Declares the commands and results about a part of the state, as they stand in log and snapshots.</summary>
internal delegate void StateFormat(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results);

/// <summary>All commands and results. Each table brings its own; the tags that are taken stand in its format.</summary>
internal static class StateFormats
{
    static StateFormats()
    {
        TransactionFormat.Declare(Commands, Results);
        AuditFormat.Declare(Commands);
        ConditionalChange.DeclareFormat(Commands, Results);
        foreach (var table in new ClusterState().Tables)
        {
            table.Format?.Invoke(Commands, Results);
        }
    }

    public static TaggedFormat<Command> Commands { get; } = new("command");

    public static TaggedFormat<CommandResult> Results { get; } = new("result");
}
