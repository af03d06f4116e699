using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.Extensions.Options;

namespace Quorate.Server.Platform.Permissions;

/// <summary>A request's caller, or the reason why it has none.</summary>
/// <param name="Cause">For the log; null if the request has no credential.</param>
internal sealed record Identification(Caller? Caller, string? Cause = null)
{
    /// <summary>Whether a gateway issued the credential. Its rejection then does not count as a guess.</summary>
    public bool IsAuthentic { get; init; }

    /// <summary>Whether the mirror may lack the credential only because it is not current.</summary>
    public bool Lags { get; init; }
}

/// <summary>The feature of a request whose credential needs a key that cannot be fetched now.</summary>
/// <param name="Detail">For the caller.</param>
internal sealed record UnavailableKey(string Detail);

/// <summary>Identifies the caller by a token, a console's ticket, a JWT or a cookie.</summary>
internal sealed class CallerLookup(
    AccessDirectory directory,
    ConsoleTickets tickets,
    IAuthenticationSchemeProvider schemes,
    IOptionsMonitor<CookieAuthenticationOptions> cookies)
{
    public bool HasUnreadableCookie(HttpContext context)
    {
        var options = cookies.Get(CookieAuthenticationDefaults.AuthenticationScheme);
        var cookie = options.CookieManager.GetRequestCookie(context, options.Cookie.Name!);
        return !string.IsNullOrEmpty(cookie) && options.TicketDataFormat.Unprotect(cookie) is null;
    }

    /// <param name="token">The bearer token; empty if there is none.</param>
    public async ValueTask<Identification> IdentifyAsync(HttpContext context, string token)
    {
        if (token.Length == 0)
        {
            return await ByCookieAsync(context);
        }

        if (directory.Find(token) is { } known)
        {
            return new(known);
        }

        if (tickets.Read(token) is { } ticket)
        {
            return await CheckSessionAsync(ticket, context.RequestAborted);
        }

        if (!token.Contains('.'))
        {
            return new(null, directory.WhyInvalid(token));
        }

        var scheme = await schemes.GetSchemeAsync(JwtBearerDefaults.AuthenticationScheme);
        if (scheme is null)
        {
            return new(null, "The credential is not a Quorate token. A JWT requires the setting Auth:Jwt:Authority.");
        }

        var jwt = await context.AuthenticateAsync(scheme.Name);
        return SignedIn.Of(jwt.Principal) is { } verified ? Check(verified) : new(null, jwt.Failure?.Message);
    }

    private async ValueTask<Identification> ByCookieAsync(HttpContext context)
    {
        var cookie = await context.AuthenticateAsync(CookieAuthenticationDefaults.AuthenticationScheme);
        if (SignedIn.Of(cookie.Principal) is { } session)
        {
            // The console calls the API from this process, so its ticket carries the browser's address.
            context.User = (session with { Address = context.Connection.RemoteIpAddress?.ToString() }).ToPrincipal();
            return await CheckSessionAsync(session, context.RequestAborted);
        }

        if (context.Request.Headers.Authorization.Count > 0)
        {
            return new(null, "The Authorization header does not have the form 'Bearer TOKEN'.");
        }

        if (HasUnreadableCookie(context))
        {
            return new(null, "This gateway has no key that decrypts the session's cookie.");
        }

        return new(null, cookie.Failure is null ? null : "The session's cookie has expired.");
    }

    /// <summary>The session may have begun at another gateway, with a credential that is new.</summary>
    private async ValueTask<Identification> CheckSessionAsync(SignedIn session, CancellationToken cancel)
    {
        if (directory.Find(session) is { } caller)
        {
            return new(caller);
        }

        var isCurrent = await directory.CatchUpForAsync(session, cancel);
        return Check(session) with { Lags = !isCurrent };
    }

    private Identification Check(SignedIn credential)
    {
        if (directory.Find(credential) is { } caller)
        {
            return new(caller);
        }

        return new(null, directory.WhyInvalid(credential)) { IsAuthentic = true };
    }
}
