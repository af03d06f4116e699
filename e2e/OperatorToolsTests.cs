using System.Text;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>Tasks that an operator completes in the console, against a gateway that requires sign-in.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class OperatorToolsTests(SignInGateway shared, Chromium browser) : IClassFixture<SignInGateway>
{
    private QuorateClient Client => shared.Gateway.Client;

    [BrowserFact]
    public async Task Workflow_isDefinedAndStarted_andItsTaskQueueShowsTheMissingWorker()
    {
        await using var tab = await OpenAsync("/definitions/edit");
        await tab.TestId("definition-name").FillAsync("billing");
        await tab.TestId("definition-text").FillAsync("""{"steps":[{"name":"a","after":["b"]}]}""");
        await Expect(tab.TestId("definition-error")).ToContainTextAsync("unknown step 'b'");
        await tab.TestId("definition-text").FillAsync("""{"steps":[{"name":"charge"}]}""");
        await tab.Row("definition-add", StepKinds.Timer).ClickAsync();
        await Expect(tab.Row("step", "timer-1")).ToBeVisibleAsync();
        await CheckAsync(tab, "editor");
        await tab.TestId("definition-save").ClickAsync();
        await tab.ConfirmAsync();
        await tab.TestId("run-start").ClickAsync();
        await tab.TestId("run-id").FillAsync("invoice-7");
        await tab.ConfirmAsync();
        await tab.ExpectUrlAsync("run=invoice-7");
        await tab.TestId("step-queue").ClickAsync();
        await Expect(tab.TestId("headline")).ToHaveTextAsync("1 task in billing is waiting for a worker");
        await Expect(tab.TestId("task-queue-oldest")).ToContainTextAsync("invoice-7");
        await Client.TakeTaskAsync("billing", new("worker-1", 600_000));
        await Expect(tab.Row("task-worker", "worker-1@admin")).ToBeVisibleAsync();
        await CheckAsync(tab, "task-queue");
    }

    [BrowserFact]
    public async Task Keys_areImportedAfterAPreview_exportedUnchanged_andADeletedOneNamesItsDeleter()
    {
        const string Written = "{\r\n  // prices\r\n  \"shop/a\": {\"z\": 12345678901234567890123, \"é\": \"[1]\"},\r\n  \"shop/b\": 2,\r\n}";
        await Client.PutKeyAsync("shop/b", JsonElement.Parse("1"));
        await using var tab = await OpenAsync("/kv?prefix=shop/");
        await tab.TestId("kv-import").ClickAsync();
        await tab.ExpectDialogFocusedAsync();
        byte[] utf16 = [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Written)];
        await tab.Dialog.Locator("input[type=file]").SetInputFilesAsync(new FilePayload { Name = "keys.json", MimeType = "application/json", Buffer = utf16 });
        await Expect(tab.TestId("kv-import-summary")).ToHaveTextAsync("1 to create, 1 to update, 0 unchanged");
        await CheckAsync(tab, "import");
        await tab.ConfirmAsync();

        var download = await tab.Page.RunAndWaitForDownloadAsync(() => tab.TestId("kv-export").ClickAsync());
        Assert.Equal(
            ["[", """  {"key":"shop/a","value":{"z":12345678901234567890123,"é":"[1]"}},""", """  {"key":"shop/b","value":2}""", "]"],
            await File.ReadAllLinesAsync(await download.PathAsync()));

        await Client.DeleteKeyAsync("shop/b", reason: "obsolete");
        await tab.GoAsync("/kv?key=shop/b");
        await Expect(tab.TestId("kv-deleted-by")).ToHaveTextAsync("admin");
        await CheckAsync(tab, "deleted-key");
        await tab.TestId("kv-deleted-by").ClickAsync();
        await Expect(tab.Rows("audit-row").First).ToContainTextAsync("obsolete");
    }

    [BrowserFact]
    public async Task KeyEditor_whoseFirstKeystrokeCrossesAWrite_showsTheConflict()
    {
        await Client.PutKeyAsync("crossed", JsonElement.Parse("10"));
        await using var tab = await OpenAsync("/kv?key=crossed");
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("10");
        await tab.Page.EvaluateAsync("""
            () => {
              const [send, held] = [WebSocket.prototype.send, []];
              WebSocket.prototype.send = function (data) { held.push([this, data]); };
              window.release = () => { WebSocket.prototype.send = send; held.forEach(([socket, data]) => socket.send(data)); };
            }
            """);

        await tab.TestId("kv-editor").FillAsync("11");
        var theirs = await Client.PutKeyAsync("crossed", JsonElement.Parse("20"));
        await Expect(tab.TestId("kv-revision")).ToHaveTextAsync($"{theirs.Revision}");
        await tab.Page.EvaluateAsync("release()");

        await Expect(tab.TestId("kv-theirs")).ToHaveTextAsync("20");
        await Expect(tab.TestId("kv-editor")).ToHaveValueAsync("11");
    }

    [BrowserFact]
    public async Task Token_fromOneDialog_hasOnlyItsAreaAndPrefix()
    {
        await using var tab = await OpenAsync("/access");
        await tab.TestId("scoped-token").ClickAsync();
        await tab.TestId("scoped-name").FillAsync("orders-service");
        await tab.TestId("scoped-prefix").FillAsync("orders/");

        // Last, because a select field takes the focus back after it has closed.
        await tab.ChooseAsync("scoped-area", AccessAreas.Keys);
        await Expect(tab.TestId("scoped-summary")).ToContainTextAsync("orders/");
        await CheckAsync(tab, "token");
        await tab.ConfirmAsync();

        using var http = new HttpClient { BaseAddress = shared.Gateway.Address };
        var identity = await new QuorateClient(http, await tab.TestId("token-value").InnerTextAsync()).GetIdentityAsync();
        Assert.Equal(new(AccessAreas.Keys, AccessLevels.Read, "orders/"), Assert.Single(identity.Grants));
    }

    [BrowserFact]
    public async Task NewAccounts_showTheirCredential_withTheirName()
    {
        await using var tab = await OpenAsync("/access");
        await CreateAsync("carol", "person");
        await Expect(tab.TestId("token-issued")).ToContainTextAsync("The invitation link for carol");
        await Expect(tab.TestId("token-value")).ToContainTextAsync(Routes.Invitations);

        await CreateAsync("deploys", "service");
        await Expect(tab.TestId("token-issued")).ToContainTextAsync("The token for deploys");
        using var http = new HttpClient { BaseAddress = shared.Gateway.Address };
        var service = new QuorateClient(http, await tab.TestId("token-value").InnerTextAsync());
        Assert.Equal("deploys", (await service.GetIdentityAsync()).Account);

        // In a low window, the panel's buttons are below its first screen.
        await tab.Page.SetViewportSizeAsync(1280, 500);
        await tab.Row("account-row", "deploys").ClickAsync();
        await tab.TestId("account-invite").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.TestId("account-panel").GetByTestId("token-value")).ToBeInViewportAsync();

        async Task CreateAsync(string name, string kind)
        {
            await tab.TestId("account-add").ClickAsync();
            await tab.TestId("account-name").FillAsync(name);
            await tab.Row("account-role", "viewer").CheckAsync();
            await tab.ChooseAsync("account-kind", kind);
            await tab.ConfirmAsync();
            await Expect(tab.TestId("token-value")).ToBeInViewportAsync();
        }
    }

    [BrowserFact]
    public async Task CountersAndLimits_areCreatedAndEdited()
    {
        await using var tab = await OpenAsync("/counters");
        await tab.TestId("counter-create").ClickAsync();
        await tab.TestId("counter-name").FillAsync("seats");
        await tab.TestId("counter-value").FillAsync("9007199254740993");
        await tab.ConfirmAsync();
        await tab.TestId("counter-set").ClickAsync();
        await tab.TestId("counter-value").FillAsync("5");
        await Client.AddToCounterAsync("seats", 1);
        await Expect(tab.TestId("confirm-conflict")).ToContainTextAsync("9007199254740994");
        await CheckAsync(tab, "counter");
        await tab.TestId("confirm-accept").ClickAsync();
        await tab.ConfirmAsync();
        Assert.Equal(5, (await Client.GetCounterAsync("seats")).Value);

        await tab.GoAsync("/limits");
        await tab.TestId("limit-create").ClickAsync();
        await tab.TestId("limit-name").FillAsync("mail/send");
        await tab.ConfirmAsync();
        await tab.TestId("limit-edit").ClickAsync();
        await tab.TestId("limit-permits").FillAsync("7");
        await tab.TestId("limit-window").FillAsync("2");
        await CheckAsync(tab, "limit");
        await tab.ConfirmAsync();
        var limit = await Client.GetLimitAsync("mail/send");
        Assert.Equal((7, 120_000), (limit.Permits, limit.WindowMs));
    }

    [BrowserFact]
    public async Task Proposal_appearsInTheInboxWithABadge_andItsDiffFollowsTheKey()
    {
        await Client.PutKeyAsync("quota", JsonElement.Parse("""{"max":100}"""));
        await using var tab = await OpenAsync("/proposals");
        await Client.ProposeAsync(new("quota", ["admin"], new(Then: [new Operation.Put("quota", JsonElement.Parse("""{"max":500}"""))])));
        await Expect(tab.TestId("nav-approvals-badge")).ToHaveTextAsync("1");
        await tab.TestId("proposal-row").ClickAsync();
        await Expect(tab.TestId("value-diff-row").Locator("del")).ToHaveTextAsync("100");
        await Client.PutKeyAsync("quota", JsonElement.Parse("""{"max":200}"""));
        await Expect(tab.TestId("value-diff-row").Locator("del")).ToHaveTextAsync("200");
        await CheckAsync(tab, "inbox");
        await tab.TestId("proposal-agree").ClickAsync();
        await tab.ConfirmAsync();
        await Expect(tab.TestId("nav-approvals-badge")).ToHaveCountAsync(0);
    }

    private static async Task CheckAsync(Tab tab, string name)
    {
        await tab.ShootAsync($"tools-{name}");
        Assert.Empty(await Axe.ViolationsAsync(tab));
    }

    private Task<Tab> OpenAsync(string path) => browser.OpenAsync(shared.Gateway, path);
}
