using System.Reflection;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.Swagger;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>The description of the API at <c>/openapi/v1.json</c>, and a page to try it at <c>/swagger</c>.</summary>
internal static class OpenApiSetup
{
    private const string Version = "v1";
    private const string Token = "token";

    /// <param name="handlers">The assemblies whose comments describe the operations.</param>
    public static IServiceCollection AddQuorateOpenApi(this IServiceCollection services, Assembly[] handlers) =>
        services.AddEndpointsApiExplorer().AddSwaggerGen(options => Configure(options, handlers));

    public static WebApplication MapQuorateOpenApi(this WebApplication app)
    {
        // Made once: it goes through every route and type, and anybody may ask for it.
        // The generator is synchronous and takes seconds. Without Task.Run, each waiting request would block a pool thread.
        var document = new Lazy<Task<string>>(() => Task.Run(() => GenerateAsync(app.Services)));
        app.MapMethods(Routes.OpenApi, [HttpMethods.Get, HttpMethods.Head], async context => await Results
            .Text(WithServer(await document.Value, context.Request.PathBase), "application/json; charset=utf-8").ExecuteAsync(context))
            .ExcludeFromDescription();
        app.UseWhen(context => context.Request.Path.StartsWithSegments("/swagger"), branch => branch.UseSwaggerUI(page =>
        {
            page.SwaggerEndpoint($"..{Routes.OpenApi}", "Quorate API, version 1");
            page.DocumentTitle = "Quorate API";
        }));
        return app;
    }

    private static Task<string> GenerateAsync(IServiceProvider services) =>
        services.GetRequiredService<ISwaggerProvider>().GetSwagger(Version).SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_0);

    /// <summary>The only server in the document is <c>/</c>.</summary>
    private static string WithServer(string document, PathString pathBase) =>
        pathBase.HasValue ? document.Replace("\"url\": \"/\"", $"\"url\": \"{pathBase}\"", StringComparison.Ordinal) : document;

    private static void Configure(SwaggerGenOptions options, Assembly[] handlers)
    {
        options.SwaggerDoc(Version, new OpenApiInfo
        {
            Title = "Quorate",
            Version = Version,
            Description = """
                Quorate is a coordination service on a replicated log. It provides keys, locks, leader elections, queues, workflows, documents and blobs.

                - **Authentication.** If authentication is enabled, send an access token as `Authorization: Bearer TOKEN`.
                  The initial token is in the file `admin-token` in the gateway's data directory. On the Swagger page, enter it under *Authorize*.
                - **Requests.** Send JSON bodies with `Content-Type: application/json`. Percent-encode each name in a path as one segment (`/` is `%2F`).
                - **Unknown input.** An unknown member or query parameter is rejected with `invalid_argument`.
                  Only the read-only members of a returned object are exempt, so that it can be sent back.
                - **Time.** Members that end in `Ms` are durations in milliseconds. Timestamps are ISO 8601, such as `2026-05-01T12:30:00Z`.
                - **Pagination.** Pass a page's `nextCursor` as `cursor` until it is null.
                - **Retries.** Send an `Idempotency-Key` header with a write that accepts it, so that a retry cannot apply the write twice.
                - **Open sets.** `x-extensible-enum` lists the values that a string has today. A later version can return others.
                - **Errors.** Error responses are problem details (RFC 9457). Test `code`, which is stable, rather than the message.
                """,
        });
        options.AddServer(new OpenApiServer { Url = "/", Description = "The gateway that serves this document." });
        options.AddSecurityDefinition(Token, new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "bearer",
            Description = "An access token. The initial one is in the file `admin-token` in the gateway's data directory.",
        });
        options.AddSecurityRequirement(document => new() { [new OpenApiSecuritySchemeReference(Token, document)] = [] });
        options.DocInclusionPredicate((_, operation) => !IsImplied(operation));
        options.SupportNonNullableReferenceTypes();
        options.UseAllOfToExtendReferenceSchemas();
        options.MapType<JsonElement>(NullableSchemas.AnyValue);
        options.CustomSchemaIds(SchemaId);
        options.OperationFilter<AnyContentFilter>();
        options.OperationFilter<OptionalBodyFilter>();
        options.OperationFilter<ParameterFilter>();
        options.OperationFilter<ResponseHeaderFilter>();
        options.OperationFilter<ProblemFilter>();
        options.OperationFilter<LivePayloadFilter>();
        Array.ForEach(handlers, assembly => options.IncludeXmlComments(new ContractComments(assembly.GetName().Name!).ToXPath));
        var comments = new ContractComments("Quorate.Contracts");
        options.IncludeXmlComments(comments.ToXPath);
        var contract = new ContractFilter(comments);
        options.AddSchemaFilterInstance(contract);
        options.SchemaFilter<OperationFilter>();
        options.DocumentFilter<ProblemSchemaFilter>();
        options.DocumentFilter<TopicPayloadsFilter>();
        options.AddDocumentFilterInstance(contract);
        options.DocumentFilter<SharedPartsFilter>();
        options.DocumentFilter<TagFilter>();
    }

    /// <summary>Whether this is the HEAD that comes with a GET.</summary>
    private static bool IsImplied(ApiDescription operation) =>
        operation.HttpMethod == HttpMethods.Head && operation.ActionDescriptor.EndpointMetadata.OfType<IHttpMethodMetadata>().Last().HttpMethods.Count > 1;

    /// <summary>Names as a client would choose them: <c>PageOfKeyView</c>.</summary>
    private static string SchemaId(Type type) => type.IsGenericType
        ? $"{type.Name[..type.Name.IndexOf('`')]}Of{string.Join("And", type.GetGenericArguments().Select(SchemaId))}"

        // The operation's body keeps its released name, which generated clients use.
        : type == typeof(UpdateAlertRuleRequest) ? nameof(PutAlertRuleRequest)
        : type.Name;
}
