using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.ClickThrough;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class LongNameTests(Chromium browser)
{
    private static readonly (string Path, string Kind, string[] Columns)[] Lists =
    [
        ("/locks", "lock", ["owner", "waiters", "firstWaiter", "longestWaitMs"]),
        ("/queues", "queue", ["ready", "inFlight", "dead"]),
        ("/leaders", "election", ["leader", "waiting", "changeCause"]),
        ("/counters", "counter", ["value"]),
    ];

    [BrowserFact]
    public async Task LongName_isShortenedInItsMiddle_beforeAColumnIsHidden()
    {
        await using var gateway = await Gateway.StartAsync();
        await LongNames.CreateAsync(gateway.Client);
        await using var tab = await browser.OpenAsync(gateway, "/");
        foreach (var (path, kind, columns) in Lists)
        {
            await tab.GoAsync(path);
            await tab.ExpectLiveRowsAsync();

            var name = tab.Page.Locator("main [data-tail]").Filter(new() { HasText = LongNames.Of(kind) });
            await Expect(name).ToHaveAttributeAsync("data-tail", new Regex($"{kind[^4..]}$"));
            await Expect(name).ToHaveAttributeAsync("title", LongNames.Of(kind));
            foreach (var column in columns)
            {
                await Expect(tab.Page.Locator($"th.column-{column}").First).ToBeVisibleAsync();
            }

            Assert.Empty(await Clipping.FindAsync(tab));
        }
    }
}
