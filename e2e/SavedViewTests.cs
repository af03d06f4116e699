namespace Quorate.EndToEnd;

/// <summary>Saved views, and the start page of accounts that are limited to a prefix.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class SavedViewTests(SignInGateway shared, Chromium browser) : IClassFixture<SignInGateway>
{
    private readonly Gateway _gateway = shared.Gateway;

    [BrowserFact]
    public async Task View_createdInTheConsole_hasItsOwnOverviewAndWallboard()
    {
        await HoldLocksAsync("orders/1", "payroll/1");
        await using var tab = await browser.OpenAsync(_gateway, "/views");
        await tab.TestId("view-create").ClickAsync();
        await tab.FillInDialogAsync("view-name", "orders");
        await tab.TestId("view-prefixes").FillAsync("orders/\n");
        await Expect(tab.Dialog).ToContainTextAsync("\"prefixes\":[\"orders/\"]");
        await CheckAsync(tab, "view-dialog");
        await tab.ConfirmAsync();
        await Expect(tab.TestId("view-row")).ToHaveTextAsync("orders");
        await CheckAsync(tab, "views");

        await tab.GoAsync("/");
        await tab.TestId("view-chooser").GetByRole(AriaRole.Button).ClickAsync();
        await tab.TestId("view-choice").ClickAsync();
        await tab.ExpectUrlAsync("view=orders");
        await Expect(Locks(tab)).ToHaveCountAsync(1);
        await Expect(Locks(tab)).ToContainTextAsync("orders/1");
        await CheckAsync(tab, "view-overview");

        await tab.TestId("go-locks").ClickAsync();
        await Expect(tab.TestId("lock-row")).ToHaveTextAsync(["orders/1"]);
        await CheckAsync(tab, "view-locks");
        await tab.TestId("saved-view-leave").ClickAsync();
        await Expect(tab.Row("lock-row", "payroll/1")).ToBeVisibleAsync();
        await tab.GoAsync("/kv?saved=orders");
        await tab.TestId("nav-now").ClickAsync();
        await tab.TestId("view-chooser").GetByRole(AriaRole.Button).ClickAsync();
        await tab.TestId("view-none").ClickAsync();
        await Expect(Locks(tab).Filter(new() { HasText = "payroll/1" })).ToBeVisibleAsync();

        await tab.GoAsync("/?view=orders");
        await tab.TestId("wallboard-open").ClickAsync();
        await Expect(tab.TestId("wallboard-exit")).ToBeVisibleAsync();
        await _gateway.Client.PutSavedViewAsync("orders", new(Prefixes: ["payroll/"]));
        await Expect(Locks(tab)).ToContainTextAsync("payroll/1");
        await _gateway.Client.DeleteSavedViewAsync("orders");
        await Expect(tab.TestId("view-missing")).ToBeVisibleAsync();
        await tab.ShootAsync("view-wallboard-missing");
        await tab.GoAsync("/alerts?saved=orders");
        await Expect(tab.TestId("outside-unknown")).ToContainTextAsync(ErrorCodes.ViewNotFound);
        await Expect(tab.TestId("skeleton")).ToHaveCountAsync(0);
        await CheckAsync(tab, "view-alerts-missing");
    }

    [BrowserFact]
    public async Task LimitedAccount_landsOnWhatItMayRead()
    {
        await HoldLocksAsync("shop/1", "bank/1");
        await using var locks = await browser.OpenAsync(_gateway, "/", asToken: await TokenAsync("shop", AccessAreas.Locks, AccessAreas.Queues));
        await Expect(Locks(locks)).ToContainTextAsync("shop/1");
        await Expect(locks.TestId("overview-panel")).ToHaveCountAsync(2);
        await Expect(locks.TestId("access-place")).ToHaveCountAsync(2);
        await Expect(locks.Page.Locator("[data-testid=overview-error], [data-testid=overview-regions], .mud-skeleton")).ToHaveCountAsync(0);
        await Expect(locks.Page.Locator("body")).Not.ToContainTextAsync("Waiting for cluster status");
        await CheckAsync(locks, "limited-overview");
        await locks.TestId("access-place").Last.ClickAsync();
        await Expect(locks.TestId("empty-state")).ToBeVisibleAsync();
        await locks.ShootAsync("limited-queues");

        await using var keys = await browser.OpenAsync(_gateway, "/", asToken: await TokenAsync("till", AccessAreas.Keys));
        await Expect(keys.TestId("access-place")).ToHaveAttributeAsync("href", "/kv?prefix=shop%2F");
        await Expect(keys.TestId("overview-board")).ToHaveCountAsync(0);
        await keys.ShootAsync("limited-keys");
    }

    private static ILocator Locks(Tab tab) => tab.Page.Locator("[data-testid=overview-panel][data-key=locks]").GetByTestId("overview-row");

    internal static async Task CheckAsync(Tab tab, string name)
    {
        Assert.Empty(await Axe.ViolationsAsync(tab));
        foreach (var look in Look.WantsPictures ? [Look.Dark, Look.Phone, Look.Light] : Array.Empty<Look>())
        {
            await tab.Page.SetViewportSizeAsync(look.Width, look.Height);
            await tab.Page.EmulateMediaAsync(new() { ColorScheme = look.Scheme });
            await tab.ShootAsync($"{name}-{look.Name}");
        }
    }

    private Task HoldLocksAsync(params string[] names) =>
        Task.WhenAll(names.Select(name => _gateway.Client.AcquireLockAsync(name, new AcquireLockRequest("worker", TtlMs: 300_000))));

    private async Task<string> TokenAsync(string account, params string[] areas)
    {
        await _gateway.Client.PutRoleAsync(account, [.. areas.Select(area => new AccessGrant(area, AccessLevels.Read, "shop/"))]);
        await _gateway.Client.PutAccountAsync(account, [account]);
        return (await _gateway.Client.IssueTokenAsync(account)).Token;
    }
}
