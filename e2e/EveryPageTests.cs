using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

/// <summary>No page has clipped content or a serious finding of axe, at 1280 or 390 pixels.</summary>
[Collection(OwnGatewayCollection.Name)]
public sealed partial class EveryPageTests(Chromium browser)
{
    private const string Redis = "demo-redis";
    private const string Kafka = "simulated-kafka";

    private static readonly Look Laptop = Look.Light with { Height = 800 };
    private static readonly string[] Serious = ["serious", "critical"];

    /// <summary>The addresses of these pages come from the gateway's data.</summary>
    private static readonly string[] OfARow =
        ["/alerts/incidents/{Id}", "/conflicts/detail", "/ledger/detail", "/workflows/detail"];

    private static readonly string[] OfAConsortium = ["/consensus", "/stake", "/motions", "/links"];

    /// <summary>The pages that need an object, or have several views. Every other route is its own address.</summary>
    private static readonly Dictionary<string, string[]> Addresses = new()
    {
        ["/topology"] = ["/topology", "/topology?node=n1", "/topology?view=members", "/topology?view=charts"],
        ["/locks"] = ["/locks", "/locks?view=waits"],
        ["/alerts"] = ["/alerts", "/alerts?view=rules", "/alerts?view=channels"],
        ["/queues/detail"] = ["/queues/detail?queue=demo/mails&view=delayed"],
        ["/queues/jobs"] = [$"/queues/jobs?system={Redis}&queue=bull%3Amails&view=failed"],
        ["/queues/topic"] = [$"/queues/topic?system={Kafka}&topic=orders"],
        ["/replication/group"] = [$"/replication/group?system={Kafka}&group=billing"],
        ["/systems/{Name}"] = [$"/systems/{Redis}", $"/systems/{Kafka}"],
        ["/systems/{Name}/{Tab}"] = [$"/systems/{Redis}/queues", $"/systems/{Kafka}/groups"],
        ["/systems/jobs"] = [$"/systems/jobs?system={Redis}"],
        ["/systems/keys"] = [$"/systems/keys?system={Redis}"],
        ["/systems/server"] = [$"/systems/server?system={Redis}"],
        ["/systems/stream"] = [$"/systems/stream?system={Redis}&stream=bull%3Amails%3Aevents"],
    };

    private readonly List<string> _findings = [];
    private readonly HashSet<string> _paths = [];

    [BrowserTheory(RedisServer.Program)]
    [Trait("Category", "Extended")]
    [InlineData(null)]
    [InlineData("zh")]
    public async Task EveryPage_atLaptopAndPhoneWidth_isReadableAndAccessible(string? language)
    {
        var routes = RoutesOfTheConsole().Except([.. OfARow, .. OfAConsortium]);
        var addresses = routes.SelectMany(route => Addresses.GetValueOrDefault(route, [route])).ToList();
        await using var demo = await Gateway.StartAsDeliveredAsync("--demo", "--regions", "eu,us");
        await Deadlines.EventuallyAsync(
            async () => (await demo.Client.ListIncidentsAsync()).Items.Count > 0, "the demo has an incident");
        await Deadlines.EventuallyAsync(
            async () => (await demo.Client.ListConflictsAsync()).Items.Count > 0, "the demo has a conflict");
        var incident = (await demo.Client.ListIncidentsAsync()).Items[0];
        await demo.Client.PutLedgerAccountAsync("acme");

        await VisitAsync(demo, [.. addresses, Routes.IncidentPage(incident.Id)], language);

        Assert.True(_findings.Count == 0, string.Join('\n', _findings));
        Assert.All(OfARow, route => Assert.Contains(_paths, path => path.StartsWith(route.Replace("{Id}", ""))));
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task EveryPageOfAConsortium_atLaptopAndPhoneWidth_isReadableAndAccessible()
    {
        await using var consortium = await Gateway.StartAsDeliveredAsync(
            "--Deployment:Mode=P2P", "--Consensus:Algorithm=Byzantine");

        await VisitAsync(consortium, OfAConsortium, language: null);
        await VisitAsync(consortium, OfAConsortium, "zh");

        Assert.True(_findings.Count == 0, string.Join('\n', _findings));
    }

    [BrowserFact]
    [Trait("Category", "Slow")]
    public async Task Column_thatGaveWay_isExported_andReturnsFromTheChooser()
    {
        await using var gateway = await Gateway.StartAsync();
        await gateway.Client.AcquireLockAsync("report", new AcquireLockRequest("erin", TtlMs: 600_000));
        await using var tab = await browser.OpenAsync(gateway, "/locks", Laptop with { Width = 700 });
        var token = tab.Page.Locator("th.column-fencingToken");
        await Expect(tab.Row("lock-row", "report")).ToBeVisibleAsync();
        await tab.ExpectLiveRowsAsync();
        await Expect(token).ToBeHiddenAsync();

        await tab.TestId("table-export").GetByRole(AriaRole.Button).ClickAsync();
        var export = await tab.Page.RunAndWaitForDownloadAsync(() => tab.TestId("export-csv").ClickAsync());
        Assert.Contains("token", File.ReadLines(await export.PathAsync()).First(), StringComparison.OrdinalIgnoreCase);

        await tab.TestId("table-columns").GetByRole(AriaRole.Button).ClickAsync();
        await tab.TestId("column-fencingToken").ClickAsync();
        await Expect(token).ToBeVisibleAsync();
    }

    [BrowserTheory]
    [Trait("Category", "Slow")]
    [InlineData("<p style='width: 200vw'>Text</p>", "Wider than its window")]
    [InlineData("<div style='width: 50px; overflow: auto'><table><tr><th>Fencing_token</table></div>", "Fencing_token")]
    [InlineData("<h1 style='width: 50px; overflow: hidden; text-overflow: ellipsis'>Consumers</h1>", "Consumers")]
    public async Task Clipping_ofAPageThatHidesText_isFound(string body, string expected)
    {
        await using var tab = await browser.OpenBlankAsync(new("http://127.0.0.1"));
        await tab.Page.SetContentAsync(body);

        Assert.Contains(await Clipping.FindAsync(tab), finding => finding.Contains(expected));
    }

    private static IEnumerable<string> RoutesOfTheConsole() =>
        from file in Directory.EnumerateFiles(
            Path.Combine(Paths.Repository, "src", "Dashboard", "Components"), "*.razor", SearchOption.AllDirectories)
        from route in PageDirective().Matches(File.ReadAllText(file))
        orderby route.Groups[1].Value
        select route.Groups[1].Value;

    [GeneratedRegex("""^@page "(.+)" *$""", RegexOptions.Multiline)]
    private static partial Regex PageDirective();

    private async Task VisitAsync(Gateway gateway, IReadOnlyList<string> addresses, string? language)
    {
        await using var tab = await browser.OpenAsync(gateway, "/account", Laptop with { Language = language });
        foreach (var address in addresses)
        {
            await tab.GoAsync(address);
            await CheckAsync(tab, language);

            // The first row leads to a panel or to a page of details.
            var rows = await tab.Page.Locator("main .data-table a.row[href]").EvaluateAllAsync<string[]>(
                "links => links.slice(0, 1).map(link => link.href)");
            foreach (var row in rows)
            {
                await tab.GoAsync(row);
                await CheckAsync(tab, language);
            }
        }
    }

    /// <summary>The markup is the same in both languages, so axe runs only in English.</summary>
    private async Task CheckAsync(Tab tab, string? language)
    {
        var address = new Uri(tab.Page.Url);
        _paths.Add(address.AbsolutePath);
        await Expect(tab.Page.Locator("[data-testid=skeleton]:visible, .first-rows")).ToHaveCountAsync(0);
        foreach (var look in (Look[])[Laptop, Look.Phone])
        {
            await tab.Page.SetViewportSizeAsync(look.Width, look.Height);
            var found = (await Clipping.FindAsync(tab)).ToList();
            if (language is null)
            {
                found.AddRange(await Axe.ViolationsAsync(tab, impacts: Serious));
            }

            _findings.AddRange(found.Select(each => $"{address.PathAndQuery} at {look.Width} {language}: {each}"));
        }

        await tab.Page.SetViewportSizeAsync(Laptop.Width, Laptop.Height);
    }
}
