using System.Net;

namespace Quorate.EndToEnd;

/// <summary>What a browser cannot do: for a page of somebody else, and for a user who may not.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class PermissionTests(SignInGateway shared, Chromium browser) : IClassFixture<SignInGateway>
{
    private readonly Gateway _gateway = shared.Gateway;

    /// <summary>Another port of the same host: the browser sends the administrator's cookie along.</summary>
    [BrowserFact]
    public async Task ForeignPage_inTheBrowserOfAnAdministrator_getsNothingDone()
    {
        await using var tab = await browser.OpenAsync(_gateway, "/");
        const string Connect = "url => new Promise(done => Object.assign(new WebSocket(url), { onopen: () => done(true), onerror: () => done(false) }))";
        string[] sockets = [$"ws://{_gateway.Address.Authority}{Routes.Hub}", $"ws://{_gateway.Address.Authority}/_blazor"];
        var (origin, stop) = ($"http://127.0.0.1:{FreePort.Next()}/", new Uri(_gateway.Address, Routes.NodeFault("n1", FaultActions.Stop)).ToString());
        using var attacker = new HttpListener { Prefixes = { origin } };
        attacker.Start();
        var page = await tab.Page.Context.NewPageAsync();
        var opening = page.GotoAsync(origin);
        var served = (await attacker.GetContextAsync()).Response;
        served.ContentType = "text/html";
        served.Close(System.Text.Encoding.UTF8.GetBytes($"<form method=post action='{stop}'><button>Win</button></form><iframe src='{_gateway.Address}faults'></iframe>"), willBlock: true);
        await opening;

        Assert.Equal(0, await page.Frames[1].GetByTestId("frame").CountAsync());
        foreach (var socket in sockets)
        {
            Assert.Equal((true, false), (await tab.Page.EvaluateAsync<bool>(Connect, socket), await page.EvaluateAsync<bool>(Connect, socket)));
        }

        Assert.Equal(403, (await page.RunAndWaitForResponseAsync(() => page.ClickAsync("button"), stop)).Status);
        Assert.False((await _gateway.Client.GetClusterAsync()).Nodes.Single(node => node.Id == "n1").IsStopped);

        var rebound = await (await tab.Page.Context.NewPageAsync()).GotoAsync($"http://{Chromium.ReboundHost}:{_gateway.Address.Port}{Routes.Kv}");
        Assert.Contains(ErrorCodes.ForeignHost, await rebound!.TextAsync(), StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task Consoles_ofTwoUsersAtOnce_showAndOfferWhatEachMay()
    {
        await _gateway.Client.PutAccountAsync("ada", ["developer:orders/"]);
        await _gateway.Client.AcquireLockAsync("orders/1", new AcquireLockRequest("worker", TtlMs: 300_000));
        await _gateway.Client.AcquireLockAsync("payroll/1", new AcquireLockRequest("worker", TtlMs: 300_000));

        await using var admin = await browser.OpenAsync(_gateway, "/locks?lock=orders/1");
        await using var ada = await browser.OpenAsync(_gateway, "/locks?lock=orders/1", asToken: (await _gateway.Client.IssueTokenAsync("ada")).Token);

        await Expect(admin.TestId("lock-row")).ToHaveCountAsync(2);
        await Expect(admin.TestId("lock-force-release")).ToBeEnabledAsync();
        await Expect(ada.TestId("lock-row")).ToHaveTextAsync("orders/1");
        await Expect(ada.TestId("lock-force-release")).ToBeDisabledAsync();
        Assert.Matches("(?i)manage.*locks.*orders/1", await ada.TestId("lock-force-release").GetAttributeAsync("title"));
    }

    [BrowserFact]
    public async Task Glass_brokenInTheConsole_enablesWhatWasDenied()
    {
        await _gateway.Client.PutAccountAsync("bea", ["viewer", "break-glass"]);
        await using var bea = await browser.OpenAsync(_gateway, Routes.OwnAccount, asToken: (await _gateway.Client.IssueTokenAsync("bea")).Token);

        await bea.TestId("glass-break").ClickAsync();
        await bea.ConfirmAsync(reason: "the only operator is away");

        await Expect(bea.TestId("glass-broken")).ToBeVisibleAsync();
        await bea.ExpectLiveAsync();
        await bea.TestId("go-topology").ClickAsync();
        await bea.TestId("view-members").ClickAsync();
        await Expect(bea.TestId("member-add")).ToBeEnabledAsync();
    }
}
