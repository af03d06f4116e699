using Quorate.Dashboard.Components.Pages.Incidents;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>Which repairs an incident offers for each kind of object.</summary>
public partial class IncidentRepairTests : ConsoleContext
{
    private static readonly SystemLag Senders = new("senders", "group", SystemStates.Stopped, "mail/out", "records", 0, [new(0, 5, 35)])
    {
        System = "shop",
        Pending = 7,
        Consumers = [new("w1", 7, null)],
    };

    [Fact]
    public void StreamGroup_WithPendingEntries_OffersToClaimAndAcknowledgeThem()
    {
        Attach("redis", SystemActions.ClaimEntries, SystemActions.AckEntries);
        var path = Routes.OfSystem("shop", "previews", SystemActions.AckEntries, "mail/out");
        Gateway.Answer("POST", path, new SystemPreview("p1", [new("1000-0", "w1", null)]));
        var blocked = Senders with { PendingEntries = [new("1000-0", "w1", Examples.Now, 1)] };
        var page = Show(ProblemKinds.ReaderStuck, Senders.Id, blocked);
        Eventually(page, () => Assert.Equal(["act-claim-entries-oldest", "act-ack-entries-oldest"], Repairs(page)));

        Press(page, "act-ack-entries-oldest");

        Find(page, "act-preview");
        Assert.Contains("\"group\":\"senders\"", Gateway.Requests.First(request => request.Asked == $"POST {path}").Body, StringComparison.Ordinal);
        Assert.Contains("\"consumer\":\"w1\"", Gateway.Requests.First(request => request.Asked == $"POST {path}").Body);
        Assert.StartsWith("The consumer w1 has", Find(page, "incident-next-step").TextContent, StringComparison.Ordinal);
        Assert.Empty(All(page, "incident-repair-off"));
    }

    [Fact]
    public void StreamGroup_OfAReadOnlySystem_HasOneLinkToItsSettings()
    {
        Attach("redis");

        var page = Show(ProblemKinds.ReaderStuck, Senders.Id, Senders);

        Find(page, "incident-repair-off");
        Eventually(page, () => Assert.Single(All(page, "action-enable")));
    }

    [Fact]
    public void StreamGroup_WithoutPendingEntries_ExplainsWhyItHasNoRepair()
    {
        Attach("redis");

        var page = Show(ProblemKinds.ReaderStuck, Senders.Id, Senders with { Pending = 0, Consumers = [] });

        Assert.Contains("Start a consumer", Find(page, "incident-next-step").TextContent, StringComparison.Ordinal);
        Assert.Empty(Repairs(page));
        Assert.Empty(All(page, "incident-repair-off"));
    }

    [Fact]
    public void KafkaGroup_ThatHasStalled_LinksToTheRecordThatBlocksIt()
    {
        Attach("kafka", SystemActions.ResetOffsets);
        var billing = new SystemLag("billing", "group", SystemStates.Stalled, "orders", "records", 1, [new(0, 9, 9), new(1, 5, 20)]) { System = "shop" };
        var next = new SystemEntry("1:5", null, null, Examples.Json("\"poison\""), "text", 6);
        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "messages", "orders")}?position=1%3A5&limit=1", new SystemEntries(
            "topic", [next], 1, null, null));

        var page = Show(ProblemKinds.ReaderStuck, billing.Id, billing);

        Assert.Equal(TopicPlaces.Group("shop", "billing", next: "orders:1"), First(page, "[data-testid=incident-next-step] a").GetAttribute("href"));
        Assert.Equal(["act-reset-offsets"], Repairs(page));
        Assert.Contains("poison", Find(page, "incident-message").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void DeadLetter_IsShownWithItsBodyAndConsumer()
    {
        var dead = Examples.Message(7, """{"to":"<b>"}""") with { Consumer = "mailer-1" };
        Gateway.List($"{Routes.Queue("mail")}/messages", () => new[] { dead });
        var row = new SystemQueue(
            "mail", "queue", SystemStates.Ok, 0, null) { System = SystemView.Own, Queue = Examples.Queue("mail", dead: 3) };

        var page = Show(ProblemKinds.DeadLetters, "mail", row);

        Assert.Matches("(?s)Dead letter 7.*mailer-1.*\"to\":\"<b>\"", Find(page, "incident-dead-letter").TextContent);
    }

    [Fact]
    public void DeadLetter_OfAWave_IsNotAnOlderOne_AndTheRedriveLeavesThatAlone()
    {
        var old = Examples.Message(1, "1") with { Since = Examples.Now.AddDays(-20) };
        Gateway.List($"{Routes.Queue("mail")}/messages", () => new[] { old, old with { Id = 2, Since = Examples.Now } });
        Gateway.Rows<SystemQueue>(() => [RowExamples.Of(Examples.Queue("mail", dead: 2))]);
        var alert = IncidentExamples.Alert(ProblemKinds.DeadLetters, "mail");
        var wave = new RecentFailures(Examples.Now, HasStopped: false) { NewSince = Examples.Now, NewCount = 1 };

        var page = Show(alert with { Problem = alert.Problem with { Failures = wave } });

        Assert.Contains("Dead letter 2", Find(page, "incident-dead-letter").TextContent, StringComparison.Ordinal);
        Assert.Contains("does not include them", Find(page, "incident-older").TextContent, StringComparison.Ordinal);

        Assert.All(
            Query(page, "a[href*='view=dead']"), link => Assert.Contains("failedSince=", link.GetAttribute("href")));

        var redrive = $"{Routes.Queue("mail")}/redrive";
        Gateway.Answer("POST", redrive, new MoveResponse(1, 1));
        Press(page, "queue-redrive");
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(
            "\"ids\":[2]", Assert.Single(Gateway.Requests, request => request.Asked == $"POST {redrive}").Body));
    }

    [Theory]
    [InlineData(JobStates.Delayed, true)]
    [InlineData(JobStates.Retrying, false)]
    [InlineData(null, true)]
    public void Links_ToTheJobsOfAWave_SelectOnlyThose(string? state, bool hasStart)
    {
        var alert = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail");
        var wave = new RecentFailures(Examples.Now, HasStopped: false) { NewSince = hasStart ? Examples.Now : null };
        alert = alert with { Problem = (alert.Problem with { Detail = state, Failures = wave }).Completed() };

        string[] links = [AffectedObject.Of([alert])[0].Address, ProblemPlaces.AddressOf(alert.Problem)];

        Assert.All(links, link => Assert.Contains($"view={state ?? JobStates.Failed}&failedSince=", link));
    }

    [Theory]
    [InlineData(ProblemKinds.DocumentsBlocked, "/conflicts?status=open&collection=carts")]
    [InlineData(ProblemKinds.RunsFailed, "/workflows?status=failed&workflow=carts")]
    public void Link_OfAnIncident_NamesItsObjectExactly(string kind, string expected) =>
        Assert.Equal(expected, AffectedObject.Of([IncidentExamples.Alert(kind, "carts")])[0].Address);

    [Fact]
    public void Title_OfJobsThatWaitLongForARetry_DoesNotCallThemFailed()
    {
        var problem = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail").Problem with
        {
            Detail = JobStates.Delayed,
            Failures = new(DateTimeOffset.UnixEpoch, HasStopped: false),
        };

        Assert.EndsWith("bull:mail has failing jobs", new Dashboard.Resources.Text().ShortTitle(problem.Completed(), false));
    }

    /// <summary>The times are minutes from now.</summary>
    [Theory]
    [InlineData(JobStates.Retrying, -5, null, -1, -5)]
    [InlineData(null, null, JobStates.Retrying, -5, null)]
    [InlineData(null, null, null, -5, -5)]
    [InlineData(null, -1, null, 500_000, -1)]
    public void Wave_OfAnAlert_IgnoresAPeakOfOtherJobs_OrOfAWrongClock(
        string? state, int? since, string? peakState, int peakSince, int? expected)
    {
        var alert = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail");
        var failures = new RecentFailures(Examples.Now, HasStopped: false);
        alert = alert with
        {
            Problem = (alert.Problem with { Detail = state, Failures = failures with { NewSince = At(since) } }).Completed(),
            Peak = new AlertPeak(Examples.Now, 9, peakState, "") { Failures = failures with { NewSince = At(peakSince) } }
                .Completed(alert.Problem),
        };

        Assert.Equal(At(expected), AffectedObject.Of([alert])[0].WaveSince);

        static DateTimeOffset? At(int? minutes) => Examples.Now + (TimeSpan.FromMinutes(1) * minutes);
    }

    [Theory]
    [InlineData(ProblemKinds.JobsFailed, true)]
    [InlineData(ProblemKinds.JobsUnattended, false)]
    [InlineData(ProblemKinds.JobsPaused, false)]
    public void JobQueue_OffersARetry_OnlyIfItsIncidentIsAboutFailures(string kind, bool isOffered)
    {
        Attach("redis", SystemActions.RetryJobs, SystemActions.ResumeQueue);
        Gateway.Answer("GET", Routes.OfSystem("shop", "job-operations"), new Page<JobOperation>([], null));
        var jobs = new JobQueueView(JobLibraries.BullMq, "mail", 9, 0, 0, Failed: 3, IsPaused: true, Workers: 0);
        var row = new SystemQueue("bull:mail", "jobs", SystemStates.Ok, 9, null) { System = "shop", Jobs = jobs };

        var page = Show(kind, "shop/bull:mail", row);

        Find(page, "act-resume-queue");
        Assert.Equal(isOffered, Repairs(page).Contains("jobs-retry-jobs"));
        Assert.Equal(isOffered, Repairs(page).Contains("jobs-delete-jobs"));
    }

    [Fact]
    public void EndedWave_StillLimitsTheRetry_WhileAnotherAlertFires()
    {
        var began = Examples.Now.AddMinutes(-9);
        var failed = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail");
        var wave = new RecentFailures(began, HasStopped: true) { NewSince = began, NewCount = 300 };
        failed = failed with
        {
            Problem = failed.Problem with { Failures = wave },
            State = AlertStates.Resolved,
            ResolvedAt = Examples.Now,
            Peak = null,
        };
        var unattended = IncidentExamples.Alert(ProblemKinds.JobsUnattended, "shop/bull:mail");

        var affected = Assert.Single(AffectedObject.Of([failed, unattended]));

        Assert.True(affected.IsFiring);
        Assert.Equal(began, affected.WaveSince);

        var again = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail");
        again = again with { Problem = again.Problem with { Failures = wave with { NewSince = Examples.Now } } };
        Assert.Equal(began, Assert.Single(AffectedObject.Of([failed, again])).WaveSince);
    }

    [Theory]
    [InlineData(LockTransitions.Renewed, "20")]
    [InlineData(LockTransitions.Granted, "never")]
    [InlineData(LockTransitions.Waiting, "not known")]
    public void LockHolder_IsShownWithItsLeaseAndLastRenewal(string last, string expected)
    {
        var held = Examples.Lock("orders", "worker-1", "worker-2");
        LockTransitionView[] history =
            [new(1, Examples.Now.AddSeconds(-20), "worker-1", last, LockModes.Exclusive, held.Holders[0].FencingToken)];
        Gateway.Answer("GET", Routes.LockHistory("orders"), new LockHistoryView("orders", null, null, null, history));

        var page = Show(ProblemKinds.LockAwaited, "orders", RowOf(held));

        Eventually(page, () => Assert.Contains(expected, Find(page, "incident-renewal").TextContent, StringComparison.Ordinal));
        Assert.Matches(@"Lease expires in\s+30", Find(page, "incident-lease").TextContent);
        Assert.Contains("worker-2", Find(page, "incident-waiters").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200, true)]
    [InlineData(2, false)]
    [InlineData(90, true)]
    public void ForceRelease_IsNotOfferedAgainstAHolderThatHasJustGotTheLock(int heldSeconds, bool isOffered)
    {
        var held = Examples.Lock("orders", "worker-2", "worker-3");
        held = held with { Holders = [held.Holders[0] with { AcquiredAt = Examples.Now.AddSeconds(-heldSeconds) }] };

        var page = Show(ProblemKinds.LockAwaited, "orders", RowOf(held));

        Find(page, "incident-lease");
        Assert.Equal(
            (isOffered, !isOffered), (Repairs(page).Contains("lock-force-release"), All(page, "incident-new-holder").Count == 1));
    }

    [Fact]
    public void FullRedis_ShowsItsLimit_AndItsLargestPrefixesAfterABoundedScan()
    {
        var redis = KafkaExamples.Kafka() with { Name = "shop", Kind = "redis", Capabilities = [SystemCapabilities.Keys] };
        var server = new SystemMember("a:1", "primary", SystemStates.Full, "a:1", Bytes: 9 << 20)
        {
            System = "shop",
            Statistics = new() { MaxMemoryBytes = 8 << 20 },
        };
        SystemKeyFolder[] folders = [new("cart:", 900) { MemoryBytes = 1 << 10 }, new("session:", 5) { MemoryBytes = 1 << 20 }];
        var keys = Routes.OfSystem("shop", "keys");
        Gateway.List(Routes.Systems, () => new[] { redis });
        Gateway.List(Routes.SystemRows(SystemFacets.Members), () => new[] { server });
        Gateway.Answer("GET", $"{keys}?delimiter=%3A&limit=100", new SystemKeyPage([], folders, "more", 1000, 1_000_000));
        Gateway.Answer(
            "GET", $"{keys}?delimiter=%3A&limit=100&cursor=more", new SystemKeyPage([], folders, "more", 1000, 1_000_000));
        var alert = IncidentExamples.Alert(ProblemKinds.SystemDegraded, "shop/writes");

        var page = Show(alert with { Problem = alert.Problem with { Cause = SystemCauses.OutOfMemory } });

        Eventually(page, () =>
            Assert.Contains("3,000 of", Find(page, "incident-prefixes").TextContent, StringComparison.Ordinal));
        Assert.Equal(["session:", "cart:"], All(page, "incident-prefix").Select(row => row.GetAttribute("data-key")));
        Assert.Contains(Format.Bytes(3 << 20), Find(page, "incident-prefix").TextContent, StringComparison.Ordinal);
        Assert.Equal(Format.Bytes(8 << 20), First(page, "[data-testid=incident-figure][data-key=limit]").TextContent);
        Assert.Equal(3, Gateway.Requests.Count(request => request.Asked.Contains(keys, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(ProblemKinds.QueueFull, true)]
    [InlineData(ProblemKinds.QueueAbandoned, true)]
    [InlineData(ProblemKinds.QueueUnattended, true)]
    [InlineData(ProblemKinds.QueueBehind, false)]
    [InlineData(ProblemKinds.DeadLetters, false)]
    public void Queue_OffersAPurgeOrARedrive_OnlyIfItsAdviceDoes(string kind, bool isOffered)
    {
        var queue = Examples.Queue("mail") with { Ready = 9, Dead = 3 };

        var page = Show(kind, "mail", new SystemQueue("mail", "queue", SystemStates.Ok, 9, null) { System = SystemView.Own, Queue = queue });

        Find(page, "incident-figure");
        Assert.Equal(isOffered, Repairs(page).Contains("queue-purge"));
        Assert.Equal(kind == ProblemKinds.DeadLetters, Repairs(page).Contains("queue-redrive"));
    }

    [Theory]
    [InlineData(SystemActions.Replay, 1)]
    [InlineData(SystemActions.Publish, 0)]
    public void Topic_OfACustomRule_OffersAReplay_IfItsSystemAllowsIt(string allowed, int offered)
    {
        Attach("kafka", allowed);
        var topic = new SystemQueue("dlq", "topic", SystemStates.Alerting, 4, null) { System = "shop" };

        var page = Show(ProblemKinds.Custom, """dead quorate_system_depth{source="dlq",system="shop"}""", topic);

        Find(page, "incident-figure");
        Assert.Equal(offered, All(page, "act-replay").Count);
    }

    [Fact]
    public void HeldDeletions_AreAppliedOrRejectedInPlace()
    {
        Gateway.List(Routes.RegionDeletionGuards("eu"), () => new[] { new DeletionGuardView("eu", "carts", Examples.Now, 3, 4, ["us"]) });

        var page = Show(ProblemKinds.DeletionsHeld, "eu");

        Eventually(page, () => Assert.Equal((1, 1), (All(page, "brake-release").Count, All(page, "brake-refuse").Count)));
    }

    [Theory]
    [InlineData(ProblemKinds.RunsFailed, "billing", "billing")]
    [InlineData(ProblemKinds.RunsStuck, null, "")]
    [InlineData(ProblemKinds.Custom, "failing quorate_workflow_failed_runs{workflow=\"billing\"}", "billing")]
    [InlineData(ProblemKinds.Custom, "keys quorate_keys", null)]
    public void Problem_NamesTheWorkflowOfItsRuns(string kind, string? subject, string? expected) =>
        Assert.Equal(expected, RepairTarget.WorkflowOf(IncidentExamples.Alert(kind, subject).Problem));

    private static List<string> Repairs(IRenderedComponent<AffectedObjects> page) =>
        [.. Query(page, "[data-testid=incident-repairs] > button").Select(button => button.GetAttribute("data-testid")!)];

    private static IEnumerable<string?> FiguresOf(IRenderedComponent<AffectedObjects> page) =>
        All(page, "incident-figure").Select(figure => figure.GetAttribute("data-key"));

    private static SystemLock RowOf(LockView held) =>
        SystemLock.Of(
            held.Name, "lock", [held.Holders[0].Owner], held.Waiters.Count, null) with { System = SystemView.Own, Lock = held };

    private void ListQueue(JobQueueView jobs, params string[] allow)
    {
        Attach("redis", allow);
        Gateway.Answer("GET", Routes.OfSystem("shop", "job-operations"), new Page<JobOperation>([], null));
        var row = new SystemQueue("bull:mail", jobs.Library, SystemStates.Alerting, 0, null) { System = "shop", Jobs = jobs };
        Gateway.List(Routes.SystemRows(SystemFacets.Queues), () => new[] { row });
    }

    private void Attach(string kind, params string[] allow) =>
        Gateway.List(Routes.Systems, () => new[] { KafkaExamples.Kafka(allow) with { Name = "shop", Kind = kind } });

    private IRenderedComponent<AffectedObjects> Show<TRow>(string kind, string subject, TRow row)
        where TRow : SystemRow
    {
        Gateway.List(Routes.SystemRows(SystemFacets.Of(typeof(TRow))), () => new[] { row });
        return Show(kind, subject);
    }

    private IRenderedComponent<AffectedObjects> Show(string kind, string subject) => Show(IncidentExamples.Alert(kind, subject));

    private IRenderedComponent<AffectedObjects> Show(AlertView alert) => Framed<AffectedObjects>(builder =>
    {
        builder.OpenComponent<AffectedObjects>(0);
        builder.AddComponentParameter(1, nameof(AffectedObjects.Alerts), new[] { alert });
        builder.CloseComponent();
    });
}
