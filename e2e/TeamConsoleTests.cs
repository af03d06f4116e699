namespace Quorate.EndToEnd;

/// <summary>The console of an account whose only grants are on some objects of an attached system.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class TeamConsoleTests(Chromium browser)
{
    private static readonly (string Name, string Path, string Text)[] Pages =
    [
        ("overview", "/", "orders:new"),
        ("systems", "/systems", "cache"),
        ("home", "/systems/cache", "Jobs waiting"),
        ("queues", "/queues", "orders:new"),
        ("lag", "/replication", "mailer"),
        ("alerts", "/alerts", "orders:new"),
        ("keys", "/systems/keys?system=cache&prefix=orders:", "flag"),
        ("stream", "/systems/stream?system=cache&stream=orders:new", "mailer"),
        ("jobs", "/queues/jobs?system=cache&queue=sidekiq%3Aorders&view=ready", "ShipOrder"),
    ];

    [BrowserFact("redis-server")]
    public async Task Team_seesAndChangesItsObjects_withoutADeniedRequest()
    {
        await using var redis = await RedisServer.StartAsync();
        foreach (var (team, group, job) in new[] { ("orders", "mailer", "ShipOrder"), ("billing", "billing-ledger", "billing-run") })
        {
            await redis.SayAsync(
                $"XADD {team}:new * v 1", $"XGROUP CREATE {team}:new {group} 0", $"SET {team}:flag on", $"SADD queues {team}");
            await redis.ExecuteAsync("LPUSH", $"queue:{team}", $$"""{"class":"{{job}}","args":[],"jid":"{{team}}1","queue":"{{team}}"}""");
        }

        await using var gateway = await Gateway.StartAsDeliveredAsync(
            ["--Systems:cache", $"redis://{redis.Address}?allow=keys,delete-key"]);
        await gateway.Client.PutRoleAsync("orders", [Grant("cache/orders:"), Grant("cache/sidekiq:orders")]);
        await gateway.Client.PutAccountAsync("ada", ["orders"]);
        await gateway.Client.PutAlertRuleAsync("unread", new(ProblemSeverities.Warning, "Start the consumer.", 0, "quorate_system_lag > 0"));
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListIncidentsAsync(search: "mailer")).Items.Count > 0, "the alert fires");
        var incident = (await gateway.Client.ListIncidentsAsync(search: "mailer")).Items[0].Id;
        var token = (await gateway.Client.IssueTokenAsync("ada")).Token;

        foreach (var look in Look.WantsPictures ? [Look.Light, Look.Dark, Look.Phone] : new[] { Look.Light })
        {
            await using var viewer = await browser.OpenAsync(gateway, "/", look, asToken: token);
            foreach (var (name, path, text) in Pages.Append(("incident", Routes.IncidentPage(incident), "mailer")))
            {
                // After a page load, the incident could be shown before the console knows the account's grants.
                await (name == "incident" ? viewer.Page.EvaluateAsync("path => Blazor.navigateTo(path)", path) : viewer.GoAsync(path));
                await Expect(viewer.TestId("frame")).ToContainTextAsync(text);
                await viewer.ShootAsync($"team-{name}-{look.Name}");
                await Expect(viewer.TestId("frame")).Not.ToContainTextAsync("billing");
            }
        }

        await using var tab = await browser.OpenAsync(gateway, "/systems/keys?system=cache&prefix=orders:&key=orders:flag", asToken: token);
        await tab.TestId("act-delete-key").ClickAsync();
        await tab.ConfirmAsync(reason: "no longer used");

        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.ListAuditAsync("ada", "actOnSystem")).Items.Count > 0, "the action is audited");
        Assert.Equal(0, (long)await redis.ExecuteAsync("EXISTS", "orders:flag"));
        Assert.Empty((await gateway.Client.ListAuditAsync("ada", result: ErrorCodes.Forbidden)).Items.Select(entry => entry.OperationId));
    }

    private static AccessGrant Grant(string prefix) => new(AccessAreas.Systems, AccessLevels.Manage, prefix);
}
