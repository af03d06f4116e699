using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Nodes;

namespace Quorate.Node.Access;

/// <summary>
/// Log formats below <see cref="FormatTable.Floor"/> have known faults, so they take only the commands that an
/// operator needs to finish the upgrade.
/// </summary>
internal static class WriteFloor
{
    /// <summary>The account for which a gateway issues its own token.</summary>
    private const string FirstAccount = "admin";

    /// <returns>Null if the state has reached the floor.</returns>
    public static CommandResult.FormatTooNew? Refusal(ClusterState state)
    {
        if (state.Formats.Version >= FormatTable.Floor)
        {
            return null;
        }

        return new CommandResult.FormatTooNew(FormatTable.Floor, state.Formats.Version);
    }

    public static bool Exempts(Command command) => command switch
    {
        MotionPropose motion => ChangesMembersOrFormat(motion.DecodeChange()),

        // The raise can end a pending motion, so the members must be able to finish it first.
        MotionVote => true,

        // An operator needs a token to remove a member or to vote.
        AccessPut { Kind: AccessKind.Token } or AccessDelete { Kind: AccessKind.Token } => true,
        AccessPut { Kind: AccessKind.Account, Name: FirstAccount } => true,

        // These keep the cluster itself consistent.
        StateMark or StateReport or StakeSlash or RequestWithdraw => true,
        _ => ChangesMembersOrFormat(command),
    };

    private static bool ChangesMembersOrFormat(Command? command) =>
        command is NodeRegister or NodeRetire or MemberPut or MemberRemove or FormatRaise;
}
