using Quorate.Core.StateMachine.Audit;

namespace Quorate.Server.Security.Access;

/// <summary>An account as ASP.NET Core Identity sees it.</summary>
/// <param name="invitation">The id of the invitation that is spent with the first change; null: he has signed in.</param>
internal sealed class User(string name, string? passwordHash, string? invitation = null)
{
    public string Name => name;

    public string? Invitation => invitation;

    public string? PasswordHash { get; set; } = passwordHash;

    /// <summary>Who changes what he signs in with; null: nobody asked for it.</summary>
    public AuditContext? Audit { get; set; }

    /// <summary>What <see cref="UserStore.UpdateAsync"/> is to write; null: nothing.</summary>
    public Command? Change { get; set; }
}
