namespace Quorate.EndToEnd;

/// <summary>The pages of an attached Redis, for a viewer without the grant on payloads.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class PayloadTests(Chromium browser)
{
    private const string Secret = "card-4111";
    private const string Jobs = "/queues/jobs?system=cache&queue=sidekiq%3Amail&state=failed";

    /// <summary>Each page with a name that it still shows.</summary>
    private static readonly (string Name, string Path, string Shown)[] Pages =
    [
        ("key", "/systems/keys?system=cache&key=banner", "banner"),
        ("entries", "/systems/stream?system=cache&stream=mails&view=entries", "17-1"),
        ("jobs", Jobs, "InvoiceMailer"),
        ("job", Jobs + "&job=a1", "InvoiceMailer"),
        ("locks", "/locks?system=cache", "lock:report"),
    ];

    [BrowserFact("redis-server")]
    public async Task Viewer_seesNamesAndWhyPayloadsAreHidden()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync(
            $"SET banner {Secret}", $"SET lock:report {Secret} EX 3600", $"XADD mails 17-1 card {Secret}", "SADD queues mail",
            $$"""ZADD dead 1 {"jid":"a1","class":"InvoiceMailer","queue":"mail","args":["{{Secret}}"],"error_class":"E","error_message":"{{Secret}}"}""");
        await using var gateway = await Gateway.StartAsDeliveredAsync("--Systems:cache", $"redis://{redis.Address}?allow=keys,tail");
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListSystemRowsAsync<SystemLock>("cache")).Items.Count == 1, "Redis is polled");
        await gateway.Client.PutAccountAsync("vera", ["viewer"]);
        var token = (await gateway.Client.IssueTokenAsync("vera")).Token;

        foreach (var look in Look.All)
        {
            await using var viewer = await browser.OpenAsync(gateway, "/systems/cache", look, token);
            await Expect(viewer.TestId("system-payloads")).ToContainTextAsync("payloads");
            foreach (var (name, path, shown) in Pages)
            {
                await viewer.GoAsync(path);
                await Expect(viewer.TestId("payloads-hidden").Last).ToBeVisibleAsync();
                await Expect(viewer.Page.Locator("body")).ToContainTextAsync(shown);
                Assert.DoesNotContain(Secret, await viewer.Page.ContentAsync(), StringComparison.Ordinal);
                await viewer.ShootAsync($"payloads-{name}-{look.Name}");
                await (look == Look.Chinese ? AccessibilityTests.CheckAsync(viewer, name) : viewer.ExpectFitsAsync(name));
            }
        }

        await using var admin = await browser.OpenAsync(gateway, Pages[0].Path);
        await Expect(admin.TestId("key-element")).ToContainTextAsync(Secret);
        await Expect(admin.TestId("payloads-hidden")).ToHaveCountAsync(0);
    }
}
