using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using static Quorate.Gateway.Operations.Alerts.AlertRequests;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Alerts and silences. No operation here needs a quorum.</summary>
internal static class AlertEndpoints
{
    /// <summary>Registers what all regions of a process share.</summary>
    public static IServiceCollection AddNotifications(this IServiceCollection services, AlertChannels configured) => services
        .AddSingleton(configured).AddSingleton<ChannelStore>().AddSingleton<AlertOrigin>().AddSingleton<AlertClaims>()
        .AddSingleton<StallWatch>();

    public static IServiceCollection AddAlerts(this IServiceCollection services) => services
        .AddSingleton<PendingAlertChanges>().AddSingleton<AlertLedger>().AddSingleton<ProblemNotebook>()
        .AddSingleton<AlertSilences>().AddSingleton<AlertKeeper>().AddSingleton<MonitoredRegion>()
        .AddSingleton<ISeriesDemand, AlertSeries>().AddSingleton<AlertTimeline>()
        .AddSingleton<OverrideStatus>().AddSingleton<OverridePreview>()
        .AddRoutes(Map).AddRoutes(RuleEndpoints.Map).AddRoutes(ChannelEndpoints.Map)
        .AddResults(ProblemOf);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var alerts = routes.MapGroup("")
            .WithTag("Alerts", "Alerts, alert rules, silences and notification channels.")
            .Needs(AccessAreas.Cluster, byName: false);
        alerts.MapOperation(HttpMethods.Get, Routes.Alerts, ListAlerts, ApiProblems.InvalidArgument, SavedViewStore.NotFound)
            .WithMetadata(ViewParameter.OfAlertsDoc).NeedsClusterOrSystems();
        alerts.MapOperation(HttpMethods.Get, Routes.AlertHistory, ListAlertHistory,
                ApiProblems.InvalidArgument, RecordReader.Unavailable, SavedViewStore.NotFound)
            .WithMetadata(ViewParameter.Doc).NeedsClusterOrSystems();
        alerts.MapCommand(HttpMethods.Post, Routes.Alerts + "/{id}/acknowledge", AcknowledgeAlert, AlertNotFound, ApiProblems.LimitReached);
        alerts.MapOperation(HttpMethods.Get, Routes.Silences, ListSilences);

        var managed = alerts.MapGroup("").Needs(AccessAreas.Cluster, AccessLevels.Manage, byName: false);
        managed.MapCommand(HttpMethods.Post, Routes.Silences, Silence, ApiProblems.LimitReached);
        managed.MapCommand(HttpMethods.Delete, Routes.Silences + "/{id}", DeleteSilence, ApiProblems.LimitReached);
    }

    private static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        GatewayRecordRefused { IsFull: true } => RecordBudget.TableFull(),
        GatewayRecordRefused => ApiProblems.Overload("The alert has just changed."),
        _ => null,
    };

    /// <summary>
    /// Lists firing alerts, then pending alerts, most severe first. A burst has up to 20 alerts per rule.
    /// </summary>
    private static Ok<Page<AlertView>> ListAlerts(
        AlertLedger ledger, AlertSilences silences, AlertKeeper keeper, HealthMonitor health, AlertOrigin origin,
        TimeProvider time, HttpContext context)
    {
        var (now, verdicts) = (time.GetUtcNow(), health.Verdicts.ToLookup(verdict => (verdict.Rule, verdict.Problem.Subject)));
        var covering = silences.Covering();
        var view = ViewParameter.Of(context);
        var pending = health.Verdicts.Where(verdict => !verdict.Fires && now - verdict.Problem.Since >= Verdict.Noteworthy)
            .Where(verdict => context.Rights().Sees(verdict.Problem))
            .GroupBy(verdict => verdict.Rule).SelectMany(rule => rule.Take(Visibility.ShownOfAKind)).Select(keeper.ViewOf);
        var alerts = from alert in keeper.Open().UnionBy(pending, alert => (alert.Rule, alert.Problem.Subject))
                     let found = verdicts[(alert.Rule, alert.Problem.Subject)].FirstOrDefault()?.Problem ?? alert.Problem
                     let current = found with { Region = alert.Problem.Region }
                     where context.Rights().Sees(alert.Problem) && view?.Lists(alert with { Problem = current }) != false
                     orderby alert.State == AlertStates.Pending, TimelineQuery.Rank(alert.Problem.Severity) descending, alert.Problem.Since
                     select alert with
                     {
                         Problem = current,
                         Peak = alert.Peak is null
                             ? null
                             : AlertOutcome.Worst(current, alert.Peak, AlertOutcome.Measure(current, now)),
                         SilencedUntil = covering(alert)?.Until,
                         Unreplicated = ledger.HasPendingChange(alert) || covering(alert)?.Unreplicated == true,
                     };
        return TypedResults.Ok(new Page<AlertView>([.. alerts.Select(alert => WithRunbook(alert, origin, context))], null));
    }

    /// <summary>Lists resolved alerts, newest first.</summary>
    private static async Task<Ok<Page<AlertView>>> ListAlertHistory(
        PageQuery page, RangeQuery range, ArchiveStore archive, Region region, AlertOrigin origin, HttpContext context)
    {
        var view = ViewParameter.Of(context);
        var found = await archive.PageAsync<AlertView>(
            new(RecordKinds.Alert, region.Id, range.From, range.To),
            page,
            alert => context.Rights().Sees(alert.Problem) && view?.Includes(alert.Problem) != false,
            context.RequestAborted);
        return TypedResults.Ok(found with { Items = [.. found.Items.Select(alert => WithRunbook(alert, origin, context))] });
    }

    /// <summary>
    /// Acknowledges a firing alert, recording that the caller is handling it. Without a quorum, the acknowledgement applies at this gateway and is
    /// replicated later.
    /// </summary>
    private static async Task<Execute<AlertView>> AcknowledgeAlert(
        SegmentName id, ClusterClient cluster, AlertLedger ledger, IIncidentLookup incidents, AlertOrigin origin,
        HttpContext context)
    {
        var isCurrent = await OutageWrite.TryCatchUpAsync(cluster, context.RequestAborted);
        var (name, found) = ledger.Read().FirstOrDefault(
            alert => alert.Value.Value.View is { State: AlertStates.Firing } view && view.Id == id.Value && context.Rights().Sees(view.Problem));
        if (found is null)
        {
            // Another gateway may know the alert, so only a current mirror can deny that it exists.
            throw isCurrent ? new RefusedRequestException(new ProblemResult(AlertNotFound, "No firing alert has this id.")) : new NoQuorumException(false);
        }

        var by = NameOf(context);
        var reason = ReasonHeader.Read(context.Request.Headers);
        var view = found.Value.View with { AcknowledgedBy = by };
        return OutageWrite.Of(
            AlertLedger.Alerts.Put(name, found.Value with { View = view }, found.Revision),
            mustQueue: !isCurrent || ledger.IsUnsaved(name) || ledger.Pending.Acknowledgements.ContainsKey(name),
            () => ledger.Pending.Acknowledge(view, by),
            Respond);

        AlertView Respond(bool isLocal)
        {
            incidents.Acknowledge(view, reason);
            return WithRunbook(view with { Unreplicated = isLocal }, origin, context);
        }
    }

    /// <summary>Lists the active silences, which suppress alert notifications.</summary>
    private static Ok<Page<SilenceView>> ListSilences(AlertSilences all, ActiveRules rules, HttpContext context)
    {
        var kinds = rules.Read().ToDictionary(rule => rule.Name, rule => rule.Kind);
        var silences = from silence in all.Active()
                       let kind = kinds.GetValueOrDefault(silence.Rule, ProblemKinds.Custom)
                       where silence.Subject is null || context.Rights().SeesProblem(kind, silence.Subject)
                       orderby silence.Until
                       select silence;
        return TypedResults.Ok(new Page<SilenceView>([.. silences], null));
    }

    /// <summary>
    /// Silences notifications for an alert rule for a given time. Alerts that are still firing when the silence expires are sent then. Replaces any silence
    /// with the same rule, subject and incident. Without a quorum, the silence applies at this gateway and is replicated later.
    /// </summary>
    private static Execute<SilenceView> Silence(
        SilenceRequest request, AlertLedger ledger, ActiveRules rules, IIncidentLookup incidents, TimeProvider time,
        Region region, HttpContext context)
    {
        Durations.Require("forMs", request.ForMs, 1000, 30 * DayMs);
        Names.RequireText("subject", request.Subject ?? "", 4 * Names.MaxBytes);
        var rule = rules.Read().Find(each => each.Name == request.Rule);
        Require("rule", rule is not null, "must be the name of a rule");
        var incident = request.IncidentId is null ? null : incidents.ScopeOf(request.IncidentId);
        var isOpen = incident is { End: null } && incident.Alerts.Any(alert => context.Rights().Sees(alert.Problem));
        Require("incidentId", request.IncidentId is null || isOpen, "must be the id of an open incident");
        var silence = new SilenceView(
            AlertLedger.NameOf(incident is null ? request.Rule : $"{incident.Id}/{request.Rule}", request.Subject),
            request.Rule,
            request.Subject,
            time.GetUtcNow().AddMilliseconds(request.ForMs),
            By: NameOf(context),
            Reason: ReasonHeader.Read(context.Request.Headers))
        {
            IncidentId = incident?.Id,
            CreatedAt = time.GetUtcNow(),
        };
        var severities = incident?.Alerts.Where(alert => alert.ResolvedAt is null && AlertSilences.Matches(silence, alert))
            .Select(alert => alert.Problem.Severity).DefaultIfEmpty(rule!.Severity);
        silence = silence with { Severity = severities?.MinBy(ProblemGrouping.Order) };
        return SetSilence(ledger, silence.Id, silence, isLocal =>
        {
            incidents.NoteSilence(region.Id, silence);
            return silence with { Unreplicated = isLocal };
        });
    }

    /// <summary>Deletes a silence, so that notifications for its alerts resume. Without a quorum, the deletion is replicated later.</summary>
    private static Execute<DeletedResponse> DeleteSilence(
        SegmentName id, AlertLedger ledger, AlertSilences silences, IIncidentLookup incidents, Region region,
        HttpContext context)
    {
        var existed = ledger.ReadSilences().ContainsKey(id.Value);
        var active = silences.Active().FirstOrDefault(silence => silence.Id == id.Value);
        return SetSilence(ledger, id.Value, null, _ =>
        {
            if (active is not null)
            {
                incidents.NoteSilence(region.Id, active, deletedBy: NameOf(context));
            }

            return new DeletedResponse(id.Value, existed);
        });
    }

    /// <param name="silence">Null deletes the silence.</param>
    private static Execute<T> SetSilence<T>(AlertLedger ledger, string id, SilenceView? silence, Func<bool, T> respond)
        where T : class => OutageWrite.Of(
            AlertLedger.Silences.Put(id, silence),
            mustQueue: ledger.Pending.Silences.ContainsKey(id),
            () => ledger.Pending.SetSilence(id, silence, ledger.ReadSilences().GetValueOrDefault(id)),
            respond);

    private static AlertView WithRunbook(AlertView alert, AlertOrigin origin, HttpContext context) =>
        alert with { Runbook = origin.RunbookOf(alert.Problem.Kind, context.Request) };
}
