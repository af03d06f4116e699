using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Health;
using static Quorate.Contracts.AlertOverrideMatches;
using static Quorate.Contracts.AlertOverrideStatuses;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>The overrides of built-in rules, at a real gateway. Each test has its own rules.</summary>
public sealed class OverrideTests(OverrideTests.Site site) : IClassFixture<OverrideTests.Site>
{
    private readonly QuorateClient _admin = site.As(site.Gateway.Token);

    [Theory]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", "{}", "threshold")]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", """{"threshold":-1}""", "threshold")]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", """{"threshold":1e300}""", "threshold")]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", """{"threshold":"many"}""", "threshold")]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", """{"forMs":2678400001}""", "forMs")]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", """{"expectedErrors":["<*> <*>"]}""", "expectedErrors")]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", """{"expectedErrors":["two\nlines"]}""", "expectedErrors")]
    [InlineData("jobs_failed/overrides/prefix/ca", """{"expectedErrors":["Invalid"]}""", "subject")]
    [InlineData("jobs_behind/overrides/object/cache%2Fq", """{"expectedErrors":["Invalid"]}""", "expectedErrors")]
    [InlineData("jobs_failed/overrides/object/cache%2Fq", """{"forMs":1,"severity":"info"}""", "severity")]
    [InlineData("jobs_failed/overrides/object/bull:mail", """{"forMs":1}""", "subject")]
    [InlineData("jobs_failed/overrides/glob/cache%2Fq", """{"forMs":1}""", "match")]
    [InlineData("node_too_small/overrides/object/n1", """{"threshold":1}""", "threshold")]
    [InlineData("certificate_ending/overrides/object/n1", """{"threshold":15}""", "threshold")]
    [InlineData("no_quorum/overrides/prefix/n", """{"enabled":false}""", "name")]
    [InlineData("jobs_failed", """{"overrides":[{"subject":"cache/q","forMs":1}]}""", "overrides")]
    public async Task InvalidInput_NamesItsField_AndChangesNothing(string path, string body, string field)
    {
        var answer = await site.Gateway.Api.PutAsync($"{Routes.AlertRules}/{path}", body);

        answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        Assert.True(await RuleAsync(path.Split('/')[0]) is { Overrides: null, Revision: 0 });
    }

    [Fact]
    public async Task UnknownOrCustomRule_TakesNoOverride()
    {
        await _admin.PutAlertRuleAsync("mine", new("info", "None.", Expression: "quorate_keys < 0"));

        (await site.Gateway.Api.PutAsync(Routes.AlertOverride("mine", Prefix, "a"), """{"forMs":1}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "name");
        (await site.Gateway.Api.PutAsync(Routes.AlertOverride("jobs_faild", Prefix, "a"), """{"forMs":1}"""))
            .Problem(HttpStatusCode.NotFound, ErrorCodes.AlertNotFound, "name");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Override_EndsTheAlertsOfItsPreview_SaysWhy_AndIsAudited()
    {
        await _admin.UpdateAlertRuleAsync(QueueUnattended, new(ForMs: 0));
        foreach (var (queue, count) in new[] { ("batch/small", 2), ("batch/large", 9), ("orders", 2) })
        {
            await _admin.PutQueueAsync(queue, new());
            await _admin.EnqueueAsync(queue, [.. Enumerable.Repeat(new NewQueueMessage(JsonElement.Parse("1")), count)]);
        }

        await FiringAsync("batch/large", "batch/small", "orders");
        AlertOverrideChange? preview = null;
        await Eventually.HoldsAsync(async () =>
        {
            preview = await _admin.PutAlertOverrideAsync(QueueUnattended, Prefix, "batch/", new(Threshold: 5), dryRun: true);
            return preview.Highest == 9;
        });
        Assert.Equal(("batch/small", 1), (Assert.Single(preview!.Ends).Subject, preview.RemainCount));
        Assert.Null((await RuleAsync(QueueUnattended)).Overrides);

        await _admin.PutAlertOverrideAsync(QueueUnattended, Prefix, "batch/", new(Threshold: 5), reason: "nightly");
        var delayed = await _admin.PutAlertOverrideAsync(QueueUnattended, OneObject, "orders", new(ForMs: 3_600_000));

        Assert.Equal("orders", Assert.Single(delayed.Ends).Subject);
        await FiringAsync("batch/large");
        await Eventually.HoldsAsync(async () => (await _admin.ListAlertHistoryAsync()).Items.Count(alert =>
            alert.Ending is { Code: AlertEndings.RuleChanged } ending && ending.Message.Contains("by an override")) == 2);
        await Eventually.HoldsAsync(async () => (await _admin.ListAuditAsync(resource: "alerts/rules/queue_unattended")).Items
            .Count(entry => entry is { OperationId: "putAlertOverride", Reason: "nightly" }) == 1);
        Assert.Equal(
            ["batch/large"],
            (await _admin.GetProblemsAsync()).Items.Where(each => each.Kind == QueueUnattended).Select(each => each.Subject));

        Assert.True((await _admin.DeleteAlertOverrideAsync(QueueUnattended, OneObject, "orders")).Existed);
        await FiringAsync("batch/large", "orders");
    }

    [Fact]
    public async Task Status_SaysWhetherAnObjectMatches_AlsoAHealthyOrIdleOne()
    {
        await _admin.PutQueueAsync("present", new());
        await _admin.AcquireLockAsync("cron/daily", new("worker"));
        await _admin.ForceReleaseLockAsync("cron/daily");
        var node = (await _admin.GetClusterAsync()).Nodes[0].Id;
        (string Rule, string Match, string Subject, string Status)[] cases =
        [
            (QueueFull, OneObject, "present", Active), (QueueFull, OneObject, "pres", NoMatch),
            (QueueFull, Prefix, "pres", Active), (LockAwaited, Prefix, "cron/", Active),
            (LockAwaited, OneObject, "cron/daily", Active), (LockAwaited, OneObject, "cron/", NoMatch),
            (DiskSlow, OneObject, node, Active), (ElectionVacant, OneObject, "none", NoMatch),
            (ReaderStuck, OneObject, "bus/billing", NoMatch),
        ];
        foreach (var (rule, match, subject, status) in cases)
        {
            await _admin.PutAlertOverrideAsync(rule, match, subject, new(ForMs: 1000));
            await Eventually.HoldsAsync(async () => (await RuleAsync(rule)).Overrides!
                .Single(each => each.Match == match && each.Subject == subject).Status == status);
        }

        await _admin.UpdateAlertRuleAsync(QueueFull, new(Enabled: false));
        Assert.All((await RuleAsync(QueueFull)).Overrides!, each => Assert.Equal(Inactive, each.Status));
    }

    [Fact]
    public async Task ConcurrentWrites_LoseNoOverride_UpToTheLimit_AndNoWriteOfTheRuleDoes()
    {
        await Parallel.ForAsync(0, OverrideScope.MaxPerRule, new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (i, stop) =>
            await _admin.PutAlertOverrideAsync(QueueGrowing, OneObject, $"q{i}", new(Threshold: i), cancellation: stop));
        await _admin.PutAlertRuleAsync(QueueGrowing, new("info", "None.", 0));
        await _admin.DeleteAlertRuleAsync(QueueGrowing);

        var overrides = (await RuleAsync(QueueGrowing)).Overrides!;
        Assert.Equal(OverrideScope.MaxPerRule, overrides.Count);
        await GuardedFixture.RefusedAsync(
            ErrorCodes.LimitReached, _admin.PutAlertOverrideAsync(QueueGrowing, OneObject, "more", new(Threshold: 1)));
        await ChangeFirstAsync();
        await GuardedFixture.RefusedAsync(ErrorCodes.RevisionMismatch, ChangeFirstAsync());

        Task ChangeFirstAsync() => _admin.IfMatch(overrides[0].Revision!.Value)
            .PutAlertOverrideAsync(QueueGrowing, OneObject, "q0", new(Threshold: 7));
    }

    [Fact]
    public async Task Account_NeedsThePermissionOfARule_AndSeesOnlyTheOverridesOfItsObjects()
    {
        await _admin.PutAlertOverrideAsync(DeadLetters, Prefix, "red/", new(Threshold: 5));
        await _admin.PutAlertOverrideAsync(DeadLetters, Prefix, "blue/", new(Threshold: 5));
        await _admin.PutRoleAsync(
            "red", [new(AccessAreas.Cluster, AccessLevels.Read), new(AccessAreas.Queues, AccessLevels.Manage, "red/")]);
        await _admin.PutAccountAsync("red", ["red"]);
        var red = site.As((await _admin.IssueTokenAsync("red")).Token);

        var rule = (await red.ListAlertRulesAsync()).Items.Single(each => each.Name == DeadLetters);

        Assert.Equal(("red/", 1), (Assert.Single(rule.Overrides!).Subject, rule.HiddenOverrides));
        await GuardedFixture.RefusedAsync(
            ErrorCodes.Forbidden, red.PutAlertOverrideAsync(DeadLetters, Prefix, "red/", new(Enabled: false)));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, red.DeleteAlertOverrideAsync(DeadLetters, Prefix, "red/"));
    }

    [Fact]
    public async Task Override_IsCachedForAStartWithoutAQuorum()
    {
        await _admin.PutAlertOverrideAsync(NodeBehind, OneObject, "far", new(Enabled: false));

        await Eventually.HoldsAsync(() => site.Gateway.Service<AlertFiles>().Open<AlertOverrideView[]>("overrides", []).Value
            .Any(each => each is { Rule: NodeBehind, Subject: "far", Enabled: false }));
    }

    private async Task<AlertRuleView> RuleAsync(string name) =>
        (await _admin.ListAlertRulesAsync()).Items.Single(rule => rule.Name == name);

    private Task FiringAsync(params string[] queues) =>
        Eventually.HoldsAsync(async () => (await _admin.ListAlertsAsync()).Items
        .Where(alert => alert is { Rule: QueueUnattended, State: AlertStates.Firing })
        .Select(alert => alert.Problem.Subject).Order(StringComparer.Ordinal).SequenceEqual(queues));

    public sealed class Site : IAsyncLifetime, IDisposable
    {
        private readonly HttpClient _http = new();

        internal ClusterFixture Gateway { get; private set; } = null!;

        public QuorateClient As(string? token) => new(_http, token);

        public async Task InitializeAsync()
        {
            Gateway = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1");
            _http.BaseAddress = Gateway.Address;
        }

        public async Task DisposeAsync() => await Gateway.DisposeAsync();

        public void Dispose() => _http.Dispose();
    }
}
