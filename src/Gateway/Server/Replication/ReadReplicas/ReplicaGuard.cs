using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>Admits a request to a separate read replica by the permissions that its token has at the source.</summary>
internal sealed class ReplicaGuard(RequestDelegate next, ReplicaReaders readers)
{
    public async Task InvokeAsync(HttpContext context)
    {
        // Nothing is served without an endpoint.
        if (context.GetEndpoint() is not { } endpoint || context.Request.Path.StartsWithSegments("/healthz"))
        {
            await next(context);
            return;
        }

        var rights = await readers.RightsOfAsync(AccessGuard.TokenOf(context.Request).ToString(), context.RequestAborted);
        var route = new Guarded(endpoint);
        if (AccessGuard.Refuse(context, endpoint, route.Need, AccessLevels.Read, rights) is { } refusal)
        {
            await refusal.ExecuteAsync(context);
            return;
        }

        var caller = new Caller(new SignedIn(rights.View.Account ?? "", Proof: ""), rights);
        new Admitted(caller, route, Audit: null).AttachTo(context);
        await next(context);
    }
}
