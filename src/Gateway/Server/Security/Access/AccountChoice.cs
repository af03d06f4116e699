using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Quorate.Server.Security.Access;

/// <summary>
/// After a sign-out or a refusal, the provider would sign the same user in without a question. A cookie makes the next
/// request carry <c>prompt</c>. Unlike a sign-out at the provider, that needs no registered address.
/// </summary>
internal static class AccountChoice
{
    private const string Cookie = "quorate-choose-account";

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(365);

    public static void Offer(HttpContext context) => context.Response.Cookies.Append(
        Cookie,
        "1",
        new() { HttpOnly = true, Secure = context.Request.IsHttps, SameSite = SameSiteMode.Lax, MaxAge = Lifetime });

    public static void End(HttpContext context)
    {
        if (context.Request.Cookies.ContainsKey(Cookie))
        {
            context.Response.Cookies.Delete(Cookie);
        }
    }

    public static Task AddPrompt(RedirectContext context)
    {
        if (context.Request.Cookies.ContainsKey(Cookie))
        {
            // Other providers can reject or ignore select_account.
            var host = new Uri(context.ProtocolMessage.IssuerAddress).Host;
            var hasPicker = host is "accounts.google.com" or "login.microsoftonline.com";
            context.ProtocolMessage.Prompt = hasPicker ? OpenIdConnectPrompt.SelectAccount : OpenIdConnectPrompt.Login;
        }

        return Task.CompletedTask;
    }
}
