using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Identity;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Lets in people with an account here: by passkey or, where they have none at hand, by password. Whoever is invited, or signed in, chooses these himself. Browsers send forms: a page's script asks the
/// browser for the passkey and puts it into the form (<c>passkeys.js</c>).
/// </summary>
internal sealed class UserSignIn(
    AccessDirectory directory, RequestLimits limits, IPasswordHasher<User> hasher, IDataProtectionProvider protection,
    Deadlines deadlines, RejectionLog rejections, TimeProvider time)
{
    private const int MinPasswordLength = 12;
    private const int MaxPasswordLength = 256;
    private const int MaxFailures = 5;

    private static readonly TimeSpan LockoutLasts = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan CeremonyLasts = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly User Nobody = new("", null);

    /// <summary>Looking at a password takes a core for a while, which strangers can ask for. One after the other, nobody tries more than are counted either.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    private readonly ReplayGuard _answered = new(CeremonyLasts, time);
    private readonly ITimeLimitedDataProtector _protector = protection.CreateProtector("Quorate.Passkeys").ToTimeLimitedDataProtector();

    /// <summary>Looked at where there is no password, so that the time that it takes does not tell.</summary>
    private readonly string _nobodys = hasher.HashPassword(Nobody, RandomNumberGenerator.GetHexString(MinPasswordLength));

    public static void Register(IServiceCollection services)
    {
        services.AddSingleton<UserStore>().AddSingleton<UserSignIn>().AddSingleton<IPasswordHasher<User>, PasswordHasher<User>>();
        services.AddSingleton<IUserStore<User>>(provider => provider.GetRequiredService<UserStore>()).AddScoped<IPasskeyHandler<User>, PasskeyHandler<User>>();
        services.AddIdentityCore<User>(identity =>
        {
            identity.User.AllowedUserNameCharacters = "";
            identity.Password = new PasswordOptions { RequiredLength = MinPasswordLength, RequiredUniqueChars = 4, RequireDigit = false, RequireLowercase = false, RequireUppercase = false, RequireNonAlphanumeric = false };
            identity.Lockout = new LockoutOptions { MaxFailedAccessAttempts = MaxFailures, DefaultLockoutTimeSpan = LockoutLasts };
        });

        // The passkey is all that somebody shows, not even his name.
        services.Configure<IdentityPasskeyOptions>(passkeys => (passkeys.UserVerificationRequirement, passkeys.ResidentKeyRequirement, passkeys.AuthenticatorTimeout) = ("required", "required", CeremonyLasts));
    }

    public static void Map(IEndpointRouteBuilder pages)
    {
        pages.MapLazily(HttpMethods.Post, Routes.SignInPassword,
            (HttpContext context, UserSignIn users, UserManager<User> manager) => users.EnterWithPasswordAsync(context, manager));
        pages.MapLazily(HttpMethods.Post, Routes.SignInPasskey,
            (HttpContext context, UserSignIn users, IPasskeyHandler<User> passkeys) => users.EnterWithPasskeyAsync(context, passkeys));
        pages.MapLazily(HttpMethods.Post, Routes.SignInPasskey + Routes.PasskeyOptions,
            async (HttpContext context, UserSignIn users, IPasskeyHandler<User> passkeys) =>
        {
            var made = await passkeys.MakeRequestOptionsAsync(null, context);
            return users.Ask(made.RequestOptionsJson, made.AssertionState!);
        });
        pages.MapLazily(HttpMethods.Post, Routes.Credentials,
            (HttpContext context, UserSignIn users, UserManager<User> manager, IPasskeyHandler<User> passkeys) =>
                users.ChooseAsync(context, manager, passkeys));
        pages.MapLazily(HttpMethods.Post, Routes.Credentials + Routes.PasskeyOptions,
            async (HttpContext context, UserSignIn users, UserManager<User> manager, IPasskeyHandler<User> passkeys) =>
        {
            if (await users.WhoChoosesAsync(context, await SignIn.ReadFormAsync(context), manager) is not { } user)
            {
                return Results.Unauthorized();
            }

            var made = await passkeys.MakeCreationOptionsAsync(new PasskeyUserEntity { Id = user.Name, Name = user.Name, DisplayName = user.Name }, context);
            return users.Ask(made.CreationOptionsJson, made.AttestationState!);
        });
    }

    /// <summary>What the browser is asked, and what it has to bring along with its answer.</summary>
    private IResult Ask(string options, string state) => Results.Json(new { options = JsonDocument.Parse(options).RootElement, state = _protector.Protect(state, CeremonyLasts) });

    private async Task<IResult> EnterWithPasswordAsync(HttpContext context, UserManager<User> manager)
    {
        var form = await SignIn.ReadFormAsync(context);
        var problem = await SignIn.CatchUpAsync(context, SignInProblems.Password);
        if (!await _turn.WaitAsync(deadlines.Of(Patience), context.RequestAborted))
        {
            rejections.Write(context, "Too many password sign-ins are in progress.");
            return Results.LocalRedirect(SignIn.RetryAddress(SignInProblems.Busy, form["to"]));
        }

        try
        {
            if (limits.HasFailed(context) is { } refused)
            {
                return refused;
            }

            var (user, password) = (await manager.FindByIdAsync(form["name"].ToString()), form["password"].ToString());
            if (user is not null)
            {
                // Only names of accounts are recorded: what else is typed there may be a password.
                new Admission(null, AuditContexts.OfSignIn(context, null, "signIn") with { Resource = AuditContexts.ResourceOf(Routes.Account(user.Name)) }).AttachTo(context);
            }

            if (password.Length > MaxPasswordLength || user?.PasswordHash is null)
            {
                hasher.VerifyHashedPassword(Nobody, _nobodys, password[..Math.Min(password.Length, MaxPasswordLength)]);
                return SignIn.Refuse(context, problem, WhyWrong(user), form["to"]);
            }

            // Identity may hash it anew.
            var hash = user.PasswordHash;
            var isRight = await manager.CheckPasswordAsync(user, password);
            if (await manager.IsLockedOutAsync(user))
            {
                return SignIn.Refuse(
                    context, problem, $"The password of '{user.Name}' is locked after wrong attempts.", form["to"]);
            }

            user.Audit = WriteHeaders.AuditOf(context)! with { Operation = "lockOut" };
            await (isRight ? manager.ResetAccessFailedCountAsync(user) : manager.AccessFailedAsync(user));
            var caller = isRight ? directory.FindByPassword(user.Name, hash, user.PasswordHash) : null;
            return await SignIn.EnterAsync(context, caller, problem, WhyWrong(user), form["to"]);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>The count of uses that some passkeys have is compared with that of the registration: to keep it would make signing in a write.</summary>
    private async Task<IResult> EnterWithPasskeyAsync(HttpContext context, IPasskeyHandler<User> passkeys)
    {
        var form = await SignIn.ReadFormAsync(context);
        var problem = await SignIn.CatchUpAsync(context, SignInProblems.Passkey);
        var (state, made) = StateOf(form);
        var result = await passkeys.PerformAssertionAsync(new PasskeyAssertionContext { HttpContext = context, CredentialJson = form["credential"].ToString(), AssertionState = state });
        if (!result.Succeeded)
        {
            var cause = state is null ? "Its challenge has expired, or cannot be decrypted." : result.Failure.Message;
            return SignIn.Refuse(context, problem, $"A passkey was rejected. {cause}", form["to"]);
        }

        var isNew = _answered.Takes(state!, made);
        var caller = isNew ? directory.Find(AccessKind.Passkey, UserStore.IdOf(result.Passkey.CredentialId)) : null;
        const string Replayed = "The passkey's response was already used, or its challenge is too old.";
        return await SignIn.EnterAsync(context, caller, SignInProblems.Passkey, Replayed, form["to"]);
    }

    /// <summary>Keeps a new passkey or password, and signs in with it.</summary>
    private async Task<IResult> ChooseAsync(HttpContext context, UserManager<User> manager, IPasskeyHandler<User> passkeys)
    {
        var form = await SignIn.ReadFormAsync(context);
        var back = form["code"].ToString() is { Length: > 0 } code ? $"{Routes.Invitation(code)}?" : $"{Routes.OwnAccount}?";
        var problem = await SignIn.CatchUpAsync(context, SignInProblems.Invitation);
        if (await WhoChoosesAsync(context, form, manager) is not { } user)
        {
            return SignIn.Refuse(context, problem, "A new credential came without a valid invitation or session.");
        }

        if (form["password"].ToString() is { Length: > 0 } password)
        {
            if (context.RequestServices.GetService<IConsortium>() is not null)
            {
                // Every member would receive the hash, even if the state then rejected it.
                return Results.LocalRedirect($"{back}wrong={SignInProblems.NoPasswords}");
            }

            // Identity does not replace one without being shown it, and whoever chooses has shown something better.
            user.PasswordHash = null;
            var set = password.Length <= MaxPasswordLength ? await manager.AddPasswordAsync(user, password) : IdentityResult.Failed();
            return set.Succeeded ? await EnterAsync(AccessKind.Password, user.Name) : Results.LocalRedirect($"{back}wrong={ProblemOf(set, SignInProblems.Weak)}");
        }

        var made = await passkeys.PerformAttestationAsync(new PasskeyAttestationContext { HttpContext = context, CredentialJson = form["credential"].ToString(), AttestationState = StateOf(form).State });
        if (!made.Succeeded || made.UserEntity.Id != user.Name)
        {
            rejections.Write(context, $"A new passkey of '{user.Name}' was rejected. {made.Failure?.Message}");
            return Results.LocalRedirect($"{back}wrong={SignInProblems.Passkey}");
        }

        made.Passkey.Name = form["label"].ToString() is { Length: > 0 and <= MaxPasswordLength } label ? label : null;
        var added = await manager.AddOrUpdatePasskeyAsync(user, made.Passkey);
        return added.Succeeded ? await EnterAsync(AccessKind.Passkey, UserStore.IdOf(made.Passkey.CredentialId)) : Results.LocalRedirect($"{back}wrong={ProblemOf(added, SignInProblems.Passkey)}");

        Task<IResult> EnterAsync(AccessKind kind, string name) => SignIn.EnterAsync(
            context, directory.Find(kind, name), SignInProblems.NotKept, "The new credential no longer exists.",
            Routes.OwnAccount);
    }

    /// <summary>An unknown name is not logged, because it can be a password in the wrong field.</summary>
    private static string WhyWrong(User? user) => user switch
    {
        null => "A password sign-in named an account that does not exist.",
        { PasswordHash: null } => $"The account '{user.Name}' has no password.",
        _ => $"The password of '{user.Name}' is wrong.",
    };

    private static string ProblemOf(IdentityResult result, string otherwise) =>
        result.Errors.FirstOrDefault()?.Code is SignInProblems.Invitation or SignInProblems.NotKept ? result.Errors.First().Code : otherwise;

    /// <returns>Null when nobody is invited with the code of the form or, without one, signed in.</returns>
    private async Task<User?> WhoChoosesAsync(HttpContext context, IFormCollection form, UserManager<User> manager)
    {
        if (form["code"].ToString() is { Length: > 0 } code)
        {
            return directory.FindInvited(code) is { } invited ? new User(invited.Account, null, invited.Id) { Audit = AuditOf(new SignedIn(invited.Account, invited.Id)) } : null;
        }

        var cookie = await context.AuthenticateAsync(CookieAuthenticationDefaults.AuthenticationScheme);
        if (SignedIn.Of(cookie.Principal) is not { } shown || directory.Find(shown) is not { ChoosesCredentials: true } || await manager.FindByIdAsync(shown.Account) is not { } user)
        {
            return null;
        }

        user.Audit = AuditOf(shown);
        return user;

        AuditContext AuditOf(SignedIn who) => AuditContexts.OfSignIn(context, who, form["password"].ToString().Length > 0 ? "setPassword" : "addPasskey");
    }

    /// <returns>No state when it is not ours, or too old.</returns>
    private (string? State, DateTimeOffset Made) StateOf(IFormCollection form)
    {
        try
        {
            return (_protector.Unprotect(form["state"].ToString(), out var end), end - CeremonyLasts);
        }
        catch (CryptographicException)
        {
            return default;
        }
    }
}
