using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Permissions;

/// <summary>What a caller must be allowed to. It stands with the declaration of the routes, and an endpoint without one answers nobody.</summary>
/// <param name="Area">One of <see cref="AccessAreas"/>; empty: an account, whatever it may do; null: nothing.</param>
/// <param name="Level">Null: to read for what is read, to write for what is not.</param>
/// <param name="Within">What stands before the name that the path has.</param>
/// <param name="IsByName">Whether the path begins with the name of what it is about. An id says nothing of that: such a route needs all of the area.</param>
internal sealed record Need(string? Area, string? Level = null, string Within = "", bool IsByName = true)
{
    /// <summary>Whether somebody who may do it with some names is let in: then the answer has those alone.</summary>
    public bool IsInPart { get; init; }

    /// <summary>Other areas that also admit a caller who has any part of them.</summary>
    public IReadOnlyList<string> Alternatives { get; init; } = [];

    /// <summary>The route parameter that names an object of the attached system in the path; null if the route has no single object.</summary>
    public string? ObjectParameter { get; init; }

    /// <summary>Whether a grant on <c>systems</c> also admits a read. The handler returns only what the caller may read.</summary>
    public bool AdmitsSystemReaders { get; init; }

    public string LevelOf(HttpRequest request) => Level ?? (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) ? AccessLevels.Read : AccessLevels.Write);

    /// <summary>What a request is about; null: all of the area.</summary>
    public string? NameOf(HttpContext context, Endpoint endpoint) =>
        IsByName && endpoint is RouteEndpoint { RoutePattern.Parameters: [var first, ..] } && context.Request.RouteValues[first.Name] is string segment ? Within + SegmentName.Decode(segment, "path")
        : Within.Length > 0 ? Within
        : null;
}

internal static class NeedExtensions
{
    private static readonly EndpointProblems Refusals = new([AccessProblems.Unauthorized, AccessProblems.NotAllowed, ApiProblems.Overloaded]);

    /// <summary>Says what a route, or each of a group, needs. The last word counts.</summary>
    /// <param name="level">As in <see cref="Need"/>.</param>
    /// <param name="within">As in <see cref="Need"/>.</param>
    /// <param name="byName">As in <see cref="Need"/>.</param>
    public static T Needs<T>(this T routes, string area, string? level = null, string within = "", bool byName = true)
        where T : IEndpointConventionBuilder => routes.WithMetadata(new Need(area, level, within, byName), Refusals);

    /// <summary>Whoever may do so with any name of the area may ask this. The handler checks the names in the request, and answers with what he may read.</summary>
    /// <param name="level">As in <see cref="Need"/>.</param>
    public static T NeedsPartOf<T>(this T routes, string area, string? level = null)
        where T : IEndpointConventionBuilder => routes.WithMetadata(new Need(area, level, IsByName: false) { IsInPart = true }, Refusals);

    /// <summary>For a route on one object of an attached system. Admits a caller whose grant matches <c>system/object</c>.</summary>
    /// <param name="parameter">The route parameter that names the topic, queue, stream, key, channel or lock.</param>
    /// <param name="level">As in <see cref="Need"/>.</param>
    public static T NeedsObject<T>(this T routes, string parameter, string? level = null)
        where T : IEndpointConventionBuilder =>
        routes.WithMetadata(new Need(AccessAreas.Systems, level) { IsInPart = true, ObjectParameter = parameter }, Refusals)
            .AddEndpointFilter(JobTotalsFilter.InvokeAsync);

    /// <summary>
    /// For a route across the objects of an attached system. Admits a caller with a grant on any of them. The handler must check or filter
    /// every name with <see cref="SystemRights"/>.
    /// </summary>
    /// <param name="level">As in <see cref="Need"/>.</param>
    public static T NeedsSomeObjects<T>(this T routes, string? level = null)
        where T : IEndpointConventionBuilder =>
        routes.WithMetadata(new Need(AccessAreas.Systems, level) { IsInPart = true }, Refusals)
            .AddEndpointFilter(JobTotalsFilter.InvokeAsync);

    /// <summary>Needs the area <c>cluster</c> or, for a read, any grant on <c>systems</c>. The handler returns only what the caller may read.</summary>
    public static T NeedsClusterOrSystems<T>(this T routes)
        where T : IEndpointConventionBuilder =>
        routes.WithMetadata(new Need(AccessAreas.Cluster, IsByName: false) { AdmitsSystemReaders = true }, Refusals);

    /// <summary>Admits a caller who may read any part of one of the areas. The handler returns only what the caller may read.</summary>
    public static T NeedsPartOfAny<T>(this T routes, string area, params string[] alternatives)
        where T : IEndpointConventionBuilder => routes.WithMetadata(new Need(area, IsByName: false) { IsInPart = true, Alternatives = alternatives }, Refusals);

    /// <summary>Whoever is signed in may ask this. What it may do is looked at further on.</summary>
    public static T NeedsAccount<T>(this T routes)
        where T : IEndpointConventionBuilder => routes.WithMetadata(new Need(""), Refusals);

    /// <summary>Everybody may ask this.</summary>
    public static T NeedsNothing<T>(this T routes)
        where T : IEndpointConventionBuilder => routes.WithMetadata(new Need(null));

    /// <summary>Whether the list can be narrowed to a prefix.</summary>
    internal static bool HasPrefix(this Endpoint endpoint) => endpoint.Metadata.Contains(PrefixQuery.Doc);
}
