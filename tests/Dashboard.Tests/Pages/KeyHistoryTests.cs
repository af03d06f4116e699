using System.Text.Json;
using Quorate.Dashboard.Components.Pages.Kv;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>What a key held before, and what to do when another client changed the value first.</summary>
public class KeyHistoryTests : ConsoleContext
{
    private const string Start = """{"rate":10,"burst":5,"note":"x"}""";

    private KeyView _key = Examples.Key("a", Start, 5);

    [Fact]
    public void History_ShowsWhatEachWriteChanged()
    {
        var page = OpenKey(
            Examples.Revision(5, Start, reason: "calmer"),
            Examples.Revision(4, """{"rate":20,"burst":5}"""),
            Examples.Revision(3, null, KeyChangeKinds.Deleted),
            Examples.Revision(2, "1"));

        var rows = All(page, "kv-history-row");
        Assert.Equal(["put", "put", "deleted", "put"], rows.Select(row => row.GetAttribute("data-change")));
        Assert.Contains("2 changes", rows[0].TextContent);
        Assert.Contains("calmer", rows[0].TextContent);
        Assert.Contains("created", rows[1].TextContent);

        Press(page, "kv-history-open-5");

        var diff = All(page, "kv-diff-row");
        Assert.Equal(["changed", "added"], diff.Select(row => row.GetAttribute("data-change")));
        Assert.Contains("20", diff[0].QuerySelector("del")!.TextContent);
        Assert.Contains("10", diff[0].QuerySelector("ins")!.TextContent);
    }

    [Fact]
    public void History_ComparedWithNow_AndPutIntoTheEditor()
    {
        var page = OpenKey(Examples.Revision(5, Start), Examples.Revision(4, """{"rate":20}"""), Examples.Revision(3, Start));

        Press(page, "kv-history-open-3");
        Press(page, "kv-diff-now");
        Find(page, "kv-diff-same");
        Press(page, "kv-history-open-4");
        Press(page, "kv-restore");

        Assert.Equal(20, JsonDocument.Parse(Find(page, "kv-editor").GetAttribute("value")!).RootElement.GetProperty("rate").GetInt32());
        Assert.False(Find(page, "kv-save").HasAttribute("disabled"));
    }

    [Fact]
    public void LoadIntoEditor_AsksBeforeItReplacesUnsavedText()
    {
        var page = OpenKey(Examples.Revision(5, Start), Examples.Revision(4, "20"));
        Type(page, "kv-editor", "7");
        Press(page, "kv-history-open-4");

        Press(page, "kv-restore");
        Press(page, "replace-unsaved-cancel");
        Assert.Equal("7", Find(page, "kv-editor").GetAttribute("value"));

        Press(page, "kv-restore");
        Press(page, "replace-unsaved-confirm");
        Assert.Equal("20", Find(page, "kv-editor").GetAttribute("value"));
    }

    [Fact]
    public void Conflict_OfObjects_IsMergedFieldByFieldAndSavedOverTheirs()
    {
        var page = OpenKey(Examples.Revision(5, Start));
        Gateway.Refuse("PUT", "/api/v1/kv/a", FakeGateway.Problem(412, ErrorCodes.RevisionMismatch) with
        {
            Extensions = new Dictionary<string, JsonElement>
            {
                ["current"] = JsonSerializer.SerializeToElement(Examples.Key("a", """{"rate":30,"burst":9,"note":"x"}""", 8), ContractJson.Options),
            },
        });
        Type(page, "kv-editor", """{"rate":11,"burst":5,"note":"mine"}""");
        Press(page, "kv-save");

        Assert.Equal(Start, JsonDocument.Parse(Find(page, "kv-base").TextContent).RootElement.GetRawText().Replace("\n", "").Replace(" ", ""));
        Eventually(page, () => Assert.Equal(3, All(page, "kv-merge-row").Count));
        var rows = All(page, "kv-merge-row");
        Assert.Equal([("rate", "true"), ("burst", "false"), ("note", "false")], rows.Select(row => (row.GetAttribute("data-key")!, row.GetAttribute("data-contested")!)));
        Act(page, "kv-merge-theirs", choice => choice.Change(true));
        Press(page, "kv-take-merged");

        var merged = JsonDocument.Parse(Find(page, "kv-editor").GetAttribute("value")!).RootElement;
        Assert.Equal(
            (30, 9, "mine"),
            (merged.GetProperty("rate").GetInt32(), merged.GetProperty("burst").GetInt32(), merged.GetProperty("note").GetString()));
        Gateway.Answer("PUT", "/api/v1/kv/a", new PutKeyResponse("a", 9, Created: false));
        Press(page, "kv-save");
        Find(page, "kv-saved");
        Assert.Equal("8", Gateway.Requests.Last(request => request.Asked.StartsWith("PUT")).Headers["If-Match"]);
    }

    [Theory]
    [InlineData(true, "was permanent", null, null)]
    [InlineData(null, "will expire", 5000L, "7")]
    public void Restore_OverAnExpiringValue_IsPermanentIfTheRevisionWas(bool? permanent, string notice, long? ttlMs, string? session)
    {
        _key = _key with { ExpiresAt = _key.ModifiedAt.AddHours(1), ExpiresInMs = 5000, SessionId = "7" };
        Gateway.Answer("PUT", "/api/v1/kv/a", new PutKeyResponse("a", 9, Created: false));
        var page = OpenKey(Examples.Revision(5, Start), Examples.Revision(3, "1") with { Permanent = permanent });

        Press(page, "kv-history-open-3");
        Press(page, "kv-restore");
        Eventually(page, () => Assert.Contains(notice, page.Markup, StringComparison.Ordinal));
        Press(page, "kv-save");

        Find(page, "kv-saved");
        var put = JsonSerializer.Deserialize<PutKeyRequest>(Gateway.Requests.Last(request => request.Asked.StartsWith("PUT")).Body!, ContractJson.Options)!;
        Assert.Equal((ttlMs, session), (put.TtlMs, put.SessionId));
    }

    [Fact]
    public void History_NotToBeHad_SaysSo()
    {
        Gateway.Refuse("GET", "/api/v1/kv/a/history", FakeGateway.Problem(503, ErrorCodes.NoQuorum));

        Assert.Contains("quorum", Find(OpenKey(null), "kv-history-error").TextContent, StringComparison.OrdinalIgnoreCase);
    }

    private IRenderedComponent<KeyValuePage> OpenKey(params KeyRevisionView[]? revisions)
    {
        var key = _key;
        Gateway.List(Routes.Kv, () => (KeyView[])[key]);
        Gateway.Answer("GET", "/api/v1/kv/a", key);
        if (revisions is not null)
        {
            Gateway.Answer("GET", "/api/v1/kv/a/history", new Page<KeyRevisionView>(revisions, null));
        }

        var page = Open<KeyValuePage>("/kv?key=a");
        Feed.Snapshot(Topics.Kv, new KvPayload([key], [], 1));
        Find(page, "kv-editor");
        Eventually(page, () => Assert.Equal(revisions?.Length ?? 0, All(page, "kv-history-row").Count));
        return page;
    }
}
