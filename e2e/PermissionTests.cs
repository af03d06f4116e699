using System.Net;

namespace Quorate.EndToEnd;

/// <summary>What a browser cannot do: for a page of somebody else, and for a user who may not.</summary>
[Collection(OwnGatewayCollection.Name)]
public sealed class PermissionTests(Chromium browser)
{
    /// <summary>Another port of the same host: the browser sends the administrator's cookie along.</summary>
    [BrowserFact]
    public async Task ForeignPage_inTheBrowserOfAnAdministrator_getsNothingDone()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        await using var tab = await browser.OpenAsync(gateway, "/");
        const string Connect = "url => new Promise(done => Object.assign(new WebSocket(url), { onopen: () => done(true), onerror: () => done(false) }))";
        string[] sockets = [$"ws://{gateway.Address.Authority}{Routes.Hub}", $"ws://{gateway.Address.Authority}/_blazor"];
        var (origin, stop) = ($"http://127.0.0.1:{FreePort.Next()}/", new Uri(gateway.Address, Routes.NodeFault("n1", FaultActions.Stop)).ToString());
        using var attacker = new HttpListener { Prefixes = { origin } };
        attacker.Start();
        var page = await tab.Page.Context.NewPageAsync();
        var opening = page.GotoAsync(origin);
        var served = (await attacker.GetContextAsync()).Response;
        served.ContentType = "text/html";
        served.Close(System.Text.Encoding.UTF8.GetBytes($"<form method=post action='{stop}'><button>Win</button></form><iframe src='{gateway.Address}faults'></iframe>"), willBlock: true);
        await opening;

        Assert.Equal(0, await page.Frames[1].GetByTestId("frame").CountAsync());
        foreach (var socket in sockets)
        {
            Assert.Equal((true, false), (await tab.Page.EvaluateAsync<bool>(Connect, socket), await page.EvaluateAsync<bool>(Connect, socket)));
        }

        Assert.Equal(403, (await page.RunAndWaitForResponseAsync(() => page.ClickAsync("button"), stop)).Status);
        Assert.NotEqual(NodeHealths.Stopped, (await gateway.Client.GetClusterAsync()).Nodes.Single(node => node.Id == "n1").Health);

        var rebound = await (await tab.Page.Context.NewPageAsync()).GotoAsync($"http://{Chromium.ReboundHost}:{gateway.Address.Port}{Routes.Kv}");
        Assert.Contains(ErrorCodes.ForeignHost, await rebound!.TextAsync(), StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task Consoles_ofTwoUsersAtOnce_showAndOfferWhatEachMay()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        await gateway.Client.PutAccountAsync("ada", ["developer:orders/"]);
        await gateway.Client.AcquireLockAsync("orders/1", new AcquireLockRequest("worker", TtlMs: 300_000));
        await gateway.Client.AcquireLockAsync("payroll/1", new AcquireLockRequest("worker", TtlMs: 300_000));

        await using var admin = await browser.OpenAsync(gateway, "/locks?lock=orders/1");
        await using var ada = await browser.OpenAsync(gateway, "/locks?lock=orders/1", asToken: (await gateway.Client.IssueTokenAsync("ada")).Token);

        await Expect(admin.TestId("lock-row")).ToHaveCountAsync(2);
        await Expect(admin.TestId("lock-force-release")).ToBeEnabledAsync();
        await Expect(ada.TestId("lock-row")).ToHaveTextAsync("orders/1");
        await Expect(ada.TestId("lock-force-release")).ToBeDisabledAsync();
        Assert.Matches("(?i)manage.*locks.*orders/1", await ada.TestId("lock-force-release").GetAttributeAsync("title"));
    }

    [BrowserFact]
    public async Task Glass_brokenInTheConsole_enablesWhatWasDenied()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        await gateway.Client.PutAccountAsync("ada", ["viewer", "break-glass"]);
        await using var ada = await browser.OpenAsync(gateway, Routes.OwnAccount, asToken: (await gateway.Client.IssueTokenAsync("ada")).Token);

        await ada.TestId("glass-break").ClickAsync();
        await ada.ConfirmAsync(reason: "the only operator is away");

        await Expect(ada.TestId("glass-broken")).ToBeVisibleAsync();
        await ada.ExpectLiveAsync();
        await ada.TestId("nav-admin").ClickAsync();
        await Expect(ada.TestId("member-add")).ToBeEnabledAsync();
    }
}
