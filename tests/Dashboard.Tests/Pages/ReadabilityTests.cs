using Quorate.Dashboard.Components.Pages.Conflicts;
using Quorate.Dashboard.Components.Workflows;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;
using Quorate.Dashboard.Tests.Hosting;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>Pages show first what their headline is about, explain their values, and use one word for one thing.</summary>
public class ReadabilityTests : ConsoleContext
{
    private static readonly Text Chinese = new() { Language = Text.Chinese };

    [Theory]
    [InlineData("""{"city": "Troms\u00F8 \uD83D\uDE00 \u003Cb\u003E"}""", """{"city": "Tromsø 😀 <b>"}""")]
    [InlineData("""["\u0022\u005C", "\\u00F8"]""", """["\"\\", "\\u00F8"]""")]
    [InlineData("""["\u202E\u0000\uD800"]""", """["\u202E\u0000\uD800"]""")]
    public void Json_ShowsVisibleCharacters_AndEscapesOthers(string sent, string shown) => Assert.Equal(shown, Examples.Json(sent).Display());

    [Fact]
    public void Conflicts_ThatAreOpen_AreListedFirst_EvenFromLaterPages()
    {
        var (resolved, open) = (RegionExamples.Conflict("new", ConflictStatuses.Automatic), RegionExamples.Conflict("old"));
        Gateway.Answer("GET", "/api/v1/conflicts?limit=100", new Page<ConflictView>([resolved], "next"));
        Gateway.Answer("GET", "/api/v1/conflicts?status=open&limit=100", new Page<ConflictView>([open], null));

        var page = Open<ConflictsPage>("/conflicts");
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));

        Eventually(page, () => Assert.Equal(["old", "new"], All(page, "conflict-row").Select(row => row.GetAttribute("data-key"))));
    }

    [Fact]
    public void Conflict_ThatWasOverwritten_MarksTheVersionThatHadWon_AndLabelsItsClocks()
    {
        var conflict = RegionExamples.Conflict(status: ConflictStatuses.Overwritten, strategy: ConflictStrategies.LastWriterWins);
        var versions = conflict.Versions.Select(version => version with { IsWinner = false, Hlc = version.Region == "eu" ? "1000.10" : "1000.9" });
        Gateway.Answer("GET", Routes.Conflict("c1"), conflict with { Winner = null, Versions = [.. versions] });

        var page = Open<ConflictPage>("/conflicts/detail?conflict=c1");

        var head = Find(page, "conflict-winner").Closest("th")!;
        Assert.Equal("eu", head.GetAttribute("data-key"));
        Assert.Contains("Won, then overwritten", head.TextContent);
        Assert.Matches(
            @"(?s)Revision\s*5-eu.*Hybrid logical time\s*1000.10.*Vector clock\s*eu:3 us:2",
            Find(page, "conflict-clocks").TextContent);
    }

    [Fact]
    public void Run_ThatWasCompensated_ExplainsWhyItCannotResume_AndStartsAgainWithItsInput()
    {
        StepView[] steps = [new(new StepDefinition("charge", [], StepKinds.Task), StepStatuses.Completed, Compensates: true, 1, null, null, null, [])];
        var run = new RunView("orders", "1", 1, RunStatuses.Failed, 1, Examples.Json("[7]"), Examples.Now, Examples.Now, "Out of stock", false, steps);
        Gateway.Answer("GET", Routes.Run("orders", "1"), run);
        Gateway.Answer("POST", Routes.Workflow("orders") + "/runs", new RunResponse("orders", "2", RunStatuses.Running, true));
        var page = Open<RunPage>("/workflows/detail?workflow=orders&run=1");
        Assert.Contains("compensated: charge", Find(page, "run-not-resumable").TextContent, StringComparison.Ordinal);

        Press(page, "run-again");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal(Addresses.Run("orders", "2"), Address));
        Assert.Equal("[7]", RegionExamples.Body(Gateway)!.Value.GetProperty("input").GetRawText());
    }

    [Fact]
    public void Runbook_InChinese_HasNoEnglishEntry()
    {
        Assert.Empty(Runbook.Chinese.Keys.Except(Runbook.Entries.Select(entry => entry.Rule)));
        Assert.All(
            Runbook.In(Chinese).SelectMany(entry => entry.Paragraphs),
            spans => Assert.Matches(@"^[^`\[]*\p{IsCJKUnifiedIdeographs}[^`\[]*$", string.Concat(spans.Select(span => span.Text))));
    }

    [Fact]
    public void CustomAlert_InChinese_DescribesTheMetric()
    {
        const string Subject = """mail quorate_queue_messages{queue="a b",state="ready"}""";

        var words = Chinese.Of(new HealthProblem(ProblemKinds.Custom, "", Subject, default, 5, "5 > 0", "English", "").Completed());

        Assert.Matches(@"^\p{IsCJKUnifiedIdeographs}.*\(a b, ready\)当前为 5.*> 0.*mail", words);
    }

    [Fact]
    public void Quorum_InChinese_HasOneWord() =>
        Assert.DoesNotContain(TextTests.Chinese, entry => entry.Value.Contains("法定多数", StringComparison.Ordinal));

    [Theory]
    [InlineData(Text.English)]
    [InlineData(Text.Chinese)]
    public void Node_ThatIsDown_HasOneWord(string language)
    {
        var text = new Text { Language = language };

        Assert.All(["SystemState.down", "Blobs.away"], key => Assert.Equal(text["Condition.down"], text[key]));
    }
}
