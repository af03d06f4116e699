using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Requests a receipt for a write in Byzantine mode.</summary>
internal static class ReceiptHeader
{
    public static readonly ParameterDoc Doc = new(
        Headers.Receipt,
        ParameterLocation.Header,
        $"In Byzantine mode, true requests a receipt. The response header of this name then contains an id for `GET {Routes.Receipts}/{{id}}`.")
    {
        Type = JsonSchemaType.Boolean,
    };

    /// <returns>The value for <see cref="WriteOptions.Answered"/>; null if no receipt is requested.</returns>
    /// <exception cref="InvalidArgumentException">The header is neither true nor false.</exception>
    /// <exception cref="RefusedRequestException">The gateway runs in another mode.</exception>
    public static Action<long>? Read(HttpContext context)
    {
        if (!context.Request.Headers.TryGetValue(Headers.Receipt, out var value))
        {
            return null;
        }

        return !bool.TryParse(value, out var isWanted)
            ? throw new InvalidArgumentException(Headers.Receipt, $"{Headers.Receipt} must be true or false, but is '{value}'.")
            : isWanted ? Announce(context.Consortium(Headers.Receipt), context.Response) : null;
    }

    /// <summary>A write can outlive its request, and the server then reuses the response.</summary>
    private static Action<long> Announce(IConsortium consortium, HttpResponse response)
    {
        var (gate, hasEnded) = (new Lock(), false);
        response.OnCompleted(() =>
        {
            using var alone = gate.EnterScope();
            hasEnded = true;
            return Task.CompletedTask;
        });
        return request =>
        {
            using var alone = gate.EnterScope();
            if (!hasEnded && !response.HasStarted)
            {
                response.Headers[Headers.Receipt] = consortium.ReceiptIdOf(request);
            }
        };
    }
}
