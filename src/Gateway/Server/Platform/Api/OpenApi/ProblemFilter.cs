using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Gateway.Api.OpenApi;

/// <summary>Describes the problems that an endpoint answers: one response per status, with the codes that may stand in it.</summary>
internal sealed class ProblemFilter : IOperationFilter
{
    private static readonly ProblemKind[] OfBodies =
        [ApiProblems.MalformedBody, ApiProblems.BodyTimeout, ApiProblems.PayloadTooLarge, ApiProblems.UnsupportedMediaType];

    private static readonly ProblemKind[] OfAll = [ApiProblems.ForeignHost, ApiProblems.Internal];

    private static readonly Dictionary<string, IOpenApiHeader> RetryAfter = new()
    {
        [HeaderNames.RetryAfter] = ResponseHeaderDoc.ToHeader("Seconds to wait before retrying.", JsonSchemaType.Integer),
    };

    public void Apply(OpenApiOperation operation, OperationFilterContext context)
    {
        var endpoint = context.ApiDescription.ActionDescriptor.EndpointMetadata;
        var own = endpoint.OfType<EndpointProblems>().ToList();
        if (own.Count == 0)
        {
            return;
        }

        var kinds = own.SelectMany(problems => problems.Kinds)
            .Concat(operation.RequestBody is null ? [] : OfBodies)
            .Concat(context.ApiDescription.HttpMethod is "GET" or "HEAD" && !endpoint.OfType<ActsOnRead>().Any() ? [] : [ApiProblems.ForeignOrigin])
            .Concat(OfAll)
            .Distinct();
        foreach (var group in kinds.GroupBy(kind => kind.Status))
        {
            operation.Responses ??= [];
            operation.Responses[group.Key.ToString(CultureInfo.InvariantCulture)] = new ProblemResponse([.. group.Select(kind => kind.Code)])
            {
                Description = string.Join(" ", group.Select(Describe)),
                Headers = group.Any(kind => kind.Members.Contains(ApiProblems.RetryAfter)) ? RetryAfter : null,
                Content = new Dictionary<string, IOpenApiMediaType>
                {
                    [ProblemResult.ContentType] = new OpenApiMediaType { Schema = SchemaOf([.. group], context) },
                },
            };
        }
    }

    /// <summary>Problem details whose code is one of these, with the members that come with them.</summary>
    private static OpenApiSchema SchemaOf(ProblemKind[] kinds, OperationFilterContext context)
    {
        var members = new Dictionary<string, IOpenApiSchema>
        {
            ["code"] = new OpenApiSchema { Type = JsonSchemaType.String, Enum = ClosedSet.Enum(kinds.Select(kind => kind.Code)) },
        };
        foreach (var same in kinds.SelectMany(kind => kind.Members, (kind, member) => (kind.Code, member.Name, member.Type)).GroupBy(member => member.Name))
        {
            var types = same.GroupBy(member => member.Type, member => member.Code).ToArray();
            members[same.Key] = types is [{ Key: var type }] ? OrNull(context.SchemaGenerator.GenerateSchema(type, context.SchemaRepository), type) : Merge(types, context);
        }

        return new OpenApiSchema
        {
            AllOf = [context.SchemaGenerator.GenerateSchema(typeof(Problem), context.SchemaRepository)],
            Required = new HashSet<string> { "code" },
            Properties = members,
        };
    }

    /// <summary>A member that is another record with another code: described as one that may have the members of each.</summary>
    /// <param name="records">With the codes that they come with.</param>
    private static OpenApiSchema Merge(IGrouping<Type, string>[] records, OperationFilterContext context)
    {
        var ids = records.Select(record => ((OpenApiSchemaReference)context.SchemaGenerator.GenerateSchema(record.Key, context.SchemaRepository)).Reference.Id!).ToArray();
        return new OpenApiSchema
        {
            Type = JsonSchemaType.Object | JsonSchemaType.Null,
            Description = string.Join(" ", ids.Zip(records, (id, codes) => $"With {string.Join(", ", codes.Select(code => $"`{code}`"))} a `{id}`.")),
            Properties = ids.SelectMany(id => context.SchemaRepository.Schemas[id].Properties!).DistinctBy(member => member.Key).ToDictionary(),
        };
    }

    /// <summary>What is missing instead of wrong is null: the current value of a key that does not exist.</summary>
    private static IOpenApiSchema OrNull(IOpenApiSchema schema, Type type)
    {
        if (schema is OpenApiSchemaReference)
        {
            return new OpenApiSchema { AllOf = [schema], Type = JsonSchemaType.Null };
        }

        ((OpenApiSchema)schema).Type |= Nullable.GetUnderlyingType(type) is null ? 0 : JsonSchemaType.Null;
        return schema;
    }

    private static string Describe(ProblemKind kind) => kind.Members.Length == 0
        ? $"`{kind.Code}`: {kind.Title}."
        : $"`{kind.Code}`: {kind.Title}; with {string.Join(", ", kind.Members.Select(member => $"`{member.Name}`"))}.";
}

/// <summary>The problems of one status.</summary>
internal sealed class ProblemResponse(IReadOnlyList<string> codes) : OpenApiResponse
{
    /// <summary>Made of the codes: <c>StaleTokenOrLockHeld</c>.</summary>
    public string Id { get; } = string.Join("Or", codes.Select(code => string.Concat(code.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..]))));
}
