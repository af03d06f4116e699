using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Permissions;
using static System.FormattableString;
using static Quorate.Gateway.Operations.Alerts.AlertRequests;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Changes the overrides of built-in rules. <see cref="RuleEndpoints"/> lists them with their rules.</summary>
internal static class OverrideEndpoints
{
    private const double MaxThreshold = 1e15;
    private const string Path = Routes.AlertRules + "/{name}/overrides/{match}/{subject}";

    /// <param name="managed">The group of the operations that change a rule.</param>
    public static void Map(IEndpointRouteBuilder managed)
    {
        managed.MapCommand(HttpMethods.Put, Path, PutAlertOverride,
                AlertNotFound, ApiProblems.LimitReached, ApiProblems.RevisionMismatch)
            .KeepsOmitted(Stored)
            .AcceptsBack(typeof(AlertOverrideView));
        managed.MapCommand(HttpMethods.Delete, Path, DeleteAlertOverride, ApiProblems.RevisionMismatch);
    }

    /// <summary>
    /// Creates or changes an override of a built-in rule: another threshold, another delay, expected errors, or off.
    /// With the match <c>object</c>, the subject is that of an alert, or a consumer group without its topic.
    /// With <c>prefix</c>, it is the beginning of such subjects. The response lists the alerts that the override ends.
    /// </summary>
    private static async Task<Execute<AlertOverrideChange>> PutAlertOverride(
        SegmentName name, SegmentName match, SegmentName subject, PutAlertOverrideRequest request,
        Precondition precondition, DryRunQuery dryRun, ClusterClient cluster, OverrideStatus status,
        OverridePreview preview, HttpContext context)
    {
        var rule = RuleBook.Read(cluster).Find(each => each.Name == name.Value) ?? throw new RefusedRequestException(
            new ProblemResult(AlertNotFound, $"There is no rule '{name.Value}'.") { Field = "name" });
        RequireScope(rule, match.Value, subject.Value);
        RequireValues(rule, request);
        var expected = ExpectedErrorsOf(rule, subject.Value, request.ExpectedErrors);
        if (expected is not null && OmittedSettings.IsSent(context, "expectedErrors"))
        {
            ExpectedErrorAccess.Require(subject.Value, context);
        }

        var others = rule.Overrides.Where(each => each.Match != match.Value || each.Subject != subject.Value).ToList();
        if (others.Count >= OverrideScope.MaxPerRule && others.Count == rule.Overrides.Count)
        {
            var detail = $"A rule has at most {OverrideScope.MaxPerRule} overrides. Replace several with a prefix.";
            throw new RefusedRequestException(new ProblemResult(ApiProblems.LimitReached, detail));
        }

        var written = new AlertOverrideView(rule.Name, match.Value, subject.Value, request.Enabled ?? true)
        {
            Threshold = request.Threshold,
            ForMs = request.ForMs,
            ExpectedErrors = expected,
            By = NameOf(context),
            Reason = ReasonHeader.Read(context.Request.Headers),
        };
        var view = status.Of(rule, [written], context.Rights())[0];
        if (view.Status == AlertOverrideStatuses.NoMatch)
        {
            WarningHeader.Add(context.Response, "No object matches this override now.");
        }

        var change = await preview.OfAsync(rule with { Overrides = [.. others, view] }, view, context);
        var shown = ExpectedErrorAccess.Narrow(view, context);
        var put = PutOf(name, match, subject, written);
        if (dryRun.Value)
        {
            return precondition.DryRun(put, cluster, change with { Override = shown });
        }

        return precondition.Write(
            put, (CommandResult.Done _) => change with { Override = shown with { Revision = put.RevisionAfter(cluster) } });
    }

    /// <summary>Deletes an override. The next most specific override, or else the rule, then applies.</summary>
    private static Execute<DeletedResponse> DeleteAlertOverride(
        SegmentName name, SegmentName match, SegmentName subject, Precondition precondition, ClusterClient cluster)
    {
        RequireMatch(match.Value);
        var key = RuleOverrides.KeyOf(name.Value, match.Value, subject.Value);
        var existed = RuleOverrides.Stored.Find(cluster, key) is not null;
        var response = new DeletedResponse(subject.Value, existed);
        return precondition.Write(PutOf(name, match, subject, null), (CommandResult.Done _) => response);
    }

    private static StoredDefinition Stored(ClusterClient cluster, Func<string, string> segment)
    {
        var key = RuleOverrides.KeyOf(segment("name"), segment("match"), segment("subject"));
        if (RuleOverrides.Stored.Find(cluster, key) is not { } stored)
        {
            return StoredDefinition.None;
        }

        var value = stored.Value.ToView();
        var settings = new PutAlertOverrideRequest(value.Threshold, value.ForMs, value.Enabled);
        return new(stored.Revision, settings with { ExpectedErrors = value.ExpectedErrors });
    }

    private static GatewayRecordPut PutOf(SegmentName name, SegmentName match, SegmentName subject, AlertOverrideView? value) =>
        RuleOverrides.Stored.Put(
            RuleOverrides.KeyOf(name.Value, match.Value, subject.Value), value is null ? null : WrittenOverride.Of(value));

    private static void RequireMatch(string match) =>
        Require("match", match is AlertOverrideMatches.OneObject or AlertOverrideMatches.Prefix, "must be object or prefix");

    private static void RequireScope(HealthRule rule, string match, string subject)
    {
        Require("name", rule.Kind != ProblemKinds.Custom, "must be a built-in rule. A custom rule selects objects by labels");
        Require("name", OverrideScope.IsPossibleFor(rule.Kind), "is a rule about the whole cluster. Change the rule itself");
        RequireMatch(match);
        var info = ProblemKindInfo.Of(rule.Kind);
        if (match == AlertOverrideMatches.OneObject && info is { IsAttached: true, About: not ObjectKind.System })
        {
            var hasSystem = subject.Split('/', 2) is [not "", not ""];
            Require("subject", hasSystem, "must be a system, a slash and the object's name, such as cache/bull:mail");
        }
    }

    private static IReadOnlyList<string>? ExpectedErrorsOf(HealthRule rule, string subject, IReadOnlyList<string>? errors)
    {
        const string Field = "expectedErrors";
        if (errors is null or [])
        {
            return null;
        }

        Require(Field, rule.Kind == ProblemKinds.JobsFailed, $"applies only to the rule {ProblemKinds.JobsFailed}");
        Require("subject", subject.IndexOf('/') > 0, "must begin with a system and a slash, such as cache/bull:");
        Require(Field, errors.Count <= OverrideScope.MaxExpectedErrors, $"has at most {OverrideScope.MaxExpectedErrors} entries");
        foreach (var error in errors)
        {
            Require(Field, error is not null && ErrorPattern.IsSpecific(error), "needs text other than <*> in each entry");
            Require(Field, error!.Length <= ErrorPattern.MaxTitle, $"has at most {ErrorPattern.MaxTitle} characters in each entry");
            Require(Field, error == error.Trim() && !error.Contains('\n'), "has one line without outer spaces in each entry");
            Names.RequireText(Field, error, 4 * ErrorPattern.MaxTitle);
        }

        return errors;
    }

    private static void RequireValues(HealthRule rule, PutAlertOverrideRequest request)
    {
        var isEmpty = request is { Threshold: null, ForMs: null, Enabled: null, ExpectedErrors: null };
        Require("threshold", !isEmpty, "or 'forMs', 'enabled' or 'expectedErrors' is required");
        Durations.Require("forMs", request.ForMs, 0, OverrideScope.MaxDelayMs);
        if (request.Threshold is not { } limit)
        {
            return;
        }

        var preset = Threshold.DefaultOf(rule.Kind);
        Require("threshold", preset is not null, $"does not apply to this rule, which tests: {rule.Expression}");
        Require("threshold", limit is >= 0 and <= MaxThreshold, "must be 0 to 10^15");
        if (preset!.Comparison[0] == '<' && rule.Kind != ProblemKinds.QueueUnattended)
        {
            var most = Math.Max(preset.Limit, Threshold.Parse(rule.Expression)?.Limit ?? 0);
            var reason = Invariant($"must be at most {most}, because this rule fires below its threshold");
            Require("threshold", limit <= most, reason);
        }
    }
}
