using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Mvc;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>Signs browsers in, with a token that the user types or with a single-use link.</summary>
internal sealed class SignIn(AccessDirectory directory, OwnToken first, TimeProvider time) : ISignInLinks
{
    private static readonly TimeSpan LinkLasts = TimeSpan.FromMinutes(10);

    /// <summary>A passkey has a thousand or two.</summary>
    private const int MaxFormBytes = 16 << 10;

    private const string InvalidLink = "The sign-in link was used, has expired, or belongs to another gateway. "
        + "It also needs a valid token in this gateway's admin-token file.";

    private readonly Lock _gate = new();
    private string? _code;
    private DateTimeOffset _until;

    public string MakeLink()
    {
        lock (_gate)
        {
            (_code, _until) = (RandomNumberGenerator.GetHexString(32, lowercase: true), time.GetUtcNow() + LinkLasts);
            return $"{Routes.SignIn}/{_code}";
        }
    }

    public static void Map(IEndpointRouteBuilder routes, bool hasProvider)
    {
        var open = routes.MapGroup("").NeedsNothing().ExcludeFromDescription().WithMetadata(new RequestSizeLimitAttribute(MaxFormBytes));
        var limits = routes.ServiceProvider.GetRequiredService<RequestLimits>();
        var pages = open.MapGroup("").AddEndpointFilter((call, next) => limits.Tries(call.HttpContext) is { } refused ? new(refused) : next(call));
        pages.MapLazily(HttpMethods.Get, Routes.SignIn + "/{code}",
            (string code, SignIn signIn, HttpContext context) =>
                EnterAsync(context, signIn.Use(code), SignInProblems.Token, InvalidLink, "/"));
        pages.MapLazily(HttpMethods.Post, Routes.SignIn, async (HttpContext context, AccessDirectory directory) =>
        {
            var form = await ReadFormAsync(context);
            var token = form["token"].ToString().Trim();
            var isCurrent = await directory.CatchUpForAsync(token, context.RequestAborted);
            var problem = isCurrent ? SignInProblems.Token : SignInProblems.Unchecked;
            return await EnterAsync(context, directory.Find(token), problem, directory.WhyInvalid(token), form["to"]);
        });
        UserSignIn.Map(pages);
        if (hasProvider)
        {
            pages.MapLazily(HttpMethods.Get, Routes.SignInProvider, (string? to, HttpContext context) => Providers.AskAsync(context, Local(to)));

            // The framework answers there. The audit sees by this that somebody signs in.
            pages.MapLazily(HttpMethods.Get, Providers.Callback, () => Results.NotFound());
        }

        // Not limited: whoever cannot sign out stays signed in.
        open.MapLazily(HttpMethods.Post, Routes.SignOut,
            (HttpContext context, EndedSessions ended) => SessionCookie.SignOutAsync(context, ended));
    }

    /// <summary>
    /// Call it before an account is looked up. Neither its result nor its duration then reveals which accounts exist.
    /// </summary>
    /// <returns>The problem to report if the sign-in fails. It is the given one if the mirror is current.</returns>
    public static async Task<string> CatchUpAsync(HttpContext context, string problem)
    {
        // KeyCatchUp has already waited for a leader in vain.
        if (context.Features.Get<UnavailableKey>() is not null)
        {
            return SignInProblems.Unchecked;
        }

        var directory = context.RequestServices.GetRequiredService<AccessDirectory>();
        var isCurrent = !directory.IsEmpty && await directory.CatchUpAsync(context.RequestAborted);
        return isCurrent ? problem : SignInProblems.Unchecked;
    }

    /// <returns>Empty when it cannot be read.</returns>
    public static async Task<IFormCollection> ReadFormAsync(HttpContext context)
    {
        try
        {
            return context.Request.HasFormContentType ? await context.Request.ReadFormAsync(context.RequestAborted) : FormCollection.Empty;
        }
        catch (Exception error) when (error is BadHttpRequestException or InvalidDataException)
        {
            return FormCollection.Empty;
        }
    }

    /// <summary>Leaves the cookie, and leads on to a page.</summary>
    /// <param name="caller">Null: he has shown nothing that is valid.</param>
    /// <param name="problem">One of <see cref="SignInProblems"/>: what the page says then.</param>
    /// <param name="cause">What the log says then.</param>
    public static async Task<IResult> EnterAsync(
        HttpContext context, Caller? caller, string problem, string cause, string? to)
    {
        if (caller is null)
        {
            return Refuse(context, problem, cause, to);
        }

        await context.SignInAsync(CookieAuthenticationDefaults.AuthenticationScheme, caller.SignedIn.ToPrincipal(), new AuthenticationProperties { IsPersistent = true });
        return Results.LocalRedirect(Local(to));
    }

    /// <summary>Counts the attempt, and says on the page what was wrong.</summary>
    /// <param name="to">The page that was requested.</param>
    public static IResult Refuse(HttpContext context, string problem, string cause, string? to = null)
    {
        var services = context.RequestServices;
        var limited = services.GetRequiredService<RequestLimits>().Failed(context);
        if (limited is not null)
        {
            return limited;
        }

        if (problem == SignInProblems.Unchecked || services.GetRequiredService<AccessDirectory>().IsEmpty)
        {
            problem = SignInProblems.Unchecked;
            cause = $"This gateway has not caught up with a leader. By its own state: {cause}";
        }

        services.GetRequiredService<RejectionLog>().Write(context, cause);
        return Results.LocalRedirect(RetryAddress(problem, to));
    }

    /// <summary>The sign-in page after a failure. The next attempt leads to the page that was requested.</summary>
    public static string RetryAddress(string problem, string? to)
    {
        var page = Local(to);
        var address = SignInProblems.Of(problem);
        return page == "/" ? address : $"{address}&to={Uri.EscapeDataString(page)}";
    }

    /// <returns>Null when it is not the code of the link, or not any more.</returns>
    public Caller? Use(string code)
    {
        if (directory.Find(first.Value ?? first.Written) is not { } caller)
        {
            return null;
        }

        lock (_gate)
        {
            if (_code is null || time.GetUtcNow() > _until || !CryptographicOperations.FixedTimeEquals(System.Text.Encoding.UTF8.GetBytes(_code), System.Text.Encoding.UTF8.GetBytes(code)))
            {
                return null;
            }

            _code = null;
        }

        return caller;
    }

    /// <summary>Leads to pages of ours alone.</summary>
    private static string Local(string? to) =>
        to is not null && Uri.IsWellFormedUriString(to, UriKind.Relative) && to.StartsWith('/') && !to.StartsWith("//", StringComparison.Ordinal) && !to.StartsWith("/\\", StringComparison.Ordinal) ? to : "/";
}
