using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>The pending invitations of accounts.</summary>
internal static class InvitationCommands
{
    private static readonly Argument<string> Id = Word("id", "The invitation's id, from 'quorate invitation list'.");

    public static Command Create() => new("invitation", "Links with which users set up a passkey or password.")
    {
        new Command("list", "Lists the pending invitations.").Runs(ListAsync),
        new Command("revoke", "Revokes an invitation, so that its link no longer works.") { Id }.Runs(RevokeAsync),
    };

    private static async Task ListAsync(Call call)
    {
        var accounts = await Answers.AllAsync(
            cursor => call.Client.ListAccountsAsync(Answers.PageSize, cursor, call.Stop));
        var invited = accounts.Where(account => account.InvitedUntil is not null).ToList();
        call.PrintTable(
            invited, ["ID", "ACCOUNT", "EXPIRES"],
            invited.Select(account => new object?[] { account.InvitationId, account.Name, account.InvitedUntil }));
    }

    private static async Task RevokeAsync(Call call)
    {
        var revoked = await call.Client.RevokeInvitationAsync(call.Get(Id), call.Reason, call.Stop);
        if (!revoked.Existed)
        {
            throw new ExitException(Exit.NotFound, "No pending invitation has this id. See 'quorate invitation list'.");
        }

        call.Print(revoked, "Revoked.");
    }
}
