using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Api.Guards;
using Quorate.Server.Platform.Api.Input;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Regions;
using Quorate.Server.Security.Approvals;

namespace Quorate.Server;

/// <summary>The REST API.</summary>
internal static class QuorateApi
{
    /// <summary>Response headers that a page of another origin may read.</summary>
    private static readonly string[] ReadableHeaders =
    [
        HeaderNames.ETag, HeaderNames.Location, HeaderNames.RetryAfter, HeaderNames.ContentRange, Headers.UploadOffset, Headers.ReprDigest, Headers.Approval, Headers.PermissionsAsOf,
        HeaderNames.Warning, Headers.Receipt, Headers.UploadId,
    ];

    /// <summary>Registers what the API needs of its own; its routes come from the features.</summary>
    public static IServiceCollection AddQuorateApi(this IServiceCollection services, GatewayModule[] modules) => services
        .AddHandlers().AddQuorateOpenApi([typeof(QuorateApi).Assembly, .. modules.Select(module => module.GetType().Assembly)]).AddHttp();

    /// <summary>What handlers need, with or without a network before them.</summary>
    public static IServiceCollection AddHandlers(this IServiceCollection services)
    {
        services.ConfigureHttpJsonOptions(json => ContractJson.ConfigureUnescaped(json.SerializerOptions));

        // Bad requests reach the table of problems as exceptions, in every environment.
        services.Configure<RouteHandlerOptions>(handlers => handlers.ThrowOnBadRequest = true);
        return services.AddSingleton<ResultViews>().AddSingleton<GatewayMemos>();
    }

    /// <summary>Problem details and paths taken as written, for everything under <c>/api</c>. Call it before anything that looks at the path.</summary>
    public static WebApplication UseQuorateProblems(this WebApplication app)
    {
        app.UseMiddleware<ReverseProxy>();
        app.UseMiddleware<LiteralPath>();
        app.UseMiddleware<Heartbeat>();
        app.UseMiddleware<ProblemMiddleware>();
        app.Use(OptionalBody.HideTypeOfEmptyBody);
        app.UseRouting();
        app.Use(OptionalBody.RestoreType);
        app.UseMiddleware<AllowedMethods>();
        app.UseWhen(AnswerCompression.IsFor, branch => branch.UseResponseCompression());
        app.UseMiddleware<NotModified>();
        return app;
    }

    /// <summary>Keeps web pages of others out, but for those that are allowed. Call it after <see cref="UseQuorateProblems"/>.</summary>
    public static WebApplication UseBrowserGuard(this WebApplication app)
    {
        var origins = app.Services.GetRequiredService<IOptions<GatewayOptions>>().Value.AllowedOrigins;
        if (origins.Count > 0)
        {
            app.UseCors(policy => policy.WithOrigins([.. origins]).AllowAnyMethod().AllowAnyHeader().AllowCredentials().WithExposedHeaders(ReadableHeaders));
        }

        app.UseMiddleware<BrowserGuard>();
        return app;
    }

    /// <summary>Unpacks and checks bodies of requests, and bounds what they take of memory while they are under way. Call it after <see cref="UseQuorateProblems"/>.</summary>
    public static WebApplication UseBodyBudget(this WebApplication app)
    {
        app.UseBodyEncodings();
        app.UseMiddleware<BodyBudget>();
        app.Use(next => new JsonBodies(next, rejectsRepeats: true).InvokeAsync);
        return app;
    }

    public static WebApplication MapQuorateApi(this WebApplication app)
    {
        var options = app.Services.GetRequiredService<IOptions<GatewayOptions>>().Value;
        var api = app.MapGroup("").AnswersHead().WaitsForApprovals().AnswersForRegions().WithMetadata(new RequestSizeLimitAttribute(options.MaxPayloadBytes));
        var sources = ((IEndpointRouteBuilder)app).DataSources;
        var group = sources.Last();
        Heartbeat.Describe(api);
        InputCheck.ApplyTo(api);
        PayloadFilter.ApplyTo(api);
        foreach (var feature in app.Services.GetServices<FeatureRoutes>())
        {
            feature.Map(api);
        }

        // A group rebuilds its endpoints for each consumer: routing, authorization and the OpenAPI document.
        sources.Remove(group);
        sources.Add(new DefaultEndpointDataSource(group.Endpoints));
        app.MapQuorateOpenApi();
        return app;
    }
}
