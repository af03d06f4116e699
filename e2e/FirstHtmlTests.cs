namespace Quorate.EndToEnd;

/// <summary>What a document contains before its circuit has started, and that the circuit keeps it.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class FirstHtmlTests(Chromium browser)
{
    private const string Jobs = "/queues/jobs?system=shop&queue=bull%3Amail&view=failed";

    /// <summary>Records each state of the page that is loading, or that lacks the element in the fragment.</summary>
    private const string Watch = """
        addEventListener('DOMContentLoaded', () => {
            window.flashes = [];
            const look = () => {
                if (document.querySelector('main .mud-skeleton:not([inert] *)')) flashes.push('skeleton');
                if (!document.querySelector(decodeURIComponent(location.hash.slice(1)) || 'main')) flashes.push('no data');
                if (!document.title) flashes.push('no title');
            };
            look();
            new MutationObserver(look).observe(document.documentElement, { childList: true, subtree: true });
        });
        """;

    [BullMqFact]
    public async Task Pages_haveTheirDataInTheDocument_andKeepItWhenTheCircuitStarts()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = await FailJobAsync(redis);
        await using var gateway = await Gateway.StartAsDeliveredAsync(["--Systems:shop", $"redis://{redis.Address}"]);
        await gateway.Client.AcquireLockAsync("shop/door", new AcquireLockRequest("alice", TtlMs: 600_000));
        await using var tab = await browser.OpenAsync(gateway, "/alerts");
        var alert = tab.Row("alert", ProblemKinds.JobsFailed).GetByRole(AriaRole.Heading);
        var incident = await alert.GetByRole(AriaRole.Link).GetAttributeAsync("href");
        (string Path, string Data)[] pages =
        [
            ("/", "[data-testid=overview-row][data-key='shop/door']"),
            ("/topology", ".row[data-key=n1]"),
            ("/leaders", ".row"),
            ("/locks", ".row[data-key='shop/door']"),
            ("/queues", ".row[data-key*='bull:mail']"),
            ("/conflicts", "[data-testid=empty-state]"),
            ("/replication", ".row[data-key$='/log']"),
            (incident!, "[data-testid=incident-object]"),
            (Jobs, "[data-testid=job-row]"),
        ];

        await tab.Page.AddInitScriptAsync(Watch);
        foreach (var (path, data) in pages)
        {
            // A read that is too slow is left to the circuit, as the first one on a busy machine can be.
            await Deadlines.EventuallyAsync(() => IsCompleteAsync(gateway.Http, path), $"the document of {path} is complete");
            await tab.GoAsync($"{path}#{Uri.EscapeDataString(data)}");
            await tab.ExpectLiveRowsAsync();
            var flashes = await tab.Page.EvaluateAsync<string[]>("[...new Set(flashes)]");
            Assert.True(flashes.Length == 0, $"{path}: {string.Join(", ", flashes)}");
        }
    }

    [BullMqFact]
    [Trait("Category", "Extended")]
    public async Task FilteredOverview_hasOneCount_andAnEarlierAddressStaysUnderTheSubPath()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = await FailJobAsync(redis);
        await using var gateway = await Gateway.StartAsync("--Systems:shop", $"redis://{redis.Address}", "--Gateway:PathBase", "/q");
        await using var tab = await browser.OpenAsync(gateway, "/q/?system=shop");
        await Expect(tab.QuorumSentence).ToHaveTextAsync("1 open incident");
        await Expect(tab.TestId("nav-alerts-badge")).ToHaveTextAsync("1");

        await tab.GoAsync("/q/?system=quorate");
        await Expect(tab.QuorumSentence).ToHaveTextAsync("No open incidents in this view");
        await Expect(tab.TestId("nav-alerts-badge")).ToHaveCountAsync(0);

        await tab.GoAsync("/q/systems/shop");
        await Expect(tab.QuorumSentence).ToHaveTextAsync("1 open incident");
    }

    [Fact]
    public async Task Document_hasOnlyWhatItsAccountMayRead()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync([]);
        await gateway.Client.AcquireLockAsync("shop/door", new AcquireLockRequest("alice", TtlMs: 600_000));
        await gateway.Client.AcquireLockAsync("bank/vault", new AcquireLockRequest("bob", TtlMs: 600_000));
        await gateway.Client.PutRoleAsync("shop", [new AccessGrant(AccessAreas.Locks, AccessLevels.Read, "shop/")]);
        await gateway.Client.PutAccountAsync("clerk", ["shop"]);
        var issued = await gateway.Client.IssueTokenAsync("clerk");
        using var clerk = new HttpClient { BaseAddress = gateway.Address };
        clerk.DefaultRequestHeaders.Authorization = new("Bearer", issued.Token);

        foreach (var path in new[] { "/", "/locks" })
        {
            await AwaitDocumentAsync(gateway.Http, path, "bank/vault");
            var document = await AwaitDocumentAsync(clerk, path, "shop/door");
            Assert.DoesNotContain("bank/vault", document, StringComparison.Ordinal);
        }

        await gateway.Client.ForceReleaseLockAsync("shop/door", "the test needs an empty list");
        await AwaitDocumentAsync(clerk, "/locks", "No rows that your account may read");
    }

    [BullMqFact]
    [Trait("Category", "Extended")]
    public async Task FrozenRedis_doesNotHoldTheDocument_andTheCircuitCompletesIt()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var library = await FailJobAsync(redis);
        await using var gateway = await Gateway.StartAsDeliveredAsync(["--Systems:shop", $"redis://{redis.Address}"]);
        await AwaitDocumentAsync(gateway.Http, Jobs, "job-row");

        redis.Pause();
        var document = await gateway.Http.GetStringAsync(Jobs);
        redis.Continue();

        Assert.Contains("data-testid=\"jobs-figures\"", document, StringComparison.Ordinal);
        Assert.Contains("data-testid=\"skeleton\"", document, StringComparison.Ordinal);
        await using var tab = await browser.OpenAsync(gateway, Jobs);
        await Expect(tab.TestId("job-row")).ToHaveCountAsync(1);
    }

    private static async Task<ScriptedJobDriver> FailJobAsync(RedisServer redis)
    {
        var library = new ScriptedJobDriver(ScriptedJobDriver.BullMq6, redis.Port) { IsBroken = true };
        await library.AddAsync("welcome", "Template not found");
        await library.StartWorkerAsync();
        await Deadlines.EventuallyAsync(async () => (await library.CountAsync()).Failed == 1, "the job has failed");
        return library;
    }

    private static async Task<bool> IsCompleteAsync(HttpClient http, string path) =>
        !(await http.GetStringAsync(path)).Contains("mud-skeleton-", StringComparison.Ordinal);

    private static async Task<string> AwaitDocumentAsync(HttpClient http, string path, string part)
    {
        var document = "";
        await Deadlines.EventuallyAsync(
            async () =>
            {
                document = await http.GetStringAsync(path);
                return document.Contains(part, StringComparison.Ordinal);
            },
            $"the document of {path} has {part}");
        return document;
    }
}
