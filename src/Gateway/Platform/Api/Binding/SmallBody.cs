using System.Reflection;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Gateway.Api.Binding;

/// <summary>
/// The JSON body of a frequent, small request. A body that arrived with its headers is deserialized in place, which is cheaper than the framework's
/// streaming reader. Any other body goes through that reader. Both report the same errors as a plain body parameter.
/// </summary>
internal sealed record SmallBody<T>(T Value) : IBindableFromHttpContext<SmallBody<T>>, IEndpointParameterMetadataProvider
    where T : class
{
    /// <exception cref="BadHttpRequestException">The body is missing, is not JSON, or does not match <typeparamref name="T"/>.</exception>
    public static async ValueTask<SmallBody<T>?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        try
        {
            return new((TryRead(context.Request, out var value) ? value : await ReadAsync(context.Request)) ?? throw Missing());
        }
        catch (JsonException error)
        {
            throw new BadHttpRequestException(error.Message, error);
        }
    }

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder) =>
        builder.Metadata.Add(new AcceptsMetadata([Answer.Json], typeof(T)));

    private static BadHttpRequestException Missing() => new("The body is missing.");

    private static bool TryRead(HttpRequest request, out T? value)
    {
        value = null;
        if (request is not { ContentLength: > 0, ContentType: Answer.Json or "application/json; charset=utf-8" } || !request.BodyReader.TryRead(out var read))
        {
            return false;
        }

        var isWhole = read is { IsCompleted: true, Buffer.IsSingleSegment: true };
        try
        {
            value = isWhole ? JsonSerializer.Deserialize<T>(read.Buffer.FirstSpan, ContractJson.Options) : null;
            return isWhole;
        }
        finally
        {
            request.BodyReader.AdvanceTo(isWhole ? read.Buffer.End : read.Buffer.Start);
        }
    }

    private static ValueTask<T?> ReadAsync(HttpRequest request) =>
        request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != true ? throw Missing()
        : JsonBody.IsJson(request) ? request.ReadFromJsonAsync<T>(request.HttpContext.RequestAborted)
        : throw new BadHttpRequestException("The body must be JSON.", StatusCodes.Status415UnsupportedMediaType);
}
