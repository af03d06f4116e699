using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Incidents;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>What the API, the report and the notifications keep of a repaired incident.</summary>
[Trait("Category", "Slow")]
public sealed class IncidentRecordTests : IDisposable
{
    private const string Queue = "bull:mail";
    private const string Error = "SMTP-rejected";
    private const string Pattern = $"{Error}(421),job=<*>";

    private readonly Receiver _receiver = new();
    private readonly GatewayTime _time = new();
    private readonly StubPagerDuty _pager = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _receiver.Dispose();
        _pager.Dispose();
        _http.Dispose();
    }

    [RedisFact]
    public Task RepairedJobs_KeepTheirPeakErrorsAndRepair_AndEndTheirSilence() => RepairAsync(PayloadPolicies.Open);

    [RedisFact]
    public Task ErrorsOfJobs_ReachOnlyCallersWithTheGrant() => RepairAsync(PayloadPolicies.Granted);

    [RedisFact]
    public async Task Record_KeepsAnErrorThatAppearsBelowThePeak()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync($"HSET {Queue}:meta opts.maxLenEvents 10000 version bullmq:5.0.0", $"SET {Queue}:id 9");
        await FailAsync(redis, 1, 2);
        await using var cluster = await ClusterFixture.StartAsync(
            _time.Register, "--Cluster:Embedded:Nodes=1", $"--Systems:shop=redis://{redis.Address}");
        _http.BaseAddress = cluster.Address;
        var admin = new QuorateClient(_http, cluster.Token);
        await _time.UntilAsync(async () => await ErrorsAsync() is [{ Count: 2 }]);

        await redis.SayAsync($"HSET {Queue}:2 failedReason Denied", $"ZREM {Queue}:failed 1");

        await _time.UntilAsync(async () => await ErrorsAsync() is [{ Error: Pattern, Count: 2 }, { Error: "Denied", Count: 1 }]);

        async Task<IReadOnlyList<AlertError>?> ErrorsAsync()
        {
            var alert = (await admin.ListAlertsAsync()).Items.FirstOrDefault(each => each.Rule == ProblemKinds.JobsFailed);
            return alert?.IncidentId is { } id ? (await admin.GetIncidentAsync(id)).Alerts[0].Errors : null;
        }
    }

    private async Task RepairAsync(string payloads)
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync($"HSET {Queue}:meta opts.maxLenEvents 10000 version bullmq:5.0.0", $"SET {Queue}:id 9");
        await FailAsync(redis, 1, 2);
        await using var cluster = await ClusterFixture.StartAsync(
            _time.Register,
            "--Auth:Mode=Tokens",
            "--Cluster:Embedded:Nodes=1",
            $"--Alerts:Channels=chat chat {_receiver.Address}chat errorTexts=true\n"
            + $"pager pagerduty {_pager.Address()}\nfile chat {_receiver.Address}file");
        _http.BaseAddress = cluster.Address;
        var admin = new QuorateClient(_http, cluster.Token);
        await admin.PutSystemAsync("shop", $"redis://{redis.Address}?allow=retry-jobs&payloads={payloads}");
        var quiet = new PutAlertChannelRequest(AlertChannelKinds.Webhook, $"{_receiver.Address}quiet");
        await admin.PutAlertChannelAsync("quiet", quiet);
        await admin.PutAccountAsync("vera", ["viewer"]);
        var viewer = new QuorateClient(_http, (await admin.IssueTokenAsync("vera")).Token);
        var id = "";
        await _time.UntilAsync(async () =>
            (id = (await admin.GetProblemsAsync()).Items.FirstOrDefault(
                each => each.Kind == ProblemKinds.JobsFailed)?.IncidentId) is not null);
        await _time.UntilAsync(() => Chat("has 2 failed jobs") is not null && Paged() is ["trigger"]);

        // A channel that the silence keeps from receiving the alert does not receive its end either.
        await _time.UntilAsync(() => ((string[])["/file", "/quiet"]).All(
            path => _receiver.Bodies(path).Exists(body => body.Contains("has 2 failed jobs", StringComparison.Ordinal))));

        var silence = new SilenceRequest(ProblemKinds.JobsFailed, 3_600_000, $"shop/{Queue}") { IncidentId = id };
        await admin.SilenceAsync(silence);
        await admin.SilenceAsync(new(ProblemKinds.JobsFailed, 3_600_000), "names another team");
        await admin.AcknowledgeIncidentAsync(id);
        await FailAsync(redis, 3, 4, 5);
        await _time.UntilAsync(async () =>
            await admin.GetIncidentAsync(id) is { Alerts: [{ Errors: [{ Count: 5 }] }], Silences.Count: 2 });
        await _time.UntilAsync(() => Paged() is ["trigger", "acknowledge"]);
        var all = new SystemActionRequest { All = true, State = JobStates.Failed };
        var preview = await admin.PreviewSystemActionAsync("shop", SystemActions.RetryJobs, Queue, all);
        await admin.ActOnSystemAsync("shop", SystemActions.RetryJobs, Queue, all with { Preview = preview.Id }, "private reason");
        await _time.UntilAsync(
            () => Chat("had 5 failed jobs") is not null && Paged() is ["trigger", "acknowledge", "resolve"]);
        var details = await admin.GetIncidentAsync(id);
        var report = await admin.GetIncidentReportAsync(id);
        var message = Chat("had 5 failed jobs")!;
        var isOpen = payloads == PayloadPolicies.Open;
        Assert.EndsWith("had 5 failed jobs.", details.Incident.Group.Message);
        Assert.True(Assert.Single(details.Alerts[0].Errors!) is { Error: Pattern, Count: 5, Example: { } example, ExampleJob: { } job }
            && example == $"{Error}(421),job={job}");
        Assert.Contains(new("failed", 5, "jobs", null, null), details.Alerts[0].Evidence!.Figures);
        Assert.Equal("admin", Assert.Single(details.Repairs).Actor);
        Assert.All(
            ["had 5 failed jobs", $"| 5 | {Error}(421),job=", "| admin | Retried 5 jobs"], part => Assert.Contains(part, report));
        Assert.All(["Repair: Retried 5 jobs", "stays silenced until"], part => Assert.Contains(part, message));
        Assert.DoesNotContain("private reason", message);
        Assert.Equal(isOpen, message.Contains(Error, StringComparison.Ordinal));

        foreach (var path in (string[])["/file", "/quiet"])
        {
            await _time.UntilAsync(
                () => _receiver.Bodies(path).Exists(body => body.Contains("had 5 failed jobs", StringComparison.Ordinal)));
            Assert.DoesNotContain(Error, string.Concat(_receiver.Bodies(path)));
        }

        var limited = await viewer.GetIncidentAsync(id);
        Assert.Equal((isOpen, isOpen ? null : payloads, 0),
            (limited.Alerts[0].Errors is not null, limited.Alerts[0].PayloadsHidden, limited.Repairs.Count));
        Assert.Equal(isOpen, (await viewer.GetIncidentReportAsync(id)).Contains(Error, StringComparison.Ordinal));
        Assert.DoesNotContain(Error, JsonSerializer.Serialize(cluster.Service<IncidentStore>().All, ContractJson.Options));

        await admin.PutRoleAsync("team", [new(AccessAreas.Systems, AccessLevels.Read, $"shop/{Queue}")]);
        await admin.PutAccountAsync("tim", ["team"]);
        var team = new QuorateClient(_http, (await admin.IssueTokenAsync("tim")).Token);
        Assert.Equal("names another team", Assert.Single(limited.Silences).Reason);
        Assert.Null(Assert.Single((await team.GetIncidentAsync(id)).Silences).Reason);

        Assert.Null(Assert.Single(details.Silences).IncidentId);
        Assert.Equal(details.Silences, (await admin.ListSilencesAsync()).Items);
        (await cluster.Api.PostAsync(Routes.Silences, JsonSerializer.Serialize(silence, ContractJson.Options)))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "incidentId");

        // The last policy applies after the removal, and not the policy at the time of the failure.
        await admin.PutSystemAsync("shop", $"redis://{redis.Address}?payloads={(isOpen ? PayloadPolicies.None : PayloadPolicies.Open)}");
        await admin.DeleteSystemAsync("shop");
        Assert.Equal(isOpen ? PayloadPolicies.None : null, (await viewer.GetIncidentAsync(id)).Alerts[0].PayloadsHidden);
        Assert.Equal(!isOpen, (await viewer.GetIncidentReportAsync(id)).Contains(Error, StringComparison.Ordinal));

        List<string> Paged() =>
            [.. _pager.Events.Where(each => $"{each["dedup_key"]}" == $"quorate-{id}").Select(each => $"{each["event_action"]}")];
    }

    private static Task FailAsync(RedisServer redis, params int[] jobs) => redis.SayAsync(
    [
        .. jobs.Select(
            job => $"HSET {Queue}:{job} name a opts {{}} data 1 failedReason {Error}(421),job={job} finishedOn 1700000000000"),
        $"ZADD {Queue}:failed {string.Join(' ', jobs.Select(job => $"1700000000000 {job}"))}",
    ]);

    private string? Chat(string part) => _receiver.Bodies("/chat").Find(body => body.Contains(part, StringComparison.Ordinal));
}
