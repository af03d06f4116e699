using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Retries;

/// <summary>Marks a write that changes nothing, such as a preview. It is safe to repeat, so it needs no key.</summary>
internal sealed record ChangesNothing;

/// <summary>
/// Ensures that no write ignores <c>Idempotency-Key</c> or <c>X-Sequence</c>. A handler that declares a header honors it.
/// For any other handler, the key gets a <see cref="StoredResponse"/>, and a sequence number is rejected.
/// </summary>
internal static class RetryGuard
{
    public static void ApplyTo(EndpointBuilder write)
    {
        // Routes outside of the API description, such as sign-in, have responses that must not be stored.
        if (write.Metadata.Any(each => each is ChangesNothing or IExcludeFromDescriptionMetadata))
        {
            return;
        }

        var declaresKey = Declares(write, Headers.IdempotencyKey);
        var stored = write.Metadata.OfType<StoredResponse>().LastOrDefault();
        if (!declaresKey)
        {
            stored ??= StoredResponse.InCluster;
            write.Metadata.Add(WriteHeaders.IdempotencyKeyDoc);
        }

        if (stored is null && Declares(write, Headers.Sequence))
        {
            write.RequestDelegate = RequestDigest.Before(write.RequestDelegate!);
            return;
        }

        if (stored is not null)
        {
            write.Metadata.Add(new EndpointProblems(IdempotentWrite.Problems));
        }

        var handler = write.RequestDelegate!;
        write.RequestDelegate = context =>
        {
            RejectSequence(context);
            var hasKey = context.Request.Headers.ContainsKey(Headers.IdempotencyKey);
            return stored is not null && hasKey ? stored.RunAsync(context, handler) : handler(context);
        };
    }

    /// <exception cref="InvalidArgumentException">The request has a sequence number.</exception>
    public static void RejectSequence(HttpContext context)
    {
        if (context.Request.Headers.ContainsKey(Headers.Sequence))
        {
            throw new InvalidArgumentException(
                Headers.Sequence, $"A session cannot number this write. Send {Headers.IdempotencyKey} instead.");
        }
    }

    private static bool Declares(EndpointBuilder write, string header) =>
        write.Metadata.OfType<ParameterDoc>().Any(parameter => parameter.Name == header);
}
