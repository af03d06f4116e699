using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.Net.Http.Headers;

namespace Quorate.Server.Platform.Http;

/// <summary>
/// Rules for every JSON body, regardless of its reader: a byte order mark is skipped (RFC 8259 §8.1), and a member that is given twice is refused,
/// since one reader takes the first and another the last (§4). The body stays in the pipe's buffers for the endpoint.
/// </summary>
/// <param name="rejectsRepeats">False where only the endpoint's <see cref="IJsonBodyCheck"/> applies.</param>
internal sealed class JsonBodies(RequestDelegate next, bool rejectsRepeats)
{
    private const string Json = "application/json";

    private static readonly JsonDocumentOptions EachOnce = new() { AllowDuplicateProperties = false };

    private static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];

    public Task InvokeAsync(HttpContext context)
    {
        var endpoint = context.GetEndpoint()?.Metadata;
        var check = endpoint?.GetMetadata<IJsonBodyCheck>();
        endpoint?.GetMetadata<OptionalBody>()?.Supply(context);
        if (endpoint?.GetMetadata<IAcceptsMetadata>() is { } accepts)
        {
            if (!accepts.ContentTypes.Contains(Json) || !JsonBody.IsJson(context.Request))
            {
                return next(context);
            }

            RequireUtf8(context.Request);
            return CheckAsync(context, check, rejectsRepeats);
        }

        // An endpoint that takes no body would ignore all of it.
        return check is not null && context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true
            ? CheckAsync(context, check, eachOnce: false)
            : next(context);
    }

    /// <summary>The framework's binding would also read other charsets, which this class cannot check.</summary>
    private static void RequireUtf8(HttpRequest request)
    {
        if (request.ContentType is Json or "application/json; charset=utf-8")
        {
            return;
        }

        var charset = HeaderUtilities.RemoveQuotes(request.GetTypedHeaders().ContentType?.Charset ?? default);
        if (charset.Length > 0 && !charset.Equals("utf-8", StringComparison.OrdinalIgnoreCase))
        {
            throw new BadHttpRequestException("The body must be JSON in UTF-8.", StatusCodes.Status415UnsupportedMediaType);
        }
    }

    private Task CheckAsync(HttpContext context, IJsonBodyCheck? check, bool eachOnce)
    {
        // Most bodies are there by now.
        var reader = context.Request.BodyReader;
        var read = default(ReadResult);
        bool hasRead;
        try
        {
            hasRead = context.Request.ContentLength is not null && reader.TryRead(out read);
        }
        catch (BadHttpRequestException error)
        {
            return PassOnAsync(context, error);
        }

        if (hasRead)
        {
            if (read.IsCompleted)
            {
                Check(context, read.Buffer, check, eachOnce);
                return next(context);
            }

            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }

        return AwaitAsync(context, reader, check, eachOnce);
    }

    private async Task AwaitAsync(HttpContext context, PipeReader reader, IJsonBodyCheck? check, bool eachOnce)
    {
        ReadOnlySequence<byte> body;
        try
        {
            body = await ReadAllAsync(reader, context.RequestAborted);
        }
        catch (BadHttpRequestException error)
        {
            await PassOnAsync(context, error);
            return;
        }

        Check(context, body, check, eachOnce);
        await next(context);
    }

    private Task PassOnAsync(HttpContext context, BadHttpRequestException error)
    {
        context.Features.Set<IRequestBodyPipeFeature>(new FailedBody(error));
        return next(context);
    }

    private static void Check(HttpContext context, in ReadOnlySequence<byte> body, IJsonBodyCheck? check, bool eachOnce)
    {
        // The framework's reader skips a mark too, so it would accept a body with two marks that was not checked.
        var json = body;
        while (StartsWithMark(json))
        {
            json = json.Slice(ByteOrderMark.Length);
        }

        try
        {
            var takesBody = context.GetEndpoint()?.Metadata.GetMetadata<IAcceptsMetadata>() is not null;
            var isUnexpected = !takesBody && !json.IsEmpty;
            using var document = isUnexpected || NeedsParsing(json, check) ? Parse(json, eachOnce) : null;
            if (isUnexpected && document?.RootElement.ValueKind is not (JsonValueKind.Object or JsonValueKind.Null))
            {
                throw new InvalidArgumentException("body", "This operation takes no body.");
            }

            if (document is not null)
            {
                check?.Check(context, document.RootElement);
            }
        }
        catch
        {
            context.Request.BodyReader.AdvanceTo(body.End);
            throw;
        }

        context.Request.BodyReader.AdvanceTo(json.Start);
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
            throw new MalformedBodyException("The body cannot be decompressed: it does not match its Content-Encoding.");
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

    private static bool NeedsParsing(in ReadOnlySequence<byte> json, IJsonBodyCheck? check)
    {
        var text = json.FirstSpan;
        if (!json.IsSingleSegment)
        {
            return true;
        }

        if (text.Contains((byte)','))
        {
            return check?.AcceptsFlatObject(text) != true;
        }

        // One member at most, whose name is the first string.
        var rest = text[(text.IndexOf((byte)'"') + 1)..];
        return rest.IndexOf((byte)'"') is var length and >= 0 && check?.AcceptsOnlyMember(rest[..length]) == false;
    }

    /// <returns>Null if the body is not JSON, which the endpoint reports.</returns>
    /// <exception cref="InvalidArgumentException">A member is given twice.</exception>
    private static JsonDocument? Parse(in ReadOnlySequence<byte> json, bool eachOnce)
    {
        if (TryParse(json, eachOnce ? EachOnce : default) is { } document)
        {
            return document;
        }

        if (eachOnce && RepeatedMember.Find(json) is { } member)
        {
            throw new InvalidArgumentException(member, $"'{member}' is given twice.");
        }

        return TryParse(json, default);
    }

    private static JsonDocument? TryParse(in ReadOnlySequence<byte> json, JsonDocumentOptions options)
    {
        try
        {
            return JsonDocument.Parse(json, options);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
