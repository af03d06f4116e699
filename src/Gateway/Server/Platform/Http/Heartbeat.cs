using System.Net.Mime;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Http;

/// <summary>
/// Signs of life for a request that waits long, for a lock or a message: spaces, which mean nothing before a JSON text. With the first one the status is
/// out as well, before anybody knows the answer: it is 200 then, and a problem says by its own <c>status</c> what it would have been. Only a client that
/// looks there can make use of that, so this is done for those who ask for it, with <c>Prefer: heartbeat</c> (RFC 7240). An answer that comes before the
/// first space has its own status.
/// </summary>
internal sealed class Heartbeat(RequestDelegate next, TimeProvider time)
{
    private const string Prefer = "Prefer";
    private const string Applied = "Preference-Applied";
    private const string Preference = "heartbeat";

    private static readonly byte[] Space = " "u8.ToArray();

    private static readonly ParameterDoc Doc = new(
        Prefer,
        ParameterLocation.Header,
        $"`{Preference}`: while the request waits, the gateway sends a space every {SignsOfLife.Interval.TotalSeconds} seconds to prevent proxy timeouts. "
        + "After the first space the HTTP status is always 200; an error body carries the actual status in `status`.");

    /// <summary>Describes the header where it is of use: where the body says how long to wait.</summary>
    public static void Describe(IEndpointConventionBuilder endpoints) => endpoints.Finally(endpoint =>
    {
        if (endpoint.Metadata.OfType<IAcceptsMetadata>().Any(body => typeof(IWaitingRequest).IsAssignableFrom(body.RequestType)))
        {
            endpoint.Metadata.Add(Doc);
        }
    });

    public Task InvokeAsync(HttpContext context) =>
        HttpMethods.IsPost(context.Request.Method) && context.Request.Headers[Prefer] is { Count: > 0 } preferences
        && preferences.Any(value => value?.Split(',', StringSplitOptions.TrimEntries).Contains(Preference, StringComparer.OrdinalIgnoreCase) == true)
            ? BeatAsync(context)
            : next(context);

    private async Task BeatAsync(HttpContext context)
    {
        var (response, body) = (context.Features.GetRequiredFeature<IHttpResponseFeature>(), context.Features.GetRequiredFeature<IHttpResponseBodyFeature>());
        using var held = new HeldBody();
        var answer = new HeldResponse();
        context.Features.Set<IHttpResponseFeature>(answer);
        context.Features.Set<IHttpResponseBodyFeature>(held);
        response.Headers[Applied] = Preference;
        ReverseProxy.DisableBuffering(response.Headers);
        response.Headers.ContentType = MediaTypeNames.Application.Json;
        response.OnStarting(
            _ =>
            {
                // A warning about the request is known before the wait begins, so it can leave with the first space.
                response.Headers.Warning = answer.Headers.Warning;
                return Task.CompletedTask;
            },
            context);
        try
        {
            var working = next(context);
            await working.WithSignsOfLifeAsync(body.Writer, Space, time);
            await working;
            if (!response.HasStarted)
            {
                response.Headers.ContentType = default;
                answer.CopyTo(response);
            }

            await held.SendToAsync(body.Writer, context.RequestAborted);
            answer.IsSent = !context.RequestAborted.IsCancellationRequested;
        }
        finally
        {
            // They ask whether the answer has gone out.
            await answer.CompleteAsync();
            context.Features.Set(response);
            context.Features.Set(body);
        }
    }
}
