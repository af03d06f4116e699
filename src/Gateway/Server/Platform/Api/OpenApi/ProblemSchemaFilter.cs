using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Adds the members of all error codes to the schema of <see cref="Problem"/>, so that a generated client has one exception type.</summary>
internal sealed class ProblemSchemaFilter : IDocumentFilter
{
    public void Apply(OpenApiDocument document, DocumentFilterContext context)
    {
        var properties = context.SchemaRepository.Schemas[nameof(Problem)].Properties!;

        // Kiota uses this member as the exception's message.
        ((OpenApiSchema)properties["detail"]).AddExtension("x-ms-primary-error-message", new JsonNodeExtension(true));
        var members =
            from operation in document.Paths.Values.SelectMany(path => path.Operations!.Values)
            from kind in operation.Responses!.Values.OfType<ProblemResponse>().SelectMany(response => response.Kinds)
            from member in kind.Members
            group (kind.Code, member.Type) by member.Name;
        foreach (var member in members.OrderBy(member => member.Key, StringComparer.Ordinal))
        {
            var uses = member.Distinct().OrderBy(use => use.Code, StringComparer.Ordinal).ToArray();
            var types = uses.GroupBy(use => Nullable.GetUnderlyingType(use.Type) ?? use.Type, use => $"`{use.Code}`").ToArray();
            var schema = Merge(member.Key, [.. types.Select(type => context.SchemaGenerator.GenerateSchema(type.Key, context.SchemaRepository))], context);
            schema.Type |= uses.Any(use => Nullable.GetUnderlyingType(use.Type) is not null) ? JsonSchemaType.Null : 0;
            schema.Description = string.Join(" ", types.Select(type => $"With {string.Join(", ", type)}{(types.Length > 1 ? $": a `{type.Key.Name}`" : "")}."));
            schema.AddExtension(ProblemFilter.Codes, OpenSet.List(uses.Select(use => use.Code).Distinct()));
            properties.Add(member.Key, schema);
        }
    }

    /// <summary>A record can be null, such as the current value of a missing key. Different records become one that has the members of each.</summary>
    private static OpenApiSchema Merge(string name, IOpenApiSchema[] schemas, DocumentFilterContext context) => schemas switch
    {
        [OpenApiSchema first, ..] when schemas.All(schema => schema is OpenApiSchema && schema.Type == first.Type) => first,
        [var record] => new() { AllOf = [record], Type = JsonSchemaType.Null },
        _ when schemas.All(schema => schema is OpenApiSchemaReference) => new()
        {
            Type = JsonSchemaType.Object | JsonSchemaType.Null,
            Properties = schemas.Cast<OpenApiSchemaReference>().SelectMany(record => context.SchemaRepository.Schemas[record.Reference.Id!].Properties!)
                .DistinctBy(member => member.Key).ToDictionary(),
        },
        _ => throw new InvalidOperationException($"The error member '{name}' must have the same JSON type with every error code."),
    };
}
