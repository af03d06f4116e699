using System.Text.Json;
using Quorate.Dashboard.Components.Pages.Procedures;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class ProcedurePagesTests : ConsoleContext
{
    private static readonly ProcedureView Older = new("p", 1, 10, "function run() {\n  return 1;\n}", [], "ada", Examples.Now);
    private static readonly ProcedureView Newer = Older with { Version = 2, Revision = 20, Source = "function run() {\n  return '<b>';\n}" };

    [Fact]
    public void Panel_ShowsRates_AndTheLinesThatAVersionChanged()
    {
        Gateway.List(Routes.Procedures, () => (ProcedureSummary[])[new("p", 2, [], "ada", Examples.Now, new(9000, 80, 7), new(600, 5, 4))]);
        Gateway.Answer("GET", Routes.Procedure("p") + "/versions", new Page<ProcedureView>([Newer, Older], null));

        var page = Open<ProceduresPage>("/procedures?procedure=p");

        Eventually(page, () => Assert.Equal(["  return 1;", "  return '<b>';"], Query(page, ".source del, .source ins").Select(line => line.TextContent)));
        Assert.Equal(["600", "5", "4", "9,000", "80", "7"], Query(page, "[data-testid=procedure-rates] td").Select(cell => cell.TextContent));
    }

    [Fact]
    public void DryRun_ShowsReadsAndWrites_AndIsOutdatedByAnEdit()
    {
        var value = JsonElement.Parse("4");
        Gateway.Answer("GET", Routes.Procedure("p"), Newer);
        Gateway.Answer(
            "POST", Routes.Procedure("p") + "/dry-run", new DryRunProcedureResponse(value, 21, [new("get", "a", value)], [new("put", "b", value)], 3));
        var page = Open<ProcedureEditPage>("/procedures/edit?procedure=p");
        Eventually(page, () => Assert.Single(All(page, "procedure-dry-run")));
        Assert.True(Find(page, "procedure-save").HasAttribute("disabled"));

        Press(page, "procedure-dry-run");

        Eventually(page, () => Assert.Equal("a", Find(page, "procedure-read").GetAttribute("data-key")));
        Assert.Equal("b", Find(page, "procedure-write").GetAttribute("data-key"));

        Type(page, "procedure-source", Older.Source);

        Eventually(page, () => Assert.Contains("have changed", Find(page, "procedure-dry-run-summary").TextContent));
        Eventually(page, () => Assert.False(Find(page, "procedure-save").HasAttribute("disabled")));
    }
}
