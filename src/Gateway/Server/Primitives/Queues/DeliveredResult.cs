using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Answers a <see cref="DequeueResponse"/>, with bodies copied as the bytes that are stored.</summary>
internal sealed class DeliveredResult(IReadOnlyList<QueueMessage> messages, long? visibilityMs, LeaseCalendar calendar)
    : IResult, IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => builder.Metadata.Add(Answer.Produces<DequeueResponse>());

    public Task ExecuteAsync(HttpContext context)
    {
        context.Response.ContentType = Answer.Json;
        using (var writer = ApiJson.WriterOn(context.Response.BodyWriter))
        {
            writer.WriteStartObject();
            WriteAll(writer, "messages"u8, messages, calendar, visibilityMs);
            writer.WriteEndObject();
        }

        // Not flushed: head and body leave in one piece when the request ends.
        return Task.CompletedTask;
    }

    public static void WriteAll(
        Utf8JsonWriter writer,
        ReadOnlySpan<byte> name,
        IReadOnlyList<QueueMessage> messages,
        LeaseCalendar calendar,
        long? visibilityMs = null)
    {
        writer.WriteStartArray(name);
        foreach (var message in messages)
        {
            Write(writer, message, calendar, visibilityMs);
        }

        writer.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter writer, QueueMessage message, LeaseCalendar calendar, long? visibilityMs)
    {
        writer.WriteStartObject();
        writer.WriteNumber("id"u8, message.Id);
        writer.WriteString("receipt"u8, QueueRequests.Text(message.Receipt));
        writer.WritePropertyName("body"u8);
        writer.WriteRawValue(message.Body.Span, skipInputValidation: true);
        writer.WriteNumber("priority"u8, message.Priority);
        writer.WriteNumber("deliveries"u8, message.Deliveries);
        writer.WriteStartObject("headers"u8);
        foreach (var (name, value) in message.Headers)
        {
            writer.WriteString(name, value);
        }

        writer.WriteEndObject();
        writer.WriteString("dedupId"u8, message.DedupId);
        writer.WriteString("enqueuedAt"u8, Times.Of(message.EnqueuedAt));
        writer.WriteString("visibleAt"u8, Times.Of(message.Due!.Value, calendar));
        if (visibilityMs is { } visibility)
        {
            writer.WriteNumber("visibilityMs"u8, visibility);
        }

        writer.WriteEndObject();
    }
}
