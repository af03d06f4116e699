using System.Text.Json;
using Quorate.Dashboard.Components.Pages.Jobs;
using Quorate.Dashboard.Components.Pages.Queues;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public partial class JobQueuePageTests : ConsoleContext
{
    private const string Queue = "bull:mail";
    private const string Failed = "/queues/jobs?system=shop&queue=bull%3Amail&view=failed";
    private const string Markup = "<img src=x onerror=alert(1)> {0}";

    private static readonly DateTimeOffset Now = SettableClock.Start;
    private static readonly string[] OnJobs = [SystemActions.RetryJobs, SystemActions.DeleteJobs];
    private static readonly string[] Supported = [.. OnJobs, SystemActions.RunJobs, SystemActions.PauseQueue, SystemActions.ResumeQueue];

    private static readonly JobQueueView BullMq = new(JobLibraries.BullMq, "mail", Ready: 1200, Delayed: 7, Active: 0, Failed: 3, IsPaused: false, Workers: 2)
    {
        States = [JobStates.Ready, JobStates.Delayed, JobStates.Failed],
        Actions = Supported,
    };

    private static readonly JobQueueView Celery = new(JobLibraries.Celery, "mail", Ready: 4, Delayed: 0, null, null, null, null) { States = [JobStates.Ready] };

    private JobQueueView? _jobs = BullMq;
    private int _commands;

    public JobQueuePageTests()
    {
        Gateway.Rows<SystemQueue>(() => _jobs is { } jobs ? [RowOf(jobs)] : []);
        Gateway.Answer("GET", Routes.OfSystem("shop", "job-operations"), new Page<JobOperation>([], null));
        AnswerJobs("state=ready", null);
        AnswerJobs("state=failed", null, Job("1"), Job("2"), Job("3"));
        AnswerErrors(isComplete: true);
    }

    [Fact]
    public void QueuesTable_ShowsTheFiguresOfAJobQueue_AndLinksToItsPage()
    {
        Attach(Supported);
        var page = Open<QueuesPage>("/queues");

        Eventually(page, () => Assert.Equal(["0", "7", "3", "2", "no"], Cells(page)[^6..^1]));
        Assert.Contains("1,200", Cells(page));
        Assert.Equal("/queues/jobs?system=shop&queue=bull%3Amail", Line(Find(page, "system-queues-row")).QuerySelector("a")!.GetAttribute("href"));
    }

    [Fact]
    public void QueuesTable_ShowsWhenEachRowWasRead()
    {
        Gateway.Rows<SystemQueue>(() => [RowOf(BullMq) with { ReadAt = Now.AddMinutes(-3) }]);
        Attach(Supported);
        var page = Open<QueuesPage>("/queues");

        Eventually(page, () => Assert.StartsWith("3\u202fmin", Cells(page)[^1]));
    }

    [Fact]
    public void QueuesTable_ValueThatIsNotRecorded_IsNotAvailable_AndNotZero()
    {
        _jobs = Celery;
        Attach(Supported);
        var page = Open<QueuesPage>("/queues");

        Eventually(page, () => Assert.Equal(["n/a", "n/a", "0", "n/a", "n/a", "n/a"], Cells(page)[^7..^1]));
    }

    [Fact]
    public void Page_ValueThatIsNotRecorded_IsNotAvailable_AndRaisesNoNotice()
    {
        _jobs = Celery;
        var page = Show(Failed);

        string[] figures = ["ready", "delayed", "active", "failed", "oldest", "workers", "paused"];
        Assert.Equal(["4", "0", "n/a", "n/a", "n/a", "n/a", "n/a"], figures.Select(figure => Find(page, $"jobs-{figure}").TextContent.Trim()));
        Assert.Empty(All(page, "jobs-no-worker"));
        Assert.Equal("This action is not available for Celery queues.", Find(page, "act-pause-queue").GetAttribute("title"));
    }

    [Fact]
    public void RetryAll_OfOneError_SendsThePreviewedGroup_AndShowsTheProgress()
    {
        var running = new JobOperation("op", SystemActions.RetryJobs, Queue, JobOperation.Running, Total: 3, Scanned: 1, Changed: 1, Skipped: 0, Now, null);
        AnswerAction(SystemActions.RetryJobs);
        var page = Show(Failed);
        Eventually(page, () => Assert.False(Find(page, "error-retry-jobs").HasAttribute("disabled")));

        var sent = Confirm(page, "error-retry-jobs", SystemActions.RetryJobs);

        Assert.Equal(("smtp", JobStates.Failed, "preview-1", null, null), (sent.ErrorGroup, sent.State, sent.Preview, sent.All, sent.Jobs));
        AnswerOperation(running);
        Attach(Supported);
        Eventually(page, () => Assert.Contains("1 of 3 examined", Find(page, "jobs-operation").TextContent));
        AnswerOperation(running with { State = JobOperation.Done, EndedAt = Now, Skipped = 1, SkipReasons = new Dictionary<string, long> { ["locked"] = 1 } });
        Eventually(page, () => Assert.Contains("1 job was skipped: locked", Find(page, "jobs-operation").TextContent));
    }

    [Fact]
    public void ADeletion_ShowsItsCount_AndOffersTheJobsOnceTheCountIsComplete()
    {
        var path = Routes.OfSystem("shop", "previews", SystemActions.DeleteJobs, Queue);
        Gateway.Answer("POST", path, new SystemPreview("", []) { Count = new(40, 0, 100, 900, IsComplete: false) });
        var page = Show(Failed);
        Eventually(page, () => Assert.False(Find(page, "error-delete-jobs").HasAttribute("disabled")));
        Press(page, "error-delete-jobs");
        Assert.Contains("100 of 900 examined, 40 selected", Find(page, "act-counting").TextContent);
        Type(page, "confirm-reason", "junk");
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));
        Assert.Empty(All(page, "act-download"));

        Gateway.Answer("POST", path, new SystemPreview("p1", [new("70 jobs", "failed", null)]) { Count = new(70, 0, 900, 900, true) });
        TypeName(page);
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Assert.Empty(All(page, "act-counting"));
        Assert.Equal("70 jobs of bull:mail will be deleted.", Find(page, "act-loss").TextContent);
        Assert.Equal("Delete 70 jobs", Find(page, "confirm-submit").TextContent.Trim());
        Assert.EndsWith("?preview=p1&errorGroup=smtp", Find(page, "act-download").GetAttribute("href"));
    }

    [Fact]
    public void DeleteMatching_DuringASearch_IsRestrictedToTheSearchAndTheError()
    {
        AnswerJobs("state=failed&text=anvil&errorGroup=smtp", null, Job("2"));
        AnswerAction(SystemActions.DeleteJobs);
        var page = Show($"{Failed}&text=anvil&error=smtp");
        Eventually(page, () => Assert.False(Find(page, "jobs-delete-jobs").HasAttribute("disabled")));

        var sent = Confirm(page, "jobs-delete-jobs", SystemActions.DeleteJobs);

        Assert.Equal(("anvil", "smtp", null), (sent.Text, sent.ErrorGroup, sent.All));
    }

    [Fact]
    public void Search_FollowsPagesWithoutAMatch()
    {
        AnswerJobs("state=failed&text=anvil", "next");
        Gateway.Answer(
            "GET", $"{Routes.OfSystem("shop", "jobs", Queue)}?state=failed&text=anvil&limit=50&cursor=next", new JobPage([Job("9")], null, 1, OnJobs));

        var page = Show($"{Failed}&text=anvil");

        Assert.Equal("9", Find(page, "job-row").GetAttribute("data-key"));
    }

    [Fact]
    public void Panel_ShowsArgumentsAttemptsErrorAndStackTrace_AsText()
    {
        var pickled = Job("1") with { Arguments = JsonSerializer.SerializeToElement("gASVAw=="), Encoding = "base64", StackTrace = $"at {Markup}" };
        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "jobs", Queue, "1")}?state=failed", pickled);

        var page = Show($"{Failed}&job=1");

        string[] parts = ["job-arguments", "job-attempts", "job-error-text", "job-stack-trace"];
        Assert.Equal(["gASVAw==", "3", Markup, $"at {Markup}"], parts.Select(part => Find(page, part).TextContent.Trim()));
        Assert.Empty(Query(page, "img"));
    }

    [Fact]
    public void Panel_OfAQueueThatChangesDuringEachRead_ShowsEachResponse()
    {
        var path = $"{Routes.OfSystem("shop", "jobs", Queue, "1")}?state=failed";
        using var responses = new SemaphoreSlim(0);
        Gateway.Delay = asked => asked == $"GET {path}" ? responses.WaitAsync() : Task.CompletedTask;
        var page = Show($"{Failed}&job=1");
        Find(page, "job-panel");

        foreach (var count in new[] { 4, 5 })
        {
            _jobs = BullMq with { Failed = count };
            Attach(Supported);
            Eventually(page, () => Assert.Contains($"{count}", Find(page, "jobs-failed").TextContent));
            Gateway.Answer("GET", path, Job("1") with { Attempts = count });
            responses.Release();

            Eventually(page, () => Assert.Equal($"{count}", Find(page, "job-attempts").TextContent.Trim()));
        }
    }

    [Fact]
    public void Panel_ShowsLogsAttemptsResultAndRelatives_AsText()
    {
        var job = Job("1") with
        {
            UnwrappedArguments = new(JsonElement.Parse("7"), "json", 1, IsTruncated: false),
            Logs = ["first", Markup],
            Result = new(JsonSerializer.SerializeToElement(Markup), "text", 30, IsTruncated: false),
            FailedAttempts = [new(null, "timeout", "at connect"), new(Now, Markup, null)],
            Parents = [new(null, "gone")],
            Children = [new("bull:a&b", "c/1") { State = JobStates.Failed }],
            Gaps = [new("Log lines", "Only 2 of 9 are shown.")],
        };
        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "jobs", Queue, "1")}?state=failed", job);

        var page = Show($"{Failed}&job=1");

        string[] parts = ["job-arguments", "job-logs", "job-result", "job-gap"];
        Assert.Equal(
            ["7", $"first\n{Markup}", Markup, "Log lines: Only 2 of 9 are shown."],
            parts.Select(part => Find(page, part).TextContent.Trim()));
        Assert.Equal(
            ["at connect", Markup], All(page, "job-attempt").Select(attempt => attempt.QuerySelector("pre")!.TextContent));
        Assert.Null(Find(page, "job-parents").QuerySelector("a"));
        Assert.Equal(
            "/queues/jobs?system=shop&queue=bull%3Aa%26b&view=failed&job=c%2F1",
            Find(page, "job-children").QuerySelector("a")!.GetAttribute("href"));
        Assert.Empty(Query(page, "img"));
    }

    [Fact]
    public void Page_WithoutAState_OpensOnTheFailedJobs_AndStaysThereWhenTheyAreGone()
    {
        var page = Show("/queues/jobs?system=shop&queue=bull%3Amail");
        Assert.Equal("page", Find(page, "jobs-view-failed").GetAttribute("aria-current"));

        _jobs = BullMq with { Failed = 0 };
        Attach(Supported);

        Eventually(page, () => Assert.Equal("0", Find(page, "jobs-failed").TextContent.Trim()));
        Assert.Equal("page", Find(page, "jobs-view-failed").GetAttribute("aria-current"));
    }

    [Fact]
    public void Page_HasItsCountsInTheTabs_AndItsChartsAfterTheList()
    {
        var page = Show("/queues/jobs?system=shop&queue=bull%3Amail");

        Assert.Equal("3", Find(page, "jobs-view-failed").QuerySelector("[data-testid=jobs-failed]")?.TextContent);
        Assert.Single(All(page, "jobs-failed"));
        Assert.EndsWith("#charts", Find(page, "all-charts").GetAttribute("href"));
        Eventually(page, () => Assert.Equal(
            ["small-chart", "jobs-refresh", "jobs-chart"],
            Query(page, "[data-testid=small-chart], [data-testid=jobs-refresh], [data-testid=jobs-chart]")
                .Select(part => part.GetAttribute("data-testid")).Distinct()));
    }

    [Fact]
    public void Charts_HaveNoGapsAtAnyStepOfTheArchive_ButOneWhileTheQueueIsUnknown()
    {
        var start = DateTimeOffset.FromUnixTimeSeconds(Now.ToUnixTimeSeconds() / 30 * 30);
        var points = Enumerable.Range(0, 20).Select(index => new SeriesPoint(start.AddSeconds(index * 6), 3, 3, 3, 3));
        var labels = new Dictionary<string, string> { ["state"] = JobStates.Ready };
        var charts = new JobCharts();
        charts.Seed(JobCharts.Jobs, new(start, start.AddSeconds(120), 6, [new("ready", labels, [.. points])], 1));
        charts.Add(RowOf(BullMq), Now, start.AddSeconds(130));
        charts.Add(RowOf(BullMq) with { State = SystemStates.Unknown }, Now, start.AddSeconds(135));
        charts.Add(RowOf(BullMq), Now, start.AddSeconds(140));

        var ready = charts.Draw(new()).First().Lines[0].Samples;

        Assert.Equal([start.AddSeconds(135)], ready.Where(sample => sample.Value is null).Select(sample => sample.At));
    }

    [Fact]
    public void SystemPage_LinksEachErrorAndEachJob_ToItsQueue()
    {
        var group = new JobErrorGroup("smtp", "SMTP 421", 3, Now, Now, "1")
        {
            Pattern = "SMTP <*>",
            Queues = new Dictionary<string, long> { [Queue] = 3 },
        };
        var failures = new JobFailures([group], 0, 3, 3, IsComplete: true);
        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "job-failures")}?state=failed&groupBy=pattern", failures);
        Gateway.Answer(
            "GET", $"{Routes.OfSystem("shop", "failed-jobs")}?state=failed&limit=50",
            new JobPage([Job("1") with { Queue = Queue }], null, 1, []));
        Attach(Supported);

        var page = Open<SystemJobsPage>("/systems/jobs?system=shop");

        Assert.Contains("SMTP <*>", Find(page, "job-error").TextContent);
        Assert.Equal($"{Failed}&error=smtp", Find(page, "job-error-queue").GetAttribute("href"));
        Assert.Equal($"{Failed}&job=1", Line(Find(page, "failed-job-row")).QuerySelector("a")!.GetAttribute("href"));
    }

    [Fact]
    public void SystemPage_ShowsWorkersByHost_AndAQuietOneAsQuiet()
    {
        var quiet = new JobWorker(JobLibraries.Sidekiq, "b:1", "b", JobWorkerStates.Quiet, [Queue]) { Jobs = [new(Queue, "7")] };
        JobWorker[] workers = [quiet with { Id = "a:1", Host = "a", State = JobWorkerStates.Idle, Jobs = [] }, quiet];
        Gateway.Answer("GET", Routes.OfSystem("shop", "job-workers"), new JobWorkers(workers, [], []));
        Attach(Supported);

        var page = Open<SystemJobsPage>("/systems/jobs?system=shop&view=workers");

        Assert.Equal("7", Find(page, "job-link").GetAttribute("data-key"));
        Assert.Equal(["a", "b"], All(page, "job-host").Select(host => host.GetAttribute("data-key")));
        Assert.Equal(
            ["Idle", "Quiet"], All(page, "job-worker").Select(worker => worker.QuerySelector(".chip")!.TextContent.Trim()));
    }

    [Fact]
    public void ReadOnlyQueue_StatesTheReason_AndDisablesEveryAction()
    {
        _jobs = BullMq with { Actions = [], ReadOnlyReason = "BullMQ 9 is not supported." };
        var page = Show(Failed);

        Assert.Contains("BullMQ 9 is not supported.", Find(page, "jobs-read-only").TextContent);
        Assert.All(["act-pause-queue", "error-retry-jobs", "jobs-delete-jobs"], button => Assert.True(Find(page, button).HasAttribute("disabled")));
    }

    [Fact]
    public void SystemThatAllowsNoAction_HasOneLinkToItsSettings()
    {
        Attach([]);
        var page = Open<JobQueuePage>(Failed);

        Assert.Contains("disabled", Find(page, "jobs-not-allowed").TextContent);
        Assert.True(Find(page, "error-retry-jobs").HasAttribute("disabled"));
        Eventually(page, () => Assert.Equal(SystemActions.RetryJobs, Assert.Single(All(page, "action-enable")).GetAttribute("data-key")));
    }

    [Fact]
    public void Page_FollowsTheQueue_WhenItIsPausedAndWhenItIsGone()
    {
        _jobs = BullMq with { Workers = 0 };
        var page = Show(Failed);
        Find(page, "jobs-no-worker");

        _jobs = _jobs with { IsPaused = true };
        Attach(Supported);
        Find(page, "act-resume-queue");
        Assert.Empty(All(page, "jobs-no-worker"));

        _jobs = null;
        Attach(Supported);
        Eventually(page, () => Assert.Empty(All(page, "jobs-figures")));
    }

    [Theory]
    [InlineData(ProblemKinds.JobsFailed, "failed")]
    [InlineData(ProblemKinds.JobsUnattended, "ready")]
    public void Problem_LinksToTheJobsThatItConcerns(string kind, string state) => Assert.Equal(
        $"/queues/jobs?system=shop&queue=rq%3Aa%2Fb%26c&view={state}",
        ProblemPlaces.AddressOf(new HealthProblem(kind, "warning", "shop/rq:a/b&c", Now, 1, null, "", "").Completed()));

    private static SystemQueue RowOf(JobQueueView jobs) => new(Queue, jobs.Library, SystemStates.Ok, jobs.Ready, null) { System = "shop", Jobs = jobs };

    private static JobView Job(string id) => new(id, JobStates.Failed, "send", JsonSerializer.SerializeToElement(new { to = Markup }), "json", 40)
    {
        Attempts = 3,
        Error = Markup,
        Actions = OnJobs,
    };

    private static string[] Cells(IRenderedComponent<QueuesPage> page) =>
        [.. Line(Find(page, "system-queues-row")).QuerySelectorAll("td").Select(cell => cell.TextContent.Trim())];

    /// <summary>Announces a poll of the system.</summary>
    private void Attach(string[] allowed)
    {
        var none = new Dictionary<string, int>();
        var systems = new Page<SystemView>([new("shop", "redis", "redis://shop", SystemFreshness.Live, Now, [], allowed, true, none, none, ++_commands)], null);
        Gateway.Answer("GET", Routes.Systems, systems);
        Feed.Snapshot(Topics.Systems, systems);
    }

    private IRenderedComponent<JobQueuePage> Show(string address)
    {
        Attach(Supported);
        var page = Open<JobQueuePage>(address);
        Find(page, "jobs-figures");
        return page;
    }

    private void AnswerJobs(string query, string? cursor, params JobView[] jobs) =>
        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "jobs", Queue)}?{query}&limit=50", new JobPage(jobs, cursor, jobs.Length, OnJobs));

    private void AnswerErrors(bool isComplete) => Gateway.Answer(
        "GET",
        $"{Routes.OfSystem("shop", "job-failures", Queue)}?state=failed&groupBy=pattern",
        new JobFailures([new("smtp", Markup, 2, Now, Now, "1"), new("other", "", 1, null, null, "3")], 0, 3, 3, isComplete));

    private void AnswerOperation(JobOperation operation) =>
        Gateway.Answer("GET", Routes.OfSystem("shop", "job-operations"), new Page<JobOperation>([operation], null));

    private void AnswerAction(string action) => Array.ForEach(["previews", "actions"], step =>
        Gateway.Answer("POST", Routes.OfSystem("shop", step, action, Queue), new SystemPreview("preview-1", [new("2 jobs", "failed", "ready")])));

    /// <returns>The request that executed the action.</returns>
    private SystemActionRequest Confirm(IRenderedComponent<JobQueuePage> page, string button, string action)
    {
        Press(page, button);
        Find(page, "act-preview");
        Type(page, "confirm-reason", "the mail server is back");
        TypeName(page);
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        var request = Gateway.Requests.Single(request => request.Asked == $"POST {Routes.OfSystem("shop", "actions", action, Queue)}");
        return JsonSerializer.Deserialize<SystemActionRequest>(request.Body!, ContractJson.Options)!;
    }
}
