using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;

namespace Quorate.Server.Platform.Permissions;

/// <summary>With these the console asks the API for whoever sits before it: the browser's cookie does not say what was shown, only who it was. They are good as long as that is.</summary>
internal sealed class ConsoleTickets(IDataProtectionProvider protection)
{
    private const string Kind = "qrc_";

    private readonly TicketDataFormat _format = new(protection.CreateProtector("Quorate.Console.Ticket"));

    public string For(SignedIn shown) => Kind + _format.Protect(new AuthenticationTicket(shown.ToPrincipal(), Kind));

    /// <returns>Null when it is no ticket of this gateway.</returns>
    public SignedIn? Read(string ticket) => ticket.StartsWith(Kind, StringComparison.Ordinal) ? SignedIn.Of(_format.Unprotect(ticket[Kind.Length..])?.Principal) : null;
}
