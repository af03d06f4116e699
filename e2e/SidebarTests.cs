namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class SidebarTests(Chromium browser)
{
    private const string Entries = "#sidebar a[title]:not(.inbox, [data-testid=nav-add-system], .pages a)";

    /// <summary>The pages of 0.3.0 that need no object, and that a Raft cluster has.</summary>
    private static readonly string[] Lists =
    [
        "/", "/approvals", "/views", "/alerts", "/topology", "/leaders", "/locks", "/queues", "/conflicts", "/replication",
        "/systems", "/kv", "/counters", "/documents", "/workflows", "/definitions", "/task-queues", "/blobs", "/events",
        "/cache", "/ledger", "/meters", "/procedures", "/elections", "/limits", "/barriers", "/timeline", "/changes",
        "/clients", "/sessions", "/audit", "/access", "/roles", "/backups", "/settings", "/faults", "/runbook", "/account",
    ];

    /// <summary>The other addresses of 0.3.0, with the beginning and the end of their breadcrumbs.</summary>
    private static readonly (string Address, string First, string Last)[] Others =
    [
        ("/topology?view=members", "Topology", "Members"), ("/topology?view=charts", "Topology", "Metrics"),
        ("/locks?view=waits", "Locks", "Wait-for graph"), ("/queues/detail?queue=mails", "Queues", "mails"),
        ("/conflicts/detail?conflict=1", "Conflicts", "Details"), ("/alerts?view=channels", "Incidents", "Channels"),
        ("/alerts/incidents/1", "Incidents", "Details"), ("/proposals", "Overview", "Inbox"),
        ("/workflows/detail?workflow=w&run=r1", "Quorate", "r1"), ("/definitions/edit", "Quorate", "New"),
        ("/procedures/edit?procedure=p", "Quorate", "p"), ("/ledger/detail?account=acme", "Quorate", "acme"),
        ("/consensus", "Quorate", "Consensus"), ("/stake", "Quorate", "Stake"), ("/motions", "Quorate", "Motions and policies"),
        ("/links", "Quorate", "Links"), ("/queues/jobs?system=r00&queue=q", "r00", "q"),
        ("/systems/stream?system=r00&stream=s", "r00", "s"), ("/queues/topic?system=bus&topic=t", "bus", "t"),
        ("/replication/group?system=bus&group=g", "bus", "g"),
    ];

    private static readonly string[] OfRedis =
        ["/systems/keys?system=r00", "/systems/server?system=r00", "/systems/jobs?system=r00"];

    [BrowserFact("redis-server")]
    public async Task Sidebar_isAccessible_andEarlierAddressesKeepWorking()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var gateway = await Gateway.StartAsDeliveredAsync(
            ["--Systems:r00", $"redis://{redis.Address}?allow=keys"]);
        await using var tab = await browser.OpenAsync(gateway, "/cluster");
        await Expect(tab.Row("nav-system", "r00")).ToHaveAttributeAsync("data-severity", "healthy");
        await Expect(tab.TestId("overview-region")).ToBeVisibleAsync();
        await Axe.InspectAsync(tab, "sidebar-cluster");
        await ExpectFocusRingsAsync(tab);

        await tab.TestId("nav-overview").ClickAsync();
        await tab.TestId("view-chooser").GetByRole(AriaRole.Button).ClickAsync();
        await tab.TestId("view-manage").ClickAsync();
        await Expect(tab.TestId("nav-views")).ToHaveAttributeAsync("aria-current", "page");

        foreach (var address in Lists.Concat(Others.Select(other => other.Address)).Concat(OfRedis))
        {
            Assert.True((await tab.Page.Context.APIRequest.GetAsync(address)).Ok, address);
        }

        var crumbs = tab.TestId("breadcrumb").Locator("li");
        foreach (var (address, first, last) in Others)
        {
            await tab.Page.EvaluateAsync("address => Blazor.navigateTo(address)", address);
            await Expect(crumbs.Last).ToHaveTextAsync(last);
            await Expect(crumbs.First).ToHaveTextAsync(first);
        }
    }

    [BrowserFact("redis-server")]
    public async Task Sidebar_withFiftySystems_keepsItsEntriesInReach_collapsed_andOnAPhone()
    {
        await using var redis = await RedisServer.StartAsync();
        var systems = Enumerable.Range(0, 50)
            .SelectMany(number => (string[])[$"--Systems:r{number:00}", $"redis://{redis.Address}"]);
        await using var gateway = await Gateway.StartAsync([.. systems]);
        await using var tab = await browser.OpenAsync(gateway, "/task-queues");
        var sidebar = tab.TestId("navigation");
        await Expect(tab.TestId("nav-system")).ToHaveCountAsync(50);
        await Expect(tab.TestId("nav-now")).ToBeInViewportAsync();
        await Expect(tab.TestId("nav-admin")).ToBeInViewportAsync();
        await tab.ShootAsync("sidebar-fifty");

        await tab.TestId("sidebar-toggle").ClickAsync();
        await tab.GoAsync("/topology");
        await Expect(sidebar).ToHaveCSSAsync("width", "60px");
        await Expect(tab.TestId("node-graph")).ToBeVisibleAsync();
        Assert.Empty(await Axe.ViolationsAsync(tab));
        await tab.ShootAsync("sidebar-collapsed");

        await tab.Page.SetViewportSizeAsync(Look.Phone.Width, Look.Phone.Height);
        await Expect(sidebar).ToBeHiddenAsync();
        await tab.TestId("sidebar-open").ClickAsync();
        await Expect(tab.TestId("nav-admin")).ToBeInViewportAsync();
        await tab.ShootAsync("sidebar-drawer");
        await tab.Page.Keyboard.PressAsync("Escape");
        await Expect(sidebar).ToBeHiddenAsync();
        await tab.ChooseInSidebarAsync("go-locks");
        await tab.ExpectUrlAsync("/locks");
        await Expect(sidebar).ToBeHiddenAsync();
    }

    [BrowserFact]
    public async Task Console_ofPrefixLimitedAccounts_omitsWhatTheyCannotUse_andIsNeverDeniedASubscription()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync(["--regions", "eu,us"]);
        await gateway.Client.PutQueueAsync("shop/mails", new QueueConfiguration());
        foreach (var (area, entry) in new[] { (AccessAreas.Counters, "nav-data"), (AccessAreas.Queues, "go-queues") })
        {
            await gateway.Client.PutRoleAsync(area, [new AccessGrant(area, AccessLevels.Read, "shop/")]);
            await gateway.Client.PutAccountAsync(area, [area]);
            var token = (await gateway.Client.IssueTokenAsync(area)).Token;
            await using var tab = await browser.OpenBlankAsync(gateway.Address);
            var requests = tab.Page.Context.APIRequest;
            await requests.PostAsync(Routes.SignIn, new() { Form = requests.CreateFormData().Set("token", token) });
            foreach (var address in (string[])["/", "/?region=eu"])
            {
                await tab.Page.GotoAsync(address);
                await Expect(tab.TestId("frame")).ToHaveAttributeAsync("data-ready", "true");
                await Expect(tab.Page.Locator(Entries)).ToHaveCountAsync(2);
                await tab.ChooseInSidebarAsync(entry);
                await Expect(tab.TestId(entry)).ToHaveAttributeAsync("aria-current", "true");
            }

            if (area == AccessAreas.Queues)
            {
                await tab.ExpectLiveAsync();
                await Expect(tab.TestId("queue-row")).ToHaveTextAsync("shop/mails");
            }
        }

        Assert.DoesNotContain("Subscribe", gateway.Log, StringComparison.Ordinal);
    }

    private static async Task ExpectFocusRingsAsync(Tab tab)
    {
        // The browser shows the focus only after keyboard input. A row's link draws its ring around the row.
        await tab.Page.Keyboard.PressAsync("Tab");
        const string WithoutRing = """
            () => [...document.querySelectorAll('a[href], button, summary, svg [tabindex]')].slice(0, 80).filter(control => {
              control.focus({ preventScroll: true });
              const hasRing = [null, '::after'].some(part => getComputedStyle(control, part).outlineStyle !== 'none');
              return control.tabIndex >= 0 && control === document.activeElement && !hasRing;
            }).map(control => control.outerHTML)
            """;
        var controls = await tab.Page.EvaluateAsync<string[]>(WithoutRing);
        Assert.True(controls.Length == 0, $"No focus ring on {tab.Page.Url}: {string.Join('\n', controls)}");
    }
}
