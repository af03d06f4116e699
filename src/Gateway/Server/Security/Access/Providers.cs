using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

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
            authentication.AddJwtBearer(jwt =>
            {
                (jwt.Authority, jwt.Audience, jwt.RequireHttpsMetadata) = (issuer.OriginalString, configuration[$"{ProviderConfiguration.Jwt}:Audience"], !issuer.IsLoopback);
                jwt.MapInboundClaims = false;
                var keys = new ProviderKeys(issuer, Patience);
                jwt.ConfigurationManager = keys;
                jwt.Events = new JwtEvents(issuer, keys, new(configuration, ProviderConfiguration.Jwt));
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
                var keys = new ProviderKeys(provider, Patience);
                oidc.ConfigurationManager = keys;
                oidc.Events = new OpenIdConnectEvents
                {
                    OnRedirectToIdentityProvider = AccountChoice.AddPrompt,
                    OnTokenResponseReceived = context => keys.PrepareForAsync(
                        new(context.TokenEndpointResponse.IdToken), context.HttpContext.RequestAborted),
                    OnTicketReceived = context => Enter(context, claims),
                    OnRemoteFailure = Fail,
                };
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
            var redirect = $"{request.Scheme}://{request.Host}{request.PathBase}{Callback}";
            await RefuseAsync(context, $"{RejectionLog.CauseOf(error)} Redirect URI: {redirect}", to);
        }
    }

    /// <summary>With the two-person rule, such a gateway does not start.</summary>
    public static void WarnOfPairwiseSubjects(IConfiguration configuration, ILogger logger)
    {
        if (ProviderConfiguration.AmbiguousSubjects(configuration).Count > 0)
        {
            PairwiseSubjects(logger);
        }
    }

    private static Task Enter(TicketReceivedContext context, ProviderClaims claims)
    {
        var until = context.HttpContext.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow() + SignInLasts;
        var http = context.HttpContext;
        var shown = claims.Read(context.Principal!, SignedIn.Oidc, until, LoggerOf(http));
        if (shown is null)
        {
            return Refuse(SignInProblems.Provider, "The user lacks the claim of Auth:Oidc:SubjectClaim.");
        }

        var groups = claims.GroupsOf(context.Principal!);
        var unknown = claims.WarnOfUnknownRoles(shown, http);
        if (unknown == shown.Roles!.Count)
        {
            var cause = $"Auth:Groups maps no group of '{shown.Account}' to an existing role.";
            return Refuse(SignInProblems.Roles, $"{cause} The provider sent these groups: [{string.Join(", ", groups)}].");
        }

        shown = shown with { Groups = http.RequestServices.GetRequiredService<GroupRoles>().Pack(groups) };
        context.Principal = shown.ToPrincipal();
        AccountChoice.End(http);
        return Task.CompletedTask;

        Task Refuse(string problem, string cause)
        {
            NotAnswered(LoggerOf(http), RejectionLog.AsLine(cause));
            AccountChoice.Offer(http);
            context.Response.Redirect(SignIn.RetryAddress(problem, context.ReturnUri));
            context.HandleResponse();
            return Task.CompletedTask;
        }
    }

    private static async Task Fail(RemoteFailureContext context)
    {
        var cause = RejectionLog.CauseOf(context.Failure);
        if (cause.StartsWith("Correlation failed", StringComparison.Ordinal))
        {
            cause = "The browser did not return the cookie of this sign-in. The sign-in took more than 15 minutes, "
                + "was already completed, or began in another browser or under another host name.";
        }
        else if (cause.StartsWith("Unable to unprotect the message.State", StringComparison.Ordinal))
        {
            cause = WhyStateIsUnreadable(context.HttpContext);
        }

        AccountChoice.Offer(context.HttpContext);
        await RefuseAsync(context.HttpContext, cause, context.Properties?.RedirectUri);
        context.HandleResponse();
    }

    private static string WhyStateIsUnreadable(HttpContext context)
    {
        const string Cause = "This gateway has no key that decrypts the state parameter of this sign-in.";
        if (context.Features.Get<UnavailableKey>() is not null)
        {
            return $"{Cause} It cannot ask a leader for the keys of other gateways now.";
        }

        return $"{Cause} The sign-in began at a gateway that does not share its keys (see Cluster:SecretFile), "
            + "or the parameter was changed.";
    }

    /// <summary>Counts the attempt: anybody could fill the log otherwise.</summary>
    private static Task RefuseAsync(HttpContext context, string problem, string? to)
    {
        var refused = context.RequestServices.GetRequiredService<RequestLimits>().Failed(context);
        if (refused is null)
        {
            NotAnswered(LoggerOf(context), RejectionLog.AsLine(problem));
        }

        var retry = Results.LocalRedirect(SignIn.RetryAddress(SignInProblems.Provider, to));
        return (refused ?? retry).ExecuteAsync(context);
    }

    public static ILogger LoggerOf(HttpContext context) =>
        context.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(Providers).FullName!);

    [LoggerMessage(3244, LogLevel.Warning, "A sign-in through the provider of Auth:Oidc failed: {Problem}")]
    private static partial void NotAnswered(ILogger logger, string problem);

    [LoggerMessage(3262, LogLevel.Warning,
        "With Entra ID, one person can count as two voters of a proposal. Set Auth:Oidc:SubjectClaim and Auth:Jwt:SubjectClaim to oid.")]
    private static partial void PairwiseSubjects(ILogger logger);
}
