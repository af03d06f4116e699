using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Gateway.Http;

/// <summary>
/// What holds for every JSON body, whoever reads it: a byte order mark is skipped (RFC 8259 §8.1), and a member that is given twice is refused,
/// since one reader takes the first and another the last (§4). The body stays in the pipe's buffers for the endpoint.
/// </summary>
internal sealed class JsonBodies(RequestDelegate next)
{
    private const string Json = "application/json";

    private static readonly JsonDocumentOptions EachOnce = new() { AllowDuplicateProperties = false };

    private static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];

    public Task InvokeAsync(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<IAcceptsMetadata>()?.ContentTypes.Contains(Json) == true && context.Request.HasJsonContentType()
            ? CheckAsync(context)
            : next(context);

    private Task CheckAsync(HttpContext context)
    {
        // Most bodies are there by now.
        var reader = context.Request.BodyReader;
        if (context.Request.ContentLength is not null && reader.TryRead(out var read))
        {
            if (read.IsCompleted)
            {
                Check(reader, read.Buffer);
                return next(context);
            }

            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }

        return AwaitAsync(context, reader);
    }

    private async Task AwaitAsync(HttpContext context, PipeReader reader)
    {
        ReadOnlySequence<byte> body;
        try
        {
            body = await ReadAllAsync(reader, context.RequestAborted);
        }
        catch (BadHttpRequestException error)
        {
            context.Features.Set<IRequestBodyPipeFeature>(new FailedBody(error));
            await next(context);
            return;
        }

        Check(reader, body);
        await next(context);
    }

    private static void Check(PipeReader reader, in ReadOnlySequence<byte> body)
    {
        var json = StartsWithMark(body) ? body.Slice(ByteOrderMark.Length) : body;
        if (Repeated(json) is { } member)
        {
            reader.AdvanceTo(body.End);
            throw new InvalidArgumentException(member, $"'{member}' is given twice.");
        }

        reader.AdvanceTo(json.Start);
    }

    private static async ValueTask<ReadOnlySequence<byte>> ReadAllAsync(PipeReader reader, CancellationToken cancel)
    {
        try
        {
            while (true)
            {
                var read = await reader.ReadAsync(cancel);
                if (read.IsCompleted)
                {
                    return read.Buffer;
                }

                reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            }
        }
        catch (Exception error) when (error is InvalidDataException or InvalidOperationException)
        {
            throw new MalformedBodyException("The body cannot be unpacked: it is not what its Content-Encoding says.");
        }
    }

    private static bool StartsWithMark(in ReadOnlySequence<byte> body)
    {
        Span<byte> first = stackalloc byte[ByteOrderMark.Length];
        if (body.Length < first.Length)
        {
            return false;
        }

        body.Slice(0, first.Length).CopyTo(first);
        return first.SequenceEqual(ByteOrderMark);
    }

    /// <returns>Where the first member stands that its object has already; null when there is none, or the endpoint has worse to say of the body.</returns>
    private static string? Repeated(in ReadOnlySequence<byte> json)
    {
        if (json.IsSingleSegment && !json.FirstSpan.Contains((byte)','))
        {
            // One member at most.
            return null;
        }

        try
        {
            JsonDocument.Parse(json, EachOnce).Dispose();
            return null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return RepeatedMember.Find(json);
        }
    }
}
