using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Server.Primitives.Kv;

namespace Quorate.Server.Primitives.Cache;

/// <summary>Answers a <see cref="CacheView"/>, with the value copied as the bytes that are stored, and the revision as <c>ETag</c>.</summary>
internal sealed class CacheResult(CacheHit hit, LeaseCalendar calendar) : IResult, IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => builder.Metadata.Add(Answer.Produces<CacheView>());

    public async Task ExecuteAsync(HttpContext context)
    {
        var response = context.Response;
        response.StatusCode = StatusCodes.Status200OK;
        response.ContentType = Answer.Json;
        response.Headers.ETag = KeyResult.ETag(hit.Item.Revision);
        using (var writer = ApiJson.WriterOn(response.BodyWriter))
        {
            Write(writer);
        }

        await response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    private void Write(Utf8JsonWriter writer)
    {
        var item = hit.Item;
        writer.WriteStartObject();
        writer.WriteString("key"u8, item.Key);
        writer.WritePropertyName("value"u8);
        writer.WriteRawValue(item.Value!.Value.Span, skipInputValidation: true);
        writer.WriteNumber("revision"u8, item.Revision);
        writer.WriteString("writtenAt"u8, Times.Of(item.Stamp));
        writer.WritePropertyName("expiresAt"u8);
        if (Times.Of(item.ExpiresAt, calendar) is { } expiresAt)
        {
            writer.WriteStringValue(expiresAt);
        }
        else
        {
            writer.WriteNullValue();
        }

        writer.WriteNumber("size"u8, item.Size);
        writer.WriteString("layer"u8, CacheViews.Of(hit.Layer));
        writer.WriteEndObject();
    }
}
