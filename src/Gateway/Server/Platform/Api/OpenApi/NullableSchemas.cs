using Microsoft.OpenApi;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>
/// In OpenAPI 3.0, <c>nullable</c> needs a <c>type</c> beside it and does not override a referenced schema. Other schemas admit null with <c>oneOf</c>.
/// NSwag, Kiota and openapi-typescript all map these forms to the plain nullable type, which they do not for <c>anyOf</c> or a typed <c>allOf</c>.
/// </summary>
internal static class NullableSchemas
{
    /// <summary>An empty schema means the same, but NSwag's clients then throw on null. With any <c>type</c> in it, Kiota generates an empty class.</summary>
    public static OpenApiSchema AnyValue() => new() { Description = "Any JSON value.", OneOf = [new OpenApiSchema { Not = OnlyNull() }, OnlyNull()] };

    /// <summary>Corrects a nullable member that has no type of its own.</summary>
    public static void Apply(OpenApiSchema member)
    {
        // Swashbuckle appends a null alternative to a nullable member, and null must match only one.
        if (member.OneOf is [{ Not: not null }, _, _])
        {
            member.OneOf.RemoveAt(2);
        }

        if (member.Type != JsonSchemaType.Null)
        {
            return;
        }

        member.Type = null;
        if (member.AllOf is [var reference])
        {
            (member.AllOf, member.OneOf) = (null, [reference, OnlyNull(JsonSchemaType.Object | JsonSchemaType.Null)]);
        }
    }

    private static OpenApiSchema OnlyNull(JsonSchemaType? type = null) => new() { Type = type, Enum = [JsonNullSentinel.JsonNull] };
}
