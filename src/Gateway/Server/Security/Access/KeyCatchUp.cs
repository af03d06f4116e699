using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Catches up with the cluster's keys before a cookie with an unknown key is rejected. It also does so before each step
/// of a sign-in, because the previous or the next step can be at another gateway.
/// </summary>
internal sealed class KeyCatchUp(RequestDelegate next, SharedKeys keys, CallerLookup callers, ClusterClient cluster)
{
    private static readonly UnavailableKey Unavailable =
        new("This gateway lacks the key of your session, and cannot ask a leader for it now.");

    private readonly SharedFetch<bool> _catchUp = new(TimeSpan.FromMilliseconds(5), keys.CatchUpAsync);

    public async Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        var isSignIn = request.Path.StartsWithSegments(Routes.SignIn, out var step)
            && (step.HasValue || HttpMethods.IsPost(request.Method));
        if (isSignIn || callers.HasUnreadableCookie(context))
        {
            var isCurrent = cluster.IsCurrent() && await _catchUp.NextAsync();
            if (!isCurrent)
            {
                context.Features.Set(Unavailable);
            }
        }

        await next(context);
    }
}
