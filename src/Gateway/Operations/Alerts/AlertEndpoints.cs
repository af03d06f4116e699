using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Health;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Notifications;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Records;
using Quorate.Gateway.Timeline;

namespace Quorate.Gateway.Alerts;

/// <summary>Alerts, their rules, silences and channels. Reading them needs no quorum.</summary>
internal static class AlertEndpoints
{
    private const long DayMs = 86_400_000;

    private static readonly ProblemKind NotFound = new(ErrorCodes.AlertNotFound, StatusCodes.Status404NotFound, "There is no such alert or channel");

    public static IServiceCollection AddAlerts(this IServiceCollection services) => services
        .AddSingleton<AlertLedger>().AddSingleton<AlertSender>().AddSingleton<AlertKeeper>().AddHostedService(provider => provider.GetRequiredService<AlertKeeper>())
        .AddRoutes(Map)
        .AddResults(ProblemOf);

    public static AlertRuleView ViewOf(HealthRule rule) =>
        new(rule.Name, rule.Expression, (long)rule.After.TotalMilliseconds, rule.Severity, rule.Advice, Enabled: rule.Enabled, BuiltIn: rule.Kind != ProblemKinds.Custom);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var alerts = routes.MapGroup("").WithTags("Alerts").Needs(AccessAreas.Cluster, byName: false);
        alerts.MapOperation(HttpMethods.Get, Routes.Alerts, ListAlerts);
        alerts.MapOperation(HttpMethods.Get, Routes.AlertHistory, ListAlertHistory, ApiProblems.InvalidArgument, RecordReader.Unavailable);
        alerts.MapCommand(HttpMethods.Post, Routes.Alerts + "/{id}/acknowledge", AcknowledgeAlert, NotFound, ApiProblems.LimitReached);
        alerts.MapOperation(HttpMethods.Get, Routes.AlertRules, ListAlertRules);
        alerts.MapOperation(HttpMethods.Get, Routes.Silences, ListSilences);
        alerts.MapOperation(HttpMethods.Get, Routes.AlertChannels, ListAlertChannels);

        var managed = alerts.MapGroup("").Needs(AccessAreas.Cluster, AccessLevels.Manage, byName: false);
        managed.MapCommand(HttpMethods.Put, Routes.AlertRules + "/{name}", PutAlertRule, ApiProblems.LimitReached);
        managed.MapCommand(HttpMethods.Delete, Routes.AlertRules + "/{name}", DeleteAlertRule);
        managed.MapCommand(HttpMethods.Post, Routes.Silences, Silence, ApiProblems.LimitReached);
        managed.MapCommand(HttpMethods.Delete, Routes.Silences + "/{id}", DeleteSilence);
        managed.MapOperation(HttpMethods.Post, Routes.AlertChannels + "/{name}/test", TestAlertChannel, ApiProblems.InvalidArgument, NotFound);
    }

    private static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        GatewayRecordRefused { IsFull: true } => new(ApiProblems.LimitReached, "Alerts, rules and silences have used up their room. Delete some."),
        GatewayRecordRefused => ApiProblems.Overload("The alert has just changed."),
        _ => null,
    };

    /// <summary>Lists firing alerts, then pending alerts, most severe first. Returns up to 20 alerts per rule.</summary>
    private static Ok<Page<AlertView>> ListAlerts(AlertLedger ledger, AlertKeeper keeper, HealthMonitor health, TimeProvider time, HttpContext context)
    {
        var (now, verdicts) = (time.GetUtcNow(), health.Verdicts.ToLookup(verdict => (verdict.Rule, verdict.Problem.Subject)));
        var silenced = ledger.Silenced(now);
        var pending = health.Verdicts.Where(verdict => !verdict.Fires && now - verdict.Problem.Since >= AlertKeeper.Noteworthy)
            .GroupBy(verdict => verdict.Rule).SelectMany(rule => rule.Take(Visibility.ShownOfAKind)).Select(keeper.ViewOf);
        var alerts = from alert in ledger.Read().Values.Select(alert => alert.Value.View).Where(alert => alert.State != AlertStates.Resolved).UnionBy(pending, alert => (alert.Rule, alert.Problem.Subject))
                     where context.Rights().Sees(alert.Problem)
                     orderby alert.State == AlertStates.Pending, TimelineQuery.Rank(alert.Problem.Severity) descending, alert.Problem.Since
                     let current = verdicts[(alert.Rule, alert.Problem.Subject)].FirstOrDefault()?.Problem ?? alert.Problem
                     select alert with { Problem = current with { Region = alert.Problem.Region }, SilencedUntil = silenced(alert) };
        return TypedResults.Ok(new Page<AlertView>([.. alerts], null));
    }

    /// <summary>Lists resolved alerts, newest first.</summary>
    private static async Task<Ok<Page<AlertView>>> ListAlertHistory(PageQuery page, RangeQuery range, ArchiveStore archive, Region region, HttpContext context) => TypedResults.Ok(
        await archive.PageAsync<AlertView>(new(RecordKinds.Alert, region.Id, range.From, range.To), page, alert => context.Rights().Sees(alert.Problem), context.RequestAborted));

    /// <summary>Acknowledges a firing alert, recording that the caller is handling it.</summary>
    private static async Task<Execute<AlertView>> AcknowledgeAlert(SegmentName id, ClusterClient cluster, HttpContext context)
    {
        await cluster.ReadAsync(_ => true, context.RequestAborted);
        var (name, found) = AlertLedger.Alerts.Read(cluster).FirstOrDefault(alert => alert.Value.Value.View is { State: AlertStates.Firing } view && view.Id == id.Value && context.Rights().Sees(view.Problem));
        var alert = found?.Value ?? throw new RefusedRequestException(new ProblemResult(NotFound, "No alert with this id fires."));
        var view = alert.View with { AcknowledgedBy = NameOf(context) };
        return Execute.Command(AlertLedger.Alerts.Put(name, alert with { View = view }, found.Revision), (CommandResult.Done _) => view);
    }

    /// <summary>Lists the alert rules, most severe first. These rules detect health problems and raise alerts.</summary>
    private static Ok<Page<AlertRuleView>> ListAlertRules(ClusterClient cluster, HttpContext context) =>
        TypedResults.Ok(new Page<AlertRuleView>([.. RuleBook.Read(cluster).Where(rule => rule.Kind != ProblemKinds.Custom || context.Rights().SeesProblem(rule.Kind, null)).Select(ViewOf)], null));

    /// <summary>Creates or replaces an alert rule on a metric, or adjusts a built-in rule.</summary>
    private static Execute<AlertRuleView> PutAlertRule(SegmentName name, PutAlertRuleRequest request, SeriesSampler sampler)
    {
        Names.RequireText("advice", request.Advice ?? "", Names.MaxBytes);
        Names.RequireText("expression", request.Expression ?? "", 2 * Names.MaxBytes);
        Durations.Require("forMs", request.ForMs, 0, DayMs);
        Require("name", name.Value.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-'), "must be letters, digits, '_' and '-'");
        Require("advice", !string.IsNullOrWhiteSpace(request.Advice), "must say what to do");
        Require("severity", TimelineQuery.Rank(request.Severity) >= 0, "must be info, warning or critical");
        var builtIn = HealthRules.All.FirstOrDefault(rule => rule.Name == name.Value);
        var rule = RuleBook.Of(name.Value, request) ?? throw new InvalidArgumentException("expression", builtIn is null
            ? """'expression' must be a series, a comparison and a number: quorate_queue_messages{state="ready"} > 1000."""
            : $"'expression' of this rule is: {builtIn.Expression}. Only a comparison at its end can be changed.");
        Require("expression", builtIn is not null || sampler.Names.Contains(Threshold.Parse(rule.Expression)!.Series!.Name), "names no gauge or counter that the product has at /metrics");
        return Execute.Command(RuleBook.Written.Put(name.Value, request), (CommandResult.Done _) => ViewOf(rule));
    }

    /// <summary>Deletes a custom alert rule, or resets a built-in rule to its defaults.</summary>
    private static Execute<DeletedResponse> DeleteAlertRule(SegmentName name, ClusterClient cluster) => Delete(RuleBook.Written, name.Value, cluster);

    /// <summary>Lists the active silences, which suppress alert notifications.</summary>
    private static Ok<Page<SilenceView>> ListSilences(ClusterClient cluster, TimeProvider time, HttpContext context)
    {
        var silences = from silence in AlertLedger.Silences.Read(cluster).Values.Select(silence => silence.Value)
                       let kind = HealthRules.All.Any(rule => rule.Name == silence.Rule) ? silence.Rule : ProblemKinds.Custom
                       where silence.Until > time.GetUtcNow() && (silence.Subject is null || context.Rights().SeesProblem(kind, silence.Subject))
                       orderby silence.Until
                       select silence;
        return TypedResults.Ok(new Page<SilenceView>([.. silences], null));
    }

    /// <summary>
    /// Silences notifications for an alert rule for a given time. Alerts that are still firing when the silence expires are sent then. Replaces any silence
    /// with the same rule and subject.
    /// </summary>
    private static Execute<SilenceView> Silence(SilenceRequest request, ClusterClient cluster, TimeProvider time, HttpContext context)
    {
        Durations.Require("forMs", request.ForMs, 1000, 30 * DayMs);
        Names.RequireText("subject", request.Subject ?? "", 4 * Names.MaxBytes);
        Require("rule", RuleBook.Read(cluster).Exists(rule => rule.Name == request.Rule), "must be the name of a rule");
        var silence = new SilenceView(
            AlertLedger.NameOf(request.Rule, request.Subject), request.Rule, request.Subject, time.GetUtcNow().AddMilliseconds(request.ForMs), By: NameOf(context), Reason: ReasonHeader.Read(context.Request.Headers));
        return Execute.Command(AlertLedger.Silences.Put(silence.Id, silence), (CommandResult.Done _) => silence);
    }

    /// <summary>Deletes a silence, so that notifications for its alerts resume.</summary>
    private static Execute<DeletedResponse> DeleteSilence(SegmentName id, ClusterClient cluster) => Delete(AlertLedger.Silences, id.Value, cluster);

    /// <summary>Lists the alert notification channels, with the result of this gateway's last delivery to each.</summary>
    private static Ok<Page<AlertChannelView>> ListAlertChannels(AlertChannels channels) => TypedResults.Ok(new Page<AlertChannelView>([.. channels.All.Select(channel => channel.View)], null));

    /// <summary>Sends a test notification to an alert channel. If delivery fails, the response contains the error.</summary>
    private static async Task<Results<Ok<AlertChannelView>, ProblemResult>> TestAlertChannel(SegmentName name, AlertChannels channels, Region region, TimeProvider time, HttpContext context)
    {
        if (channels.All.FirstOrDefault(channel => channel.View.Name == name.Value) is not { } channel)
        {
            return new ProblemResult(NotFound, $"{Secrets.AlertChannels} has no channel of this name.");
        }

        var now = time.GetUtcNow();
        var problem = new HealthProblem(ProblemKinds.Custom, ProblemSeverities.Info, "test", now, null, null, $"{NameOf(context)} tests this channel.", "Nothing is to be done.") { Region = region.Id };
        await channel.SendAsync(new AlertView(RecordRow.KeyOf(now.UtcTicks), "test", AlertStates.Firing, problem, null), now, context.RequestAborted);
        return TypedResults.Ok(channel.View);
    }

    private static Execute<DeletedResponse> Delete<T>(SharedRecords<T> records, string name, ClusterClient cluster)
        where T : class
    {
        var existed = records.Read(cluster).ContainsKey(name);
        return Execute.Command(records.Put(name, null), (CommandResult.Done _) => new DeletedResponse(name, existed));
    }

    private static string NameOf(HttpContext context) => context.Caller()?.Account ?? "anonymous";

    private static void Require(string field, bool holds, string what)
    {
        if (!holds)
        {
            throw new InvalidArgumentException(field, $"'{field}' {what}.");
        }
    }
}
