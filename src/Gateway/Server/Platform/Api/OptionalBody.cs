using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Platform.Api;

/// <summary>Marks an operation whose JSON body has no required member. An absent body is read as <c>{}</c>.</summary>
internal sealed class OptionalBody : IHttpRequestBodyDetectionFeature
{
    private const string Json = "application/json";

    private static readonly byte[] EmptyObject = "{}"u8.ToArray();

    bool IHttpRequestBodyDetectionFeature.CanHaveBody => true;

    public static void ApplyTo(EndpointBuilder endpoint)
    {
        var body = endpoint.Metadata.OfType<IAcceptsMetadata>().LastOrDefault();
        if (body is not { IsOptional: false, RequestType: { } type } || !body.ContentTypes.Contains(Json))
        {
            return;
        }

        if (type.GetConstructors() is [var only] && only.GetParameters().All(member => member.HasDefaultValue))
        {
            endpoint.Metadata.Add(new OptionalBody());
        }
    }

    /// <summary>
    /// axios and <c>curl -d ''</c> label an empty body as a form, and <c>fetch</c> as text. Routing would reject both.
    /// </summary>
    public static Task HideTypeOfEmptyBody(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        if (request.ContentLength == 0 && request.ContentType is not null)
        {
            context.Features.Set(new HiddenType(request.ContentType));
            request.ContentType = null;
        }

        return next(context);
    }

    /// <summary>Runs after routing. An empty blob, for example, keeps its type.</summary>
    public static Task RestoreType(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<HiddenType>() is { } hidden)
        {
            context.Request.ContentType = hidden.Value;
        }

        return next(context);
    }

    /// <summary>Gives the request an empty object as its body, if it has none.</summary>
    public void Supply(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != false)
        {
            return;
        }

        Replace(context, EmptyObject);
    }

    /// <summary>Gives the request another JSON body.</summary>
    public static void Replace(HttpContext context, byte[] json)
    {
        var request = context.Request;
        request.Body = new MemoryStream(json, writable: false);
        request.ContentType = Json;
        request.ContentLength = json.Length;
        context.Features.Set<IRequestBodyPipeFeature>(new RequestBodyPipeFeature(context));
        context.Features.Set<IHttpRequestBodyDetectionFeature>(new OptionalBody());
    }

    private sealed record HiddenType(string Value);
}
