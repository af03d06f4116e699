using System.Text.Json;

namespace Quorate.EndToEnd;

/// <summary>axe finds nothing serious or critical on any page, panel or dialog. The same visit checks that the Chinese texts fit.</summary>
[Collection(SharedCollection.Name)]
[Trait("Category", "Slow")]
public sealed class AccessibilityTests(SharedGateway shared, Chromium browser)
{
    private static readonly string[] Grave = ["serious", "critical"];
    private static readonly string[] ColourRules = ["color-contrast", "link-in-text-block"];

    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task Pages_checkedByAxe_haveNoGraveViolations()
    {
        await _gateway.PutAsync("axe/key", new { a = 1 });
        await _gateway.Client.AcquireLockAsync("axe/lock", new AcquireLockRequest("erin", TtlMs: 300_000));
        await using var tab = await browser.OpenAsync(_gateway, "/", Look.Chinese);
        await CheckAsync(tab, "overview");

        await tab.TestId("command-palette-open").ClickAsync();
        await Expect(tab.TestId("palette-input")).ToBeFocusedAsync();
        await CheckAsync(tab, "command palette");

        await tab.GoAsync("/topology?node=n1");
        await Expect(tab.TestId("node-panel")).ToBeVisibleAsync();
        await CheckAsync(tab, "topology with panel");

        await tab.GoAsync("/timeline");
        await Expect(tab.TestId("event-row").First).ToBeVisibleAsync();
        await CheckAsync(tab, "timeline");

        await tab.GoAsync("/clients");
        await Expect(tab.TestId("client-row").First).ToBeVisibleAsync();
        await CheckAsync(tab, "clients");

        await tab.GoAsync("/backups");
        await CheckAsync(tab, "backups");

        await tab.GoAsync("/settings?from=2026-01-01T00:00:00Z");
        await Expect(tab.TestId("setting-row").First).ToBeVisibleAsync();
        await CheckAsync(tab, "settings");

        await tab.GoAsync("/faults");
        await CheckAsync(tab, "fault injection");
        await tab.TestId("node-stop-n2").ClickAsync();
        await Expect(tab.TestId("confirm-reason")).ToBeFocusedAsync();
        await CheckAsync(tab, "confirmation dialog");

        await _gateway.Client.PutQueueAsync("axe/queue", new QueueConfiguration());
        await _gateway.Client.EnqueueAsync("axe/queue", [new NewQueueMessage(JsonSerializer.SerializeToElement(1))]);
        await tab.GoAsync("/queues");
        await Expect(tab.TestId("queue-row").First).ToBeVisibleAsync();
        await CheckAsync(tab, "queues");
        await tab.GoAsync("/queues/detail?queue=axe/queue");
        await Expect(tab.TestId("queue-message").First).ToBeVisibleAsync();
        await CheckAsync(tab, "queue");
        await tab.TestId("queue-purge").ClickAsync();
        await Expect(tab.TestId("queue-act-count")).ToBeVisibleAsync();
        await CheckAsync(tab, "purge dialog");

        await tab.GoAsync("/locks?lock=axe/lock");
        await Expect(tab.TestId("lock-holder")).ToBeVisibleAsync();
        await CheckAsync(tab, "locks with panel");

        await _gateway.Client.PutAccountAsync("axe", ["viewer"]);
        await tab.GoAsync("/access?account=axe");
        await Expect(tab.TestId("rights")).ToBeVisibleAsync();
        await CheckAsync(tab, "access with panel");
        await tab.GoAsync(Routes.OwnAccount);
        await Expect(tab.TestId("rights")).ToBeVisibleAsync();
        await CheckAsync(tab, "account");
        foreach (var page in (string[])[$"{Routes.SignIn}?wrong=password", Routes.Invitation("code")])
        {
            await tab.Page.GotoAsync(page);
            await CheckAsync(tab, page);
        }

        await tab.GoAsync("/locks?filter=nothing-like-this");
        await Expect(tab.TestId("empty-state")).ToBeVisibleAsync();
        await CheckAsync(tab, "locks, nothing found");

        await tab.GoAsync("/kv?prefix=axe/&key=axe/key");
        await Expect(tab.TestId("kv-editor")).ToBeVisibleAsync();
        await CheckAsync(tab, "key-value with panel");

        await tab.TestId("kv-history-row").First.GetByRole(AriaRole.Button).ClickAsync();
        await CheckAsync(tab, "key-value with history");

        await _gateway.Client.CreateCollectionAsync("axe");
        await _gateway.Client.PutDocumentAsync("axe", "one", JsonSerializer.SerializeToElement(1));
        await tab.GoAsync("/documents?collection=axe&key=one");
        await Expect(tab.TestId("document-editor")).ToBeVisibleAsync();
        await CheckAsync(tab, "documents with panel");
        await tab.GoAsync("/replication");
        await Expect(tab.TestId("headline")).ToBeVisibleAsync();
        await CheckAsync(tab, "replication");

        await _gateway.Client.CampaignAsync("axe/election", new CampaignRequest("erin", TtlMs: 300_000));
        await tab.GoAsync("/elections?election=axe/election");
        await Expect(tab.TestId("election-leader")).ToBeVisibleAsync();
        await CheckAsync(tab, "elections with panel");

        await _gateway.Client.PublishEventAsync("axe.event", System.Text.Json.JsonSerializer.SerializeToElement(1));
        await tab.GoAsync("/events");
        await Expect(tab.TestId("bus-event").First).ToBeVisibleAsync();
        await CheckAsync(tab, "events");

        await tab.GoAsync("/events?view=statistics");
        await Expect(tab.TestId("event-statistics")).ToBeVisibleAsync();
        await CheckAsync(tab, "event statistics");

        await tab.GoAsync("/events?view=routing");
        await tab.TestId("event-rule-add").ClickAsync();
        await CheckAsync(tab, "event routing");

        await _gateway.Client.PutCachedAsync("axe:key", System.Text.Json.JsonSerializer.SerializeToElement(1));
        await tab.GoAsync("/cache?key=axe:key");
        await Expect(tab.TestId("cache-value")).ToBeVisibleAsync();
        await CheckAsync(tab, "cache with panel");

        foreach (var page in (string[])["/blobs", "/queues/detail?queue=axe/queue&view=configuration", "/kv?create=true"])
        {
            await tab.GoAsync(page);
            await tab.ExpectFitsAsync(page);
        }

        await _gateway.Client.ForceReleaseLockAsync("axe/lock");
    }

    [BrowserTheory]
    [InlineData("<button></button>", "Light:\nbutton-name")]
    [InlineData("<style>@media (prefers-color-scheme: dark) { p { color: #eee } }</style><p>Faint text</p>", "Dark:\ncolor-contrast")]
    [InlineData("<p style='width: 200vw'>Text</p>", "Wider than its window")]
    public async Task Check_ofAPageWithAViolation_fails(string body, string expected)
    {
        await using var tab = await browser.OpenBlankAsync(_gateway.Address);
        await tab.Page.SetContentAsync($"<html lang=en><title>Test</title><main>{body}</main></html>");

        Assert.Contains(expected, (await Assert.ThrowsAnyAsync<Xunit.Sdk.XunitException>(() => CheckAsync(tab, "test"))).Message);
    }

    /// <summary>In the dark only colours differ.</summary>
    internal static async Task CheckAsync(Tab tab, string page)
    {
        foreach (var (scheme, rules) in new[] { (ColorScheme.Dark, ColourRules), (ColorScheme.Light, null) })
        {
            await tab.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
            var grave = await Axe.ViolationsAsync(tab, rules, Grave);
            Assert.True(grave.Length == 0, $"{page}, {scheme}:\n{string.Join('\n', grave)}");
        }

        await tab.ExpectFitsAsync(page);
    }
}
