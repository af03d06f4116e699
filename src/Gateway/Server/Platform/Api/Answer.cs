using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// Answers 200 with a small value as JSON, for endpoints that are called often. Nothing is flushed before the end: head and body leave in one
/// piece, where a framework's result sends the end of a chunked body after the rest.
/// </summary>
/// <param name="etag">Sent as <c>ETag</c>, quotes included; null: none.</param>
internal sealed class Answer<T>(T value, string? etag = null) : IResult, IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => builder.Metadata.Add(Answer.Produces<T>());

    public Task ExecuteAsync(HttpContext context)
    {
        context.Response.ContentType = Answer.Json;
        if (etag is not null)
        {
            context.Response.Headers.ETag = etag;
        }

        using var writer = ApiJson.WriterOn(context.Response.BodyWriter);
        JsonSerializer.Serialize(writer, value, ApiJson.Options);
        return Task.CompletedTask;
    }
}

internal static class Answer
{
    public const string Json = "application/json";

    public static Answer<T> Of<T>(T value) => new(value);

    /// <summary>Describes an answer with status 200.</summary>
    public static ProducesResponseTypeMetadata Produces<T>(string contentType = Json) => new(StatusCodes.Status200OK, typeof(T), [contentType]);
}
