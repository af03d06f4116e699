using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Describes the problems that an endpoint answers: one response per status, with the codes that may stand in it.</summary>
internal sealed class ProblemFilter : IOperationFilter
{
    /// <summary>The extension that lists the error codes of a response, or those that have a member.</summary>
    public const string Codes = "x-error-codes";

    private static readonly ProblemKind[] OfBodies =
        [ApiProblems.MalformedBody, ApiProblems.BodyTimeout, ApiProblems.PayloadTooLarge, ApiProblems.UnsupportedMediaType];

    private static readonly ProblemKind[] OfAll =
        [ApiProblems.ForeignHost, ApiProblems.UriTooLong, ApiProblems.HeadersTooLarge, ApiProblems.Internal];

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
        var schema = context.SchemaGenerator.GenerateSchema(typeof(Problem), context.SchemaRepository);
        foreach (var group in kinds.GroupBy(kind => kind.Status))
        {
            operation.Responses ??= [];
            operation.Responses[group.Key.ToString(CultureInfo.InvariantCulture)] = new ProblemResponse([.. group])
            {
                Description = string.Join(" ", group.Select(Describe)),
                Extensions = new Dictionary<string, IOpenApiExtension> { [Codes] = OpenSet.List(group.Select(kind => kind.Code)) },
                Headers = group.Any(kind => kind.Members.Contains(ApiProblems.RetryAfter)) ? RetryAfter : null,
                Content = new Dictionary<string, IOpenApiMediaType>
                {
                    [ProblemResult.ContentType] = new OpenApiMediaType { Schema = schema },
                },
            };
        }
    }

    private static string Describe(ProblemKind kind) => kind.Members.Length == 0
        ? $"`{kind.Code}`: {kind.Title}."
        : $"`{kind.Code}`: {kind.Title}; with {string.Join(", ", kind.Members.Select(member => $"`{member.Name}`"))}.";
}

/// <summary>The problems of one status.</summary>
internal sealed class ProblemResponse(IReadOnlyList<ProblemKind> kinds) : OpenApiResponse
{
    public IReadOnlyList<ProblemKind> Kinds { get; } = kinds;

    /// <summary>Made of the codes: <c>StaleTokenOrLockHeld</c>.</summary>
    public string Id { get; } =
        string.Join("Or", kinds.Select(kind => string.Concat(kind.Code.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..]))));
}
