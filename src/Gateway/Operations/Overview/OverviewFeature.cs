using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.History;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>The overview as an API resource and as a live topic.</summary>
internal static class OverviewFeature
{
    private static readonly ParameterDoc SystemDoc = new("system", ParameterLocation.Query,
        "Returns only this system. Use `quorate` for the cluster itself. Default `all`.");

    private static readonly ParameterDoc AtDoc = new("at", ParameterLocation.Query,
        "Returns the overview as it was archived at most 2 minutes before this time, such as 2026-05-01T12:30:00Z. Default: now.");

    /// <summary>Registers what the process has once.</summary>
    public static IServiceCollection AddOverview(this IServiceCollection services) => services
        .AddSingleton<OverviewHistory>()
        .AddSingleton<OverviewMonitor>()
        .AddHostedService(provider => provider.GetRequiredService<OverviewMonitor>())
        .AddRoutes(Map)
        .AddSavedViews();

    /// <summary>Registers the topic in a region's live feed.</summary>
    public static IServiceCollection AddOverviewTopic(this IServiceCollection services) => services.AddTopicFamily<OverviewTopics>();

    private static void Map(IEndpointRouteBuilder routes) => routes
        .MapOperation(HttpMethods.Get, Routes.Overview, GetOverview,
            ApiProblems.InvalidArgument, SystemProblems.NotFound, RecordReader.Unavailable, HistoryEndpoints.NotArchived, SavedViewStore.NotFound)
        .WithTags("Cluster").NeedsPartOfAny(AccessAreas.Cluster, [.. LiveTopics.OverviewAreas])
        .WithMetadata(SystemDoc, AtDoc, ViewParameter.Doc, new MergesRegions());

    /// <summary>
    /// Returns the overview: problems grouped by cause, and the topology, leaders, locks, queue depth, conflicts and lag. Covers all regions unless
    /// <c>region</c> names one. Works without a quorum.
    /// </summary>
    private static async Task<Results<Ok<OverviewView>, ProblemResult>> GetOverview(
        OverviewMonitor monitor, OverviewHistory history, ScopedOverviews scoped, ArchiveWriter writer,
        HttpContext context)
    {
        var (rights, filter) = (context.Rights(), FilterOf(QueryFilters.Text(context, RegionSet.Parameter), QueryFilters.Text(context, SystemDoc.Name)));
        var saved = ViewParameter.Of(context)?.Definition.Name;
        OverviewView view;
        if (QueryFilters.Time(context, AtDoc.Name) is not { } at)
        {
            view = scoped.Present(await monitor.ReadAsync(), rights, filter, saved);
        }
        else if (!rights.Reads(AccessAreas.Cluster, null))
        {
            return AccessProblems.Forbidden(AccessAreas.Cluster, AccessLevels.Read, null);
        }
        else if (at.Year is > 2000 and < 3000 && await history.ReadAsync(at, context.RequestAborted) is var (snapshot, samples))
        {
            view = await scoped.PastAsync(snapshot, samples, at, rights, filter, saved, context.RequestAborted);
        }
        else
        {
            return SnapshotAbsence.Explain(at, writer, RecordKinds.Overview, RecordKinds.OverviewSamples);
        }

        return view.Sources.Count == 0 && saved is null && filter.System is { } system
            ? new ProblemResult(SystemProblems.NotFound, $"There is no system '{system}' in the requested regions.")
            : TypedResults.Ok(view);
    }

    private static OverviewFilter FilterOf(string? region, string? system) =>
        new(region is RegionSet.All ? null : region, system is RegionSet.All ? null : system);

    /// <summary>The topics <c>overview</c>, <c>overview:REGION/SYSTEM</c> and <c>overview:REGION/SYSTEM/VIEW</c>.</summary>
    private sealed class OverviewTopics(OverviewMonitor monitor, ScopedOverviews scoped, RegionSet regions, ChangeFeed feed) : IRestrictedTopicFamily
    {
        public string Prefix => Topics.Overview;

        public bool Accepts(string parameter) => Parse(parameter) is not null;

        public ITopic Open(string name, string parameter) => Open(name, parameter, Rights.All);

        public ITopic Open(string name, string parameter, Rights rights)
        {
            var (filter, view) = (Parse(parameter)!, parameter.Split('/', 3).ElementAtOrDefault(2));
            var topic = new OverviewTopic(name, reading => scoped.Present(reading, rights, filter, view), monitor, feed);
            monitor.AddViewer(topic.Notify);
            return topic;
        }

        private OverviewFilter? Parse(string parameter) => parameter switch
        {
            "" => new(null, null),
            [':', .. var scope] when scope.Split('/', 3) is [var region, var system, ..]
                && (region == RegionSet.All || regions.Options.All.Contains(region))
                && (system is RegionSet.All or SystemView.Own || SystemSet.IsName(system)) => FilterOf(region, system),
            _ => null,
        };
    }

    private sealed class OverviewTopic(string name, Func<OverviewReading, OverviewView> compose, OverviewMonitor monitor, ChangeFeed feed)
        : ITopic, IDisposable
    {
        public string Name => name;

        public long Version => monitor.Current.Version;

        public TopicRead Snapshot()
        {
            var (version, reading) = monitor.Current;
            return new(version, compose(reading), IsDelta: false);
        }

        public TopicRead? Since(long version) => version == Version ? null : Snapshot() with { IsDelta = true };

        public void Notify() => feed.Changed.Beat();

        public void Dispose() => monitor.RemoveViewer(Notify);
    }
}
