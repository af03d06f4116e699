using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Views;
using Quorate.Node;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Operations.Alerts.AlertRequests;

namespace Quorate.Gateway.Operations.Overview;

internal static class SavedViewEndpoints
{
    private const int MaxViews = 64;
    private const int MaxEntries = 16;
    private const int MaxPrefixBytes = 128;

    private static readonly ProblemKind InUse = new(ErrorCodes.ViewInUse, StatusCodes.Status409Conflict, "A notification channel uses the saved view");

    /// <summary>Registers what the process has once.</summary>
    public static IServiceCollection AddSavedViews(this IServiceCollection services) => services
        .AddSingleton<SavedViewStore>()
        .AddSingleton<ChannelRouting>()
        .AddSingleton<SavedViewHistory>()
        .AddSingleton<ScopedOverviews>()
        .AddHostedService(provider => provider.GetRequiredService<SavedViewHistory>())
        .AddRoutes(Map);

    public static bool IsName(string name) => NodeOptions.IsName(name, 64);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var views = routes.MapGroup("")
            .WithTag("Views", "Saved views: named sets of regions, systems and name prefixes, for overviews and notification channels.")
            .Needs(AccessAreas.Cluster, byName: false);
        views.MapOperation(HttpMethods.Get, Routes.SavedViews, ListSavedViews);
        views.MapOperation(HttpMethods.Get, Routes.SavedViews + "/{name}", GetSavedView, ApiProblems.InvalidArgument, SavedViewStore.NotFound);

        var managed = views.MapGroup("").Needs(AccessAreas.Cluster, AccessLevels.Manage, byName: false);
        managed.MapCommand(HttpMethods.Put, Routes.SavedViews + "/{name}", PutSavedView,
                ApiProblems.LimitReached, ApiProblems.RevisionMismatch)
            .KeepsOmitted(
                SavedViewStore.Stored, cluster: services => services.GetRequiredService<SavedViewStore>().Cluster);
        managed.MapCommand(HttpMethods.Delete, Routes.SavedViews + "/{name}", DeleteSavedView,
            InUse, ApiProblems.RevisionMismatch);
    }

    /// <summary>
    /// Lists the saved views by name. Omits the systems and prefixes that the caller may not read, and a view of which
    /// the caller may read no system or no prefix. Works without a quorum.
    /// </summary>
    private static Ok<Page<SavedView>> ListSavedViews(SavedViewStore views, ChannelStore channels, HttpContext context) => TypedResults.Ok(new Page<SavedView>(
        [.. views.Definitions.Where(view => ViewAccess.Sees(context.Rights(), view))
            .Select(view => Describe(view, channels, context.Rights()))
            .OrderBy(view => view.Name, StringComparer.Ordinal)],
        null));

    /// <summary>Returns a saved view. Omits the systems and prefixes that the caller may not read. Works without a quorum.</summary>
    private static Ok<SavedView> GetSavedView(
        SegmentName name, SavedViewStore views, ChannelStore channels, HttpContext context)
    {
        var view = Array.Find(views.Definitions, each => each.Name == name.Value);
        if (view is null || !ViewAccess.Sees(context.Rights(), view))
        {
            throw SavedViewStore.Missing(name.Value);
        }

        return TypedResults.Ok(Describe(view, channels, context.Rights()));
    }

    /// <summary>Creates or replaces a saved view. Only an administrator can write a view to which a notification channel is limited.</summary>
    private static async Task<Execute<SavedView>> PutSavedView(
        SegmentName name, PutSavedViewRequest request, Precondition precondition, DryRunQuery dryRun,
        SavedViewStore views, ChannelStore channels, HttpContext context)
    {
        var rights = context.Rights();
        Require("name", IsName(name.Value), "must be 1 to 64 letters, digits, '.', '_' or '-'");
        var view = new SavedView(name.Value, Entries("regions", request.Regions), Entries("systems", request.Systems), Entries("prefixes", request.Prefixes));
        var existing = await FindEditableAsync(name.Value, views, channels, context);
        if (ChannelsOf(name.Value, channels).Count > 0)
        {
            // The view determines what the gateway sends to an external address.
            rights.Require(AccessAreas.Everything, AccessLevels.Manage, null);
        }

        // Another gateway may have attached one of the systems a moment ago.
        await context.RequestServices.GetRequiredService<SystemSet>().FollowAsync();

        // A view stays editable after one of its regions or systems has been removed.
        var regions = context.RequestServices.GetRequiredService<RegionSet>().Options.All;
        var members = await context.RequestServices.GetRequiredService<StateEvaluator>().ReadAsync(SystemFacets.Members, isWatched: false);
        var systems = members.Systems.Select(system => system.Name).Append(SystemView.Own)
            .Where(system => ViewAccess.MayRead(rights, system));
        RequireNone("regions", view.Regions.Except(regions).Except(existing?.Regions ?? []), $"is not one of {string.Join(", ", regions)}");
        RequireNone("systems", view.Systems.Except(systems).Except(existing?.Systems ?? []), "is not a system that your account may read");
        RequireNone("prefixes", view.Prefixes.Where(prefix => !ViewAccess.MayReadPartOf(rights, prefix)), "matches no name that your account may read");
        if (existing is null && views.All.Count >= MaxViews)
        {
            throw new RefusedRequestException(
                new ProblemResult(ApiProblems.LimitReached, $"There are already {MaxViews} saved views. Delete one first."));
        }

        var response = Describe(view, channels, rights);
        var put = SavedViewStore.Put(name.Value, view);
        if (dryRun.Value)
        {
            return precondition.DryRun(put, views.Cluster, response);
        }

        return precondition.Write(
            put, (CommandResult.Done _) =>
                response with { Revision = put.RevisionAfter(views.Cluster) }, views.Cluster);
    }

    /// <summary>Deletes a saved view, unless a notification channel is limited to it.</summary>
    private static async Task<Execute<DeletedResponse>> DeleteSavedView(
        SegmentName name, Precondition precondition, SavedViewStore views, ChannelStore channels, HttpContext context)
    {
        var existing = await FindEditableAsync(name.Value, views, channels, context);
        if (existing is { Channels: [_, ..] users })
        {
            var detail = $"Change or remove the channels that use this view: {string.Join(", ", users)}.";
            throw new RefusedRequestException(new ProblemResult(InUse, detail));
        }

        var response = new DeletedResponse(name.Value, existing is not null);
        return precondition.Write(
            SavedViewStore.Put(name.Value, null), (CommandResult.Done _) => response, views.Cluster);
    }

    /// <summary>A caller who sees only a part of a view would overwrite the rest unknowingly.</summary>
    private static async Task<SavedView?> FindEditableAsync(string name, SavedViewStore views, ChannelStore channels, HttpContext context)
    {
        await views.Cluster.ReadAsync(_ => true, context.RequestAborted);
        var existing = views.Find(name) is { } scope ? Describe(scope.Definition, channels, context.Rights()) : null;
        return existing is { IsRestricted: true }
            ? throw new RefusedRequestException(AccessProblems.Forbidden(AccessAreas.Data, AccessLevels.Read, null))
            : existing;
    }

    private static SavedView Describe(SavedView view, ChannelStore channels, Rights rights)
    {
        var systems = view.Systems.Where(system => ViewAccess.MayRead(rights, system)).ToList();
        var prefixes = view.Prefixes.Where(prefix => ViewAccess.MayReadPartOf(rights, prefix)).ToList();
        return new(view.Name, view.Regions, systems, prefixes)
        {
            Revision = view.Revision,
            Channels = ChannelsOf(view.Name, channels),
            IsRestricted = systems.Count < view.Systems.Count || prefixes.Count < view.Prefixes.Count,
        };
    }

    private static List<string> ChannelsOf(string view, ChannelStore channels) =>
        [.. channels.Refresh().All.Where(channel => channel.View.View == view).Select(channel => channel.View.Name)];

    private static List<string> Entries(string field, IReadOnlyList<string>? given)
    {
        Require(field, given is not { Count: > MaxEntries }, $"can have at most {MaxEntries} entries");
        foreach (var entry in given ?? [])
        {
            Require(field, !string.IsNullOrEmpty(entry), "must not contain an empty entry. Omit the list to select all");
            Names.RequireText(field, entry, MaxPrefixBytes);
        }

        return [.. given?.Distinct() ?? []];
    }

    private static void RequireNone(string field, IEnumerable<string> invalid, string reason)
    {
        var first = invalid.FirstOrDefault();
        Require(field, first is null, $"contains '{first}', which {reason}");
    }
}
