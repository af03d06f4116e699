using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Server.Primitives.Kv;

/// <summary>Answers a <see cref="KeyView"/>, with the value copied as the bytes that are stored, and the revision as <c>ETag</c>.</summary>
internal sealed class KeyResult(KvItem item, LeaseCalendar calendar, LeaseTime now) : IResult, IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => builder.Metadata.Add(Answer.Produces<KeyView>());

    public static string ETag(long revision) => string.Create(CultureInfo.InvariantCulture, $"\"{revision}\"");

    public Task ExecuteAsync(HttpContext context)
    {
        var response = context.Response;
        response.StatusCode = StatusCodes.Status200OK;
        response.ContentType = Answer.Json;
        response.Headers.ETag = ETag(item.Revision);
        using (var writer = ApiJson.WriterOn(response.BodyWriter))
        {
            Write(writer, context);
        }

        // Not flushed: head and body leave in one piece when the request ends.
        return Task.CompletedTask;
    }

    private void Write(Utf8JsonWriter writer, HttpContext context)
    {
        writer.WriteStartObject();
        writer.WriteString("key"u8, item.Key);
        writer.WritePropertyName("value"u8);
        writer.WriteRawValue(item.Value.Span, skipInputValidation: true);
        writer.WriteNumber("revision"u8, item.Revision);
        writer.WriteNumber("createRevision"u8, item.CreateRevision);
        writer.WriteNumber("version"u8, item.Version);
        writer.WriteString("modifiedAt"u8, Times.Of(item.ModifiedAt));
        writer.WritePropertyName("expiresAt"u8);
        if (Times.Of(item.ExpiresAt, calendar) is { } expiresAt)
        {
            writer.WriteStringValue(expiresAt);
        }
        else
        {
            writer.WriteNullValue();
        }

        writer.WriteNumber("size"u8, item.Value.Length);
        writer.WriteBoolean("truncated"u8, false);
        if (item.ExpiresAt is { } end)
        {
            // On an idle cluster the time of the last entry is seconds old, and a client that writes the TTL back would extend it.
            var nowMs = Math.Max(now.Ms, context.RequestServices.GetRequiredService<ClusterClient>().Lease.Ms);
            writer.WriteNumber("expiresInMs"u8, Math.Max(0, end.Ms - nowMs));
        }
        else
        {
            writer.WriteNull("expiresInMs"u8);
        }

        writer.WriteString("sessionId"u8, SessionIds.Text(item.Session));

        writer.WriteEndObject();
    }
}
