using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Quorate.Node.Diagnostics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>Turns a JWT into a caller, or into a failure whose message is the cause for the log.</summary>
internal sealed partial class JwtEvents(Uri issuer, ProviderKeys keys, ProviderClaims claims) : JwtBearerEvents
{
    private readonly FaultNews _warnings = new(repeatAfter: TimeSpan.FromMinutes(1));

    public override async Task MessageReceived(MessageReceivedContext context)
    {
        // The library's message can quote a malformed token.
        if (Parse(context.Request) is not { } token)
        {
            context.Fail("The credential is neither a Quorate token nor a JWT.");
            return;
        }

        try
        {
            await keys.PrepareForAsync(token, context.HttpContext.RequestAborted);
        }
        catch (Exception error) when (!context.HttpContext.RequestAborted.IsCancellationRequested)
        {
            var cause = RejectionLog.AsLine(RejectionLog.CauseOf(error));
            if (_warnings.IsNews(cause))
            {
                NotVerified(Providers.LoggerOf(context.HttpContext), issuer, cause);
            }

            const string Detail = "This gateway cannot fetch the keys of the token's issuer. Its log has the cause.";
            context.HttpContext.Features.Set(new UnavailableKey(Detail));
            context.Fail(cause);
        }
    }

    public override Task TokenValidated(TokenValidatedContext context)
    {
        var token = context.SecurityToken;
        var until = new DateTimeOffset(token.ValidTo) + context.Options.TokenValidationParameters.ClockSkew;
        var logger = Providers.LoggerOf(context.HttpContext);
        var caller = claims.Read(context.Principal!, $"jwt:{token.Issuer}", until, logger);
        if (caller is null)
        {
            context.Fail("The JWT lacks the claim of Auth:Jwt:SubjectClaim.");
            return Task.CompletedTask;
        }

        claims.WarnOfUnknownRoles(caller, context.HttpContext);
        context.Principal = caller.ToPrincipal();
        return Task.CompletedTask;
    }

    /// <summary>Without a result, the handler rethrows an exception that did not come from validation.</summary>
    public override Task AuthenticationFailed(AuthenticationFailedContext context)
    {
        var token = Parse(context.Request)!;
        context.Fail(context.Exception switch
        {
            SecurityTokenExpiredException => $"The JWT expired at {token.ValidTo:u}.",
            SecurityTokenNotYetValidException => $"The JWT is not valid before {token.ValidFrom:u}. Check the clocks.",
            SecurityTokenInvalidAudienceException =>
                $"The JWT's audience is '{string.Join(", ", token.Audiences)}', and not that of Auth:Jwt:Audience.",
            SecurityTokenInvalidIssuerException => $"The JWT's issuer is '{token.Issuer}', and not that of {issuer}.",
            SecurityTokenInvalidSignatureException =>
                $"No key of {issuer} verifies the JWT's signature. It names the issuer '{token.Issuer}', "
                    + $"the key '{token.Kid}' and the algorithm '{token.Alg}'.",
            var other => $"The JWT is invalid ({other.GetType().Name}).",
        });
        return Task.CompletedTask;
    }

    private static JsonWebToken? Parse(HttpRequest request)
    {
        try
        {
            return new(AccessGuard.TokenOf(request).ToString());
        }
        catch (Exception error) when (error is ArgumentException or FormatException or JsonException)
        {
            return null;
        }
    }

    [LoggerMessage(3245, LogLevel.Warning,
        "A JWT could not be verified with the keys of {Issuer} ({Kind}). "
            + "Check that the gateway reaches and trusts that address.")]
    private static partial void NotVerified(ILogger logger, Uri issuer, string kind);
}
