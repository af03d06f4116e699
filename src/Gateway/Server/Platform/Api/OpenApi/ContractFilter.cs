using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>
/// Says of the contract's records what their declaration says. What is sent requires the members without a default; what is answered has every member
/// that is not left out by a <see cref="JsonIgnoreAttribute"/>, and may get more.
/// </summary>
internal sealed class ContractFilter(ContractComments comments) : ISchemaFilter, IDocumentFilter
{
    private const string TypeKey = "type";

    public void Apply(IOpenApiSchema schema, SchemaFilterContext context)
    {
        if (schema is OpenApiSchema { Properties: not null } record && context.MemberInfo is null && context.ParameterInfo is null)
        {
            record.Metadata = new Dictionary<string, object> { [TypeKey] = context.Type };

            // All lists share one record, but only the audit log sets this member.
            if (context.Type.Name == typeof(Page<>).Name && context.Type != typeof(Page<AuditEntry>))
            {
                record.Properties.Remove("end");
            }

            if (context.Type.Name == typeof(Page<>).Name && context.Type != typeof(Page<BusEventView>))
            {
                record.Properties.Remove("position");
            }
        }
    }

    public void Apply(OpenApiDocument document, DocumentFilterContext context)
    {
        var sent = new HashSet<string>();
        var bodies = document.Paths.Values.SelectMany(path => path.Operations!.Values).SelectMany(operation => operation.RequestBody?.Content?.Values ?? []);
        foreach (var body in bodies.OfType<OpenApiMediaType>())
        {
            // The reference alone: there is nothing to add to it.
            body.Schema = body.Schema is OpenApiSchema { AllOf: [var whole] } ? whole : body.Schema;
            if (body.Schema is OpenApiSchemaReference { Reference.Id: { } id } && TypeOf(document.Components!.Schemas![id]) is { } type)
            {
                body.Example = comments.ExampleOf(type) is { } example ? JsonNode.Parse(example) : null;
            }

            Collect(body.Schema, sent, document);
        }

        var returned = new HashSet<string>();
        var responses = document.Paths.Values.SelectMany(path => path.Operations!.Values).SelectMany(operation => operation.Responses!.Values);
        foreach (var content in responses.SelectMany(response => response.Content?.Values ?? []))
        {
            Collect(content.Schema, returned, document);
        }

        Collect(document.Components!.Schemas![TopicPayloadsFilter.SchemaId], returned, document);
        foreach (var (id, schema) in document.Components.Schemas)
        {
            if (schema is OpenApiSchema { Properties: { } members } record && TypeOf(schema) is { } type)
            {
                record.AdditionalPropertiesAllowed = true;
                Require(record, type, sent.Contains(id));
                foreach (var member in members.Values.OfType<OpenApiSchema>())
                {
                    NullableSchemas.Apply(member);
                    ClosedSet.Apply(member);
                    if (returned.Contains(id))
                    {
                        OpenSet.Apply(member);
                    }
                }
            }
        }
    }

    private static Type? TypeOf(IOpenApiSchema schema) => schema is OpenApiSchema { Metadata: { } metadata } && metadata.TryGetValue(TypeKey, out var type) ? (Type)type : null;

    private static void Require(OpenApiSchema record, Type type, bool isSent)
    {
        // What has no constructor to read requires what its own filter says.
        if (!type.IsAbstract)
        {
            record.Required = isSent ? WithoutDefault(type) : AlwaysWritten(type);
        }

        // Such a member can be null in the code only to tell that it is missing.
        foreach (var name in isSent ? record.Required! : Enumerable.Empty<string>())
        {
            if (record.Properties![name] is OpenApiSchema { Type: { } members } member)
            {
                member.Type = members & ~JsonSchemaType.Null;
            }
        }
    }

    private static SortedSet<string> WithoutDefault(Type type) => Names(type.GetConstructors().Single().GetParameters().Where(parameter => !parameter.HasDefaultValue).Select(parameter => parameter.Name!));

    private static SortedSet<string> AlwaysWritten(Type type) => Names(
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => !property.IsDefined(typeof(JsonIgnoreAttribute)) && !property.IsDefined(typeof(JsonExtensionDataAttribute)))
            .Select(property => property.Name));

    private static SortedSet<string> Names(IEnumerable<string> names) => new(names.Select(JsonNamingPolicy.CamelCase.ConvertName), StringComparer.Ordinal);

    /// <summary>Adds the ids of all schemas that a schema refers to, at any depth.</summary>
    private static void Collect(IOpenApiSchema? schema, HashSet<string> ids, OpenApiDocument document)
    {
        if (schema is OpenApiSchemaReference { Reference.Id: { } id })
        {
            if (ids.Add(id))
            {
                Collect(document.Components!.Schemas![id], ids, document);
            }
        }
        else if (schema is not null)
        {
            var parts = (schema.Properties?.Values ?? []).Concat(schema.AllOf ?? []).Concat(schema.AnyOf ?? []).Concat(schema.OneOf ?? []);
            foreach (var part in parts.Append(schema.Items).Append(schema.AdditionalProperties))
            {
                Collect(part, ids, document);
            }
        }
    }
}
