using System.Buffers;
using System.Reflection;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>A <see cref="CallProcedureRequest"/> read straight from the request's pipe. A call without arguments needs no body.</summary>
/// <param name="Arguments">JSON.</param>
internal sealed record CallBody(byte[] Arguments) : IBindableFromHttpContext<CallBody>, IEndpointParameterMetadataProvider
{
    public static readonly CallBody Empty = new("{}"u8.ToArray());

    /// <exception cref="BadHttpRequestException">The body is not a JSON object, or the arguments are not valid.</exception>
    public static async ValueTask<CallBody?> BindAsync(HttpContext context, ParameterInfo parameter) =>
        context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == false ? Empty : await JsonBody.ParseAsync(context, Parse);

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder) =>
        builder.Metadata.Add(new AcceptsMetadata([Answer.Json], typeof(CallProcedureRequest), isOptional: true));

    private static CallBody Parse(in ReadOnlySequence<byte> body)
    {
        var reader = new Utf8JsonReader(body);
        JsonBody.ReadObjectStart(ref reader);

        byte[]? arguments = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("args"u8))
            {
                arguments = JsonBody.ReadValue(ref reader, body, "args");
            }
            else
            {
                reader.Skip();
            }
        }

        // Nothing may follow the object: one more read finds the end, or throws.
        reader.Read();
        return arguments is null or [(byte)'n', ..] ? Empty : new(arguments);
    }
}
