using System.Runtime.InteropServices;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Options;

namespace Quorate.Server.Platform.Live;

/// <summary>Applies the limit of a request body to a hub call. The limit of a hub message is higher, because it includes the envelope.</summary>
internal sealed class HubBodyLimit(IOptions<GatewayOptions> options) : IHubFilter
{
    public ValueTask<object?> InvokeMethodAsync(HubInvocationContext invocationContext, Func<HubInvocationContext, ValueTask<object?>> next)
    {
        var limit = options.Value.MaxPayloadBytes;
        var bodies = invocationContext.HubMethodArguments.OfType<JsonElement>();
        return bodies.Any(body => JsonMarshal.GetRawUtf8Value(body).Length > limit)
            ? throw new HubException($"{ErrorCodes.PayloadTooLarge}: 'request' is larger than {limit} bytes (Gateway:MaxPayloadBytes).")
            : next(invocationContext);
    }
}
