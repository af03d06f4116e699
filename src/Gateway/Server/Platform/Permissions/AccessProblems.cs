using Quorate.Server.Platform.Hosting;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Why somebody is not let in, or may not do what he asks.</summary>
internal static class AccessProblems
{
    public static readonly ProblemKind Unauthorized = new(ErrorCodes.Unauthorized, Status401Unauthorized, "Authentication is required");
    public static readonly ProblemKind NotAllowed = new(
        ErrorCodes.Forbidden, Status403Forbidden, "Permission denied", ("area", typeof(string)), ("level", typeof(string)));

    public static ProblemResult SignIn => new(
        Unauthorized, "Send a valid token as 'Authorization: Bearer …', or sign in with a browser. "
            + "The initial token is in the file 'admin-token' in the gateway's data directory.");

    public static ProblemResult NotKnownYet => new(
        ApiProblems.NoQuorum,
        "This gateway has not caught up with a leader since it started, so it cannot check whether your access was revoked. "
            + "Only cluster health can be read until it has. Retry later, restore the quorum if it is lost, or use a gateway that kept running.")
    { RetryAfterMs = ApiProblems.NoQuorumRetryMs };

    public static ProblemResult MemberNotReady => new(
        ApiProblems.NoQuorum, "This member cannot check tokens: it is starting, has no quorum, or its key is not admitted. Its log has the reason.")
    { RetryAfterMs = ApiProblems.NoQuorumRetryMs };

    public static ProblemResult MemberRemoved => new(
        ConsortiumRoutes.MemberDenied, "This gateway's member has been removed from the cluster, together with its accounts and tokens.");

    public static ProblemResult Lagging => new(
        ApiProblems.NoQuorum,
        "This gateway lags behind the leader or reaches none, so it cannot check the credential yet.")
    { RetryAfterMs = ApiProblems.NoQuorumRetryMs };

    /// <summary>The error codes are a released set, and clients retry this one at another gateway.</summary>
    public static ProblemResult Unchecked(string detail) =>
        new(ApiProblems.NoQuorum with { Title = "The credential cannot be checked now" }, detail)
        {
            RetryAfterMs = ApiProblems.NoQuorumRetryMs,
        };

    /// <param name="name">What it is about; null: all of the area.</param>
    public static ProblemResult Forbidden(string area, string level, string? name) => new ProblemResult(
        NotAllowed, $"This requires permission to {level} {ScopeOf(area, name)}. "
            + "Ask an administrator for a role that grants it.")
        .With("area", area).With("level", level);

    /// <summary>The names of areas are not all plural nouns, so they are quoted.</summary>
    private static string ScopeOf(string area, string? name)
    {
        if (AccessGrant.IsEverything(area, name))
        {
            return "everything";
        }

        return string.IsNullOrEmpty(name) ? $"the entire area '{area}'" : $"'{name}' in the area '{area}'";
    }
}

internal static class RightsExtensions
{
    /// <summary>Who calls; null where there is no sign-in.</summary>
    public static Caller? Caller(this HttpContext context) => (Admission.Of(context) as Admitted)?.Caller;

    /// <summary>What the caller may do; everything where there is no sign-in.</summary>
    public static Rights Rights(this HttpContext context) =>
        context.Caller()?.Rights
        ?? (GatewayConfiguration.AsksWhoItIs(context.RequestServices.GetRequiredService<IConfiguration>()) ? Permissions.Rights.None : Permissions.Rights.All);

    /// <exception cref="RefusedRequestException">He may not.</exception>
    public static void Require(this Rights rights, string area, string level, string? name)
    {
        if (!rights.Allows(area, level, name))
        {
            throw new RefusedRequestException(AccessProblems.Forbidden(area, level, name));
        }
    }
}
