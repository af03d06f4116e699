using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Definitions;

namespace Quorate.Server.Security.Access;

/// <summary>
/// In log format 11, the state machine keeps deleted roles in accounts, and superseded invitations. They
/// grant nothing, but creating that role or deleting the later invitation would revive them. The gateway therefore
/// deletes them around each change of access. See <see cref="AccessTable.Leftovers"/>.
/// </summary>
internal static class AccessLeftovers
{
    /// <summary>A round is repeated if another client changes one of its accounts.</summary>
    private const int MaxRounds = 4;

    /// <returns>The result of the write, or the refusal of a deletion that must precede it.</returns>
    public static async Task<CommandResult> RemoveAroundAsync(
        Command command, ClusterClient cluster, Func<Task<CommandResult>> write, CancellationToken cancel)
    {
        // Changing a stored account or role revives nothing, and must meet the revision that its caller has read.
        var changesDefinition = DefinitionRevision.Covers(command)
            && cluster.Peek(state => DefinitionRevision.Of(state, command)) != 0;
        var refusal = changesDefinition ? null : await RemoveAsync(cluster, cancel);
        if (refusal is not null)
        {
            return refusal;
        }

        var result = await write();

        // What remains after a refusal grants nothing, and the next change deletes it first.
        await RemoveAsync(cluster, cancel);
        return result;
    }

    /// <returns>Null if none remain.</returns>
    private static async Task<CommandResult?> RemoveAsync(ClusterClient cluster, CancellationToken cancel)
    {
        if (cluster.Peek(state => state.Formats.Rules.EndsStaleAccess))
        {
            return null;
        }

        CommandResult? refusal = null;
        for (var round = 0; round < MaxRounds; round++)
        {
            refusal = null;
            foreach (var command in await cluster.ReadAsync(CommandsFor, cancel))
            {
                var result = await cluster.ExecuteAsync(command, WriteOptions.None, cancel);
                if (result is not (AccessResult.Written or AccessResult.Deleted))
                {
                    refusal = result;
                }
            }

            if (refusal is not RevisionDiffers)
            {
                break;
            }
        }

        return refusal;
    }

    private static List<Command> CommandsFor(ClusterState state) => state.Access.Leftovers(state.Time).ConvertAll(
        command => DefinitionRevision.Covers(command)
            ? new ConditionalChange(DefinitionRevision.Of(state, command), command)
            : command);
}
