using System.Reflection;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>
/// Describes an operation of a transaction or a batch as one object: <c>op</c>, and the members of all operations, each with the names of those that it
/// belongs to. Several operations share a name (<c>put</c> writes keys, documents and the cache), which a discriminator could not tell apart.
/// </summary>
internal sealed class OperationFilter : ISchemaFilter
{
    public void Apply(IOpenApiSchema schema, SchemaFilterContext context)
    {
        if (context.Type != typeof(Operation) || schema is not OpenApiSchema operation)
        {
            return;
        }

        var name = new OpenApiSchema { Type = JsonSchemaType.String, Enum = [.. OperationNames.All.Select(each => (JsonNode)each)] };
        operation.Required = new HashSet<string> { "op" };
        operation.Properties = new Dictionary<string, IOpenApiSchema> { ["op"] = name };
        var members = typeof(Operation).GetNestedTypes()
            .SelectMany(type => type.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly))
            .GroupBy(property => JsonNamingPolicy.CamelCase.ConvertName(property.Name));
        foreach (var member in members)
        {
            operation.Properties[member.Key] = Describe([.. member], context);
        }
    }

    private static OpenApiSchema Describe(PropertyInfo[] member, SchemaFilterContext context)
    {
        var schemas = member.Select(property => (OpenApiSchema)context.SchemaGenerator.GenerateSchema(property.PropertyType, context.SchemaRepository, property)).ToArray();
        var schema = schemas[0];
        schema.Description = string.Join(" ", schemas
            .Zip(member, (each, property) => (each.Description, Name: NameOf(property.DeclaringType!)))
            .GroupBy(each => each.Description, each => each.Name)
            .Select(same => $"For {string.Join(", ", same.Distinct().Select(each => $"`{each}`"))}{(same.Key is null ? "." : $": {same.Key}")}"));

        // Null is the same as left out; only a member of any type can have it as its value.
        schema.Type |= schema.Type is null ? null : JsonSchemaType.Null;
        return schema;
    }

    /// <summary><c>put</c> of <see cref="Operation.PutDocument"/>.</summary>
    private static string NameOf(Type operation) => OperationNames.All.Single(name => operation.Name.StartsWith(name, StringComparison.OrdinalIgnoreCase));
}
