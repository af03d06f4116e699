using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>
/// Sends a request again, to the next gateway, when one cannot be reached, hangs, is overloaded or has no quorum, and stays with the one that answers. A write gets an
/// idempotency key first, so it is applied once. An act that no key makes safe, such as a change of members, is sent again only if it never left.
/// </summary>
/// <remarks>A gateway that waits for a lock is as silent as one that is frozen. So while an answer is due, the gateway is asked whether it lives, and left if only another does.</remarks>
public sealed class FailoverHandler(IReadOnlyList<Uri> gateways) : DelegatingHandler
{
    private static readonly TimeSpan ActLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LongestTimer = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    private readonly (long At, Task<bool>? Lives)[] _probes = new (long, Task<bool>?)[gateways.Count];
    private readonly string[] _basePaths = [.. gateways.Select(each => Routes.BasePathOf(each) + "/").Where(path => path != "/")
        .OrderByDescending(path => path.Length)];
    private int _current;

    /// <summary>How long a gateway has for an answer, beyond the time that it is asked to wait.</summary>
    public TimeSpan AnswerLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>For how long after its first failure a request is sent again. Each gateway is tried once in any case.</summary>
    /// <remarks>A write that may have been applied is sent again for at most one minute beyond its wait.</remarks>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often a silent gateway is asked whether it lives, and how long it has to say so.</summary>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>False in a short-lived process without listeners, which saves the creation of the instruments.</summary>
    internal bool IsObserved { get; init; } = true;

    internal TimeProvider KeyClock { get; init; } = BootClock.Instance;

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Each gateway may have another sub-path, and retries and telemetry classify a request by its route alone.
        var url = request.RequestUri!;
        if (_basePaths.FirstOrDefault(path => url.AbsolutePath.StartsWith(path, StringComparison.Ordinal)) is { } basePath)
        {
            request.RequestUri = new Uri(url, url.PathAndQuery[(basePath.Length - 1)..]);
        }

        return IsObserved
            ? QuorateTelemetry.ObserveAsync(request, () => SendUntilAnsweredAsync(request, cancellationToken))
            : SendUntilAnsweredAsync(request, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendUntilAnsweredAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        var (target, repetition, failing) = (request.RequestUri!.PathAndQuery, Repetition.Of(request), new Stopwatch());
        if (repetition.NeedsKey && !request.Headers.Contains(Headers.IdempotencyKey))
        {
            request.Headers.Add(Headers.IdempotencyKey, Guid.NewGuid().ToString("N"));
        }

        // Following a redirect changes these parts of the request, and the next attempt needs the originals.
        var original = (request.Method, request.Content, request.Headers.Authorization);
        var window = new KeyWindow(repetition.KeyWait) { Clock = KeyClock };
        var hasKey = request.Headers.Contains(Headers.IdempotencyKey);
        for (var attempt = 1; ; attempt++)
        {
            var sentAt = KeyClock.GetTimestamp();
            var pause = TimeSpan.FromMilliseconds(Random.Shared.Next(Math.Min(1000, 100 * (attempt / gateways.Count))));
            var (place, asked) = (Volatile.Read(ref _current), Stopwatch.StartNew());
            request.RequestUri = Routes.At(gateways[place], target);
            (request.Method, request.Content, request.Headers.Authorization) = original;
            try
            {
                var response = await (repetition.IsSafe ? AttemptAsync(request, place, repetition.Wait, cancellation) : ActAsync(request, place, cancellation));
                var overload = await OverloadOfAsync(response, cancellation);
                if (overload is null && !IsUnavailable(response))
                {
                    return response;
                }

                if (overload is null && hasKey)
                {
                    window.NoteUncertain(sentAt);
                }

                if (!MovesOn() || !repetition.IsSafe)
                {
                    return response;
                }

                // Retry-After speaks for one gateway, so the others are asked first.
                if (overload is { } retryAfter && attempt >= gateways.Count)
                {
                    pause += retryAfter;
                    if (!HasPatienceFor(pause))
                    {
                        return response;
                    }
                }

                response.Dispose();
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                // A caller with less patience than the probes must not meet the same gateway each time.
                _ = (repetition.IsRenewal || asked.Elapsed > repetition.Wait + (ProbeInterval / 4)) && MovesOn();
                throw;
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
            {
                var wasSent = error is not HttpRequestException
                {
                    HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError,
                };
                if (wasSent && hasKey)
                {
                    window.NoteUncertain(sentAt);
                }

                if (!MovesOn() || (wasSent && !repetition.IsSafe))
                {
                    throw new HttpRequestException(
                        $"No gateway is responding ({string.Join(", ", gateways)}): {ReasonOf(error)}", error);
                }
            }

            await Task.Delay(pause, cancellation);
            QuorateTelemetry.Retries.Add(1);
            Repetition.NoteRepeated(request);

            bool MovesOn()
            {
                Interlocked.CompareExchange(ref _current, (place + 1) % gateways.Count, place);

                // A long wait that is cut short was served until now.
                if (attempt == 1 || (asked.Elapsed > AnswerLimit && asked.Elapsed < repetition.Wait))
                {
                    failing.Restart();
                }

                return attempt < gateways.Count ? window.Remaining > TimeSpan.Zero : HasPatienceFor(TimeSpan.Zero);
            }

            bool HasPatienceFor(TimeSpan delay) =>
                delay < window.Remaining && (Patience == Timeout.InfiniteTimeSpan || failing.Elapsed + delay < Patience);
        }
    }

    /// <summary>
    /// The innermost exception of a timeout only describes how the socket was closed, unless the connect timed out.
    /// </summary>
    private static string ReasonOf(Exception error)
    {
        if (error is OperationCanceledException { InnerException: not TimeoutException })
        {
            return "The gateway did not respond in time.";
        }

        return error.GetBaseException().Message;
    }

    private static bool IsUnavailable(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout;

    /// <summary>The pause that an overloaded gateway asks for; null for any other response.</summary>
    private static async ValueTask<TimeSpan?> OverloadOfAsync(
        HttpResponseMessage response, CancellationToken cancellation)
    {
        if (response.StatusCode != HttpStatusCode.TooManyRequests)
        {
            return null;
        }

        var problem = await QuorateClient.ReadProblemAsync(response, cancellation);
        if (problem.Code != ErrorCodes.Overloaded)
        {
            return null;
        }

        // The header is rounded up to whole seconds.
        if (problem.Extensions is { } members && members.TryGetValue("retryAfterMs", out var exact)
            && exact.ValueKind == JsonValueKind.Number && exact.TryGetInt32(out var ms))
        {
            return TimeSpan.FromMilliseconds(Math.Max(ms, 0));
        }

        return response.Headers.RetryAfter?.Delta ?? TimeSpan.Zero;
    }

    /// <summary>It has one chance, which is not spent on a gateway that is frozen. An upload takes as long as it takes.</summary>
    private async Task<HttpResponseMessage> ActAsync(HttpRequestMessage request, int place, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(request.Content is null or JsonContent ? ActLimit : Timeout.InfiniteTimeSpan);
        return gateways.Count > 1 && await IsFrozenAsync(place).WaitAsync(cancellation)
            ? throw new HttpRequestException(HttpRequestError.ConnectionError, $"{gateways[place]} does not respond to health checks.")
            : await base.SendAsync(request, limit.Token);
    }

    private async Task<HttpResponseMessage> AttemptAsync(HttpRequestMessage request, int place, TimeSpan wait, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(LimitAfter(wait));
        var answer = ReceiveAsync(request, Routes.BasePathOf(gateways[place]) + Routes.Blobs, limit);
        while (gateways.Count > 1 && !answer.IsCompleted)
        {
            await ((Task)answer).WaitAsync(ProbeInterval, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!answer.IsCompleted && IsFrozenAsync(place) is var frozen && await Task.WhenAny(answer, frozen) == frozen && await frozen)
            {
                await limit.CancelAsync();
            }
        }

        return await answer;
    }

    private TimeSpan LimitAfter(TimeSpan wait)
    {
        if (AnswerLimit == Timeout.InfiniteTimeSpan || AnswerLimit > LongestTimer - wait)
        {
            return Timeout.InfiniteTimeSpan;
        }

        return wait + AnswerLimit;
    }

    /// <summary>An answer in JSON counts when all of it is there. Streams and the content of blobs are the caller's to read.</summary>
    private async Task<HttpResponseMessage> ReceiveAsync(HttpRequestMessage request, string blobs, CancellationTokenSource limit)
    {
        var response = await base.SendAsync(request, limit.Token);
        if (response.Content.Headers.ContentType?.MediaType is [.., 'j', 's', 'o', 'n']
            && !request.RequestUri!.AbsolutePath.StartsWith(blobs, StringComparison.Ordinal))
        {
            // It stays in the content's buffer. One that fails to come closes its connection.
            limit.CancelAfter(LimitAfter(TimeSpan.Zero));
            await response.Content.ReadAsByteArrayAsync(limit.Token);
        }

        return response;
    }

    private async Task<bool> IsFrozenAsync(int place) =>
        !await LivesAsync(place) && (await Task.WhenAll(Enumerable.Range(0, gateways.Count).Where(other => other != place).Select(LivesAsync))).Contains(true);

    /// <summary>All requests that wait share one probe.</summary>
    private Task<bool> LivesAsync(int place)
    {
        lock (_probes)
        {
            return _probes[place] is (var at, { } lives) && Stopwatch.GetElapsedTime(at) < ProbeInterval ? lives : (_probes[place] = (Stopwatch.GetTimestamp(), ProbeAsync(gateways[place]))).Lives!;
        }
    }

    private async Task<bool> ProbeAsync(Uri gateway)
    {
        using var limit = new CancellationTokenSource(ProbeInterval);
        using var request = new HttpRequestMessage(HttpMethod.Get, Routes.At(gateway, Routes.Live));
        try
        {
            using var answer = await base.SendAsync(request, limit.Token);
            return true;
        }
        catch (Exception error) when (Outages.IsTransient(error))
        {
            return false;
        }
    }
}
