using System.Runtime.InteropServices;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Options;

namespace Quorate.Server.Platform.Live;

/// <summary>Applies the limit of a request body to a hub call. The limit of a hub message is higher, because it includes the envelope.</summary>
internal sealed class HubBodyLimit(IOptions<GatewayOptions> options) : IHubFilter
{
    private const int EnvelopeBytes = 32 << 10;

    public static long MaxMessageBytes(int maxPayloadBytes) => (long)maxPayloadBytes + EnvelopeBytes;

    /// <summary>
    /// SignalR would close the connection too, but it passes on only the text of a <see cref="HubException"/>.
    /// </summary>
    /// <param name="received">The bytes of a message that is not complete yet.</param>
    public static void RequireRoom(long received, int maxPayloadBytes)
    {
        if (received >= MaxMessageBytes(maxPayloadBytes))
        {
            throw new HubException(
                $"{ErrorCodes.PayloadTooLarge}: A message can have at most {MaxMessageBytes(maxPayloadBytes)} bytes "
                + $"(Gateway:MaxPayloadBytes and {EnvelopeBytes >> 10} KiB).");
        }
    }

    public ValueTask<object?> InvokeMethodAsync(HubInvocationContext invocationContext, Func<HubInvocationContext, ValueTask<object?>> next)
    {
        var limit = options.Value.MaxPayloadBytes;
        var bodies = invocationContext.HubMethodArguments.OfType<JsonElement>();
        return bodies.Any(body => JsonMarshal.GetRawUtf8Value(body).Length > limit)
            ? throw new HubException($"{ErrorCodes.PayloadTooLarge}: 'request' is larger than {limit} bytes (Gateway:MaxPayloadBytes).")
            : next(invocationContext);
    }
}
