namespace Quorate.EndToEnd.Wine;

/// <summary>The unmodified programs on Microsoft's Windows runtime. scenario.sh has the steps.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class WineTests(Chromium browser)
{
    [WineFact]
    public async Task Programs_OnTheWindowsRuntime_ServeAndRecover()
    {
        using var folder = new TempDirectory();
        var scripts = Paths.Repository + "e2e/Wine";
        var scenario = Terminal.RunAsync(
            $"""
            cd '{folder.Path}'
            '{scripts}/prepare.sh' '{Path.GetDirectoryName(Paths.Built("src/Cli", "quorate"))}' wine
            source wine/env
            trap 'wineserver64 -k || true; wineserver64 -w' EXIT
            '{scripts}/scenario.sh' {string.Join(' ', FreePort.Next(5))}
            """,
            gateway: null);
        try
        {
            await Deadlines.EventuallyAsync(
                () => Task.FromResult(scenario.IsCompleted || File.Exists(folder.Sub("link"))),
                "the gateway prints its link",
                Deadlines.Script);
            await BrowseAsync(new Uri(await File.ReadAllTextAsync(folder.Sub("link"))));
        }
        finally
        {
            await File.WriteAllTextAsync(folder.Sub("browsed"), "");
            Assert.EndsWith("Passed", await scenario);
        }
    }

    private async Task BrowseAsync(Uri link)
    {
        await using var tab = await browser.OpenBlankAsync(new Uri(link, "/"));
        await tab.GoAsync(link.PathAndQuery);
        await tab.ExpectQuorumAsync("3 of 3 voters healthy");
        await Expect(tab.TestId("account")).ToHaveTextAsync("admin");
        foreach (var page in (string[])["/topology", "/leaders", "/locks", "/queues", "/conflicts", "/replication"])
        {
            await tab.GoAsync(page);
        }
    }

    private sealed class WineFactAttribute : FactAttribute
    {
        public WineFactAttribute()
        {
            Skip = Chromium.WhyMissing ?? LocalServer.WhyMissing("redis-server", "curl");
            if (Paths.Architecture != "x64" || !File.Exists("/usr/lib/wine/wine64"))
            {
                Skip = "Debian's wine64 for x64 is not installed";
            }
        }
    }
}
