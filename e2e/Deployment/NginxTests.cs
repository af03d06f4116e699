using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.Deployment;

/// <summary>A gateway under <c>/quorate</c> behind a real nginx, which runs deploy/nginx/quorate.conf with other ports and certificates.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class NginxTests(Chromium browser, NginxTests.Proxied proxied) : IClassFixture<NginxTests.Proxied>
{
    /// <summary>The addresses in a page that lead to this host, but not under the sub-path.</summary>
    private const string Escaping = """
        [...document.querySelectorAll('[href], [src], [action]')]
          .map(each => new URL(each.getAttribute('href') ?? each.getAttribute('src') ?? each.getAttribute('action'), document.baseURI))
          .filter(url => url.origin === location.origin && !url.pathname.startsWith('/quorate/')).map(String)
        """;

    [ServerFact("nginx", "curl", "python3")]
    public async Task CliAndPython_withTheSubPathInTheirUrl_writeReadAndWatch() => Assert.Equal("w/a 1 one", await Terminal.RunAsync(
        $$"""
        export QUORATE_URL={{proxied.Url}} SSL_CERT_FILE={{proxied.Authority}}
        quorate kv watch w/ | head -1 | cut -f3 > keys && touch ended &
        until [ -e ended ]; do quorate kv put w/a one >&2; done
        cat keys
        curl -sN --cacert $SSL_CERT_FILE --oauth2-bearer $QUORATE_TOKEN $QUORATE_URL/api/v1/kv:watch > stream &
        timeout 60 sh -c "until grep -q ^data: stream; do sleep 0.05; done"
        quorate backup backups >&2
        ls backups | wc -l
        PYTHONPATH='{{Paths.Repository}}clients/python' python3 -B -c \
          'from quorate.connection import Connection; print(Connection().request("GET", "kv/w%2Fa")["value"])'
        """,
        proxied.Gateway));

    [BrowserFact("nginx")]
    [Trait("Category", "Extended")]
    public async Task Console_onEveryPage_staysUnderTheSubPath()
    {
        await using var tab = await browser.OpenBlankAsync(proxied.Url);
        var requests = new ConcurrentQueue<string>();
        tab.Page.Request += (_, request) => requests.Enqueue(request.Url);

        await tab.Page.GotoAsync($"{proxied.Url}/queues");
        Assert.Empty(await tab.Page.EvaluateAsync<string[]>(Escaping));
        await tab.TestId("sign-in-token").FillAsync(proxied.Gateway.Token!);
        await tab.TestId("sign-in").ClickAsync();
        await tab.ExpectLiveAsync();
        await tab.ExpectUrlAsync("/quorate/queues");

        await proxied.Gateway.PutAsync("folder/key", 1);
        await proxied.Gateway.Client.AcquireLockAsync("report", new AcquireLockRequest("worker", TtlMs: 600_000));
        var pages = Directory.EnumerateFiles(Path.Combine(Paths.Repository, "src/Dashboard/Components"), "*.razor", SearchOption.AllDirectories)
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), "(?m)^@page \"([^\"{]*)\"")).Select(match => match.Groups[1].Value).ToList();
        Assert.Contains("/locks", pages);
        foreach (var page in pages.Concat(["/locks?lock=report", "/kv?key=folder/key"]))
        {
            var response = await tab.Page.GotoAsync($"{proxied.Url}{page}");
            Assert.DoesNotMatch(" (href|src|action)=\"/(?!quorate/)", await response!.TextAsync());
            await tab.ExpectLiveAsync();
            Assert.Empty(await tab.Page.EvaluateAsync<string[]>(Escaping));
        }

        await tab.GoAsync($"{proxied.Url}/procedures/edit");
        await Expect(tab.Page.Locator(".view-line span[class^=mtk]:not(.mtk1)").First).ToBeVisibleAsync();

        // A navigation that the circuit starts, and a link that it rendered.
        await tab.MarkAsync();
        await tab.Page.Keyboard.PressAsync("Control+k");
        await tab.TestId("palette-input").FillAsync("report");
        await tab.TestId("palette-item").Filter(new() { HasText = "report" }).First.ClickAsync();
        await tab.ExpectUrlAsync("/quorate/locks?lock=report");
        await tab.TestId("nav-queues").ClickAsync();
        await tab.ExpectUrlAsync("/quorate/queues");
        await tab.ExpectNotReloadedAsync();

        await tab.GoAsync($"{proxied.Url}{Routes.OwnAccount}");
        await tab.TestId("sign-out").ClickAsync();
        await tab.ExpectUrlAsync("/quorate/sign-in");
        Assert.All(requests, url => Assert.StartsWith($"{proxied.Url}/", url, StringComparison.Ordinal));
    }

    /// <summary>These drop the path of the base URL, and what they produce is shown as text, where the browser test does not look.</summary>
    [Fact]
    public void ConsoleSources_resolveNoAddressAgainstTheHostAlone() => Assert.DoesNotContain(
        Directory.EnumerateFiles(Path.Combine(Paths.Repository, "src/Dashboard/Components"), "*.razor*", SearchOption.AllDirectories),
        file => Regex.IsMatch(File.ReadAllText(file), @"ToAbsoluteUri\((?![Nn]avigation\.Uri)|\.AbsolutePath"));

    public sealed class Proxied : IAsyncLifetime
    {
        private readonly int _port = FreePort.Next();
        private LocalServer? _nginx;

        internal Gateway Gateway { get; private set; } = null!;

        internal Uri Url => new($"https://localhost:{_port}/quorate");

        internal string Authority => Path.Combine(_nginx!.Folder, "ca.crt");

        public async Task InitializeAsync()
        {
            if (LocalServer.WhyMissing("nginx") is not null)
            {
                return;
            }

            Gateway = await Gateway.StartAsDeliveredAsync(["--Gateway:BehindProxy=true"]);
            _nginx = new LocalServer("nginx", _port, ["-p", ".", "-c", "nginx.conf", "-e", "stderr"]);
            await LocalServer.RunAsync("dotnet", Paths.NodeAssembly, "certs", "--out", _nginx.Folder, "--gateways", "localhost");
            var site = (await File.ReadAllTextAsync(Path.Combine(Paths.Repository, "deploy/nginx/quorate.conf")))
                .Replace("listen 443", $"listen 127.0.0.1:{_port}").Replace("127.0.0.1:5080", Gateway.Address.Authority)
                .Replace("/etc/quorate/console.example.org", Path.Combine(_nginx.Folder, "localhost"));
            var temporary = string.Concat(((string[])["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]).Select(kind => $"{kind}_temp_path {kind}; "));
            await File.WriteAllTextAsync(
                Path.Combine(_nginx.Folder, "nginx.conf"),
                $"daemon off; master_process off; pid nginx.pid; events {{}}\nhttp {{ access_log off; {temporary}\n{site}}}\n");
            await _nginx.StartAgainAsync();
        }

        public async Task DisposeAsync()
        {
            await (_nginx?.DisposeAsync() ?? ValueTask.CompletedTask);
            await (Gateway?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }
}
