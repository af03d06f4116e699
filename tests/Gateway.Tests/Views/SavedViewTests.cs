using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.Overview;
using Quorate.Gateway.Tests.Access;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Views;

/// <summary>Saved views and their overviews, for callers with different permissions.</summary>
[Collection(nameof(PermissionCluster))]
public sealed class SavedViewTests(PermissionCluster cluster)
{
    private ApiClient Admin => cluster.Gateway.Api;

    [Theory]
    [InlineData("""{"regions":["mars"]}""", "regions")]
    [InlineData("""{"systems":["none"]}""", "systems")]
    [InlineData("""{"prefixes":[""]}""", "prefixes")]
    [InlineData("""{"prefixes":["a","b","c","d","e","f","g","h","i","j","k","l","m","n","o","p","q"]}""", "prefixes")]
    public async Task View_WithAnInvalidSelection_IsRejected(string body, string field) =>
        (await Admin.PutAsync(Routes.SavedView("invalid"), body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Fact]
    public async Task Overview_OfAView_HasItsRowsWithinTheGrants_AndSurvivesItsDeletion()
    {
        using var http = new HttpClient { BaseAddress = cluster.Gateway.Address };
        var (admin, token) = (new QuorateClient(http, cluster.Gateway.Token), await cluster.TokenAsync("developer:team/a"));
        var developer = new QuorateClient(http, token);
        foreach (var (region, name) in ((string, string)[])[("eu", "team/a"), ("eu", "crew/b"), ("eu", "other/c"), ("us", "team/a2")])
        {
            await admin.In(region).AcquireLockAsync(name, new AcquireLockRequest("worker", TtlMs: 300_000));
        }

        await admin.PutSavedViewAsync("team", new(["eu"], [SystemView.Own], ["team/", "crew/"]));

        await Eventually.HoldsAsync(async () => (await admin.GetSavedViewOverviewAsync("team")).Locks is { Held: 2, Trend: not null });
        var (whole, part) = (await admin.GetSavedViewOverviewAsync("team"), await developer.GetSavedViewOverviewAsync("team"));
        Assert.Equal(["crew/b", "team/a"], whole.Locks.Rows.Select(row => row.Name).Order());
        Assert.Equal(("eu", new AppliedView("team", false)), (Assert.Single(whole.Sources).Region, whole.View));
        Assert.Equal("team/a", Assert.Single(part.Locks.Rows).Name);
        Assert.Equal(["crew/b", "team/a"], await LocksAsync(admin));
        Assert.Equal(["team/a"], await LocksAsync(developer));
        Assert.All((await admin.In("all").ListViewRowsAsync<SystemMember>("team", null, 100)).Items, row => Assert.Equal("eu", row.Region));
        Assert.True(await developer.GetSavedViewAsync("team") is { IsRestricted: true, Prefixes: ["team/"] });
        Assert.DoesNotContain("crew", await cluster.SnapshotAsync(token, $"{Topics.Overview}:all/all/team"));
        using var manager = await cluster.WithAsync(AccessAreas.Cluster, AccessLevels.Manage, "");
        (await manager.PutAsync(Routes.SavedView("team"), "{}")).Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);

        await admin.DeleteSavedViewAsync("team");

        Assert.DoesNotContain((await admin.ListSavedViewsAsync()).Items, view => view.Name == "team");
        (await Admin.GetAsync($"{Routes.Overview}?view=team")).Problem(HttpStatusCode.NotFound, ErrorCodes.ViewNotFound);
        (await Admin.GetAsync($"{Routes.SystemRows(SystemFacets.Locks)}?view=team")).Problem(HttpStatusCode.NotFound, ErrorCodes.ViewNotFound);
        Assert.Contains("\"isMissing\":true", await cluster.SnapshotAsync(token, $"{Topics.Overview}:all/all/team"));

        static async Task<IEnumerable<string>> LocksAsync(QuorateClient caller) =>
            (await caller.In("all").ListViewRowsAsync<SystemLock>("team", null, 100)).Items.Select(row => row.Name);
    }

    [Fact]
    public void Overview_WithoutAccessToTheCluster_OmitsCustomAlertsOnItsMetrics()
    {
        var alert = new HealthProblem(ProblemKinds.Custom, ProblemSeverities.Critical, "big quorate_state_bytes", DateTimeOffset.UnixEpoch, 1, null, "", "").Completed();
        var facets = SystemFacets.All.Select(facet => new FacetState(facet, [], [], [], [])).ToList();
        var reading = new OverviewReading(DateTimeOffset.UnixEpoch, [null], facets, [alert], [], hasData: true);
        var queues = new AccessGrant(AccessAreas.Queues, AccessLevels.Read);

        Assert.Empty(reading.SnapshotFor(new Rights(null, [], [queues])).Problems);
        Assert.Single(reading.SnapshotFor(new Rights(null, [], [queues, new(AccessAreas.Cluster, AccessLevels.Read)])).Problems);
    }

    [Fact]
    public async Task Overview_WithoutAccessToTheCluster_HasOnlyTheCallersObjects()
    {
        await Admin.PutAsync(Routes.Queue("solo/a"), "{}");
        await Admin.PutAsync(Routes.Queue("foreign/b"), "{}");
        using var limited = await cluster.WithAsync(AccessAreas.Queues, AccessLevels.Read, "solo/");
        using var keys = await cluster.WithAsync(AccessAreas.Keys, AccessLevels.Read, "solo/");

        await Eventually.HoldsAsync(async () => (await limited.GetAsync(Routes.Overview)).Text.Contains("solo/a"));

        var text = (await limited.GetAsync(Routes.Overview)).Ok().Text;
        var overview = JsonSerializer.Deserialize<OverviewView>(text, ContractJson.Options)!;
        Assert.DoesNotContain("foreign", text);
        Assert.All(overview.Sources, source => Assert.True(source is { NodeCount: 0, Nodes: [], Terms: [] }));
        Assert.All<OverviewPanel>(
            [overview.Topology, overview.Leaders, overview.Locks, overview.Conflicts, overview.Lag],
            panel => Assert.True(panel is { IsRestricted: true, Listed: [], Trend: null }));
        foreach (var (caller, path) in ((ApiClient, string)[])
            [(limited, Routes.SavedViews), (limited, $"{Routes.Overview}?at=2026-05-01T12:30:00Z"), (keys, Routes.Overview)])
        {
            Assert.Equal(AccessAreas.Cluster, (await caller.GetAsync(path)).Ok(HttpStatusCode.Forbidden)["area"].GetString());
        }

        Assert.Equal(AccessAreas.Queues, (await keys.GetAsync(Routes.SystemRows(SystemFacets.Queues)))["area"].GetString());
    }
}
