using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.History;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Operations.Alerts.AlertRequests;

namespace Quorate.Gateway.Operations.Alerts;

internal static class RuleEndpoints
{
    private const int MaxSuggestions = 100;
    private const int MaxExpressionBytes = 2 * Names.MaxBytes;
    private const string Example = """quorate_queue_messages{state="ready"} > 1000""";
    private const string ReplacesBuiltIn =
        "This rule replaces the built-in rule of the same name. Deleting it restores that rule.";

    private static readonly ParameterDoc ExpressionDoc =
        new("expression", ParameterLocation.Query, $"A rule's condition, such as `{Example}`.") { Required = true };
    private static readonly ParameterDoc ForDoc = new("forMs", ParameterLocation.Query, "Milliseconds for which the condition must hold. Default 0.")
    { Type = JsonSchemaType.Integer, Minimum = 0, Maximum = (int)DayMs };

    public static void Map(IEndpointRouteBuilder routes)
    {
        var rules = routes.MapGroup("").WithTags("Alerts").Needs(AccessAreas.Cluster, byName: false);
        rules.MapOperation(HttpMethods.Get, Routes.AlertRules, ListAlertRules);
        rules.MapOperation(HttpMethods.Get, Routes.AlertMetrics, ListAlertMetrics);
        rules.MapOperation(HttpMethods.Get, Routes.AlertPreview, GetAlertPreview, ApiProblems.InvalidArgument).WithMetadata(ExpressionDoc, ForDoc);

        var managed = rules.MapGroup("").Needs(AccessAreas.Cluster, AccessLevels.Manage, byName: false).CatchesUp();
        managed.MapCommand(HttpMethods.Put, Routes.AlertRules + "/{name}", PutAlertRule,
                ApiProblems.LimitReached, ApiProblems.RevisionMismatch)
            .KeepsOmitted((cluster, segment) =>
                new(RuleBook.Written.Find(cluster, segment("name"))?.Revision ?? 0, Settings: null));
        managed.MapCommand(
            HttpMethods.Delete, Routes.AlertRules + "/{name}", DeleteAlertRule, ApiProblems.RevisionMismatch);
        OverrideEndpoints.Map(managed);
    }

    /// <summary>Lists the alert rules, most severe first. Each has a status that shows whether it can fire.</summary>
    private static Ok<Page<AlertRuleView>> ListAlertRules(
        ClusterClient cluster, SeriesSampler sampler, OverrideStatus status, AlertOrigin origin, HttpContext context)
    {
        // The revisions are read first, so that none is newer than the rule that it is shown with.
        var revisions = RuleBook.Written.Revisions(cluster);
        var overrides = RuleOverrides.Stored.Read(cluster).Values
            .Select(each => each.Value.ToView() with { Revision = each.Revision })
            .OrderBy(each => each.Subject, StringComparer.Ordinal)
            .ToLookup(each => each.Rule);
        var rules = from rule in RuleBook.Read(cluster)
                    where rule.Kind != ProblemKinds.Custom || context.Rights().SeesProblem(rule.Kind, $"{rule.Name} {Threshold.Parse(rule.Expression)?.Measure}")
                    let visible = overrides[rule.Name].Where(each => context.Rights().SeesProblem(each.Rule, each.Subject)).ToList()
                    let shown = visible.Count > 0 ? status.Of(rule, visible, context.Rights()) : null
                    select ViewOf(rule, sampler, origin, context) with
                    {
                        Revision = revisions.GetValueOrDefault(rule.Name),
                        Overrides = shown?.ConvertAll(each => ExpectedErrorAccess.Narrow(each, context)),
                        HiddenOverrides = overrides[rule.Name].Count() - visible.Count,
                    };
        return TypedResults.Ok(new Page<AlertRuleView>([.. rules], null));
    }

    /// <summary>Lists the metrics that custom alert rules can use, with their labels and label values.</summary>
    private static Ok<Page<AlertMetricView>> ListAlertMetrics(SeriesSampler sampler, HttpContext context)
    {
        var samples = sampler.Tracked.Where(sample => context.Rights().Sees(sample.Series)).ToLookup(sample => sample.Series.Name);
        var metrics = sampler.Catalog.All.Select(metric => new AlertMetricView(metric.Name, metric.Description,
        [
            .. from label in metric.Labels
               let closed = MetricCatalog.ValuesOf(metric.Name, label, samples[metric.Name])
               let seen = MetricCatalog.SeenValues(metric.Name, label, samples[metric.Name]).Order(StringComparer.Ordinal).Take(MaxSuggestions)
               select new AlertMetricLabel(label, closed ?? seen.ToList(), Closed: closed is not null),
        ]));
        return TypedResults.Ok(new Page<AlertMetricView>([.. metrics], null));
    }

    /// <summary>Evaluates a custom alert rule against the current values and the last hour of history, without saving it.</summary>
    private static async Task<Ok<AlertPreview>> GetAlertPreview(SeriesSampler sampler, TimeProvider time, HttpContext context)
    {
        var (threshold, selector) = Validate(context.Request.Query[ExpressionDoc.Name].ToString(), sampler);
        var delay = TimeSpan.FromMilliseconds(Durations.Require(ForDoc.Name, QueryFilters.Number(context, ForDoc.Name), 0, DayMs) ?? 0);
        var values = sampler.Current(selector).Where(sample => context.Rights().Sees(sample.Series)).Select(sample => sample.Value).ToList();
        var now = time.GetUtcNow();
        SeriesView? history;
        try
        {
            history = await new SeriesQuery(selector, now - RulePreview.Range, now, RulePreview.Points).ReadAsync(context);
        }
        catch (RefusedRequestException)
        {
            // The current values are still useful without the archive.
            history = null;
        }

        return TypedResults.Ok(RulePreview.Of(threshold, delay, values, history));
    }

    /// <summary>
    /// Creates an alert rule, or changes the members that are given. A rule with a metric or label that does not exist
    /// is rejected.
    /// </summary>
    private static Execute<AlertRuleView> PutAlertRule(
        SegmentName name, UpdateAlertRuleRequest request, Precondition precondition, DryRunQuery dryRun,
        ClusterClient cluster, SeriesSampler sampler, AlertOrigin origin, HttpContext context)
    {
        Require("name", name.Value.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-'), "must be letters, digits, '_' and '-'");
        var current = RuleBook.Read(cluster).Find(rule => rule.Name == name.Value);
        var builtIn = current?.Kind == ProblemKinds.Custom ? null : RuleBook.BuiltInOf(name.Value, request.Expression);
        if (builtIn is null && current is { Kind: not ProblemKinds.Custom })
        {
            // A new custom rule inherits nothing from the built-in rule that it replaces.
            current = null;
            WarningHeader.Add(context.Response, ReplacesBuiltIn);
        }

        var expression = request.Expression ?? current?.Expression;
        var written = new WrittenRule(
            request.Severity ?? current?.Severity ?? "",
            request.Advice ?? current?.Advice ?? "",
            request.ForMs ?? (long?)current?.After.TotalMilliseconds ?? 0,
            // Without an expression of its own, a built-in rule follows that of later versions.
            expression == builtIn?.Expression ? null : expression,
            request.Enabled ?? current?.Enabled ?? true)
        {
            Version = WrittenRule.CurrentVersion,
        };
        Names.RequireText("advice", written.Advice, Names.MaxBytes);
        Names.RequireText("expression", written.Expression ?? "", MaxExpressionBytes);
        Durations.Require("forMs", written.ForMs, 0, DayMs);
        Require("advice", !string.IsNullOrWhiteSpace(written.Advice), "is required: the action to take when the alert fires");
        Require("severity", AlertChannels.IsSeverity(written.Severity), SeverityRule);

        // An invalid rule that an earlier release accepted can still be disabled.
        if (builtIn is null && (current is null || written.Enabled || written.Expression != current.Expression))
        {
            Validate(written.Expression ?? "", sampler);
        }

        var rule = RuleBook.Of(name.Value, written) ?? throw new InvalidArgumentException(
            "expression", $"'expression' of this built-in rule is: {builtIn?.Expression}. Only a comparison at its end can be changed.");
        var put = RuleBook.Written.Put(name.Value, written);
        var view = ViewOf(rule, sampler, origin, context);
        if (dryRun.Value)
        {
            return precondition.DryRun(put, cluster, view);
        }

        return precondition.Write(put, (CommandResult.Done _) => view with { Revision = put.RevisionAfter(cluster) });
    }

    /// <summary>Deletes a custom alert rule, or resets a built-in rule to its defaults. Its overrides remain.</summary>
    private static Execute<DeletedResponse> DeleteAlertRule(
        SegmentName name, Precondition precondition, ClusterClient cluster)
    {
        var response = new DeletedResponse(name.Value, RuleBook.Written.Find(cluster, name.Value) is not null);
        return precondition.Write(RuleBook.Written.Put(name.Value, null), (CommandResult.Done _) => response);
    }

    /// <exception cref="InvalidArgumentException">The expression is malformed or can never match a series.</exception>
    private static (Threshold Threshold, SeriesSelector Selector) Validate(string expression, SeriesSampler sampler)
    {
        Names.RequireText("expression", expression, MaxExpressionBytes);
        if (Threshold.Parse(expression) is not { Series: { } selector } threshold || !double.IsFinite(threshold.Limit))
        {
            throw new InvalidArgumentException("expression", $"'expression' must be a metric with optional labels, a comparison and a number: {Example}.");
        }

        // An escape sequence can encode half of a surrogate pair.
        Names.RequireText("expression", selector.Text, 6 * MaxExpressionBytes);
        var obstacle = SeriesSelector.RepeatedLabel(threshold.Measure) is { } label
            ? $"The label '{label}' is given twice."
            : sampler.Catalog.WhyImpossible(selector, sampler.Tracked);
        return obstacle is null ? (threshold, selector) : throw new InvalidArgumentException("expression", $"'expression' can never match. {obstacle}");
    }

    private static AlertRuleView ViewOf(HealthRule rule, SeriesSampler sampler, AlertOrigin origin, HttpContext context)
    {
        var selector = rule.Kind == ProblemKinds.Custom ? Threshold.Parse(rule.Expression)!.Series : null;
        var obstacle = selector is null ? null : sampler.Catalog.WhyImpossible(selector, sampler.Tracked);
        var replacesBuiltIn = selector is not null && HealthRules.All.Any(builtIn => builtIn.Name == rule.Name);
        return new(rule.Name, rule.Expression, (long)rule.After.TotalMilliseconds, rule.Severity, rule.Advice, rule.Enabled, BuiltIn: selector is null)
        {
            Status = obstacle is not null ? AlertRuleStatuses.Invalid
                : !rule.Enabled ? AlertRuleStatuses.Disabled
                : selector is not null && !sampler.Current(selector).Any(sample => context.Rights().Sees(sample.Series)) ? AlertRuleStatuses.NoSeries
                : AlertRuleStatuses.Active,
            StatusDetail = obstacle ?? (replacesBuiltIn ? ReplacesBuiltIn : null),
            Runbook = origin.RunbookOf(rule.Kind, context.Request),
            Defaults = selector is null ? DefaultsOf(HealthRules.All.First(builtIn => builtIn.Name == rule.Name)) : null,
        };
    }

    private static AlertRuleDefaults DefaultsOf(HealthRule rule) =>
        new(rule.Expression, (long)rule.After.TotalMilliseconds, rule.Severity, rule.Advice, rule.Enabled);
}
