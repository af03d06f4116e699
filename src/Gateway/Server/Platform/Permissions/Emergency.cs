using Quorate.Core.StateMachine.Access;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Somebody has broken the glass: for a while he is an administrator who needs nobody to agree.</summary>
/// <param name="Person">See <see cref="Caller.Person"/>.</param>
/// <param name="Until">By the wall clock: without a quorum its entry stays when its time is over.</param>
internal sealed record Emergency(string Person, string Account, string Reason, DateTimeOffset Until)
{
    public static readonly TimeSpan Lasts = TimeSpan.FromMinutes(30);

    public AccessPut Command => new(AccessKind.Emergency, Person, [Account, Reason, Until.ToString("O", CultureInfo.InvariantCulture)], (long)Lasts.TotalMilliseconds);

    /// <summary>Those that are not over.</summary>
    public static List<Emergency> All(AccessTable table, DateTimeOffset now) =>
    [
        .. table.All(AccessKind.Emergency)
            .Select(entry => new Emergency(entry.Name, entry.Values[0], entry.Values[1], DateTimeOffset.Parse(entry.Values[2], CultureInfo.InvariantCulture)))
            .Where(emergency => emergency.Until > now),
    ];

    /// <summary>What roles come to in an emergency.</summary>
    public static IReadOnlyList<string> Raise(IReadOnlyList<string> roles) => roles.Contains(AccessRoles.BreakGlass) ? [.. roles.Union([AccessRoles.Admin])] : roles;
}
