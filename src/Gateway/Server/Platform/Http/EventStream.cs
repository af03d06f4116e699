using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Platform.Http;

/// <summary>What one event of a stream carries.</summary>
/// <param name="Id">What a client that was cut off sends as <c>Last-Event-ID</c>; null: it goes on from the event before.</param>
internal readonly record struct StreamEvent<T>(IConvertible? Id, T Data);

/// <summary>
/// Server-sent events (HTML, §9.2), each with its data as one line of JSON. The framework's own result writes no comments: here one is sent after every
/// <see cref="SignsOfLife.Interval"/> of silence.
/// </summary>
internal sealed class EventStream<T>(IAsyncEnumerable<StreamEvent<T>> events) : IResult, IEndpointMetadataProvider
{
    private const string MediaType = "text/event-stream";

    /// <summary>How soon a client connects again, in milliseconds.</summary>
    private static readonly byte[] Retry = "retry: 1000\n\n"u8.ToArray();

    private static readonly byte[] Comment = ":\n\n"u8.ToArray();

    /// <summary>Whether the response starts with the first event, so that a failure before it gets its own status.</summary>
    public bool AwaitsFirstEvent { get; init; }

    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) =>
        builder.Metadata.Add(new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(T), [MediaType]));

    public async Task ExecuteAsync(HttpContext context)
    {
        var response = context.Response;
        response.ContentType = MediaType;
        response.Headers.CacheControl = "no-cache";
        ReverseProxy.DisableBuffering(response.Headers);
        if (HttpMethods.IsHead(context.Request.Method))
        {
            return;
        }

        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        var lifetime = context.RequestServices.GetRequiredService<IHostApplicationLifetime>();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lifetime.ApplicationStopping);
        try
        {
            await SendAsync(response.BodyWriter, context.RequestServices.GetRequiredService<TimeProvider>(), end.Token);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The client has gone, or the gateway stops: whoever follows connects again.
        }
    }

    private async Task SendAsync(PipeWriter body, TimeProvider time, CancellationToken end)
    {
        await using var each = events.GetAsyncEnumerator(end);
        if (AwaitsFirstEvent && await each.MoveNextAsync())
        {
            Write(body, each.Current);
        }

        await body.WriteAsync(Retry, end);
        while (true)
        {
            var next = each.MoveNextAsync().AsTask();
            await next.WithSignsOfLifeAsync(body, Comment, time);
            if (!await next)
            {
                return;
            }

            Write(body, each.Current);
            await body.FlushAsync(end);
        }
    }

    private static void Write(PipeWriter body, StreamEvent<T> item)
    {
        if (item.Id is { } id)
        {
            Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"id: {id}\n"), body);
        }

        body.Write("data: "u8);
        using (var writer = ApiJson.WriterOn(body))
        {
            JsonSerializer.Serialize(writer, item.Data, StreamJson.Events);
        }

        body.Write("\n\n"u8);
    }
}
