using Quorate.Client;

namespace Quorate.EndToEnd.Deployment;

/// <summary>The console and the SignalR clients with two gateways behind <see cref="Traefik"/>.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class RoundRobinTests(Chromium browser) : IAsyncLifetime
{
    /// <summary>Which gateway a connection reaches depends on the number of requests before it.</summary>
    private const int Loads = 6;

    private static readonly string[] SignIn = ["--Auth:Mode", "Tokens", "--Gateway:BehindProxy", "true"];

    private readonly List<Gateway> _gateways = [];
    private LocalServer? _node;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var gateway in _gateways)
        {
            await gateway.DisposeAsync();
        }

        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [TraefikFact]
    public async Task Console_withSignIn_loadsAndDownloads_andOutlivesEachGateway()
    {
        await StartGatewaysAsync(sharesKeys: true, [.. SignIn, Gateway.OwnProcess]);
        await using var proxy = await Traefik.StartAsync(_gateways);
        await using var tab = await browser.OpenBlankAsync(proxy.SecureUrl);
        await SubmitTokenAsync(tab);
        await tab.ExpectLiveAsync();

        await LoadAsync(tab, "/audit");
        var download = await tab.Page.RunAndWaitForDownloadAsync(() => tab.TestId("audit-export").ClickAsync());
        Assert.Contains("signIn", await File.ReadAllTextAsync(await download.PathAsync()));

        await tab.GoAsync("/kv");
        await _gateways[0].KillAsync();
        await ExpectUpdateAsync(tab, _gateways[1], "first-killed");
        await _gateways[0].RestartAsync();
        await _gateways[1].KillAsync();
        await ExpectUpdateAsync(tab, _gateways[0], "second-killed");
    }

    [TraefikFact]
    public async Task Console_withoutSignInOrSharedKeys_findsTheGatewayOfItsPage()
    {
        await StartGatewaysAsync(sharesKeys: false);
        await using var proxy = await Traefik.StartAsync(_gateways);
        await using var tab = await browser.OpenBlankAsync(proxy.Url);

        await LoadAsync(tab, "/kv");

        await ExpectUpdateAsync(tab, _gateways[0], "written");
    }

    [TraefikFact]
    public async Task Console_withSignInButNoSharedKeys_namesTheKeys()
    {
        await StartGatewaysAsync(sharesKeys: false, SignIn);
        await using var proxy = await Traefik.StartAsync(_gateways);
        await using var tab = await browser.OpenBlankAsync(proxy.SecureUrl);
        await SubmitTokenAsync(tab);

        await Deadlines.EventuallyAsync(
            async () =>
            {
                await tab.Page.GotoAsync("/kv");
                return tab.Page.Url.Contains(Routes.SignIn, StringComparison.Ordinal);
            },
            "a page is requested from the other gateway");

        await Expect(tab.TestId("sign-in-wrong")).ToContainTextAsync("Cluster:SecretFile");
        await tab.ShootAsync("proxy-sign-in");
    }

    [TraefikFact]
    public async Task Console_withoutWebSockets_pollsWithAffinity_andOtherwiseNamesTheCause()
    {
        await StartGatewaysAsync(sharesKeys: true);
        await using var sticky = await Traefik.StartAsync(_gateways, hasWebSockets: false, hasAffinity: true);
        await using var polling = await browser.OpenBlankAsync(sticky.Url);
        await LoadAsync(polling, "/kv");
        await ExpectUpdateAsync(polling, _gateways[0], "polled");

        await using var proxy = await Traefik.StartAsync(_gateways, hasWebSockets: false);
        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenBlankAsync(proxy.Url, look);
            await tab.Page.GotoAsync("/kv");
            await Expect(CauseIn(tab)).ToContainTextAsync(look.Language is null ? "forward WebSocket upgrades" : "转发 WebSocket");
            await tab.ExpectFitsAsync(look.Name);
            await tab.ShootAsync($"proxy-{look.Name}");
        }
    }

    [TraefikFact]
    public async Task Console_withoutWebSocketsOrSharedKeys_namesTheKeys()
    {
        await StartGatewaysAsync(sharesKeys: false);
        await using var proxy = await Traefik.StartAsync(_gateways, hasWebSockets: false);
        await using var tab = await browser.OpenBlankAsync(proxy.Url, Look.Phone);

        await tab.Page.GotoAsync("/kv");

        await Expect(CauseIn(tab)).ToContainTextAsync("Cluster:SecretFile");
        await tab.ShootAsync("proxy-keys");
    }

    [TraefikFact]
    public async Task Console_behindTlsThatTheGatewaysDoNotExpect_namesTheOrigin()
    {
        await StartGatewaysAsync(sharesKeys: true);
        await using var proxy = await Traefik.StartAsync(_gateways);
        await using var tab = await browser.OpenBlankAsync(proxy.SecureUrl);

        await tab.Page.GotoAsync("/kv");

        await Expect(CauseIn(tab)).ToContainTextAsync("Gateway:AllowedOrigins");
    }

    [TraefikFact("npm")]
    public async Task Clients_connectAtTheFirstAttempt()
    {
        await StartGatewaysAsync(sharesKeys: true, SignIn);
        await using var proxy = await Traefik.StartAsync(_gateways);
        await _gateways[0].PutAsync("orders/a", 1);

        foreach (var region in (string?[])[null, "local"])
        {
            var feed = new LiveFeed(new() { GatewayUrl = () => proxy.Url, Region = () => region, AccessToken = () => _gateways[0].Token });
            using var stop = new CancellationTokenSource(Deadlines.Condition);
            var errors = new List<string?>();
            feed.StatusChanged += status => errors.Add(status.Error);
            await feed.Subscribe(["kv:orders/"], null, stop.Token).FirstAsync(stop.Token);
            Assert.All(errors, Assert.Null);
        }

        var sample = Assert.Single(Terminal.Blocks("docs/reference/http-api.md", "js"));
        Assert.Equal("put orders/a 1 put orders/a 1", await Terminal.RunAsync(
            $$"""
            cp '{{Paths.Repository}}tests/Gateway.Tests/Live/javascript/package.json' .
            npm install --no-package-lock --no-audit --no-fund --silent
            cat > sample.txt <<'END'
            {{sample}}
            END
            sed "s/localhost:5080/127.0.0.1:{{proxy.Port}}/" sample.txt > sample.js
            for run in 1 2; do
              node sample.js > $run.log 2>&1 &
              await grep -E '^(put|Live feed interrupted)' $run.log
              grep -E '^(put|Live feed interrupted)' $run.log
            done
            """,
            _gateways[0]));
    }

    private static ILocator CauseIn(Tab tab) => tab.TestId("connection-failure").Locator("p:visible");

    private static async Task LoadAsync(Tab tab, string path)
    {
        for (var load = 0; load < Loads; load++)
        {
            await tab.GoAsync(path);
            await Expect(tab.TestId("connection-failure")).ToBeHiddenAsync();
        }
    }

    private static async Task ExpectUpdateAsync(Tab tab, Gateway gateway, string key)
    {
        await gateway.PutAsync(key, 1);
        await Expect(tab.Page.Locator("main")).ToContainTextAsync(key);
        await tab.ExpectLiveAsync();
    }

    private async Task SubmitTokenAsync(Tab tab)
    {
        await tab.Page.GotoAsync("/kv");
        await tab.TestId("sign-in-token").FillAsync(_gateways[0].Token!);
        await tab.TestId("sign-in").ClickAsync();
    }

    /// <param name="sharesKeys">Gateways exchange their keys only if the cluster has a secret.</param>
    private async Task StartGatewaysAsync(bool sharesKeys, params string[] arguments)
    {
        var port = FreePort.Next();
        var members = $"n1=127.0.0.1:{port}";
        string[] node = [Paths.NodeAssembly, "--id", "n1", "--listen", $"127.0.0.1:{port}", "--peers", members, "--data", "data"];
        _node = new LocalServer("dotnet", port, sharesKeys ? [.. node, "--secret-file", "secret"] : node);
        var secret = Path.Combine(_node.Folder, "secret");
        await File.WriteAllTextAsync(secret, "the secret of the cluster");
        await _node.StartAgainAsync();

        string[] sharing = sharesKeys ? ["--Cluster:SecretFile", secret] : [];
        while (_gateways.Count < 2)
        {
            _gateways.Add(await Gateway.StartAsync(["--members", members, .. sharing, .. arguments]));
        }

        await Deadlines.EventuallyAsync(
            () => !sharesKeys || KeysOf(_gateways[0]).SetEquals(KeysOf(_gateways[1])), "the gateways have the same keys");

        static HashSet<string?> KeysOf(Gateway gateway) =>
            [.. Directory.GetFiles(Path.Combine(gateway.Directory, "data", "keys"), "*.xml").Select(Path.GetFileName)];
    }

    private sealed class TraefikFactAttribute : OptionalToolFactAttribute
    {
        public TraefikFactAttribute(params string[] programs)
            : base("traefik") => Skip ??= Chromium.WhyMissing ?? LocalServer.WhyMissing(programs);
    }
}
