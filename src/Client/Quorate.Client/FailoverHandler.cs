using System.Net;
using System.Net.Http.Json;

namespace Quorate.Client;

/// <summary>
/// Sends a request again, to the next gateway, when one cannot be reached or has no quorum. A write gets an idempotency key first, so it is applied once. It stays with the gateway that answered.
/// </summary>
public sealed class FailoverHandler(IReadOnlyList<Uri> gateways) : DelegatingHandler
{
    private int _current;

    /// <summary>For how long after a request's first failure it is sent again.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(10);

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        QuorateTelemetry.ObserveAsync(request, () => SendUntilAnsweredAsync(request, cancellationToken));

    private async Task<HttpResponseMessage> SendUntilAnsweredAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A stream can be read only once.
        var isRepeatable = request.Content is null or JsonContent;
        if (isRepeatable && request.Method != HttpMethod.Get && !request.Headers.Contains(Headers.IdempotencyKey))
        {
            request.Headers.Add(Headers.IdempotencyKey, Guid.NewGuid().ToString("N"));
        }

        long? firstFailure = null;
        for (var attempt = 1; ; attempt++)
        {
            var place = Volatile.Read(ref _current);
            request.RequestUri = new Uri(gateways[place], request.RequestUri!.PathAndQuery);
            try
            {
                var response = await base.SendAsync(request, cancellationToken);
                if (response.StatusCode is not (HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout) || !MovesOn(place))
                {
                    return response;
                }

                response.Dispose();
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
            {
                // Also when the caller gave up: a gateway that hangs shows in no other way.
                var goesOn = MovesOn(place);
                cancellationToken.ThrowIfCancellationRequested();
                if (!goesOn)
                {
                    throw new HttpRequestException($"No gateway answers ({string.Join(", ", gateways)}): {error.GetBaseException().Message}", error);
                }
            }

            await Task.Delay(Random.Shared.Next(Math.Min(1000, 100 * (attempt / gateways.Count))), cancellationToken);
            QuorateTelemetry.Retries.Add(1);
        }

        bool MovesOn(int from)
        {
            Interlocked.CompareExchange(ref _current, (from + 1) % gateways.Count, from);
            firstFailure ??= Environment.TickCount64;
            return isRepeatable && Environment.TickCount64 - firstFailure < Patience.TotalMilliseconds;
        }
    }
}
