using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Pages.Jobs;
using Quorate.Dashboard.Components.Pages.Systems;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class SystemHomeTests : ConsoleContext
{
    private const string Stored = "redis://monitor:***@cache:6379?locks=job%3A&allow=keys&sentinelPassword=***";

    private static readonly string Path = Routes.OfSystem("jobs");

    private static readonly SystemView Redis = new(
        "jobs", "redis", "redis://cache:6379", SystemFreshness.Live, SettableClock.Start, [], [], IsKept: true,
        new Dictionary<string, int>(), new Dictionary<string, int>(), Commands: 100)
    {
        Version = "7.2.4",
        Types = new Dictionary<string, int> { ["primary"] = 1, ["bullmq"] = 2, ["sidekiq"] = 1, ["stream"] = 2 },
    };

    public SystemHomeTests()
    {
        var load = new ServerStatistics { MaxMemoryBytes = 4096, OperationsPerSecond = 900 };
        Gateway.Rows<SystemMember>(() =>
        [
            new("a", "primary", SystemStates.Ok, "a", Bytes: 1024) { System = "jobs", Statistics = load },
            new("b", "replica", SystemStates.Ok, "b", Bytes: 1024) { System = "jobs", Statistics = load },
        ]);
        Gateway.Rows<SystemQueue>(() => [Queue("mail", ready: 1200, failed: 3), Queue("sms", ready: 84, failed: 4)]);
        Gateway.Answer("GET", $"{Path}/connection", new SystemConnection("jobs", Stored, 17));
        Gateway.Answer("POST", $"{Path}/connection:test", Redis);
        Gateway.Answer("POST", Routes.TestSystem, Redis);
        Show(Redis);
    }

    [Theory]
    [InlineData("/systems/jobs", "jobs", "summary", null)]
    [InlineData("/systems/keys/streams?sort=name", "keys", "streams", null)]
    [InlineData("/systems/jobs?system=shop&view=workers", "shop", "workers", null)]
    [InlineData("/systems/jobs?system=shop", "shop", "queues", null)]
    [InlineData("/systems/keys?system=shop&key=a", "shop", "keys", null)]
    [InlineData("/queues/jobs?system=shop&queue=bull%3Amail", "shop", "queues", "bull:mail")]
    [InlineData("/replication/group?system=events&group=billing", "events", "groups", "billing")]
    public void Page_HasOnePlace(string address, string system, string tab, string? item) =>
        Assert.Equal(new SystemPlace(system, tab, item), SystemTabs.At(address));

    [Fact]
    public void SystemWithTheNameOfAPage_HasItsHome()
    {
        var route = new Microsoft.AspNetCore.Components.RouteData(typeof(SystemJobsPage), new Dictionary<string, object?>());

        Assert.Equal("jobs", SystemHomePage.Resolve(route, SystemTabs.Home("jobs")).RouteValues["Name"]);
        Assert.Same(route, SystemHomePage.Resolve(route, JobPlaces.OfSystem("jobs")));
    }

    [Fact]
    public void Figures_SumTheQueuesAndPrimaries_AndAreUnknownInAnOutage()
    {
        var page = OpenHome();
        Eventually(page, () => Assert.Equal(["1,284", "7", Format.Bytes(1024), Format.Unknown], Figures(page)));

        Show(Redis with { ReadAt = Redis.ReadAt!.Value.AddSeconds(5), Commands = 170 });
        Eventually(page, () => Assert.Equal(Format.PerSecond(14), Figures(page)[^1]));

        Show(Redis with { Freshness = SystemFreshness.Down });
        Eventually(page, () => Assert.Equal([Format.Unknown], Figures(page).Distinct()));
    }

    [Fact]
    public void Edit_FromALink_KeepsOptionsAndSecrets_AndReturns()
    {
        Gateway.Answer("PUT", Path, Redis);
        var page = OpenHome("?enable=retry-jobs&back=%2Fqueues");

        Eventually(page, () => Assert.Equal(
            "Connected: Redis 7.2.4 with 1 primary, 3 job queues (BullMQ, Sidekiq), 2 streams", Find(page, "system-found").TextContent));
        Assert.Contains("Repair jobs", Find(page, "system-allow-wanted").ParentElement!.TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/queues", Address));
        var saved = Gateway.Requests.Single(request => request.Asked == $"PUT {Path}");
        Assert.Equal("17", saved.Headers["If-Match"]);
        Assert.Equal(
            "redis://monitor:***@cache:6379?locks=job%3A&sentinelPassword=***&allow=retry-jobs,run-jobs,pause-queue,resume-queue,keys",
            System.Text.Json.JsonElement.Parse(saved.Body!).GetProperty("connectionString").GetString());
    }

    [Fact]
    public void Edit_DuringAnOutage_CanBeSaved_WithAWarning()
    {
        var down = Redis with { Freshness = SystemFreshness.Down, ReadAt = null };
        Gateway.Answer("POST", $"{Path}/connection:test", down);
        Gateway.Answer("PUT", Path, down);
        Show(down);
        var page = OpenHome("?enable=retry-jobs");

        Find(page, "system-unverified");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == $"PUT {Path}"));
    }

    [Fact]
    public void Edit_FromTheOfferOfDormancy_SetsTheOption()
    {
        var page = OpenHome("?enable=dormant");

        Eventually(page, () => Assert.Contains("dormant=1d", All(page, "command")[^1].TextContent));
        Assert.True(Find(page, "system-dormant").HasAttribute("checked"));
    }

    [Fact]
    public void Add_IsPresetToGranted_MasksOnlySecrets_AndReplacesNothing()
    {
        Gateway.Refuse("GET", Routes.OfSystem("other", "connection"), FakeGateway.Problem(404, ErrorCodes.NotFound));
        Gateway.Answer("PUT", Routes.OfSystem("other"), Redis);
        var page = Open<SystemsPage>("/systems?add=true");
        Type(page, "system-name", "jobs");
        Type(page, "system-connection", "redis://u:hunter2@cache?queues=q:&allow=replay");
        Press(page, "system-test");

        Find(page, "system-tested");
        Eventually(page, () => Assert.Contains("exists", ErrorAt(page, "system-name")));
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));
        Type(page, "system-name", "other");
        Eventually(page, () => Assert.Contains(
            "redis://u:***@cache?queues=q:&dormant=1d&allow=replay&payloads=granted",
            All(page, "command")[^1].TextContent));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/systems/other", Address));
        Assert.Equal("0", Gateway.Requests.Single(request => request.Asked.StartsWith("PUT", StringComparison.Ordinal)).Headers["If-Match"]);
    }

    [Theory]
    [InlineData("cache:6379", "redis")]
    [InlineData("u:p@broker:9092?groups=a:1", "kafka")]
    [InlineData("10.0.0.1:7000", "redis etcd kafka")]
    [InlineData("rediss://cache:6379", "rediss")]
    public void BareAddress_IsTriedAsTheKindsThatItsPortAllows(string text, string kinds) => Assert.Equal(
        kinds.Split(' '), Dashboard.Model.SystemForm.Completions(text).Select(completed => completed.Split("://")[0]));

    [Fact]
    public void Add_CompletesABareAddress_WithTheKindThatResponds()
    {
        Gateway.Refuse("GET", Routes.OfSystem("other", "connection"), FakeGateway.Problem(404, ErrorCodes.NotFound));
        Gateway.Answer("PUT", Routes.OfSystem("other"), Redis);
        var page = Open<SystemsPage>("/systems?add=true");
        Type(page, "system-name", "other");
        Type(page, "system-connection", "cache:7000");
        Press(page, "system-test");
        Find(page, "system-tested");

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/systems/other", Address));
        Assert.Contains("redis://cache:7000", Gateway.Requests.Single(request => request.Asked == $"PUT {Routes.OfSystem("other")}").Body);
    }

    [Fact]
    public void ConfiguredSystem_NamesItsSetting_AndCannotBeSaved()
    {
        Show(Redis with { IsKept = false });
        Gateway.Answer("GET", $"{Path}/connection", new SystemConnection("jobs", Stored, 0) { Setting = "Systems:jobs" });
        var page = OpenHome();

        Press(page, "system-edit");

        Assert.Contains("Systems__jobs", Find(page, "system-configured").TextContent);
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));
        Assert.Empty(All(page, "system-remove"));
    }

    private static SystemQueue Queue(string name, long ready, long failed) =>
        new($"bull:{name}", JobLibraries.BullMq, SystemStates.Ok, ready, null)
        {
            System = "jobs",
            Jobs = new(JobLibraries.BullMq, name, ready, Delayed: 0, Active: 0, failed, IsPaused: false, Workers: 1),
        };

    private static string[] Figures(IRenderedComponent<SystemHomePage> page) =>
        [.. All(page, "system-figure").Select(figure => figure.QuerySelector("b")!.TextContent)];

    private void Show(SystemView system) => Feed.Snapshot(Topics.Systems, new Page<SystemView>([system], null));

    private IRenderedComponent<SystemHomePage> OpenHome(string query = "")
    {
        Live.Start();
        Services.GetRequiredService<Dashboard.Live.Ticker>().Start();
        Navigate(SystemTabs.Home("jobs") + query);
        return Framed<SystemHomePage>(builder =>
        {
            builder.OpenComponent<SystemHomePage>(0);
            builder.AddComponentParameter(1, nameof(SystemHomePage.Name), "jobs");
            builder.CloseComponent();
        });
    }
}
