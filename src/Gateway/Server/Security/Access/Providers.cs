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
            var (news, claims) = (new FaultNews(), new ProviderClaims(configuration, ProviderConfiguration.Jwt));
            authentication.AddJwtBearer(jwt =>
            {
                (jwt.Authority, jwt.Audience, jwt.RequireHttpsMetadata) = (issuer.OriginalString, configuration[$"{ProviderConfiguration.Jwt}:Audience"], !issuer.IsLoopback);
                (jwt.MapInboundClaims, jwt.BackchannelTimeout) = (false, Patience);
                jwt.Events = new JwtBearerEvents
                {
                    OnTokenValidated = context =>
                    {
                        var until = new DateTimeOffset(context.SecurityToken.ValidTo) + context.Options.TokenValidationParameters.ClockSkew;
                        if (claims.Read(context.Principal!, $"jwt:{context.SecurityToken.Issuer}", until, LoggerOf(context.HttpContext)) is { } caller)
                        {
                            context.Principal = caller.ToPrincipal();
                        }
                        else
                        {
                            context.Fail("The token has no subject claim.");
                        }

                        return Task.CompletedTask;
                    },
                    OnAuthenticationFailed = context =>
                    {
                        // By its kind: the text has what the caller sent. An issuer that cannot be asked shows as a key or an issuer that is not known.
                        if (context.Exception is SecurityTokenInvalidSignatureException or SecurityTokenInvalidIssuerException && news.IsNews(context.Exception.GetType().Name))
                        {
                            NotVerified(LoggerOf(context.HttpContext), issuer, context.Exception.GetType().Name);
                        }

                        // Without a result, the handler rethrows an exception that did not come from validation.
                        context.Fail(context.Exception);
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

                var claims = new ProviderClaims(configuration, ProviderConfiguration.Oidc);
                claims.MapUserInfo(oidc.ClaimActions);
                oidc.Events = new OpenIdConnectEvents { OnTicketReceived = context => Enter(context, claims), OnRemoteFailure = Fail };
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
        catch (Exception error) when (!context.RequestAborted.IsCancellationRequested)
        {
            // Discovery and a pushed authorization request fail with many types of exception, timeouts included.
            var request = context.Request;
            await RefuseAsync(
                context, $"{error.InnerException?.Message ?? error.Message} Redirect URI: {request.Scheme}://{request.Host}{request.PathBase}{Callback}");
        }
    }

    /// <summary>Entra ID gives a person another <c>sub</c> for each application, so one person could approve their own request.</summary>
    public static void WarnOfPairwiseSubjects(IConfiguration configuration, ILogger logger)
    {
        string[] sections = [ProviderConfiguration.Oidc, ProviderConfiguration.Jwt];
        if (sections.All(section => ProviderConfiguration.AuthorityOf(configuration, section)?.Host is "login.microsoftonline.com" or "sts.windows.net")
            && (GatewaySettings.OidcSubjectClaim.Read(configuration), GatewaySettings.JwtSubjectClaim.Read(configuration)) is not ("oid", "oid"))
        {
            PairwiseSubjects(logger);
        }
    }

    private static Task Enter(TicketReceivedContext context, ProviderClaims claims)
    {
        var until = context.HttpContext.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow() + SignInLasts;
        var shown = claims.Read(context.Principal!, "oidc", until, LoggerOf(context.HttpContext));
        context.Principal = shown?.ToPrincipal();
        if (shown is not { Roles: [_, ..] })
        {
            context.Response.Redirect(SignInProblems.Of(shown is null ? SignInProblems.Provider : SignInProblems.Roles));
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

    [LoggerMessage(3244, LogLevel.Warning, "A sign-in through the provider of Auth:Oidc failed: {Problem}")]
    private static partial void NotAnswered(ILogger logger, string problem);

    [LoggerMessage(3245, LogLevel.Warning,
        "A JWT could not be verified with the keys of {Issuer} ({Kind}). If the token is valid, check that the gateway reaches and trusts that address.")]
    private static partial void NotVerified(ILogger logger, Uri issuer, string kind);

    [LoggerMessage(3262, LogLevel.Warning,
        "With Entra ID, one person can count as two for approvals. Set Auth:Oidc:SubjectClaim and Auth:Jwt:SubjectClaim to oid.")]
    private static partial void PairwiseSubjects(ILogger logger);
}
