using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.HttpOverrides;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>Who may do what. With <c>Auth:Mode=None</c>, which only loopback may do with, everybody may do everything, and accounts can be prepared.</summary>
internal static partial class AccessFeature
{
    public static WebApplicationBuilder AddAccess(this WebApplicationBuilder builder)
    {
        var services = builder.Services;
        services.AddSingleton<OwnToken>().AddSingleton<AccessDirectory>().AddSingleton<ConsoleTickets>();
        services.AddRoutes(AccessEndpoints.Map).AddResults(AccessEndpoints.ProblemOf, AccessEndpoints.OutcomeOf);
        services.AddRoutes(EmergencyEndpoints.Map).AddNotices(EmergencyEndpoints.Tell);
        if (GatewayConfiguration.AsksWhoItIs(builder.Configuration))
        {
            services.AddSingleton<RequestLimits>().AddSingleton<OpenRequests>().AddSingleton<IRequestEnd>(provider => provider.GetRequiredService<OpenRequests>());
            services.AddSingleton<CallerLookup>().AddSingleton<GroupRoles>().AddSingleton<RejectionLog>();
            services.AddSingleton<EndedSessions>();
            services.AddHostedService(provider => provider.GetRequiredService<EndedSessions>());
            UserSignIn.Register(services);
            services.AddSingleton<SignIn>().AddHostedService<KeptAccess>().AddHostedService<FirstAccount>();
            services.AddSingleton<ISignInLinks>(provider => provider.GetRequiredService<SignIn>());
            services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie(cookie =>
            {
                cookie.Cookie.Name = "quorate";
                cookie.Cookie.SameSite = SameSiteMode.Lax;
            }).AddProviders(builder.Configuration);
            services.AddOptions<CookieAuthenticationOptions>(CookieAuthenticationDefaults.AuthenticationScheme)
                .PostConfigure<EndedSessions>(SessionCookie.Configure);
        }

        return builder;
    }

    /// <summary>
    /// Shares the keys that encrypt browser sessions, connection strings, channel addresses and job errors, in every
    /// <c>Auth:Mode</c>.
    /// </summary>
    public static void AddSharedKeys(this WebApplicationBuilder builder)
    {
        CurrentKeyRing.AddTo(builder.Services);

        // In Byzantine mode, other members could read the encrypted keys and guess the secret offline.
        if (Secrets.Read(builder.Configuration, "Cluster:Secret", []) is { } secret && !GatewayConfiguration.IsByzantine(builder.Configuration))
        {
            builder.Services.AddSingleton(provider => ActivatorUtilities.CreateInstance<SharedKeys>(provider, secret));
            builder.Services.AddHostedService(provider => provider.GetRequiredService<SharedKeys>());
        }
    }

    /// <summary>What the console asks the API with for the operator whose circuit it is; null where there is no sign-in.</summary>
    public static string? TokenOfCircuit(IServiceProvider circuit) =>
        GatewayConfiguration.AsksWhoItIs(circuit.GetRequiredService<IConfiguration>())
        && circuit.GetRequiredService<AuthenticationStateProvider>().GetAuthenticationStateAsync() is { IsCompletedSuccessfully: true } state
        && SignedIn.Of(state.Result.User) is { } shown
            ? circuit.GetRequiredService<ConsoleTickets>().For(shown)
            : null;

    /// <summary>Call it before anything that answers.</summary>
    public static WebApplication UseAccess(this WebApplication app)
    {
        if (GatewayConfiguration.AsksWhoItIs(app.Configuration))
        {
            if (GatewayConfiguration.IsBehindProxy(app.Configuration))
            {
                var forwarded = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedFor, ForwardLimit = null };
                forwarded.KnownProxies.Clear();
                forwarded.KnownIPNetworks.Clear();
                Array.ForEach(GatewayConfiguration.Proxies(app.Configuration, []), forwarded.KnownIPNetworks.Add);
                app.UseForwardedHeaders(forwarded);

                // Browsers know the gateway by the address of the proxy, which encrypts.
                app.Use((context, next) =>
                {
                    context.Request.Scheme = Uri.UriSchemeHttps;
                    return next(context);
                });
            }

            if (GatewayConfiguration.IsByzantine(app.Configuration))
            {
                if (GatewaySettings.ClusterSecrets.IsSet(app.Configuration))
                {
                    SecretNotUsed(app.Logger);
                }
            }
            else if (Listeners.ServeOthers(app.Configuration) && app.Services.GetService<SharedKeys>() is null)
            {
                KeysNotShared(app.Logger);
            }

            Providers.WarnOfPairwiseSubjects(app.Configuration, app.Logger);

            // Here, or the framework does it before it is known where the request comes from.
            // Who shows a token goes round it: the guard asks for what he needs.
            RequestDelegate guard = null!;
            app.Use(next => context => context.Request.Headers.Authorization.Count > 0 && context.Request.Path.Value!.StartsWith(Routes.Api + "/", StringComparison.Ordinal) ? guard(context) : next(context));
            if (app.Services.GetService<SharedKeys>() is not null)
            {
                app.UseMiddleware<KeyCatchUp>();
            }

            app.UseAuthentication();
            app.UseAuthorization();
            app.Use(next => guard = next);
            app.UseMiddleware<AccessGuard>();
            SignIn.Map(app, ProviderConfiguration.AuthorityOf(app.Configuration, ProviderConfiguration.Oidc) is not null);
        }

        return app;
    }

    [LoggerMessage(3242, LogLevel.Warning,
        "Browser sessions of this gateway are not valid at other gateways. Behind a load balancer, give all gateways the same Cluster:SecretFile.")]
    private static partial void KeysNotShared(ILogger logger);

    [LoggerMessage(3341, LogLevel.Warning,
        "Cluster:Secret has no effect in Byzantine mode. To share browser sessions among a member's gateways, give them the same 'keys' directory.")]
    private static partial void SecretNotUsed(ILogger logger);
}
