using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Primitives.Events;

namespace Quorate.Gateway.Operations.History;

/// <summary>What the archive answers. None of it needs a quorum.</summary>
internal static class HistoryEndpoints
{
    /// <summary>The limit of one account, shared as in <see cref="AccountShares"/>. More would push everything else out of the timeline.</summary>
    private const int AnnotationsPerHour = 200;

    public static readonly ProblemKind NotArchived = new(
        ErrorCodes.NotArchived, StatusCodes.Status404NotFound, "The archive has no history snapshot for that minute",
        (SnapshotAbsences.ProblemMember, typeof(string)));
    private static readonly ProblemKind[] Reading = [ApiProblems.InvalidArgument, RecordReader.Unavailable];
    private static readonly ProblemKind[] Exporting = [.. Reading, MissingRecords.Kind];
    private static readonly OrderedDictionary<string, Type> RowTypes = new()
    {
        [RecordKinds.Change] = typeof(EventView),
        [RecordKinds.Mark] = typeof(EventView),
        [RecordKinds.Event] = typeof(BusEventView),
        [RecordKinds.Term] = typeof(LeaderTerm),
        [RecordKinds.Audit] = typeof(AuditEntry),
        [RecordKinds.Alert] = typeof(AlertView),
    };

    private static readonly string[] Exported = [.. RowTypes.Keys];

    /// <summary>What all regions of a process share.</summary>
    public static IServiceCollection AddArchive(this IServiceCollection services, ArchiveOptions options) => services
        .AddSingleton(options).AddSingleton<ArchiveIntake>().AddSingleton<ArchiveStore>()
        .AddSingleton<IRecordWriter>(provider => provider.GetRequiredService<ArchiveIntake>())
        .AddSingleton<RecordReader>(provider => provider.GetRequiredService<ArchiveStore>())
        .AddSingleton<IArchivedRanges, ArchivedRanges>()
        .AddSingleton<ArchiveWriter>().AddHostedService(provider => provider.GetRequiredService<ArchiveWriter>())

        // Services stop in reverse order, so the writer's last batch includes the end of the recording.
        .AddSingleton<RecordingLog>().AddMonitoringService<RecordingLog>();

    public static IServiceCollection AddHistory(this IServiceCollection services) => services
        .AddSingleton<SeriesSampler>().AddHostedService(provider => provider.GetRequiredService<SeriesSampler>())
        .AddHostedService<HistoryRecorder>()
        .AddRoutes(Map);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var history = routes.MapGroup("")
            .WithTag("History", "Metric series, annotations and point-in-time views from the history database.")
            .Needs(AccessAreas.Cluster);
        history.MapOperation(HttpMethods.Get, Routes.Archive, GetArchive).NeedsClusterOrSystems();
        history.MapOperation(HttpMethods.Get, Routes.Series, GetSeries, Reading).NeedsClusterOrSystems();
        history.MapOperation(HttpMethods.Get, Routes.SeriesExport, ExportSeries, Exporting).Exports()
            .WithMetadata(MissingRecords.PartialDoc).NeedsClusterOrSystems();
        history.MapOperation(HttpMethods.Get, Routes.Changes, ListChanges, Reading);
        history.MapOperation(HttpMethods.Get, Routes.Annotations, ListAnnotations, Reading).NeedsClusterOrSystems();
        history.MapOperation(HttpMethods.Post, Routes.Annotations, Annotate, ApiProblems.InvalidArgument, ApiProblems.Overloaded).Needs(AccessAreas.Events).WithMetadata(new ChangesBesideTheLog());
        history.MapOperation(HttpMethods.Get, Routes.Past, GetPast, [.. Reading, NotArchived])
            .WithMetadata(new ParameterDoc("at", ParameterLocation.Query, "The point in time to view, such as 2026-05-01T12:30:00Z. Default: now."));
        history.MapOperation(HttpMethods.Get, Routes.ArchiveExport, ExportArchive, Exporting).Exports()
            .WithMetadata(MissingRecords.PartialDoc)
            .WithMetadata(new ParameterDoc("list", ParameterLocation.Query, $"{ClosedSet.Describe(Exported)}; default `{RecordKinds.Change}`."));
    }

    /// <summary>Returns the status of the archive (the history database): its type, and since when this gateway has been unable to write to it.</summary>
    private static Ok<ArchiveStatus> GetArchive(ArchiveWriter writer, HttpContext context) =>
        TypedResults.Ok(context.Rights().Reads(AccessAreas.Cluster, null) ? writer.Status : writer.Status with { Failure = null });

    /// <summary>
    /// Returns a metric's time series for a time range, by default the last hour. The resolution depends on <c>width</c> and on the data retained for that
    /// range. The response lists the periods that were not recorded, and gives the reason if there is no data.
    /// </summary>
    private static async Task<Ok<SeriesView>> GetSeries(SeriesQuery query, HttpContext context) => TypedResults.Ok(await query.ReadAsync(context));

    /// <summary>Exports all matching time series of a metric as a file with one data point per row.</summary>
    private static async Task<IResult> ExportSeries(SeriesQuery query, IArchivedRanges archived, HttpContext context)
    {
        await archived.RequireWholeAsync(query.From, query.To, context);
        var export = new SeriesExport();
        var rows = export.ReadAsync(query, context).SelectMany(line =>
            from point in line.Points
            select new { Series = line.Name, point.At, point.Min, point.Max, point.Mean, point.Last });
        return Export.Of(context, "series", rows, () => ListGaps.Within(export.Lost, query.From, query.To));
    }

    /// <summary>
    /// Lists recent changes, newest first: events, members, settings, keys, queues, alerts and audited actions. A short page is not necessarily the last:
    /// continue while there is a cursor.
    /// </summary>
    private static async Task<Ok<Page<EventView>>> ListChanges(
        PageQuery page, TimelineQuery query, ArchiveStore archive, Region region, HttpContext context)
    {
        var range = new RecordRange(RecordKinds.Change, region.Id, query.From, query.To ?? Present(region, context));
        var changes = await archive.PageAsync<EventView>(
            range, page, change => query.Matches(change) && context.Rights().Sees(change), context.RequestAborted);
        if (page.Cursor is null && await FindUnobservedAsync(archive, range, region, context) is { } unobserved)
        {
            changes = changes with { Gaps = ListGaps.Within([.. changes.Gaps ?? [], .. unobserved], null, null) };
        }

        return TypedResults.Ok(changes with { Items = [.. changes.Items.Select(StoredActions.WithArguments)] });
    }

    private static Task<List<TimeGap>?> FindUnobservedAsync(
        ArchiveStore archive, RecordRange range, Region region, HttpContext context) =>
        ObservedPeriod.FindGapsAsync(archive, range, Present(region, context), context.RequestAborted);

    /// <summary>Lists chart annotations, newest first: elections, user annotations, stopped nodes, cut links, alerts, and gaps in the archive.</summary>
    private static async Task<Ok<Page<EventView>>> ListAnnotations(PageQuery page, RangeQuery range, ArchiveStore archive, Region region, HttpContext context) => TypedResults.Ok(
        await archive.PageAsync<EventView>(
            new(RecordKinds.Mark, region.Id, range.From, range.To ?? Present(region, context)), page,
            context.Rights().Sees, context.RequestAborted));

    /// <summary>
    /// The default end of a list. What a wrong clock has dated later would precede all recent entries.
    /// </summary>
    private static DateTimeOffset Present(Region region, HttpContext context)
    {
        var own = context.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow();
        var cluster = Times.Of(region.Cluster.Peek(state => state.Time));
        return (own > cluster ? own : cluster) + WrongClock.MaxSkew;
    }

    /// <summary>
    /// Adds an annotation to all charts, for example to mark a deployment. Needs a grant without a prefix.
    /// </summary>
    private static Ok<EventView> Annotate(AnnotateRequest request, ChangeFeed feed, TimelineStore timeline, TimeProvider time, HttpContext context)
    {
        var (text, now) = (request.Text ?? "", time.GetUtcNow());
        Names.RequireText("text", text.Length > 0 ? text : throw new InvalidArgumentException("text", "'text' is required."), Names.MaxBytes);
        if (request.At < now.AddDays(-30) || request.At > now.AddMinutes(1))
        {
            throw new InvalidArgumentException("at", "'at' must be within the last 30 days.");
        }

        var recent = timeline.After(now.AddHours(-1).ToUnixTimeMilliseconds()).Where(entry => entry.Kind == "annotation").ToList();
        if (recent.Count(entry => entry.Who == context.Caller()?.Account) >= (AccountShares.CapacityFactor * AnnotationsPerHour) - recent.Count)
        {
            throw new RefusedRequestException(ApiProblems.Overload($"A gateway accepts at most {AnnotationsPerHour} annotations per hour from one account."));
        }

        var (at, notice) = (request.At ?? now, new Notice("system.annotation", Notice.Info, text, text, context.Caller()?.Account));
        feed.Report(at, notice);
        timeline.Flush();
        return TypedResults.Ok(new EventView(at.ToUnixTimeMilliseconds(), at, notice.Topic, notice.Severity, text, text, notice.Who));
    }

    /// <summary>Returns a point-in-time view of the topology, locks, queues and open conflicts at a given minute in the past.</summary>
    private static async Task<Results<Ok<PastView>, ProblemResult>> GetPast(
        ArchiveStore archive, ArchiveWriter writer, Region region, TimeProvider time, HttpContext context)
    {
        var at = QueryFilters.Time(context, "at") ?? time.GetUtcNow();
        return await archive.ReadAsync((database, cancel) => Pictures.DrawAsync(database, region.Id, at, context.Rights(), cancel), context.RequestAborted) is { } past
            ? TypedResults.Ok(past)
            : SnapshotAbsence.Explain(at, writer, RecordKinds.Picture);
    }

    /// <summary>
    /// Exports one list from the archive (the history database) for a time range as a file, oldest first. Includes only entries that the caller may read.
    /// </summary>
    private static async Task<IResult> ExportArchive(
        RangeQuery range, ArchiveStore archive, IArchivedRanges archived, Region region, HttpContext context)
    {
        var (kind, rights) = (QueryFilters.Word(context, "list", Exported) ?? RecordKinds.Change, context.Rights());
        if (kind == RecordKinds.Audit)
        {
            rights.Require(AccessAreas.Audit, AccessLevels.Read, null);
        }

        await archived.RequireWholeAsync(range.From, range.To, context);
        var gaps = new ListGaps();
        var eventIds = new EventIdGaps(region.Cluster);
        var records = new RecordRange(kind, region.Id, range.From, range.To, OldestFirst: true) { Gaps = gaps };

        // These lists come from log entries. Events and terms are read from the state, which outlasts a downtime.
        var needsLog = kind is RecordKinds.Change or RecordKinds.Mark or RecordKinds.Audit;
        if (needsLog && !MissingRecords.AreAccepted(context)
            && await FindUnobservedAsync(archive, records, region, context) is [.., var last])
        {
            var detail = $"No gateway of this archive received the log between {last.From.UtcDateTime:O} and "
                + $"{last.To.UtcDateTime:O}. Choose a time range without that period. {MissingRecords.Advice}";
            return new ProblemResult(MissingRecords.Kind, detail);
        }

        await eventIds.NotePrecedingAsync(archive, records, context.RequestAborted);
        var rows = archive.ScanAsync(records, null, context.RequestAborted).Where(row => kind switch
        {
            RecordKinds.Change or RecordKinds.Mark => rights.Sees(row.Read<EventView>()),
            RecordKinds.Event => ReadsEvent(row),
            RecordKinds.Alert => rights.Sees(row.Read<AlertView>().Problem),
            _ => true,
        });
        return Export.Of(
            context, kind, RowTypes[kind], rows.Select(JsonOf),
            () => ListGaps.Within(gaps.All.Concat(eventIds.Gaps), range.From, range.To));

        // An alert is stored in a form of its own.
        JsonElement JsonOf(RecordRow row) => kind == RecordKinds.Alert
            ? JsonSerializer.SerializeToElement(row.Read<AlertView>(), ApiJson.Options)
            : row.Read<JsonElement>();

        bool ReadsEvent(RecordRow row)
        {
            eventIds.Note(row.At, row.Key);
            return rights.Reads(AccessAreas.Events, row.Read<BusEventView>().Topic);
        }
    }
}
