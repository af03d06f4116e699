namespace Quorate.Core.StateMachine.Access;

/// <summary>
/// Keeps a name that is used again from inheriting access, and an old invitation from taking over its account. From
/// <see cref="Formats.LogRules.EndsStaleAccess"/> on, each command does this atomically. Earlier formats leave
/// <see cref="Leftovers"/>, which the gateways delete, and finally the change of the format.
/// </summary>
public sealed partial class AccessTable
{
    private static readonly AccessKind[] EndInvitations =
        [AccessKind.Invitation, AccessKind.Passkey, AccessKind.Password];

    /// <summary>
    /// The commands that delete what a format before <see cref="Formats.LogRules.EndsStaleAccess"/> left.
    /// </summary>
    public List<Command> Leftovers(HlcTimestamp now)
    {
        var commands = new List<Command>();
        foreach (var account in All(AccessKind.Account).Where(account => !account.Values.All(IsRole)))
        {
            commands.Add(new AccessPut(AccessKind.Account, account.Name, [.. account.Values.Where(IsRole)], null));
        }

        var invitations = All(AccessKind.Invitation).Where(invitation => IsSuperseded(invitation, now));
        var emergencies = All(AccessKind.Emergency)
            .Where(emergency => AccountOf(emergency) is { } account && Get(AccessKind.Account, account) is null);
        commands.AddRange(invitations.Concat(emergencies).Select(entry => new AccessDelete(entry.Kind, entry.Name)));
        return commands;
    }

    /// <summary>Whether the invitation's account has a later invitation or credential.</summary>
    /// <param name="now">An entry that a wrong clock has dated after it must not end every new invitation.</param>
    public bool IsSuperseded(AccessEntry invitation, HlcTimestamp now) => EndInvitations
        .SelectMany(kind => OwnedBy(invitation.Values[0], kind))
        .Any(other => other.CreatedAt > invitation.CreatedAt && other.CreatedAt <= now);

    internal void RemoveLeftovers(in ApplyContext context)
    {
        foreach (var command in Leftovers(context.Time))
        {
            if (command is AccessPut put)
            {
                Apply(put, context);
            }
            else
            {
                Apply((AccessDelete)command, context);
            }
        }
    }

    /// <summary>
    /// The built-in roles of log format 12. They decide the results of log entries, so a later role is not added.
    /// </summary>
    private static bool IsBuiltInRole(string name) =>
        name is "admin" or "break-glass" or "developer" or "metrics" or "operator" or "viewer"
        || name.StartsWith("developer:", StringComparison.Ordinal);

    /// <returns>Null for the user of an identity provider, whose entry has a slash in its name.</returns>
    private static string? AccountOf(AccessEntry emergency)
    {
        if (emergency.Name.Contains('/', StringComparison.Ordinal))
        {
            return null;
        }

        return emergency.Values.ElementAtOrDefault(0);
    }

    private bool IsRole(string name) => IsBuiltInRole(name) || Get(AccessKind.Role, name) is not null;

    private void EndSupersededBy(AccessPut put, in ApplyContext context)
    {
        if (put.Kind == AccessKind.Role && !IsRole(put.Name))
        {
            // A gateway can have validated an account just before an earlier role of this name was deleted.
            RemoveFromAccounts(put.Name, context);
        }
        else if (EndInvitations.Contains(put.Kind))
        {
            EndAll(OwnedBy(put.Values[0], AccessKind.Invitation), context);
        }
    }

    private void EndReferencesTo(AccessEntry deleted, in ApplyContext context)
    {
        if (deleted.Kind == AccessKind.Role)
        {
            RemoveFromAccounts(deleted.Name, context);
        }
        else if (deleted.Kind == AccessKind.Account)
        {
            EndAll(All(AccessKind.Emergency).Where(emergency => AccountOf(emergency) == deleted.Name), context);
        }
    }

    private void RemoveFromAccounts(string role, in ApplyContext context)
    {
        foreach (var account in All(AccessKind.Account).Where(account => account.Values.Contains(role)).ToList())
        {
            Remove(account.Kind, account.Name);
            Store(account with { Values = [.. account.Values.Where(name => name != role)] });
            context.Events.Add(new AccessChanged(account.Kind, account.Name) { Member = Member });
        }
    }

    private void EndAll(IEnumerable<AccessEntry> entries, in ApplyContext context)
    {
        foreach (var entry in entries.ToList())
        {
            End(entry, context);
        }
    }
}
