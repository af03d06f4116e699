using System.Text.RegularExpressions;
using Quorate.Client;
using Xunit.Abstractions;

namespace Quorate.EndToEnd.ClickThrough;

/// <summary>Uses the whole console of the demo by clicks, as <see cref="ConsoleWalk"/> describes.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed partial class ClickThroughTests(Chromium browser, ITestOutputHelper output)
{
    private const string Team = RoleView.DeveloperOf + LongNames.Prefix;

    /// <summary>Unlike a developer, this role cannot read the cluster.</summary>
    private const string DataOnly = "data-only";

    private const string Account = "ada";

    private static readonly string[] Regions = ["eu", "us"];

    [BrowserTheory]
    [Trait("Category", "Smoke")]
    [InlineData(Team, 1280)]
    public Task Console_onALaptop_worksForATeam(string role, int width) => Console_worksWhenItIsUsed(role, width);

    /// <summary>Each walk takes minutes. CI covers both widths as the administrator, who has every control.</summary>
    [BrowserTheory]
    [Trait("Category", "Extended")]
    [InlineData(Team, 390)]
    [InlineData("viewer", 1280)]
    [InlineData("viewer", 390)]
    public Task Console_worksForTheOtherRolesAndWidths(string role, int width) =>
        Console_worksWhenItIsUsed(role, width);

    [BrowserTheory]
    [InlineData(DataOnly, 1280)]
    [InlineData(AccessRoles.Admin, 1280)]
    [InlineData(AccessRoles.Admin, 390)]
    public async Task Console_worksWhenItIsUsed(string role, int width)
    {
        await using var demo = await StartDemoAsync();
        var look = width == Look.Phone.Width ? Look.Phone : Look.Light;
        await using var tab = await browser.OpenAsync(demo, "/", look, await TokenOfAsync(demo, Account, [role]));
        var walk = new ConsoleWalk(tab, demo, output.WriteLine);

        await walk.RunAsync();

        string[] findings = [.. walk.Findings, .. await DeniedRequestsAsync(demo)];
        Assert.True(findings.Length == 0, string.Join('\n', findings));

        // A walk that finds no controls has no findings either.
        Assert.All(["kv-panel", "document-panel", "lock-panel"], panel => Assert.Contains(panel, walk.Reached));
        Assert.NotEqual(0, walk.Dialogs);
        Assert.NotEqual(0, walk.Menus);
        if (role == AccessRoles.Admin)
        {
            Assert.Empty(PagesOfTheMenu().Except(walk.Reached));
        }
    }

    private static async Task<string> TokenOfAsync(Gateway demo, string account, string[] roles)
    {
        await demo.Client.PutAccountAsync(account, roles);
        return (await demo.Client.IssueTokenAsync(account)).Token;
    }

    private static async Task<Gateway> StartDemoAsync()
    {
        var demo = await Gateway.StartAsDeliveredAsync(
            "--demo", "--regions", string.Join(',', Regions), "--Regions:NodesPerRegion=3",
            "--Cluster:ElectionTimeoutMs=3000-4000");
        await LongNames.CreateAsync(demo.Client);
        await demo.Client.PutRoleAsync(DataOnly, [new(AccessAreas.Data, AccessLevels.Manage, LongNames.Prefix)]);
        await Deadlines.EventuallyAsync(
            async () => (await demo.Client.ListConflictsAsync()).Items.Count > 0, "the demo has a conflict");
        return demo;
    }

    /// <summary>
    /// A page can hide a denial, but the audit log has each. The gateway appends them in the background and in order,
    /// so the log is complete when it has a later denial of another account.
    /// </summary>
    private static async Task<List<string>> DeniedRequestsAsync(Gateway demo)
    {
        using var http = new HttpClient { BaseAddress = demo.Address };
        var stranger = new QuorateClient(http, await TokenOfAsync(demo, "last", []));
        List<string> denied = [];
        foreach (var region in Regions)
        {
            await Assert.ThrowsAsync<QuorateException>(() => stranger.In(region).GetLockAsync("last"));
            await Deadlines.EventuallyAsync(
                async () => (await DenialsAsync(region, "last")).Count > 0, "the audit log has the last denial");
            var entries = await DenialsAsync(region, Account);
            denied.AddRange(entries.Select(entry => $"Denied: {entry.OperationId} {entry.Resource}"));
        }

        return [.. denied.Distinct()];

        async Task<IReadOnlyList<AuditEntry>> DenialsAsync(string region, string account) =>
            (await demo.Client.In(region).ListAuditAsync(account, result: ErrorCodes.Forbidden)).Items;
    }

    /// <summary>The demo is not a consortium.</summary>
    private static IEnumerable<string> PagesOfTheMenu() =>
        from file in Directory.EnumerateFiles(
            Path.Combine(Paths.Repository, "src", "Dashboard", "Components"), "*.razor", SearchOption.AllDirectories)
        where !file.Contains("Consortium")
        from page in MenuPage().Matches(File.ReadAllText(file))
        select page.Groups[1].Value;

    [GeneratedRegex("""^@page "(.+)"\s+@attribute \[MenuPage""", RegexOptions.Multiline)]
    private static partial Regex MenuPage();
}
