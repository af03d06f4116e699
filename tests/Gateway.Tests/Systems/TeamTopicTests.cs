using Quorate.Client;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A team whose only grant is on the topics <c>orders.*</c> of one Kafka. The group <c>shared</c> also reads another team's topic.</summary>
[Collection(GuardedFixture.Name)]
public sealed class TeamTopicTests(GuardedFixture gateways) : IAsyncLifetime, IDisposable
{
    private const string Own = "orders.new";
    private const string Other = "billing.paid";
    private const string Allow = "allow=reset-offsets,delete-group,create-topic";

    private readonly StubKafka _kafka = new();
    private Fronted _system = null!;
    private QuorateClient _team = null!;

    private string Name => _system.Name;

    private AccessGrant Grant => new(AccessAreas.Systems, AccessLevels.Manage, $"{Name}/orders.");

    public async Task InitializeAsync()
    {
        _kafka.Grant(
            DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps", SystemActions.ResetOffsets,
            SystemActions.DeleteGroup, SystemActions.CreateTopic);
        _kafka.Create(Own);
        _kafka.Create(Other);
        await _kafka.ProduceAsync(Own, ("k", "1"), ("k", "2"));
        await _kafka.ProduceAsync(Other, Enumerable.Repeat<(string?, string)>(("k", "1"), 7));
        foreach (var (group, topic) in new[] { ("mail", Own), ("shared", Own), ("shared", Other), ("ledger", Other) })
        {
            _kafka.Groups[group] = new(0);
            _kafka.Commits[(group, topic, 0)] = 0;
        }

        _system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?{Allow}&payloads=open");
        await _system.RowsAsync<SystemLag>(rows => rows.Count == 4);
        await gateways.Admin.PutRoleAsync(Name, [Grant]);
        _team = gateways.At(gateways.Plain, await gateways.TokenAsync(Name, Name));
    }

    public async Task DisposeAsync() => await _system.DisposeAsync();

    public void Dispose() => _kafka.Dispose();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Team_SeesItsTopicsAndTheirGroups_AndTotalsOfThoseAlone()
    {
        Assert.Equal([Own], (await _team.ListSystemRowsAsync<SystemQueue>()).Items.Select(row => row.Name));
        Assert.Equal([$"{Own}:0"], (await _team.ListSystemRowsAsync<SystemLeader>()).Items.Select(row => row.Name));
        var topics = await _team.ListTopicLeadersAsync<SystemLeader>(null, null, 10, "-lastChange");
        Assert.Equal([Own], topics.Items.Select(row => row.Name));
        Assert.Equal([("mail", Own), ("shared", Own)], (await _team.ListSystemRowsAsync<SystemLag>()).Items.Select(row => (row.Name, row.Reads)));
        Assert.Empty((await _team.ListSystemRowsAsync<SystemMember>()).Items);
        Assert.Equal(2, (await _team.GetSystemTopicAsync(Name, Own)).Groups.Count);
        Assert.Equal(Own, Assert.Single((await _team.GetSystemGroupAsync(Name, "shared")).Topics).Reads);
        await RefusedAsync(ErrorCodes.Forbidden, _team.GetSystemTopicAsync(Name, Other));
        await RefusedAsync(ErrorCodes.Forbidden, _team.GetSystemGroupAsync(Name, "ledger"));
        await RefusedAsync(ErrorCodes.Forbidden, _team.GetSystemGroupAsync(Name, "missing"));

        var live = await gateways.Plain.Service<Quorate.Server.Platform.Live.LiveFeed>()
            .FollowAsync([Topics.Systems], new Dictionary<string, long>(), new Rights(Name, [], [Grant])).FirstAsync();
        var pushed = System.Text.Json.JsonSerializer.Deserialize<Page<SystemView>>(live.Payload, ContractJson.Options)!;
        Assert.All([pushed, await _team.ListSystemsAsync()], page =>
        {
            var system = Assert.Single(page.Items);
            Assert.Equal(["lag 2", "leaders 1", "queues 1"], system.Rows.Select(count => $"{count.Key} {count.Value}").Order());
            Assert.Equal(("", 0L), (system.Address, system.Commands));
        });
        await Eventually.HoldsAsync(async () =>
            await _team.GetOverviewAsync() is { Queues: { Queues: 1, Depth: 2, IsRestricted: true, Trend: null }, Lag.Rows.Count: 2 });
    }

    [Fact]
    public async Task Team_GetsItsAlertAndIncident_AlsoIfAnotherTeamHasMoreThanTheLimit()
    {
        for (var i = 0; i < Visibility.ShownOfAKind + 5; i++)
        {
            _kafka.Groups[$"billing-{i}"] = new(0);
            _kafka.Commits[($"billing-{i}", Other, 0)] = 0;
        }

        await _system.RowsAsync<SystemLag>(rows => rows.Count == Visibility.ShownOfAKind + 9);
        await gateways.Admin.PutAlertRuleAsync(Name, new(ProblemSeverities.Warning, "Look.", 0, $$"""quorate_system_lag{system="{{Name}}"} > 1"""));
        try
        {
            await gateways.Time.UntilAsync(
                async () => (await _team.ListAlertsAsync()).Items.Count(alert => alert.Rule == Name) == 2);
            await gateways.Time.UntilAsync(async () => (await _team.ListIncidentsAsync(search: "mail")).Items.Count > 0);

            Assert.All((await _team.ListAlertsAsync()).Items, alert => Assert.Contains(Own, alert.Problem.Subject));
            Assert.All((await _team.GetProblemsAsync()).Items, problem => Assert.Contains(Own, problem.Subject));
        }
        finally
        {
            await gateways.Admin.DeleteAlertRuleAsync(Name);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Team_ChangesItsOwnOffsetsOfASharedGroup_ButCannotDeleteThatGroup()
    {
        await ActAsync(SystemActions.ResetOffsets, "shared", new(Own, "latest"));
        await ActAsync(SystemActions.CreateTopic, "orders.refunds", new());
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(SystemActions.CreateTopic, "billing.refunds", new()));
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(SystemActions.ResetOffsets, "shared", new(Other, "latest")));
        var denied = await Assert.ThrowsAsync<QuorateException>(() => ActAsync(SystemActions.DeleteGroup, "shared", new()));
        Assert.Equal(ErrorCodes.Forbidden, denied.Code);
        Assert.DoesNotContain(Other, denied.Message);
        Assert.Equal((2L, 0L), (_kafka.Commits[("shared", Own, 0)], _kafka.Commits[("shared", Other, 0)]));

        // The group has the team's prefix, and no poll needs to have seen its commit.
        _kafka.Groups["orders.late"] = new(0);
        _kafka.Commits[("orders.late", Other, 0)] = 0;
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(SystemActions.DeleteGroup, "orders.late", new()));
        await ActAsync(SystemActions.DeleteGroup, "mail", new());
        Assert.DoesNotContain("mail", _kafka.Groups.Keys);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Team_ActsOnItsGroup_BeforeAPollHasSeenIt()
    {
        foreach (var (group, topic) in new[] { ("new", Own), ("mixed", Own), ("mixed", Other), ("foreign", Other) })
        {
            _kafka.Groups[group] = new(0);
            _kafka.Commits[(group, topic, 0)] = 0;
        }

        await ActAsync(SystemActions.ResetOffsets, "new", new(Own, "latest"));
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(SystemActions.DeleteGroup, "mixed", new()));
        await RefusedAsync(ErrorCodes.Forbidden, ActAsync(SystemActions.DeleteGroup, "foreign", new()));
        await RefusedAsync(ErrorCodes.Forbidden, _team.GetSystemGroupAsync(Name, "foreign"));

        Assert.Equal(2, _kafka.Commits[("new", Own, 0)]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ApprovalOfActions_IsGivenWithinTheTeam_AndAlsoGuardsAttaching()
    {
        await using var strict = await ClusterFixture.JoinAsync(
            gateways.Plain, gateways.Time.Register, "--Auth:Mode=Tokens", "--Approvals:Operations=actOnSystem");
        await gateways.Admin.PutRoleAsync($"{Name}-b", [Grant with { Prefix = $"{Name}/billing." }]);
        var stranger = gateways.At(gateways.Plain, await gateways.TokenAsync($"{Name}-b", $"{Name}-b"));
        var requester = gateways.At(strict, await gateways.TokenAsync($"{Name}-2", Name));
        var request = new SystemActionRequest(Own, "latest");
        request = request with { Preview = (await _team.PreviewSystemActionAsync(Name, SystemActions.ResetOffsets, "mail", request)).Id };
        await gateways.Time.UntilAsync(() => strict.Service<SystemSet>().Find(Name)?.LagOf("mail").Count > 0);

        await RefusedAsync(QuorateException.ApprovalNeeded, requester.ActOnSystemAsync(Name, SystemActions.ResetOffsets, "mail", request, "a test"));
        var asked = Assert.Single((await _team.ListApprovalsAsync()).Items);
        Assert.Empty((await stranger.ListApprovalsAsync()).Items);
        await RefusedAsync(ErrorCodes.Forbidden, stranger.ApproveAsync(asked.Id));
        await _team.ApproveAsync(asked.Id);
        await requester.ActOnSystemAsync(Name, SystemActions.ResetOffsets, "mail", request, "a test");
        Assert.Equal(2, _kafka.Commits[("mail", Own, 0)]);

        var admin = gateways.At(strict, await gateways.TokenAsync($"{Name}-admin", AccessRoles.Admin));
        var again = $"kafka://{_kafka.Address}?allow=produce&registry=http://user:hunter2@{_kafka.Address}";
        await RefusedAsync(QuorateException.ApprovalNeeded, admin.PutSystemAsync(Name, again));
        var attach = Assert.Single((await gateways.Admin.ListApprovalsAsync()).Items, each => each.Account == $"{Name}-admin");
        Assert.Contains("allow=produce", attach.Body);
        Assert.DoesNotContain("hunter2", attach.Body);
        await gateways.Admin.ApproveAsync(attach.Id);
        Assert.Equal(["produce"], (await admin.PutSystemAsync(Name, again)).Capabilities!);
    }

    private async Task ActAsync(string action, string target, SystemActionRequest request)
    {
        var preview = await _team.PreviewSystemActionAsync(Name, action, target, request);
        await _team.ActOnSystemAsync(Name, action, target, request with { Preview = preview.Id }, "a test");
    }
}
