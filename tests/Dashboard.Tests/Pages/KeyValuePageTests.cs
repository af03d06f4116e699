using System.Text.Json;
using AngleSharp.Dom;
using Quorate.Dashboard.Components.Pages.Kv;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class KeyValuePageTests : ConsoleContext
{
    [Fact]
    public void Page_Keys_AreReadOverRest()
    {
        var page = Show("/kv", Examples.Key("a", "{\"x\":1}", 77), Examples.Key("b"));

        Assert.Equal(["a", "b"], Names(page));
        Assert.Contains("{\"x\":1}", Line(All(page, "kv-row")[0]).TextContent);
        Assert.Contains("77", Line(All(page, "kv-row")[0]).TextContent);
    }

    [Fact]
    public void Export_ValuesThatTheListLeavesOut_AreInTheFile()
    {
        var receive = JSInterop.SetupModule("./_content/Quorate.Dashboard/dashboard.js").Setup<string>("receive", _ => true);
        var large = Examples.Key("large") with { Value = null, Truncated = true };
        var page = Show("/kv", large with { Key = "gone" }, large);
        Gateway.Answer("GET", "/api/v1/kv/large", Examples.Key("large", "12345"));
        Gateway.Refuse("GET", "/api/v1/kv/gone", FakeGateway.Problem(404, ErrorCodes.KeyNotFound));

        Menu(page, "table-export");
        Press(page, "export-csv");

        Eventually(page, () => Assert.Single(receive.Invocations));
        using var file = new StreamReader(((Microsoft.JSInterop.DotNetStreamReference)receive.Invocations.Single().Arguments[0]!).Stream);
        Assert.StartsWith("large,12345,", Assert.Single(file.ReadToEnd().Trim().Split("\r\n").Skip(1)));
    }

    [Fact]
    public void Page_KeyWritten_AppearsWithoutReload()
    {
        var page = Show("/kv", Examples.Key("a"));
        Gateway.List(Routes.Kv, () => (KeyView[])[Examples.Key("a"), Examples.Key("b")]);

        Feed.Delta(Topics.Kv, new KvPayload([Examples.Key("b", "2", 8)], [], 2));

        Eventually(page, () => Assert.Equal(["a", "b"], Names(page)));
    }

    [Fact]
    public void Prefix_Entered_StandsInTheUrlAndReadsThere()
    {
        var page = Show("/kv", Examples.Key("a"));
        Gateway.List(Routes.Kv, () => (KeyView[])[Examples.Key("app/x")]);

        Type(page, "kv-prefix", "app/");

        Eventually(page, () => Assert.Equal("/kv?prefix=app%2F", Address));
        Eventually(page, () => Assert.Equal(["app/x"], Names(page)));
        Assert.Contains(Gateway.Requests, request => request.Asked.StartsWith("GET /api/v1/kv?prefix=app%2F&", StringComparison.Ordinal));
    }

    [Fact]
    public void Folders_AboveAndBelow_LeadThere()
    {
        Gateway.Answer("GET", "/api/v1/kv:folders?limit=500", new Page<KeyFolderView>([new("/"), new("app/"), new("shop/")], null));
        Gateway.Answer("GET", "/api/v1/kv:folders?prefix=app%2F&limit=500", new Page<KeyFolderView>([new("app/ap/")], "more"));
        Gateway.Answer("GET", "/api/v1/kv:folders?prefix=app%2Feu%2F&limit=500", new Page<KeyFolderView>([new("app/eu/a/"), new("app/eu/b/")], null));
        Gateway.List(Routes.Kv, () => (KeyView[])[Examples.Key("app/eu/a/x")]);

        var page = Open<KeyValuePage>("/kv?prefix=app%2Feu%2F");
        Feed.Snapshot(Topics.Kv, new KvPayload([], [], 1));

        Eventually(page, () => Assert.Equal(["", "/", "app/", "app/ap/", "app/eu/", "app/eu/a/", "app/eu/b/", "shop/"], All(page, "kv-folder").Select(folder => folder.GetAttribute("data-key"))));
        Assert.Equal(["All keys", "/", "app/", "ap/", "eu/", "a/", "b/", "shop/"], All(page, "kv-folder").Select(folder => folder.TextContent));
        Assert.Equal("/kv?prefix=app%2Feu%2Fb%2F", All(page, "kv-folder")[6].GetAttribute("href"));
        Assert.Equal("app/eu/", Assert.Single(Query(page, "[data-testid=kv-folder][aria-current]")).GetAttribute("data-key"));

        Gateway.Answer("GET", "/api/v1/kv:folders?limit=500", new Page<KeyFolderView>([new("app/"), new("new/"), new("shop/")], null));
        Feed.Delta(Topics.Kv, new KvPayload([Examples.Key("new/x", "2", 8)], [], 2));
        Eventually(page, () => Assert.Contains(All(page, "kv-folder"), folder => folder.TextContent == "new/"));
    }

    [Fact]
    public void Folders_Unfolded_AreReadAndTheOpenOneStays()
    {
        Gateway.Answer("GET", "/api/v1/kv:folders?limit=500", new Page<KeyFolderView>([new("app/"), new("shop/")], null));
        Gateway.Answer("GET", "/api/v1/kv:folders?prefix=app%2F&limit=500", new Page<KeyFolderView>([new("app/eu/")], null));
        Gateway.Answer("GET", "/api/v1/kv:folders?prefix=shop%2F&limit=500", new Page<KeyFolderView>([], null));
        Gateway.List(Routes.Kv, () => (KeyView[])[Examples.Key("app/eu/x")]);
        var page = Open<KeyValuePage>("/kv");
        Eventually(page, () => Assert.Equal(["", "app/", "shop/"], Folders()));

        Unfold("app/");
        Eventually(page, () => Assert.Equal(["", "app/", "app/eu/", "shop/"], Folders()));
        Unfold("shop/");
        Eventually(page, () => Assert.Null(Unfolder("shop/")));
        Assert.Equal("/kv", Address);

        IEnumerable<string?> Folders() => All(page, "kv-folder").Select(folder => folder.GetAttribute("data-key"));
        IElement? Unfolder(string folder) => All(page, "kv-folder").First(link => link.GetAttribute("data-key") == folder).ParentElement!.QuerySelector("button");
        void Unfold(string folder) => Act(page, "kv-folder", _ => Unfolder(folder)!.Click());
    }

    [Fact]
    public void Page_NoKeys_TeachesTheFirstStep()
    {
        Gateway.List(Routes.Kv, () => (KeyView[])[]);

        var page = Open<KeyValuePage>("/kv");

        Assert.Contains("curl -X PUT 'http://localhost/api/v1/kv/greeting'", Find(page, "empty-state").TextContent);
    }

    [Fact]
    public void Page_GatewayUnreachable_SaysSo()
    {
        var page = Open<KeyValuePage>("/kv");

        Assert.NotEmpty(Find(page, "kv-error").TextContent.Trim());
    }

    [Fact]
    public void Save_Edited_ExpectsTheRevisionThatWasShown()
    {
        Gateway.Answer("PUT", "/api/v1/kv/a", new PutKeyResponse("a", 6, Created: false));
        var page = Edit("{\"rps\":2}");

        Press(page, "kv-save");

        Assert.Contains("Saved as revision 6", Find(page, "kv-saved").TextContent);
        var put = Gateway.Requests.Last(request => request.Asked.StartsWith("PUT"));
        Assert.Equal("5", put.Headers["If-Match"]);
        Assert.Equal(2, JsonDocument.Parse(put.Body!).RootElement.GetProperty("value").GetProperty("rps").GetInt32());
    }

    /// <summary>When the key expires by the calendar means nothing here: this machine's clock may be wrong, and an outage lengthens it.</summary>
    [Fact]
    public void Save_AKeyThatExpires_KeepsWhatTheClusterSaysIsLeft()
    {
        Gateway.Answer("PUT", "/api/v1/kv/a", new PutKeyResponse("a", 6, Created: false));
        var page = Edit("2", Examples.Key("a") with { ExpiresAt = SettableClock.Start.AddHours(-1), ExpiresInMs = 600_000 });

        Press(page, "kv-save");

        Find(page, "kv-saved");
        var put = Gateway.Requests.Last(request => request.Asked.StartsWith("PUT"));
        Assert.Equal(600_000, JsonDocument.Parse(put.Body!).RootElement.GetProperty("ttlMs").GetInt64());
    }

    [Fact]
    public void Edit_NotJson_CannotBeSaved()
    {
        var page = Edit("{oops");

        Assert.Contains("1:2", Find(page, "kv-invalid").TextContent);
        Assert.True(Find(page, "kv-save").HasAttribute("disabled"));
    }

    [Fact]
    public void Edit_SomebodyElseWrites_ShowsTheirsAndKeepsMine()
    {
        var page = Edit("2");

        Feed.Delta(Topics.Kv, new KvPayload([Examples.Key("a", "99", 8)], [], 1));

        Assert.Equal("99", Find(page, "kv-theirs").TextContent);
        Assert.Equal("2", Find(page, "kv-mine").TextContent);
        Assert.Equal("2", Find(page, "kv-editor").GetAttribute("value"));
    }

    [Fact]
    public void View_SomebodyElseWrites_ShowsTheNewValue()
    {
        var page = OpenKey();

        Feed.Delta(Topics.Kv, new KvPayload([Examples.Key("a", "99", 8)], [], 1));

        Eventually(page, () => Assert.Equal("99", Find(page, "kv-editor").GetAttribute("value")));
        Assert.Equal("8", Find(page, "kv-revision").TextContent);
        Assert.Empty(All(page, "kv-conflict"));
    }

    [Fact]
    public void Save_Refused_ThenKeepMine_OverwritesExactlyWhatWasShown()
    {
        var page = RefusedSave();
        Assert.Equal("99", Find(page, "kv-theirs").TextContent);

        Gateway.Answer("PUT", "/api/v1/kv/a", new PutKeyResponse("a", 9, Created: false));
        Press(page, "kv-keep-mine");

        Find(page, "kv-saved");
        Assert.Equal("8", Gateway.Requests.Last(request => request.Asked.StartsWith("PUT")).Headers["If-Match"]);
    }

    [Fact]
    public void Save_Refused_ThenTakeTheirs_ShowsTheirValue()
    {
        var page = RefusedSave();

        Press(page, "kv-take-theirs");

        Assert.Equal("99", Find(page, "kv-editor").GetAttribute("value"));
        Assert.Empty(All(page, "kv-conflict"));
    }

    [Fact]
    public void Create_NewKey_ExpectsThatItDoesNotExist()
    {
        Gateway.Answer("PUT", "/api/v1/kv/fresh", new PutKeyResponse("fresh", 3, Created: true));
        Gateway.Answer("GET", "/api/v1/kv/fresh", Examples.Key("fresh", "true", 3));
        var page = Show("/kv?create=true", Examples.Key("a"));

        Type(page, "kv-new-key", "fresh");
        Submit(page, "kv-panel");
        Type(page, "kv-editor", "true");
        Press(page, "kv-save");

        Eventually(page, () => Assert.Equal("/kv?key=fresh", Address));
        Assert.Equal("0", Gateway.Requests.Single(request => request.Asked.StartsWith("PUT")).Headers["If-Match"]);
    }

    [Fact]
    public void Delete_Confirmed_ExpectsTheRevisionThatWasShown()
    {
        Gateway.Answer("DELETE", "/api/v1/kv/a", new DeleteKeyResponse("a", 6));
        var page = OpenKey();
        Press(page, "kv-delete");

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/kv", Address));
        Assert.Equal("5", Gateway.Requests.Last(request => request.Asked.StartsWith("DELETE")).Headers["If-Match"]);
    }

    [Fact]
    public void Delete_SeveralPicked_SaysWhatBecomesOfEachAndLeavesThoseThatFailed()
    {
        Gateway.Refuse("DELETE", "/api/v1/kv/a", FakeGateway.Problem(412, ErrorCodes.RevisionMismatch));
        Gateway.Refuse("DELETE", "/api/v1/kv/b", FakeGateway.Problem(404, ErrorCodes.KeyNotFound));
        Gateway.Answer("DELETE", "/api/v1/kv/c", new DeleteKeyResponse("c", 6));
        var page = Show("/kv", Examples.Key("a"), Examples.Key("b"), Examples.Key("c"));
        foreach (var key in new[] { "a", "b", "c" })
        {
            Gateway.Answer("GET", Routes.Key(key), Examples.Key(key));
            Act(page, "pick", box => box.Change(true), box => box.GetAttribute("data-key") == key);
        }

        Assert.Contains("3 rows selected", Find(page, "picked").TextContent);

        Press(page, "keys-delete");
        Assert.Contains("a (1\u202fB) is deleted for all clients", Find(page, "confirm-consequences").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.NotEmpty(Find(page, "confirm-error").TextContent));
        Assert.Equal(["DELETE /api/v1/kv/a", "DELETE /api/v1/kv/b", "DELETE /api/v1/kv/c"], Gateway.Requests.Select(request => request.Asked).Where(asked => asked.StartsWith("DELETE")));
        Assert.Contains("2 rows selected", Find(page, "picked").TextContent);
    }

    [Fact]
    public void Keys_DeletedTogether_ComeBackWholeUnlessWrittenAnew()
    {
        Gateway.Answer("GET", "/api/v1/kv/a", Examples.Key("a"));
        Gateway.Answer("GET", "/api/v1/kv/large", Examples.Key("large", "4711"));
        var page = Show("/kv", Examples.Key("a"), Examples.Key("large") with { Value = null, Truncated = true });
        var notices = Render<MudBlazor.MudSnackbarProvider>();
        foreach (var key in new[] { "a", "large" })
        {
            Gateway.Answer("DELETE", Routes.Key(key), new DeleteKeyResponse(key, 6));
            Act(page, "pick", box => box.Change(true), box => box.GetAttribute("data-key") == key);
        }

        Gateway.Refuse("PUT", "/api/v1/kv/a", FakeGateway.Problem(412, ErrorCodes.RevisionMismatch));
        Gateway.Answer("PUT", "/api/v1/kv/large", new { key = "large", revision = 9 });
        Press(page, "keys-delete");
        Submit(page, "confirm-dialog");
        Eventually(notices, () => Assert.Contains("Deleted: 2 keys", notices.Markup));

        _ = notices.InvokeAsync(() => Query(notices, "button").First(button => button.TextContent.Contains("Undo")).Click());

        Eventually(notices, () => Assert.Contains("Restored: large", notices.Markup));
        Eventually(notices, () => Assert.Contains("a was not restored", notices.Markup));
        Assert.Contains("4711", Gateway.Requests.Single(request => request.Asked == "PUT /api/v1/kv/large").Body);
    }

    [Fact]
    public void Address_MissingKey_OffersToCreateIt()
    {
        Gateway.Refuse("GET", "/api/v1/kv/none", FakeGateway.Problem(404, ErrorCodes.KeyNotFound));
        var page = Show("/kv?key=none", Examples.Key("a"));

        Press(page, "kv-create-missing");

        Find(page, "kv-editor");
    }

    private IRenderedComponent<KeyValuePage> Show(string address, params KeyView[] keys)
    {
        Gateway.List(Routes.Kv, () => keys);
        Gateway.Answer("GET", "/api/v1/kv:folders?limit=500", new Page<KeyFolderView>([], null));
        var page = Open<KeyValuePage>(address);
        Eventually(page, () => Assert.Equal(keys.Length, All(page, "kv-row").Count));
        Feed.Snapshot(Topics.Kv, new KvPayload(keys, [], keys.Length));
        Eventually(page, () => Assert.True(Live.Store.State(Topics.Kv).HasData));
        Eventually(page, () => Assert.Equal("live", Find(page, "freshness").GetAttribute("data-state")));
        return page;
    }

    private IRenderedComponent<KeyValuePage> OpenKey(KeyView? key = null)
    {
        Gateway.Answer("GET", "/api/v1/kv/a", key ?? Examples.Key("a", "1", 5));
        var page = Show("/kv?key=a", Examples.Key("a", "1", 5));
        Find(page, "kv-editor");
        return page;
    }

    private IRenderedComponent<KeyValuePage> Edit(string text, KeyView? key = null)
    {
        var page = OpenKey(key);
        Type(page, "kv-editor", text);
        return page;
    }

    private IRenderedComponent<KeyValuePage> RefusedSave()
    {
        Gateway.Refuse("PUT", "/api/v1/kv/a", FakeGateway.Problem(412, ErrorCodes.RevisionMismatch) with
        {
            Extensions = new Dictionary<string, JsonElement> { ["current"] = JsonSerializer.SerializeToElement(Examples.Key("a", "99", 8), ContractJson.Options) },
        });
        var page = Edit("2");
        Press(page, "kv-save");
        Find(page, "kv-conflict");
        return page;
    }

    private static IEnumerable<string?> Names(IRenderedComponent<KeyValuePage> page) =>
        All(page, "kv-row").Select(row => row.GetAttribute("data-key"));
}
