using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Permissions;
using Quorate.Node.Diagnostics;

namespace Quorate.Gateway.Access;

/// <summary>
/// Lets in whom a provider vouches for: people by OpenID Connect, programs by a JWT. A provider that cannot be reached stops its own callers alone, and is asked again by the next.
/// </summary>
internal static partial class Providers
{
    /// <summary>Where the provider sends the browser back to, as it has to be registered there.</summary>
    public const string Callback = Routes.SignInProvider + "/callback";

    /// <summary>What somebody's groups are is asked again after a working day.</summary>
    private static readonly TimeSpan SignInLasts = TimeSpan.FromHours(10);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static void AddProviders(this AuthenticationBuilder authentication, IConfiguration configuration)
    {
        if (ProviderConfiguration.AuthorityOf(configuration, ProviderConfiguration.Jwt) is { } issuer)
        {
            var news = new FaultNews();
            authentication.AddJwtBearer(jwt =>
            {
                (jwt.Authority, jwt.Audience, jwt.RequireHttpsMetadata) = (issuer.OriginalString, configuration[$"{ProviderConfiguration.Jwt}:Audience"], !issuer.IsLoopback);
                (jwt.MapInboundClaims, jwt.BackchannelTimeout) = (false, Patience);
                jwt.Events = new JwtBearerEvents
                {
                    OnTokenValidated = context =>
                    {
                        var until = new DateTimeOffset(context.SecurityToken.ValidTo) + context.Options.TokenValidationParameters.ClockSkew;
                        context.Principal = Read(context.Principal!, ProviderConfiguration.Jwt, $"jwt:{context.SecurityToken.Issuer}", until, configuration).ToPrincipal();
                        return Task.CompletedTask;
                    },
                    OnAuthenticationFailed = context =>
                    {
                        // By its kind: the text has what the caller sent. An issuer that cannot be asked shows as a key or an issuer that is not known.
                        if (context.Exception is SecurityTokenInvalidSignatureException or SecurityTokenInvalidIssuerException && news.IsNews(context.Exception.GetType().Name))
                        {
                            NotVerified(LoggerOf(context.HttpContext), issuer, context.Exception.GetType().Name);
                        }

                        return Task.CompletedTask;
                    },
                };
            });
        }

        if (ProviderConfiguration.AuthorityOf(configuration, ProviderConfiguration.Oidc) is { } provider)
        {
            authentication.AddOpenIdConnect(oidc =>
            {
                (oidc.Authority, oidc.ClientId, oidc.RequireHttpsMetadata) = (provider.OriginalString, configuration[$"{ProviderConfiguration.Oidc}:ClientId"], !provider.IsLoopback);
                oidc.ClientSecret = configuration[$"{ProviderConfiguration.Oidc}:ClientSecret"];
                (oidc.CallbackPath, oidc.MapInboundClaims, oidc.BackchannelTimeout, oidc.GetClaimsFromUserInfoEndpoint) = (Callback, false, Patience, true);

                // The answer comes with a link, not with a form of another origin, which no gateway takes.
                (oidc.ResponseType, oidc.ResponseMode) = (OpenIdConnectResponseType.Code, OpenIdConnectResponseMode.Query);
                foreach (var cookie in (CookieBuilder[])[oidc.CorrelationCookie, oidc.NonceCookie])
                {
                    (cookie.SameSite, cookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);
                }

                foreach (var scope in GatewaySettings.OidcScopes.Read(configuration))
                {
                    oidc.Scope.Add(scope);
                }

                foreach (var claim in (string[])[NameClaim(configuration, ProviderConfiguration.Oidc), GroupsClaim(configuration, ProviderConfiguration.Oidc)])
                {
                    oidc.ClaimActions.MapJsonKey(claim, claim);
                }

                oidc.Events = new OpenIdConnectEvents { OnTicketReceived = context => Enter(context, configuration), OnRemoteFailure = Fail };
            });
        }
    }

    /// <summary>Sends the browser to the provider.</summary>
    public static async Task AskAsync(HttpContext context, string to)
    {
        try
        {
            await context.ChallengeAsync(OpenIdConnectDefaults.AuthenticationScheme, new AuthenticationProperties { RedirectUri = to, IsPersistent = true });
        }
        catch (InvalidOperationException error)
        {
            await RefuseAsync(context, error.InnerException?.Message ?? error.Message);
        }
    }

    private static Task Enter(TicketReceivedContext context, IConfiguration configuration)
    {
        var until = context.HttpContext.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow() + SignInLasts;
        var shown = Read(context.Principal!, ProviderConfiguration.Oidc, "oidc", until, configuration);
        context.Principal = shown.ToPrincipal();
        if (shown.Roles is [])
        {
            context.Response.Redirect(SignInProblems.Of(SignInProblems.Roles));
            context.HandleResponse();
        }

        return Task.CompletedTask;
    }

    private static async Task Fail(RemoteFailureContext context)
    {
        await RefuseAsync(context.HttpContext, context.Failure?.Message ?? "");
        context.HandleResponse();
    }

    /// <summary>Counts the attempt: anybody could fill the log otherwise.</summary>
    private static Task RefuseAsync(HttpContext context, string problem)
    {
        var refused = context.RequestServices.GetRequiredService<RequestLimits>().Failed(context);
        if (refused is null)
        {
            NotAnswered(LoggerOf(context), problem);
        }

        return (refused ?? Results.LocalRedirect(SignInProblems.Of(SignInProblems.Provider))).ExecuteAsync(context);
    }

    private static ILogger LoggerOf(HttpContext context) => context.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(Providers).FullName!);

    private static SignedIn Read(ClaimsPrincipal principal, string section, string proof, DateTimeOffset until, IConfiguration configuration)
    {
        var roles = ProviderConfiguration.RolesOfGroups(configuration);
        return new SignedIn(
            principal.FindFirstValue(NameClaim(configuration, section)) ?? principal.FindFirstValue("sub") ?? "",
            proof,
            [.. principal.FindAll(GroupsClaim(configuration, section)).SelectMany(group => roles.GetValueOrDefault(group.Value, [])).Distinct(StringComparer.Ordinal)],
            until,
            Subject: principal.FindFirstValue("sub"));
    }

    private static string NameClaim(IConfiguration configuration, string section) =>
        (section == ProviderConfiguration.Oidc ? GatewaySettings.OidcNameClaim : GatewaySettings.JwtNameClaim).Read(configuration);

    private static string GroupsClaim(IConfiguration configuration, string section) =>
        (section == ProviderConfiguration.Oidc ? GatewaySettings.OidcGroupsClaim : GatewaySettings.JwtGroupsClaim).Read(configuration);

    [LoggerMessage(3244, LogLevel.Warning, "Somebody could not sign in with the provider of Auth:Oidc: {Problem}")]
    private static partial void NotAnswered(ILogger logger, string problem);

    [LoggerMessage(3245, LogLevel.Warning, "A JWT could not be verified with the keys of {Issuer} ({Kind}). If it should be good, check that this gateway reaches that address and trusts its certificate.")]
    private static partial void NotVerified(ILogger logger, Uri issuer, string kind);
}
