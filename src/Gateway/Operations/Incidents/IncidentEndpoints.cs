using System.Text;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Overview;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Incidents as an API resource. No route needs a quorum.</summary>
internal static class IncidentEndpoints
{
    private const int MaxNoteBytes = 2048;
    private const string Markdown = "text/markdown";

    private static readonly ProblemKind NotFound = new(ErrorCodes.IncidentNotFound, StatusCodes.Status404NotFound, "There is no such incident");
    private static readonly ProblemKind[] Finding = [ApiProblems.InvalidArgument, NotFound, RecordReader.Unavailable];

    private static readonly ParameterDoc SystemDoc = new(
        "system", ParameterLocation.Query, "Selects one system. Use `quorate` for the cluster itself. Default `all`.");

    /// <summary>Registers what the process has once.</summary>
    public static IServiceCollection AddIncidents(this IServiceCollection services) => services
        .AddSingleton<IncidentArchive>().AddSingleton<IncidentStore>().AddSingleton<IncidentViews>().AddSingleton<IncidentList>()
        .AddSingleton<NearbyEntries>().AddSingleton<IncidentRepairs>().AddSingleton<IncidentTimelines>()
        .AddSingleton<IncidentTracker>().AddSingleton<IncidentRecords>().AddSingleton<JobErrorRecorder>()
        .AddSingleton<IIncidentLookup>(provider => provider.GetRequiredService<IncidentStore>())
        .AddSingleton<OpenIncidentReader>().AddSingleton<RemoteOpenIncidents>()
        .AddSingleton<IncidentReplicator>()
        .AddHostedService(provider => provider.GetRequiredService<IncidentReplicator>())
        .AddRoutes(Map);

    /// <summary>Registers what each region has.</summary>
    public static IServiceCollection AddRegionIncidents(this IServiceCollection services) => services
        .AddSingleton<ActivityRecorder>().AddHostedService(provider => provider.GetRequiredService<ActivityRecorder>())
        .AddHostedService<KeyPrefixRecorder>()
        .AddTopicFamily<IncidentTopics>().AddTopicFamily<OpenIncidentTopics>();

    private static void Map(IEndpointRouteBuilder routes)
    {
        const string One = Routes.Incidents + "/{id}";
        var incidents = routes.MapGroup("")
            .WithTag("Incidents", "Groups of related alerts, with their timeline, notes and report.")
            .NeedsClusterOrSystems().WithMetadata(new MergesRegions());
        incidents.MapOperation(HttpMethods.Get, Routes.Incidents, ListIncidents, ApiProblems.InvalidArgument, SavedViewStore.NotFound).WithMetadata(
            ViewParameter.OfAlertsDoc,
            new ParameterDoc(IncidentList.StateField, ParameterLocation.Query, $"{ClosedSet.Describe(IncidentList.States)}; default: both."),
            new ParameterDoc(IncidentList.SearchField, ParameterLocation.Query,
                "Returns only incidents whose id, or the rule, subject or message of one of whose alerts, contains this string (case-insensitive)."));
        incidents.MapOperation(
            HttpMethods.Get, Routes.OpenIncidents, GetOpenIncidents,
            ApiProblems.InvalidArgument, SystemProblems.NotFound, SavedViewStore.NotFound)
            .WithMetadata(SystemDoc, ViewParameter.Doc);
        incidents.MapOperation(HttpMethods.Get, One, GetIncident, Finding);
        incidents.MapOperation(HttpMethods.Get, One + "/timeline", GetIncidentTimeline, Finding);
        incidents.MapOperation(HttpMethods.Get, One + "/report", ExportIncident, Finding).Produces<Stream>(StatusCodes.Status200OK, Markdown);
        incidents.MapOperation(HttpMethods.Post, One + "/acknowledge", AcknowledgeIncident, [.. Finding, ApiProblems.LimitReached])
            .WithMetadata(ReasonHeader.Doc, new ChangesBesideTheLog());
        incidents.MapOperation(HttpMethods.Post, One + "/notes", AddIncidentNote, [.. Finding, ApiProblems.LimitReached, ApiProblems.IdempotencyKeyReused])
            .WithMetadata(WriteHeaders.IdempotencyKeyDoc, new ChangesBesideTheLog());
    }

    /// <summary>
    /// Lists open incidents, most severe first, and then resolved incidents, newest first. Covers all regions unless <c>region</c> names one. A short page
    /// is not necessarily the last: continue while there is a cursor.
    /// </summary>
    private static async Task<Ok<Page<IncidentView>>> ListIncidents(PageQuery page, IncidentList list, HttpContext context) =>
        TypedResults.Ok(await list.ReadAsync(page, context));

    /// <summary>
    /// Lists and counts the incidents that have a firing alert above <c>info</c>, as the console shows them. Covers all
    /// regions unless <c>region</c> names one. Works without a quorum.
    /// </summary>
    private static async Task<Results<Ok<OpenIncidentsView>, ProblemResult>> GetOpenIncidents(
        OpenIncidentReader reader, RemoteOpenIncidents remote, OverviewMonitor overview, HttpContext context)
    {
        var rights = context.Rights();
        var filter = OpenIncidentTopics.FilterOf(
            QueryFilters.Text(context, RegionSet.Parameter), QueryFilters.Text(context, SystemDoc.Name));
        filter = filter with { View = ViewParameter.Of(context) };
        var open = reader.Read(rights, filter, await remote.ReadAsync(rights, filter));

        // A misspelled system must not read as a healthy one. A gateway that merges regions checks the name itself.
        var isPart = context.Request.Headers.ContainsKey(RegionPart.Header);
        if (filter.System is { } system && open is { Count: 0, IsLoading: false, Missing: [] } && !isPart)
        {
            var sources = (await overview.ReadAsync()).SnapshotFor(rights).Sources;
            if (sources.All(source => source.System != system))
            {
                return new ProblemResult(SystemProblems.NotFound, $"There is no system '{system}'.");
            }
        }

        return TypedResults.Ok(open);
    }

    /// <summary>Returns an incident with its cause, alerts and notes. The id of any of its alerts is accepted too.</summary>
    private static async Task<Ok<IncidentDetails>> GetIncident(SegmentName id, IncidentList list, HttpContext context)
    {
        if (await FindAsync(id, context) is var (incident, details))
        {
            return TypedResults.Ok(Complete(incident, details, context));
        }

        return TypedResults.Ok(WithRunbooks(await list.FindRemoteAsync(context) ?? throw Missing(context), context));
    }

    /// <summary>
    /// Returns an incident's timeline, from 10 minutes before its start: alerts, leader changes, configuration writes and operator actions in all systems.
    /// </summary>
    private static async Task<Ok<IncidentTimeline>> GetIncidentTimeline(SegmentName id, IncidentTimelines timelines, HttpContext context)
    {
        var (incident, details) = await FindAsync(id, context) ?? throw Missing(context);
        return TypedResults.Ok(await timelines.ReadAsync(incident, details, context.Rights(), context.RequestAborted));
    }

    /// <summary>
    /// Exports an incident as a Markdown report with its cause, affected objects, errors, repairs, timeline and notes.
    /// </summary>
    private static async Task<IResult> ExportIncident(SegmentName id, IncidentTimelines timelines, AlertOrigin origin, HttpContext context)
    {
        var (incident, details) = await FindAsync(id, context) ?? throw Missing(context);
        var timeline = await timelines.ReadAsync(incident, details, context.Rights(), context.RequestAborted);
        var report = IncidentReport.Of(
            Complete(incident, details, context), timeline, origin.Environment,
            origin.IncidentUrlOf(incident.Id, context.Request));
        return TypedResults.File(Encoding.UTF8.GetBytes(report), $"{Markdown}; charset=utf-8", $"quorate-incident-{incident.Id}.md");
    }

    /// <summary>Acknowledges an incident and its firing alerts, recording that the caller is handling them. Works without a quorum.</summary>
    private static async Task<Ok<IncidentDetails>> AcknowledgeIncident(SegmentName id, TimeProvider time, HttpContext context)
    {
        var acknowledgement = new IncidentAcknowledgement(time.GetUtcNow(), AlertRequests.NameOf(context), ReasonHeader.Read(context.Request.Headers));
        var (incident, _) = await FindAsync(id, context) ?? throw Missing(context);
        var regions = context.RequestServices.GetRequiredService<IReadOnlyList<MonitoredRegion>>();
        var alerts = new List<IncidentAlert>();
        foreach (var alert in incident.Alerts)
        {
            var view = alert.View with { AcknowledgedBy = acknowledgement.By };
            var changes = view.ResolvedAt is null && view != alert.View && context.Rights().Sees(view.Problem);
            if (changes)
            {
                var ledger = regions.FirstOrDefault(region => region.Id == view.Problem.Region)?.Ledger;
                ledger?.Pending.Acknowledge(view, acknowledgement.By);
            }

            // The version stays, so that this copy cannot replace one in which the alert is resolved.
            alerts.Add(changes ? alert with { View = view } : alert);
        }

        return Store(incident with { Alerts = alerts, Acknowledgements = [acknowledgement] }, context);
    }

    /// <summary>Adds a note to an open or resolved incident. An incident can have 100 notes. Works without a quorum.</summary>
    private static async Task<Ok<IncidentDetails>> AddIncidentNote(SegmentName id, AddIncidentNoteRequest request, TimeProvider time, HttpContext context)
    {
        AlertRequests.Require("text", !string.IsNullOrWhiteSpace(request.Text), "is required");
        Names.RequireText("text", request.Text, MaxNoteBytes);
        var (incident, _) = await FindAsync(id, context) ?? throw Missing(context);
        var (account, key) = (AlertRequests.NameOf(context), context.Request.Headers[Headers.IdempotencyKey].ToString());
        var note = new IncidentNote(
            RecordRow.KeyOf($"{account} {(key.Length > 0 ? key : Guid.NewGuid().ToString())}"), time.GetUtcNow(), account, request.Text);
        return incident.Notes.FirstOrDefault(each => each.Id == note.Id) switch
        {
            null when incident.Notes.Count >= Incident.MaxNotes =>
                throw new RefusedRequestException(new ProblemResult(ApiProblems.LimitReached, $"An incident can have at most {Incident.MaxNotes} notes.")),
            null => Store(incident with { Notes = [.. incident.Notes, note] }, context),
            var earlier when earlier.Text == note.Text => Store(incident, context),
            _ => throw new RefusedRequestException(new ProblemResult(ApiProblems.IdempotencyKeyReused, "This key was used for another note.")),
        };
    }

    /// <returns>Null if there is no such incident, or if the caller may read none of its alerts.</returns>
    private static async Task<(Incident Incident, IncidentDetails Details)?> FindAsync(SegmentName id, HttpContext context)
    {
        var services = context.RequestServices;
        var stored = services.GetRequiredService<IncidentStore>().Find(id.Value);
        if (stored is null && await services.GetRequiredService<IncidentArchive>().FindAsync(id.Value, context.RequestAborted) is { } archived)
        {
            stored = new StoredIncident(archived, IsReplicated: true);
        }

        return stored is not null && services.GetRequiredService<IncidentViews>().Of(stored, context.Rights()) is { } details
            ? (stored.Incident, details) : null;
    }

    private static Ok<IncidentDetails> Store(Incident incident, HttpContext context)
    {
        var (services, store) = (context.RequestServices, context.RequestServices.GetRequiredService<IncidentStore>());
        var stored = store.Merge(incident);
        store.Save();
        var details = services.GetRequiredService<IncidentViews>().Of(stored, context.Rights()) ?? throw Missing(context);
        return TypedResults.Ok(Complete(stored.Incident, details, context));
    }

    private static IncidentDetails Complete(Incident incident, IncidentDetails details, HttpContext context) =>
        WithRunbooks(
            context.RequestServices.GetRequiredService<IncidentRecords>().ForCaller(incident, details, context), context);

    private static IncidentDetails WithRunbooks(IncidentDetails details, HttpContext context)
    {
        var origin = context.RequestServices.GetRequiredService<AlertOrigin>();
        var alerts =
            details.Alerts.Select(alert => alert with { Runbook = origin.RunbookOf(alert.Problem.Kind, context.Request) });
        return details with { Alerts = [.. alerts] };
    }

    /// <summary>At a gateway that has only its cached accounts, a caller may read few alerts. The incident may well exist.</summary>
    private static RefusedRequestException Missing(HttpContext context) => new(
        context.Caller() is { IsRecalled: true } ? AccessProblems.NotKnownYet : new ProblemResult(NotFound, "No incident has this id, or it has expired."));
}
