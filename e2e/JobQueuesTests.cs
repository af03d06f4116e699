using System.Net;
using System.Net.Sockets;

namespace Quorate.EndToEnd;

/// <summary>The job queues of an attached Redis in the console.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class JobQueuesTests(Chromium browser)
{
    private const string Mails = "/queues/jobs?system=demo-redis&queue=bull%3Amails";

    private static readonly (string Name, string Path, string Ready)[] Pages =
    [
        ("table", "/queues?system=demo-redis", "system-queues-row"),
        ("errors", $"{Mails}&view=failed", "job-error"),
        ("job", $"{Mails}&view=failed&job=1", "job-stack-trace"),
        ("delayed", $"{Mails}&view=delayed", "job-row"),
    ];

    [BullMqFact]
    public async Task Operator_goesFromTheAlert_toRetryingAllJobsWithOneError()
    {
        const string Busy = "SMTP 421 <b>busy</b>";
        await using var redis = await RedisServer.StartAsync();
        await using var library = new ScriptedJobDriver(ScriptedJobDriver.BullMq6, redis.Port) { IsBroken = true };
        var labels = Enumerable.Range(10, 60).Select(number => $"mail-{number}").ToList();
        await library.AddAsync("other", "Template not found");
        foreach (var label in labels)
        {
            await library.AddAsync(label, Busy);
        }

        await library.StartWorkerAsync();
        await Deadlines.EventuallyAsync(async () => (await library.CountAsync()).Failed == 61, "all jobs have failed");
        library.IsBroken = false;
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            ["--Systems:shop", $"redis://{redis.Address}?allow=retry-jobs"]);
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListSystemRowsAsync<SystemQueue>("shop")).Total > 0, "the queue is found");
        await using var tab = await browser.OpenAsync(gateway, "/alerts");

        var alert = tab.Row("alert", ProblemKinds.JobsFailed).GetByRole(AriaRole.Heading);
        await Expect(alert).ToHaveTextAsync("bull:mail has new failed jobs");
        await tab.ShootAsync("jobs-alert-light");
        await alert.GetByRole(AriaRole.Link).ClickAsync();
        await tab.TestId("incident-object").GetByRole(AriaRole.Link).First.ClickAsync();
        await Expect(tab.TestId("job-error-count")).ToHaveTextAsync(["60", "1"]);
        var group = tab.TestId("job-error").Filter(new() { HasText = Busy });
        await Expect(group.GetByTestId("error-delete-jobs")).ToBeDisabledAsync();
        await group.GetByTestId("error-retry-jobs").ClickAsync();
        await Expect(tab.TestId("act-preview")).ToBeVisibleAsync();
        await tab.ShootAsync("jobs-retry-light");
        await AccessibilityTests.CheckAsync(tab, "retry dialog");
        await tab.ConfirmAsync(reason: "the mail server is back");

        await Expect(tab.TestId("jobs-operation")).ToContainTextAsync("60 jobs retried");
        await Expect(tab.TestId("job-error-count")).ToHaveTextAsync(["1"]);
        await Expect(tab.TestId("jobs-failed")).ToHaveTextAsync("1");
        await Expect(tab.TestId("job-row")).ToHaveCountAsync(1);
        await tab.ShootAsync("jobs-retried-light");
        await Deadlines.EventuallyAsync(async () => await library.CountAsync() is { Ready: 0, Active: 0, Failed: 1 }, "the worker has run the jobs");
        Assert.Equal(labels.Select(label => $"{label}|{Busy}"), library.Runs.Order(StringComparer.Ordinal));
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Http.GetStringAsync(Routes.Audit)).Contains("the mail server is back", StringComparison.Ordinal),
            "the retry is audited");
    }

    [BullMqFact]
    [Trait("Category", "Extended")]
    public async Task Operator_findsAFailedJobAcrossQueues_correctsItsData_andRetriesIt()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library =
            new ScriptedJobDriver(ScriptedJobDriver.BullMq6, redis.Port) { IsBroken = true, IsHolding = true };
        var failed = await library.CallAsync(
            new { command = "traced", label = "receipt", error = "SMTP 421 for ann@shop.example" });
        await library.CallAsync(new { command = "flow", label = "invoice", error = "SMTP 450 for bob@shop.example" });
        await library.CallAsync(new { command = "repeat", id = "yearly", cron = "0 0 1 1 *" });
        await library.StartWorkerAsync();
        await Deadlines.EventuallyAsync(async () => (await library.CountAsync()).Failed == 2, "both jobs have failed");
        await library.AddAsync("hold");
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            ["--Systems:shop", $"redis://{redis.Address}?allow=edit-job"]);
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.ListSystemRowsAsync<SystemQueue>("shop")).Total > 0, "the queue is found");
        await LookAtEachPageAsync(
            gateway,
            ("failures", "/systems/jobs?system=shop", "job-error-queue"),
            ("schedules", "/systems/jobs?system=shop&view=schedules", "job-schedule-row"),
            ("workers", "/systems/jobs?system=shop&view=workers", "job-link"),
            ("history", $"/queues/jobs?system=shop&queue=bull%3Amail&job={failed}", "job-logs"));

        await using var tab = await browser.OpenAsync(gateway, "/systems/jobs?system=shop");
        await Expect(tab.TestId("job-error")).ToContainTextAsync("SMTP <*> for <*>");
        await tab.Row("failed-job-row", $"bull:mail/{failed}").GetByRole(AriaRole.Link).ClickAsync();
        await Expect(tab.TestId("job-attempt")).ToHaveCountAsync(2);
        await Expect(tab.TestId("job-add-job")).ToBeDisabledAsync();
        await tab.TestId("job-edit-job").ClickAsync();
        await Expect(tab.TestId("act-preview")).ToBeVisibleAsync();
        await tab.TestId("job-data").FillAsync("""{"label":"corrected","error":""}""");
        await Expect(tab.TestId("act-preview")).ToContainTextAsync("corrected");
        await tab.ShootAsync("jobs-edit-light");
        await tab.ConfirmAsync(reason: "the address was wrong");

        library.IsHolding = false;
        await Expect(tab.TestId("job-state")).ToHaveAttributeAsync("data-state", JobStates.Completed);
        Assert.Equal(["hold|", "corrected|"], library.Runs);
    }

    [BrowserFact(RedisServer.Program)]
    [Trait("Category", "Extended")]
    public async Task Demo_hasJobsToRunAndResume_andItsRedisEndsWithAKilledGateway()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            [Gateway.OwnProcess, "--demo", "--nodes", "1"]);
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.ListSystemRowsAsync<SystemQueue>()).Items.Count(row => row.Jobs is not null) == 2, "the demo has its job queues");
        await LookAtEachPageAsync(gateway, Pages);

        await using (var tab = await browser.OpenAsync(gateway, $"{Mails}&view=delayed"))
        {
            await tab.TestId("job-row").First.ClickAsync();
            await tab.TestId("job-run-jobs").ClickAsync();
            await tab.ConfirmAsync(reason: "the customer is waiting");
            await Expect(tab.TestId("jobs-delayed")).ToHaveTextAsync("7");

            await tab.GoAsync("/queues");
            await tab.Row("system-queues-row", "demo-redis/bull:thumbnails").GetByRole(AriaRole.Link).ClickAsync();
            await tab.TestId("act-resume-queue").ClickAsync();
            await tab.ConfirmAsync(reason: "the image service is back");
            await Expect(tab.TestId("jobs-paused")).ToHaveTextAsync("no");
        }

        var address = new Uri((await gateway.Client.ListSystemsAsync()).Items.Single(system => system.Name == "demo-redis").Address);
        using var connection = new TcpClient();
        await connection.ConnectAsync(IPAddress.Loopback, address.Port);
        await gateway.KillAsync();
        await Deadlines.EventuallyAsync(() => connection.Client.Poll(0, SelectMode.SelectRead), "the Redis of the demo has closed its connections");
    }

    private async Task LookAtEachPageAsync(Gateway gateway, params (string Name, string Path, string Ready)[] pages)
    {
        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenAsync(gateway, "/", look);
            await tab.ShootAsync($"jobs-overview-{look.Name}");
            foreach (var (name, path, ready) in pages)
            {
                await tab.GoAsync(path);
                await Expect(tab.TestId(ready).First).ToBeVisibleAsync();
                await tab.ShootAsync($"jobs-{name}-{look.Name}", fullPage: look == Look.Phone);
                await (look == Look.Chinese && name != "delayed" ? AccessibilityTests.CheckAsync(tab, name) : tab.ExpectFitsAsync(name));
            }
        }
    }
}
