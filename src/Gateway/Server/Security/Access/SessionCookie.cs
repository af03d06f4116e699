using System.Buffers.Text;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>Gives each browser session an id, by which a sign-out ends it.</summary>
internal sealed class SessionCookie(ISecureDataFormat<AuthenticationTicket> format)
    : ISecureDataFormat<AuthenticationTicket>
{
    private const string Scheme = CookieAuthenticationDefaults.AuthenticationScheme;
    private const int IdBytes = 12;

    public static void Configure(CookieAuthenticationOptions cookie, EndedSessions ended)
    {
        cookie.TicketDataFormat = new SessionCookie(cookie.TicketDataFormat);
        cookie.ExpireTimeSpan = EndedSessions.CookieLifetime;
        cookie.Events.OnSigningIn = context => ReplaceAsync(context, ended);
        cookie.Events.OnCheckSlidingExpiration = context =>
        {
            // A renewed copy would outlast the record of its sign-out.
            context.ShouldRenew &= ended.IsShared && !ended.Contains(SignedIn.Of(context.Principal));
            return Task.CompletedTask;
        };
    }

    public static async Task<IResult> SignOutAsync(HttpContext context, EndedSessions ended)
    {
        var session = await CurrentAsync(context);
        if (session is not null)
        {
            ended.Add(session);
        }

        // A tab that loses its connection reloads, which would cancel this request.
        context.Response.OnCompleted(() =>
        {
            ended.ExchangeNow();
            return Task.CompletedTask;
        });
        await context.SignOutAsync(Scheme);
        AccountChoice.Offer(context);
        if (session is null && context.RequestServices.GetRequiredService<CallerLookup>().HasUnreadableCookie(context))
        {
            const string Cause = "A sign-out ended no session, because this gateway lacks the key of its cookie.";
            context.RequestServices.GetRequiredService<RejectionLog>().Write(context, Cause);
            return Results.LocalRedirect(SignInProblems.Of(SignInProblems.SessionNotEnded));
        }

        var isLocal = session is not null && !ended.IsShared;
        return Results.LocalRedirect(isLocal ? SignInProblems.Of(SignInProblems.LocalSignOut) : Routes.SignIn);
    }

    public string Protect(AuthenticationTicket data) => format.Protect(data);

    public string Protect(AuthenticationTicket data, string? purpose) => format.Protect(data, purpose);

    public AuthenticationTicket? Unprotect(string? protectedText) => Unprotect(protectedText, purpose: null);

    /// <summary>
    /// The id is a hash of the session's first cookie. A renewal stores it.
    /// </summary>
    public AuthenticationTicket? Unprotect(string? protectedText, string? purpose)
    {
        var ticket = format.Unprotect(protectedText, purpose);
        if (SignedIn.Of(ticket?.Principal) is not { Session: null } session)
        {
            return ticket;
        }

        // Several texts decode to the same bytes.
        var hash = SHA256.HashData(Base64UrlTextEncoder.Decode(protectedText!));
        session = session with { Session = Base64Url.EncodeToString(hash.AsSpan(0, IdBytes)) };
        return new(session.ToPrincipal(), ticket!.Properties, ticket.AuthenticationScheme);
    }

    private static async Task<SignedIn?> CurrentAsync(HttpContext context) =>
        SignedIn.Of((await context.AuthenticateAsync(Scheme)).Principal);

    /// <summary>When a browser signs in again, its open tabs must not outlast the next sign-out.</summary>
    private static async Task ReplaceAsync(CookieSigningInContext context, EndedSessions ended)
    {
        var previous = await CurrentAsync(context.HttpContext);
        if (previous is null || ended.Contains(previous))
        {
            return;
        }

        var next = SignedIn.Of(context.Principal)!;
        if (next.Account == previous.Account && (next.Until is null || next.Until >= previous.Until))
        {
            context.Principal = (next with { Session = previous.Session }).ToPrincipal();
        }
        else
        {
            ended.Add(previous);
        }
    }
}
