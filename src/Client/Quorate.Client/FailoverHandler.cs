using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;

namespace Quorate.Client;

/// <summary>
/// Sends a request again, to the next gateway, when one cannot be reached, hangs or has no quorum, and stays with the one that answers. A write to one of the primitives below gets an
/// idempotency key first, so it is applied once. Any other act is sent again only if it never left.
/// </summary>
public sealed class FailoverHandler(IReadOnlyList<Uri> gateways) : DelegatingHandler
{
    private static readonly string[] AppliedOnce =
    [
        Routes.Kv, Routes.Cache, Routes.Locks, Routes.Queues, Routes.Elections, Routes.Counters, Routes.Sessions, Routes.Events, Routes.Transactions, Routes.Batch,
        Routes.Workflows, Routes.TaskQueues, Routes.Proposals,
    ];

    /// <summary>They do no harm twice, and their keys would push others out of the cluster's memory.</summary>
    private static readonly string[] Renewals = ["renew", "extend", "keepalive"];

    private static readonly string[] Waits = ["acquire", "dequeue", "take", "campaign"];

    private int _current;

    /// <summary>How long a gateway has for a request that waits for nothing.</summary>
    public TimeSpan AnswerLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>For how long a request is sent again. Each gateway is tried once in any case.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(10);

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        QuorateTelemetry.ObserveAsync(request, () => SendUntilAnsweredAsync(request, cancellationToken));

    private async Task<HttpResponseMessage> SendUntilAnsweredAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (target, verb) = (request.RequestUri!.PathAndQuery, request.Method == HttpMethod.Post ? request.RequestUri.Segments[^1].Split(':')[^1] : "");
        var isOfState = request.Content is null or JsonContent && AppliedOnce.Any(route => target.StartsWith(route, StringComparison.Ordinal));
        var isRepeatable = isOfState || request.Method == HttpMethod.Get;
        var isPrompt = isRepeatable && !Waits.Contains(verb) && !target.Contains("waitMs=", StringComparison.Ordinal);
        var isRenewal = Renewals.Contains(verb) && !target.StartsWith(Routes.Events, StringComparison.Ordinal);
        if (isOfState && request.Method != HttpMethod.Get && !isRenewal && !request.Headers.Contains(Headers.IdempotencyKey))
        {
            request.Headers.Add(Headers.IdempotencyKey, Guid.NewGuid().ToString("N"));
        }

        var failing = Stopwatch.StartNew();
        for (var attempt = 1; ; attempt++)
        {
            var (place, asked) = (Volatile.Read(ref _current), Stopwatch.StartNew());
            request.RequestUri = new Uri(gateways[place], target);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(isPrompt ? AnswerLimit : Timeout.InfiniteTimeSpan);
            try
            {
                var response = await base.SendAsync(request, limit.Token);
                if (response.StatusCode is not (HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout) || !MovesOn() || !isRepeatable)
                {
                    return response;
                }

                response.Dispose();
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // A renewal, or a long poll, that its caller gives up has met a gateway that hangs.
                _ = (isRenewal || asked.ElapsedMilliseconds > 1.5 * Outages.LongPollMs) && MovesOn();
                throw;
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
            {
                if (!MovesOn() || !(isRepeatable || error is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError }))
                {
                    throw new HttpRequestException($"No gateway answers ({string.Join(", ", gateways)}): {error.GetBaseException().Message}", error);
                }
            }

            await Task.Delay(Random.Shared.Next(Math.Min(1000, 100 * (attempt / gateways.Count))), cancellationToken);
            QuorateTelemetry.Retries.Add(1);

            bool MovesOn()
            {
                Interlocked.CompareExchange(ref _current, (place + 1) % gateways.Count, place);
                if (!isPrompt && asked.Elapsed > AnswerLimit / 2)
                {
                    // It was served until now.
                    failing.Restart();
                }

                return attempt < gateways.Count || failing.Elapsed < Patience;
            }
        }
    }
}
