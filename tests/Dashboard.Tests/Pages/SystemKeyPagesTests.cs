using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Components.Pages.SystemKeys;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class SystemKeyPagesTests : ConsoleContext
{
    private const string Keys = "/systems/keys?system=shop";
    private const string Markup = "<img src=x onerror=alert(1)>";

    private static readonly DateTimeOffset Now = SettableClock.Start;
    private static readonly string KeysRoute = Routes.OfSystem("shop", "keys");

    public SystemKeyPagesTests() => Gateway.Answer("GET", $"{KeysRoute}?delimiter=%3A&limit=100", new SystemKeyPage([], [], null, 0, 0));

    [Fact]
    public void List_MergesItsPages_AndSaysThatTheScanIsIncomplete()
    {
        SystemKey[] many = [.. Enumerable.Range(100, 100).Select(i => new SystemKey($"k{i}", "hash", 2, 64, null))];
        Gateway.Answer("GET", $"{KeysRoute}?delimiter=%3A&limit=100", new SystemKeyPage([], [new("user:", 5)], "a", 100, 900));
        Gateway.Answer("GET", $"{KeysRoute}?delimiter=%3A&limit=100&cursor=a", new SystemKeyPage(many, [new("user:", 2)], "b", 200, 900));
        Gateway.Answer("GET", $"{KeysRoute}?delimiter=%3A&limit=100&cursor=b", new SystemKeyPage([many[0]], [new("user:", 1)], null, 600, 900));
        Attach("redis");
        var page = Open<SystemKeysPage>(Keys);

        Eventually(page, () => Assert.Equal("About 300 of 900 keys scanned. The list is incomplete.", Find(page, "keys-progress").TextContent.Trim()));
        Assert.Contains("at least 7 keys", Line(Find(page, "keys-folder")).TextContent);
        Press(page, "keys-more");

        Eventually(page, () => Assert.Equal("The scan is complete.", Find(page, "keys-progress").TextContent.Trim()));
        Assert.Equal((100, 0), (All(page, "keys-row").Count, All(page, "keys-more").Count));
        Assert.Equal("8 keys", Line(Find(page, "keys-folder")).Children[2].TextContent.Trim());
        Assert.Equal($"{Keys}&prefix=user%3A", Find(page, "keys-folder").GetAttribute("href"));
    }

    [Fact]
    public void List_WithoutAllow_NamesTheOption()
    {
        Attach("redis", listsKeys: false);
        var page = Open<SystemKeysPage>(Keys);

        Eventually(page, () => Assert.Contains("Disabled in the settings", Find(page, "empty-state").TextContent));
        Assert.Empty(All(page, "keys-progress"));
    }

    [Theory]
    [InlineData(Markup, "text", Markup, Markup, null)]
    [InlineData("AP8=", "base64", "00 ff", "AP8=", "base64")]
    [InlineData("a\r\nb", "text", "b", "YQ0KYg==", "base64")]
    public void Edit_SendsTheVersionThatWasRead_AndKeepsTheBytes(string data, string encoding, string shown, string sent, string? sentEncoding)
    {
        var page = OpenKey("redis", "hash", new SystemKeyElement("f", "v7", new(data, encoding, 2, false)));

        Assert.EndsWith(shown, Find(page, "key-value").TextContent);
        Assert.Equal(
            new SystemActionRequest(Value: sent, Preview: "p") { Element = "f", Version = "v7", Encoding = sentEncoding },
            Confirm(page, "key-edit", SystemActions.EditKey, "k"));
    }

    [Fact]
    public void Value_ThatIsCut_CannotBeEdited_ButItsKeyCanBeDeleted()
    {
        var page = OpenKey("redis", "string", new SystemKeyElement(null, "v7", new("begin", "text", 1 << 20, true)));

        Assert.True(Find(page, "key-edit").HasAttribute("disabled"));
        Assert.Equal("whole.never", Confirm(page, "act-delete-key", SystemActions.DeleteKey, "k").Version);
    }

    [Fact]
    public void Key_ThatCannotBeCompared_IsPreviewedForDeletionOnlyWithoutItsVersion()
    {
        var preview = Routes.OfSystem("shop", "previews", SystemActions.DeleteKey, "k");
        Gateway.Answer("POST", preview, new SystemPreview("p", []));
        var page = OpenKey("redis", "hash", new SystemKeyElement("f", "v7", null), isPartial: true);

        Press(page, "act-delete-key");
        Eventually(page, () => Assert.Contains("cannot check", Find(page, "confirm-dialog").TextContent));
        Find(page, "key-force").Change(true);

        Eventually(page, () => Assert.Contains(
            "\"version\":\"*\"", Assert.Single(Gateway.Requests, each => each.Asked == $"POST {preview}").Body));
    }

    [Fact]
    public void Key_OfEtcd_HasNoActions()
    {
        var page = OpenKey("etcd", "string", new SystemKeyElement(null, "7", new("value", "text", 5, false)));

        Assert.Equal("value", Find(page, "key-value").TextContent);
        Assert.Empty(All(page, "key-edit").Concat(All(page, "act-delete-key")));
    }

    [Fact]
    public void Server_ChartsItsLoad_AndShowsNoOldFiguresDuringAnOutage()
    {
        var load = new ServerStatistics { Keys = 1200, Clients = 3, OperationsPerSecond = 40, HitRatio = 0.75, EvictionsPerSecond = 0 };
        Gateway.Rows<SystemMember>(() => [new("a:1", "primary", SystemStates.Ok, "a:1", Bytes: 2048) { System = "shop", Statistics = load }]);
        Attach("redis");
        var page = Open<ServerPage>("/systems/server?system=shop");

        Eventually(page, () => Assert.Equal(("1,200", 6), (Find(page, "server-keys").TextContent, All(page, "server-chart").Count)));
        Assert.Contains("75%", All(page, "server-chart")[2].TextContent);
        Assert.Contains("No samples", All(page, "server-chart")[5].TextContent);

        Attach("redis", freshness: SystemFreshness.Down);
        Eventually(page, () =>
        {
            page.FindComponent<ServerDetail>().Render();
            Assert.Equal("–", Find(page, "server-keys").TextContent);
        });
    }

    [Fact]
    public void Stream_AcknowledgesThePickedEntries()
    {
        var route = Routes.OfSystem("shop", "streams", "mails");
        Gateway.Answer("GET", route, new SystemStreamView("mails", 4, "1-0", "4-0", 1, [new("g", 1, 2, "2-0", null)]));
        Gateway.Answer("GET", $"{route}/groups/g/consumers", new Page<SystemConsumer>([new("a", 2, Now)], null));
        Gateway.Answer("GET", $"{route}/groups/g/pending", new Page<SystemPendingEntry>([new("1-0", "a", Now, 1), new("2-0", "a", Now, 3)], null));
        Gateway.Rows<SystemQueue>(() => []);
        Gateway.Rows<SystemLag>(() => []);
        Attach("redis");
        var page = Open<StreamPage>("/systems/stream?system=shop&stream=mails");

        Assert.Equal("Some groups have not been polled, so their state is unknown.", Find(page, "stream-diagnosis").TextContent);
        Assert.Contains("4-0", Find(page, "stream-figures").TextContent);
        Act(page, "pick", box => box.Change(true), box => box.GetAttribute("data-key") == "2-0");
        var request = Confirm(page, "act-ack-entries", SystemActions.AckEntries, "mails");

        Assert.Equal(("g", "2-0", null), (request.Group, Assert.Single(request.Ids!), request.Count));
        Eventually(page, () => Assert.Empty(All(page, "picked")));
    }

    [Fact]
    public async Task PickedRow_ThatIsGone_IsNoLongerPicked()
    {
        var route = Routes.OfSystem("shop", "streams", "mails");
        List<SystemPendingEntry> pending = [new("1-0", "a", Now, 1), new("2-0", "a", Now, 3)];
        Gateway.Answer("GET", route, new SystemStreamView("mails", 4, "1-0", "4-0", 1, [new("g", 1, 2, "2-0", null)]));
        Gateway.List($"{route}/groups/g/consumers", Array.Empty<SystemConsumer>);
        Gateway.List($"{route}/groups/g/pending", () => pending);
        Gateway.Rows<SystemQueue>(() => []);
        Gateway.Rows<SystemLag>(() => []);
        Attach("redis");
        var page = Open<StreamPage>("/systems/stream?system=shop&stream=mails");
        Act(page, "pick", box => box.Change(true), box => box.GetAttribute("data-key") == "1-0");
        Act(page, "pick", box => box.Change(true), box => box.GetAttribute("data-key") == "2-0");

        pending.RemoveAt(0);
        var table = page.FindComponent<DataTable<SystemPendingEntry>>();
        await table.InvokeAsync(table.Instance.ReloadAsync);

        Eventually(page, () => Assert.Contains("1 row selected", Find(page, "picked").TextContent));
    }

    [Fact]
    public void Stream_ShowsItsStoppedGroup_ItsAlert_ItsChartsAndAges()
    {
        var id = $"{Now.AddMinutes(-3).ToUnixTimeMilliseconds()}-0";
        var group = new SystemLag("g", "group", SystemStates.Stopped, "mails", "records", 0, [new(0, 2, 9)]) { System = "shop" };
        var alert = new HealthProblem(ProblemKinds.ReaderStuck, ProblemSeverities.Warning, group.Id, Now, 7, null, "It has stopped.", "").Completed();
        Gateway.Answer("GET", Routes.OfSystem("shop", "streams", "mails"), new SystemStreamView("mails", 9, id, id, 1, [new("g", 0, 0, id, 7)]));
        Gateway.Rows<SystemQueue>(() => [new("mails", "stream", SystemStates.Ok, 9, null) { System = "shop" }]);
        Gateway.Rows<SystemLag>(() => [group, group with { Name = "other", Reads = "mails-2" }]);
        Attach("redis");
        Feed.Snapshot(Topics.Problems, new ProblemsView(Now, [alert, (alert with { Subject = "shop/other/mails-2" }).Completed()], []));

        var page = Open<StreamPage>("/systems/stream?system=shop&stream=mails");

        Assert.Equal(
            "g has stopped: no consumer is active, and it is 7 behind in mails.", Find(page, "stream-diagnosis").TextContent);
        Eventually(page, () => Assert.Equal(["stopped", "stopped"], All(page, "row-state").Select(state => state.TextContent.Trim())));
        Assert.Contains("It has stopped.", Assert.Single(All(page, "row-problem")).TextContent);
        Assert.Equal(["length", "lag", "time"], All(page, "lag-chart").Select(chart => chart.GetAttribute("data-key")));
        Assert.Contains("3\u202fmin", Find(page, "stream-figures").TextContent);
        Assert.DoesNotContain(id, Find(page, "stream-figures").TextContent + Line(Find(page, "stream-group")).TextContent);
    }

    [Fact]
    public void Rename_ConfirmedRightAfterAnEdit_RunsWhenItsPreviewArrives()
    {
        var path = Routes.OfSystem("shop", "actions", SystemActions.RenameKey, "k");
        var preview = new SystemPreview("p", []);
        Gateway.Answer("POST", Routes.OfSystem("shop", "previews", SystemActions.RenameKey, "k"), preview);
        Gateway.Answer("POST", path, preview);
        var page = OpenKey("redis", "string", new SystemKeyElement(null, "v7", new("value", "text", 5, false)));
        Press(page, "act-rename-key");
        Type(page, "confirm-reason", "a test");

        Type(page, "act-name", "renamed");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Single(Gateway.Requests, request => request.Asked == $"POST {path}"));
    }

    private void Attach(string kind, bool listsKeys = true, string freshness = SystemFreshness.Live)
    {
        var none = new Dictionary<string, int>();
        var system = new SystemView("shop", kind, $"{kind}://shop", freshness, Now, [], kind == "redis" ? SystemActions.All : [], true, none, none, 0);
        Feed.Snapshot(Topics.Systems, new Page<SystemView>([system with { Capabilities = listsKeys ? [SystemCapabilities.Keys] : null }], null));
    }

    private IRenderedComponent<SystemKeysPage> OpenKey(
        string kind, string type, SystemKeyElement element, bool isPartial = false)
    {
        Gateway.Answer("GET", $"{KeysRoute}:content?key=k&limit=50", new SystemKeyContent(new("k", type, 1, 64, null), "whole.never", isPartial, [element], null));
        Attach(kind);
        return Open<SystemKeysPage>($"{Keys}&key=k");
    }

    /// <returns>The request that executed the action.</returns>
    private SystemActionRequest Confirm<T>(IRenderedComponent<T> page, string button, string action, string target)
        where T : IComponent
    {
        Array.ForEach(["previews", "actions"], step => Gateway.Answer("POST", Routes.OfSystem("shop", step, action, target), new SystemPreview("p", [])));
        Press(page, button);
        Type(page, "confirm-reason", "a test");
        TypeName(page);
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        var request = Gateway.Requests.Single(request => request.Asked == $"POST {Routes.OfSystem("shop", "actions", action, target)}");
        return JsonSerializer.Deserialize<SystemActionRequest>(request.Body!, ContractJson.Options)!;
    }
}
