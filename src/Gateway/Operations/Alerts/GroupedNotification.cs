using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Notifications;
using static System.FormattableString;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Composes the notification for a group of alerts.</summary>
internal static class GroupedNotification
{
    private const int MaxDetails = 10;

    /// <summary>For the errors, and for the repairs.</summary>
    private const int MaxOutcomes = 3;

    /// <param name="due">The alerts to report. They have the same state.</param>
    /// <param name="quotesErrors">As <see cref="AlertChannel.QuotesErrors"/>.</param>
    public static Notification Compose(
        ProblemGroup group, IReadOnlyList<DueAlert> due, AlertOrigin origin, bool quotesErrors)
    {
        var isPartial = due[0].Next == AlertRecord.PartlyResolved;
        var notification = Describe(group, [.. due.Select(each => each.View)], origin, isPartial ? "partly resolved" : null);
        if (!quotesErrors)
        {
            notification = notification with { Alerts = [.. notification.Alerts.Select(ErrorTexts.Remove)] };
            due = [.. due.Select(each => each with { View = ErrorTexts.Remove(each.View) })];
        }

        var alerts = notification.Alerts.Zip(due, (alert, each) => alert with
        {
            Evidence = alert.Evidence is not { } evidence ? null : evidence with
            {
                Documents = [.. evidence.Documents.Select(each => each with { Url = origin.UrlOf(each.Url) ?? each.Url })],
            },
            Group = alert.Group! with
            {
                IncidentId = alert.IncidentId,
                IncidentUrl = origin.IncidentUrlOf(alert.IncidentId!),
                Repairs = each.Repairs.Count == 0 ? null : each.Repairs,
                EpisodeCount = each.EpisodeCount,
            },
        });
        return notification with
        {
            Alerts = [.. alerts],
            Details =
            [
                .. notification.Details, .. due[0].View.State == AlertStates.Resolved ? OutcomeOf(due) : WaveErrorsOf(due),
                .. due.SelectMany(each => each.Caveats).Distinct().Take(MaxDetails),
            ],
            IsPartial = isPartial,
            IsRaised = due.Any(each => each.IsEscalation),
            FurtherAdvice = [.. FurtherAdviceOf(group.Cause, due)],
            IsAcknowledgement = due[0].Next == AlertRecord.Acknowledged,
        };
    }

    public static Notification Test(string account, string region, AlertOrigin origin, DateTimeOffset now)
    {
        var message = $"{account} is testing this channel.";
        var test = HealthProblems.Of(ProblemKinds.Custom, ProblemSeverities.Info, ProblemTarget.OfSubject(ProblemKinds.Custom, "test"), now);
        var problem = test.With(new() { Recorded = new(message, message) }) with { Advice = "No action is needed.", Region = region };
        return Describe(ProblemGrouping.Group([problem])[0], [new(Server.Platform.Records.RecordRow.KeyOf(now.UtcTicks), "test", AlertStates.Firing, problem, null)], origin);
    }

    public static string Describe(IncidentEntry repair) =>
        AuditedAction.Of(repair.Event)?.ToEnglish(repair.Count, repair.Unit) ?? repair.Event.Message;

    public static string? Time(DateTimeOffset? at) =>
        at?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>A partitioned voter is running, so the advice to restore it would mislead.</summary>
    private static string AdviceOf(ProblemGroup group)
    {
        var cause = group.Cause;
        if (cause is not { Kind: ProblemKinds.NoSpareVoter, Cause: null } || CauseAdvice.IsWritten(cause))
        {
            return cause.Advice;
        }

        var nodes = group.All.Where(problem => problem.Kind == ProblemKinds.NodeAway).ToList();
        var arePartitioned = nodes is not [] && nodes.TrueForAll(node => node.Cause == NodeCauses.Partitioned);
        return CauseAdvice.For(cause.Kind, cause.Advice, arePartitioned ? NodeCauses.Partitioned : null);
    }

    /// <summary>The cause's advice replaces the built-in advice of its consequences, but not an operator's instructions.</summary>
    private static IEnumerable<string> FurtherAdviceOf(HealthProblem cause, IReadOnlyList<DueAlert> due) =>
        due.Select(each => each.View)
            .Where(alert => alert.State != AlertStates.Resolved)
            .Where(alert => alert.Problem.Advice != cause.Advice && CauseAdvice.IsWritten(alert.Problem))
            .Select(alert => $"{alert.Rule}: {alert.Problem.Advice}")
            .Distinct()
            .Take(MaxDetails);

    private static IEnumerable<string> ErrorsOf(AlertView alert, string owner)
    {
        var noun = alert.Problem.Kind == ProblemKinds.RunsFailed ? "run" : "job";
        var errors = alert.Errors?.Where(_ => alert.PayloadsHidden is null) ?? [];

        // The errors are read after the count in the headline, so their counts can be ahead of it during a wave.
        if (alert.State == AlertStates.Firing && errors.Sum(each => each.Count) > alert.Problem.Failures?.NewCount)
        {
            return errors.Select(each => $"{owner}Error{WordsOf(each)}");
        }

        return errors.Select(each => $"{owner}Error of {Counts.Many(each.Count, noun)}{WordsOf(each)}");

        // A pattern such as "HTTP <*> from <*>" does not say what has failed.
        static string WordsOf(AlertError error) =>
            error.Example is { } example && example != error.Error ? $", for example: {example}" : $": {error.Error}";
    }

    /// <summary>A message about several objects has the most frequent error of each.</summary>
    private static IEnumerable<string> WaveErrorsOf(IReadOnlyList<DueAlert> due)
    {
        if (due is [var only])
        {
            return ErrorsOf(only.View, owner: "").Take(MaxOutcomes);
        }

        return due.SelectMany(each => ErrorsOf(each.View, $"{each.View.Problem.Target.Name}: ").Take(1)).Take(MaxDetails);
    }

    /// <summary>The times and the errors belong to the problem in the headline. Each repair names its object.</summary>
    private static IEnumerable<string> OutcomeOf(IReadOnlyList<DueAlert> due)
    {
        var lead = due[0].View;
        var repairs = due.SelectMany(each => each.Repairs).Select(repair => $"Repair: {Describe(repair)}").Distinct();
        var isShared = due.Any(each => each.View.Problem.Subject != lead.Problem.Subject);
        var owner = OwnerOf(lead);

        // The further alerts are called resolved too, so a doubt about any of them is stated.
        var endings = due.Select(each => each.View)
            .Where((alert, index) => alert.Ending is not null && (index == 0 || alert.Ending.Code != AlertEndings.Cleared))
            .Select(alert => OwnerOf(alert) + alert.Ending!.Message);
        return
        [
            $"{owner}It began at {Time(lead.Problem.BeganAt)} and ended at {Time(lead.ResolvedAt)}.",
            .. due[0].EpisodeCount > 1 ? new[] { Invariant($"{owner}The incident has had {due[0].EpisodeCount:N0} episodes.") } : [],
            .. endings.Distinct().Take(MaxDetails),
            .. lead.Problem.Evidence.Error is { } detail ? new[] { $"{owner}Error: {detail}" } : [],
            .. ErrorsOf(lead, owner).Take(MaxOutcomes),
            .. repairs.TakeLast(isShared ? MaxDetails : MaxOutcomes),
        ];

        // A problem of the whole cluster has no object to name.
        string OwnerOf(AlertView alert) => alert.Problem.Target switch
        {
            _ when !isShared => "",
            { Name: null, IsAttached: false } => "",
            var target => $"{target.Name ?? target.System}: ",
        };
    }

    private static Notification Describe(
        ProblemGroup group, IReadOnlyList<AlertView> alerts, AlertOrigin origin, string? label = null)
    {
        var (isResolved, all, cause) = (alerts[0].State == AlertStates.Resolved, group.All.ToList(), group.Cause);
        var region = all.TrueForAll(problem => problem.Region == cause.Region) ? cause.Region : null;
        var summary = group.Summary(Tense.Present, isLocated: region is null);
        if (isResolved)
        {
            summary = Located(cause) + (all.Count > 1 ? Invariant($" ({all.Count - 1:N0} more resolved with it)") : "");
        }

        // The reported alerts come first, because they are the news.
        var further = alerts.Select(alert => alert.Problem).UnionBy(all, KeyOf).Where(problem => KeyOf(problem) != KeyOf(cause)).ToList();
        var omitted = further.Count > MaxDetails ? [Invariant($"and {further.Count - MaxDetails:N0} more")] : Array.Empty<string>();
        var view = new AlertGroup(group.Key, summary, cause, all.Count, [.. alerts.Select(alert => new GroupedAlert(alert.Id, alert.Rule, alert.Problem))]);
        return new Notification(
            [.. alerts.Select(alert => alert with { Environment = origin.Environment, Runbook = origin.RunbookOf(alert.Problem.Kind), Group = view })],
            Notification.Prefix(label ?? (isResolved ? AlertStates.Resolved : group.Severity), origin.Environment, region)
                + summary,
            [.. further.Take(MaxDetails).Select(Located), .. omitted],
            isResolved ? null : AdviceOf(group),
            isResolved ? null : origin.RunbookOf(cause.Kind));

        string Located(HealthProblem problem) => region is null ? $"{problem.Region}: {problem.Message}" : problem.Message;
    }

    private static (string? Region, string Kind, string? Subject) KeyOf(HealthProblem problem) => (problem.Region, problem.Kind, problem.Subject);
}
