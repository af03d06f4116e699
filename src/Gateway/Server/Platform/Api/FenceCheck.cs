using Quorate.Core.StateMachine.Locks;
using Quorate.Node.Access;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// Checks <c>X-Fencing</c> for a write that is not one log entry, just before the write. The state machine checks the
/// fence of every other write atomically.
/// </summary>
internal static class FenceCheck
{
    /// <summary>Adds the check to a write whose handler does not declare the header.</summary>
    public static void ApplyTo(EndpointBuilder write)
    {
        if (write.Metadata.Contains(FencingHeader.Doc) || write.Metadata.OfType<RejectsFences>().Any())
        {
            return;
        }

        write.Metadata.Add(new EndpointProblems([ApiProblems.StaleToken, ApiProblems.NoQuorum]));
        var handler = write.RequestDelegate!;
        write.RequestDelegate = async context =>
        {
            await RequireAsync(FencingHeader.Read(context.Request.Headers), context);
            await handler(context);
        };
    }

    /// <exception cref="RefusedRequestException">The fence is stale.</exception>
    public static async ValueTask RequireAsync(Fence? fence, HttpContext context)
    {
        if (fence is not { } given)
        {
            return;
        }

        var cluster = context.RequestServices.GetRequiredService<ClusterClient>();
        var stale = await cluster.ReadAsync(state => state.WouldRefuse(given), context.RequestAborted);
        if (stale is not null)
        {
            var results = context.RequestServices.GetRequiredService<ResultViews>();
            throw new RefusedRequestException(results.ProblemOf(stale, cluster.Calendar));
        }
    }
}

/// <summary>Marks a write that rejects every fence, whether it holds or not.</summary>
internal sealed record RejectsFences;
