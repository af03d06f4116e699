using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Components.Pages.Incidents;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class IncidentPageTests : ConsoleContext
{
    private const string Id = IncidentExamples.Id;

    private static readonly AlertView DeadLetters = IncidentExamples.Alert(ProblemKinds.DeadLetters, "mail");

    [Fact]
    public void Timeline_ShowsOnlyRelatedEntries_AndFoldsTheRestBehindASearch()
    {
        IncidentEntry[] entries =
        [
            IncidentExamples.Entry(IncidentEntryKinds.Configuration, IncidentRelations.Nearby, "Key <b>limit</b> was written.", "bob"),
            IncidentExamples.Entry(IncidentEntryKinds.Leader, IncidentRelations.Nearby, "n2 became the leader."),
            IncidentExamples.Entry(IncidentEntryKinds.Alert, IncidentRelations.Incident, "The alert fired."),
            IncidentExamples.Entry(
                IncidentEntryKinds.Action, IncidentRelations.Nearby, "Redrove mail.", "ann") with { IsRelated = true },
        ];
        var from = Examples.Now.AddMinutes(-13);
        Gateway.Answer("GET", Routes.IncidentTimeline(Id), new IncidentTimeline(from, Examples.Now, entries, false, true, null));

        var page = OpenIncident(DeadLetters with { Series = "quorate_queue_messages" });

        Eventually(page, () =>
            Assert.Equal(["alert", "action"], All(page, "incident-entry").Select(entry => entry.GetAttribute("data-kind"))));
        Assert.Empty(All(page, "incident-nearby"));
        Eventually(page, () => Assert.Equal(
            ["Started"], page.FindComponent<ArchiveChart>().Instance.Marks.Select(mark => mark.Label)));
        Assert.Equal("unknown", Find(page, "incident-cause").GetAttribute("data-state"));
        Assert.Equal("actions", Find(page, "incident-notice").GetAttribute("data-key"));

        Press(page, "incident-nearby-toggle");
        Eventually(page, () => Assert.Equal(2, All(page, "incident-nearby").Count));
        page.InvokeAsync(() => page.FindComponent<SearchField>().Instance.ValueChanged.InvokeAsync("BOB"));

        Eventually(page, () => Assert.Matches(
            "(?s)bob.*Key <b>limit</b> was written.*Same period", Assert.Single(All(page, "incident-nearby"))
                .Closest("li")!.TextContent));
    }

    [Theory]
    [InlineData("Denied", true)]
    [InlineData(PayloadPolicies.Placeholder, false)]
    public void Error_IsCalledTheSameInAllJobs_OnlyIfItIsShown(string error, bool isSame)
    {
        var failed = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail");

        var page = OpenIncident(failed with
        {
            State = AlertStates.Resolved,
            ResolvedAt = Examples.Now,
            Errors = [new(error, 2) { Example = error, ExampleJob = "7" }],
        });

        var row = Find(page, "incident-job-error").TextContent;
        Assert.Contains("job 7", row, StringComparison.Ordinal);
        Assert.Equal(isSame, row.Contains("The same in all jobs", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Text.English, "n1 and n2 were down in turn")]
    [InlineData(Text.Chinese, "先后发生故障，同一时间最多 1 个")]
    public void Title_OfNodesThatFailedInTurn_SaysSo(string language, string ending)
    {
        var risk = IncidentExamples.Alert(ProblemKinds.NoSpareVoter, null);
        var details = IncidentExamples.Of(risk with { State = AlertStates.Resolved, ResolvedAt = Examples.Now });
        var group =
            details.Incident.Group with { Nodes = ["n1", "n2"], Message = "Cause: n1 and n2 were down in turn." };
        details = details with { Incident = details.Incident with { Group = group, MostAtOnce = 1 } };

        Assert.EndsWith(ending, new Text { Language = language }.Title(details), StringComparison.Ordinal);
    }

    [Fact]
    public void ResolvedIncident_ShowsItsPeakErrorsAndRepair_AndTheSilenceThatRemains()
    {
        var failed = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail");
        var retry = new AuditedAction("actOnSystem", "systems/shop/actions/retry-jobs/bull%3Amail", "done", "fixed")
            .ToEvent(Examples.Now, "ann");
        var details = IncidentExamples.Of(failed with
        {
            State = AlertStates.Resolved,
            ResolvedAt = Examples.Now,
            Problem = failed.Problem with { Message = "bull:mail had 221 failed jobs." },
            Peak = new(Examples.Now, 221, null, "bull:mail has 221 failed jobs."),
            Errors = [new("SMTP 421 for <*>", 125) { Example = "SMTP 421 for ann", ExampleJob = "7" }],
            Evidence = new(Examples.Now, [new("failed", 221, "jobs", null, null)]),
        });
        Gateway.Answer("GET", Routes.Incident(Id), details with
        {
            Repairs = [new(IncidentEntryKinds.Action, IncidentRelations.Nearby, "shop", "ann", retry) { Count = 221, Unit = "jobs" }],
            Silences = [new("s1", ProblemKinds.JobsFailed, null, Examples.Now.AddHours(1), "bob", null)],
        });

        var page = Show();

        Eventually(page, () => Assert.Equal("bull:mail had failed jobs", Find(page, "headline").TextContent));
        Assert.StartsWith("At the peak", Find(page, "incident-peak").TextContent.Trim(), StringComparison.Ordinal);
        Assert.Equal("221", Find(page, "incident-evidence").TextContent);
        Assert.Matches(@"(?s)SMTP 421 for <\*>.*SMTP 421 for ann.*job 7.*125", Find(page, "incident-job-error").TextContent);
        Assert.Matches(
            "(?s)ann.*Retried 221 jobs: bull:mail in shop.*Reason: fixed", Find(page, "incident-repair-made").TextContent);
        Assert.Equal("remains", Find(page, "incident-silence-notice").GetAttribute("data-state"));
        Assert.Single(All(page, "silence-end"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silence_EndsWithTheIncident_UnlessTheUserChoosesOtherwise(bool isDefault)
    {
        Gateway.Answer("POST", Routes.Silences, new SilenceView("s1", ProblemKinds.DeadLetters, "mail", Examples.Now, "ann", null));
        var page = OpenIncident(DeadLetters);

        Press(page, "incident-silence");
        if (!isDefault)
        {
            Act(page, "silence-with-incident", box => box.Change(false));
        }

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal(
            isDefault, Assert.Single(Gateway.Requests, request => request.Asked == $"POST {Routes.Silences}")
                .Body!.Contains($"\"incidentId\":\"{Id}\"")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Redrive_IsOfferedOnlyWhileTheAlertFires(bool isResolved)
    {
        var row = new SystemQueue("mail", "queue", SystemStates.Ok, 0, null) { System = SystemView.Own, Queue = Examples.Queue("mail") with { Dead = 3 } };
        Gateway.List(Routes.SystemRows(SystemFacets.Queues), () => new[] { row });

        var page = OpenIncident(isResolved ? DeadLetters with { State = AlertStates.Resolved, ResolvedAt = Examples.Now } : DeadLetters);

        Eventually(page, () => Assert.Contains(All(page, "incident-figure"), figure => figure.GetAttribute("data-key") == "dead" && figure.TextContent == "3"));
        Assert.Equal(isResolved ? 0 : 1, All(page, "queue-redrive").Count);
    }

    [Fact]
    public void Cause_ThatIsResolved_IsNotPresentedAsCurrent()
    {
        var (quorum, node) = (IncidentExamples.Alert(ProblemKinds.NoQuorum, null), IncidentExamples.Alert(ProblemKinds.NodeAway, "n2"));
        var details = IncidentExamples.Of(quorum) with { Alerts = [quorum with { State = AlertStates.Resolved, ResolvedAt = Examples.Now }, node] };
        Gateway.Answer("GET", Routes.Incident(Id), details);

        var page = Show();

        Find(page, "incident-advice");
        Assert.Equal("n2 has node_away", Find(page, "headline").TextContent);
        Assert.Equal(["n2", ProblemKinds.NoQuorum], All(page, "incident-object").Select(row => row.GetAttribute("data-key")));
        Assert.DoesNotContain("Critical", Find(page, "incident-state").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Story_HasNotesNotificationsAndReturns_AndFollowsTheTopic()
    {
        var page = OpenIncident(DeadLetters);
        Find(page, "incident-advice");
        var before = IncidentExamples.Of(DeadLetters);
        var details = before with
        {
            Incident = before.Incident with { EpisodeCount = 2 },
            Episodes = [new(At(-9), At(-7)), new(At(-5), null)],
            Deliveries =
            [
                new(At(-8), "team-chat", "firing", ProblemSeverities.Warning, null),
                new(At(-7), "pager", "firing", ProblemSeverities.Warning, null),
            ],
            Notes = [new("n1", At(-2), "ann", "The mailer is down.")],
        };
        Gateway.Answer("GET", Routes.Incident(Id), details);

        Bus.Delta(Topics.Incidents, new Page<IncidentView>([details.Incident], null));

        Eventually(page, () => Assert.Matches(
            "(?s)Sent to team-chat and pager.*reopened.*ann.*The mailer is down",
            Find(page, "incident-timeline").TextContent));
        Assert.Equal("episode 2", Find(page, "incident-episodes").TextContent.Trim());

        static DateTimeOffset At(int seconds) => Examples.Now.AddSeconds(seconds);
    }

    [Fact]
    public void ResolvedOutage_HasItsOwnDuration_AlthoughANodeReturnedLater()
    {
        var start = Examples.Now.AddHours(-2);
        var details = IncidentExamples.Of(Ended(ProblemKinds.NoQuorum, null, 42));
        Gateway.Answer("GET", Routes.Incident(Id), details with
        {
            Alerts = [.. details.Alerts, Ended(ProblemKinds.NodeAway, "n2", 3600)],
            Incident = details.Incident with { Start = start, End = start.AddHours(1) },
        });

        var page = Show();

        Eventually(page, () => Assert.Matches(@"(?s)lasted 42\ss,.*all alerts resolved", Find(page, "incident-state").TextContent));

        AlertView Ended(string rule, string? subject, int seconds)
        {
            var alert = IncidentExamples.Alert(rule, subject);
            return alert with
            {
                State = AlertStates.Resolved,
                Problem = alert.Problem with { Since = start },
                ResolvedAt = start.AddSeconds(seconds),
            };
        }
    }

    [Fact]
    public void BlockedDocuments_LinkToTheirComparisons()
    {
        AlertDocument[] documents = [new("orders", "a", "c1", ""), new("orders", "b", "c2", "")];

        var page = OpenIncident(IncidentExamples.Alert(ProblemKinds.DocumentsBlocked, "orders") with
        {
            Evidence = new(Examples.Now, []) { Documents = documents },
        });

        Assert.Equal("/conflicts/detail?conflict=c1", First(page, "[data-testid=incident-repairs] a").GetAttribute("href"));
        Assert.Equal(
            ["/conflicts/detail?conflict=c1", "/conflicts/detail?conflict=c2"],
            Query(page, "[data-testid=incident-document] a").Select(link => link.GetAttribute("href")));
    }

    [Fact]
    public void Timeline_FoldsABurstOfAlerts_UntilItIsOpened()
    {
        IncidentEntry[] entries =
        [
            .. Enumerable.Range(1, 5).Select(number => IncidentExamples.Entry(IncidentEntryKinds.Configuration, IncidentRelations.Nearby, $"Key {number}")),
            .. Enumerable.Range(1, 20).Select(number => IncidentExamples.Entry(IncidentEntryKinds.Alert, IncidentRelations.Nearby, $"Queue {number}")),
            IncidentExamples.Entry(IncidentEntryKinds.Alert, IncidentRelations.Incident, "The alert fired."),
        ];
        Gateway.Answer("GET", Routes.IncidentTimeline(Id), new IncidentTimeline(Examples.Now.AddMinutes(-13), Examples.Now, entries, false, false, null));
        var page = OpenIncident(DeadLetters);
        Press(page, "incident-nearby-toggle");
        Eventually(page, () => Assert.Equal(7, All(page, "incident-entry").Count));

        Press(page, "incident-entries-more");

        Eventually(page, () => Assert.Equal(26, All(page, "incident-entry").Count));
    }

    [Fact]
    public void Timeline_FoldsABurstOfWrites_ButNotTheWriteOfAnotherActor()
    {
        IncidentEntry[] entries = [.. Writes(30, "app"), .. Writes(1, "bob"), .. Writes(30, "app")];
        Gateway.Answer("GET", Routes.IncidentTimeline(Id), new IncidentTimeline(Examples.Now.AddMinutes(-13), Examples.Now, entries, false, false, null));

        var page = OpenIncident(DeadLetters);
        Press(page, "incident-nearby-toggle");

        Eventually(page, () => Assert.Equal(["app", "bob", "app"], All(page, "incident-actor").Select(actor => actor.TextContent)));
        Assert.Equal("29 more of this kind", Find(page, "incident-entries-more").TextContent.Trim());

        static IEnumerable<IncidentEntry> Writes(int count, string actor) =>
            Enumerable.Repeat(IncidentExamples.Entry(IncidentEntryKinds.Configuration, IncidentRelations.Nearby, "A key was written.", actor), count);
    }

    [Fact]
    public void Page_WithoutAnArchive_ExplainsWhatIsMissing_InsteadOfOfferingARetry()
    {
        Gateway.Answer("GET", Routes.IncidentTimeline(Id), new IncidentTimeline(Examples.Now.AddMinutes(-13), Examples.Now, [], false, false, "No history."));
        Gateway.Answer("GET", Routes.Archive, new ArchiveStatus("none", null, null, 0, 0));

        var page = OpenIncident(DeadLetters with { Series = "quorate_queue_messages" });

        First(page, "[data-testid=incident-notice][data-key=no-archive]");
        Assert.Empty(Query(page, "[data-testid=incident-charts], [data-testid=scrubber]"));
    }

    [Fact]
    public void CustomAlert_TakesNoComparisonFromALabel()
    {
        var problem = IncidentExamples.Alert(ProblemKinds.Custom, """deep quorate_queue_messages{queue="a\"} < 7 {0}"}""").Problem with { Detail = "5 > 0" };
        problem = problem.Completed();

        Assert.Matches("""\(a"} < 7 \{0}\)当前为 5.*> 0.*deep""", new Text { Language = Text.Chinese }.Of(problem));
        Assert.Equal("""quorate/a"} < 7 {0}""", RepairTarget.Of(problem)?.Id);
    }

    [Fact]
    public void Objects_ThatStillFire_ComeFirstWhenThePageOpens()
    {
        var resolved = IncidentExamples.Alert(ProblemKinds.DeadLetters, "orders") with { State = AlertStates.Resolved };

        Assert.Equal([DeadLetters, resolved], (IncidentExamples.Of(DeadLetters) with { Alerts = [resolved, DeadLetters] }).InOrderOf(null).Alerts);
    }

    [Fact]
    public void Objects_KeepTheirPlaces_WhileTheirValuesChange()
    {
        var (orders, late) = (IncidentExamples.Alert(ProblemKinds.DeadLetters, "orders"), IncidentExamples.Alert(ProblemKinds.DeadLetters, "late"));
        var before = IncidentExamples.Of(DeadLetters) with { Alerts = [DeadLetters, orders] };

        Assert.Equal([DeadLetters, orders, late], (before with { Alerts = [late, orders, DeadLetters] }).InOrderOf(before).Alerts);
    }

    [Fact]
    public void Silence_CoversAWholeRule_OnlyIfThatRuleHasReachedItsLimit()
    {
        AlertView[] alerts =
        [
            .. Enumerable.Range(1, 20).Select(number => IncidentExamples.Alert(ProblemKinds.QueueUnattended, $"q{number}")),
            DeadLetters,
            IncidentExamples.Alert(ProblemKinds.DeadLetters, "orders") with { State = AlertStates.Resolved },
        ];

        Assert.Equal([new(ProblemKinds.QueueUnattended), new(ProblemKinds.DeadLetters, "mail")], SilenceTarget.Of(alerts));
    }

    [Fact]
    public void Note_ThatIsRejected_StaysInItsField()
    {
        Gateway.Refuse("POST", Routes.IncidentNotes(Id), FakeGateway.Problem(400, ErrorCodes.InvalidArgument));
        var page = OpenIncident(DeadLetters);

        Type(page, "incident-note-text", "Restarted the mailer.");
        Eventually(page, () => Assert.False(Find(page, "incident-note-add").HasAttribute("disabled")));
        Press(page, "incident-note-add");

        Find(page, "incident-note-error");
        Eventually(page, () => Assert.Contains("Restarted the mailer.", Find(page, "incident-note-text").OuterHtml, StringComparison.Ordinal));
    }

    [Fact]
    public void Incident_ThatDoesNotExist_IsReportedAsNotFound()
    {
        Gateway.Refuse("GET", Routes.Incident(Id), FakeGateway.Problem(404, ErrorCodes.IncidentNotFound));

        Assert.Contains("Incident not found", Find(Show(), "empty-state").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ProblemKinds.NoQuorum, null, "leaders quorate/log")]
    [InlineData(ProblemKinds.NodeAway, "n1", "members quorate/n1")]
    [InlineData(ProblemKinds.LockAwaited, "orders/7", "locks quorate/orders/7")]
    [InlineData(ProblemKinds.FollowerAway, "f1", "lag quorate/f1/documents")]
    [InlineData(ProblemKinds.MemberMissingVotes, "m2", "members quorate/m2")]
    [InlineData(ProblemKinds.JobsFailed, "shop/bull:mail", "queues shop/bull:mail")]
    [InlineData(ProblemKinds.Custom, "deep quorate_queue_messages{queue=\"a b\",state=\"dead\"}", "queues quorate/a b")]
    [InlineData(ProblemKinds.Custom, "slow quorate_system_lag{reader=\"billing\",source=\"a/b\",system=\"events\"}", "lag events/billing/a%2Fb")]
    [InlineData(ProblemKinds.Custom, "held quorate_system_lock_waiters{source=\"lock:a\",system=\"shop\"}", "locks shop/lock:a")]
    [InlineData(ProblemKinds.Custom, "far quorate_follower_lag_operations{follower=\"f1\"}", "lag quorate/f1/documents")]
    [InlineData(ProblemKinds.Custom, "late quorate_member_lag_blocks{member=\"m2\",organization=\"o\"}", "members quorate/m2")]
    [InlineData(ProblemKinds.Custom, "keys quorate_keys", null)]
    [InlineData(ProblemKinds.QuotaFull, null, null)]
    public void Problem_NamesTheRowOfItsObject(string kind, string? subject, string? expected) =>
        Assert.Equal(expected, RepairTarget.Of(IncidentExamples.Alert(kind, subject).Problem) is { } target ? $"{target.Facet} {target.Id}" : null);

    private IRenderedComponent<IncidentDetail> OpenIncident(AlertView alert)
    {
        Gateway.Answer("GET", Routes.Incident(Id), IncidentExamples.Of(alert));
        return Show();
    }

    private IRenderedComponent<IncidentDetail> Show() => Framed<IncidentDetail>(builder =>
    {
        builder.OpenComponent<IncidentPage>(0);
        builder.AddComponentParameter(1, nameof(IncidentPage.Id), Id);
        builder.CloseComponent();
    });
}
