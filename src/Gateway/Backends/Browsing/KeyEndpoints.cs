using System.Text;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Browsing;

/// <summary>The routes of the key browser, and the registration of the stream routes and server metrics.</summary>
internal static class KeyEndpoints
{
    private static readonly ProblemKind[] Problems =
        [ApiProblems.InvalidArgument, ApiProblems.Overloaded, SystemProblems.NotFound, SystemProblems.NotAllowed, SystemProblems.Unavailable];

    private static readonly object[] ListDocs =
    [
        Query("prefix", @"Returns only names that begin with this string. Write a byte that is not printable UTF-8 as `\xHH`."),
        Query("pattern", "Returns only names that match this glob as a whole, such as `user:*:cart`."),
        Query("type", "Returns only keys of this type: `string`, `hash`, `list`, `set`, `zset` or `stream`."),
        Query("delimiter", "Groups the names that contain this string after the prefix into folders, such as `:` or `/`."),
    ];

    private static readonly object[] ContentDocs =
    [
        Query("key", "The key's name, as the list returns it.") with { Required = true },
        Query("element", "Reads only this hash field, list index or member. A large value is then paged like a string."),
    ];

    public static IServiceCollection AddBrowsing(this IServiceCollection services) =>
        services.AddRoutes(Map).AddRoutes(StreamEndpoints.Map).AddInstruments<ServerMeter>();

    /// <summary>The shards whose keys cannot be read now.</summary>
    public static List<SystemGap> UnreachableShards(SystemWatch watch) =>
    [
        .. watch.Picture.Rows[SystemFacets.Leaders].OfType<SystemLeader>().Where(row => watch.View.Kind == ConnectionString.Redis && row.Leader is null)
            .Select(row => new SystemGap($"Shard {row.Name}", "No primary is reachable.")),
    ];

    /// <summary>An object that was not found may still exist on a shard that is unreachable.</summary>
    public static RefusedRequestException Missing(SystemWatch watch, string what) => UnreachableShards(watch) is [var shard, ..]
        ? SystemProblems.Of(shard)
        : new(new ProblemResult(ApiProblems.NotFound, $"{what} does not exist in '{watch.View.Name}'."));

    /// <summary>An optional query parameter with an escaped name.</summary>
    public static byte[]? NameIn(HttpContext context, string field, int maxBytes = KeyFormat.MaxNameBytes) =>
        context.Request.Query[field].ToString() is { Length: > 0 } name ? KeyFormat.RequireName(field, name, maxBytes) : null;

    private static void Map(IEndpointRouteBuilder routes)
    {
        var system = routes.MapGroup(Routes.Systems + "/{name}").WithTags("Systems").Needs(AccessAreas.Systems).WithMetadata(new ActsOnRead());
        system.MapOperation(HttpMethods.Get, "/keys", ListSystemKeys, Problems).WithMetadata(ListDocs).NeedsSomeObjects();
        system.MapOperation(HttpMethods.Get, "/keys:content", GetSystemKeyContent, [.. Problems, ApiProblems.NotFound]).WithMetadata(ContentDocs)
            .NeedsSomeObjects();
    }

    /// <summary>
    /// Scans a part of the keys of an attached Redis or etcd, and returns their type, size and expiry. The scan is complete only when <c>nextCursor</c> is
    /// null. A page can be empty, and a page from Redis can exceed <c>limit</c>. The system's connection string must include <c>allow=keys</c>.
    /// </summary>
    private static async Task<Ok<SystemKeyPage>> ListSystemKeys(SegmentName name, PageQuery page, SystemSet systems, HttpContext context)
    {
        var prefix = NameIn(context, "prefix") ?? [];
        var text = Encoding.UTF8.GetString(prefix);
        var (watch, parts) = systems.RequireListing(name.Value, text, SystemCapabilities.Keys, context.Rights());
        var readable = Array.ConvertAll(parts, part => KeyListing.ByteString(part == text ? prefix : Encoding.UTF8.GetBytes(part)));
        var listing = new KeyListing(KeyListing.ByteString(prefix), readable, page)
        {
            Pattern = NameIn(context, "pattern") is { } glob ? KeyPattern.Require(KeyListing.ByteString(glob)) : null,
            Type = QueryFilters.Word(context, "type", [.. SystemKeyTypes.All]),
            Delimiter = NameIn(context, "delimiter") is [_, ..] delimiter ? KeyListing.ByteString(delimiter) : null,
            Hidden = HiddenPrefixes(watch, context),
        };
        var found = await watch.UseAsync(system => system.Get<IKeyBrowser>().ListAsync(listing), context);
        List<SystemGap> skipped = [.. found.Skipped ?? [], .. UnreachableShards(watch)];
        if (!context.Rights().ReadsAllOf(name.Value))
        {
            // The backend's counts include the keys of other teams.
            found = found with { Total = null, Scanned = listing.Found };
        }

        return TypedResults.Ok(found with { Skipped = skipped is [] ? null : skipped });
    }

    /// <summary>
    /// Reads one page of a key of an attached Redis or etcd: 256 KiB of a string, or about <c>limit</c> elements of a collection with 16 KiB of each.
    /// The system's connection string must include <c>allow=keys</c>.
    /// </summary>
    private static async Task<Ok<SystemKeyContent>> GetSystemKeyContent(SegmentName name, PageQuery page, SystemSet systems, HttpContext context)
    {
        var key = NameIn(context, "key");

        // A caller without any grant on the system is denied before the request is validated.
        var watch = key is null ? systems.RequireListing(name.Value, "", SystemCapabilities.Keys, context.Rights()).Watch
            : systems.Require(name.Value, Encoding.UTF8.GetString(key), SystemCapabilities.Keys, AccessLevels.Read, context.Rights());
        key ??= KeyFormat.RequireName("key", null);
        if (Array.Exists(HiddenPrefixes(watch, context), hidden => KeyListing.ByteString(key).StartsWith(hidden, StringComparison.Ordinal)))
        {
            context.Rights().Require(AccessAreas.Everything, AccessLevels.Read, null);
        }

        var element = NameIn(context, "element");
        var content = await watch.UseAsync(system => system.Get<IKeyBrowser>().ReadAsync(key, element, page.Limit, page.AfterName), context);
        return TypedResults.Ok(content ?? throw Missing(watch, $"The key '{EscapedNames.Escape(key)}'"));
    }

    /// <summary>An etcd can store this cluster's own log, which reveals everything. Only the name is compared, because an etcd has many addresses.</summary>
    private static string[] HiddenPrefixes(SystemWatch watch, HttpContext context) =>
        watch.View.Kind == ConnectionString.Etcd && !context.Rights().Allows(AccessAreas.Everything, AccessLevels.Read, null)
        && context.RequestServices.GetRequiredService<RegionSet>().First.Options.Log is { Kind: ConnectionString.Etcd } log
            ? [KeyListing.ByteString(Encoding.UTF8.GetBytes($"{Engines.Logs.EtcdEngine.PrefixOf(log)}/"))]
            : [];

    private static ParameterDoc Query(string name, string description) => new(name, ParameterLocation.Query, description);
}
