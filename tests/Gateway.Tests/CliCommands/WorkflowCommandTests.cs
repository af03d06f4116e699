using System.Text;

namespace Quorate.Gateway.Tests.CliCommands;

[Collection(CommandGateway.Name)]
public sealed class WorkflowCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    private string Source => Path.Combine(Shell.Home, "flow.json");

    [Fact]
    public async Task Run_IsDefinedStartedSignalledResumedAndCancelled()
    {
        const string Definition = """{"steps":[{"name":"paid","kind":"signal"}, /* comment */ {"name":"ship","after":["paid"]},]}""";
        await File.WriteAllTextAsync(Source, Definition, Encoding.Unicode);

        var started = await OutputOfAsync($$"""
            workflow put cli-flow '{{Source}}'
            workflow start cli-flow '{"amount":1}' --id order-1
            workflow signal cli-flow order-1 paid card
            """);
        Assert.Equal("Version 1.\norder-1\nrunning\n", started);

        var task = (await Api.PostAsync(Routes.TaskQueue("cli-flow") + "/take", """{"worker":"w"}"""))["task"];
        Assert.Equal(("""{"amount":1}""", "card"), (task.GetProperty("input").GetRawText(), task.GetProperty("outputs").GetProperty("paid").GetString()));
        var failure = $$"""{"fencingToken":{{task.GetProperty("fencingToken")}},"error":"No stock.","retry":false}""";
        (await Api.PostAsync(Routes.TaskQueue("cli-flow") + "/fail", failure)).Ok();

        var ended = await OutputOfAsync("""
            workflow list cli-flow --status failed
            workflow resume cli-flow order-1
            workflow cancel cli-flow order-1
            workflow show cli-flow order-1
            """);
        Assert.Matches(@"(?s)order-1\s+failed\s+1/2.*No stock.*\nrunning\ncancelled\nStatus: cancelled.*paid\s+signal\s+completed", ended);
    }

    [Fact]
    public async Task Run_WithoutIdInputOrPayload_ReachesItsTaskQueue()
    {
        (await Api.PutAsync(Routes.Workflow("bare"), """{"steps":[{"name":"go","kind":"signal"},{"name":"work","after":["go"]}]}""")).Ok();

        var run = (await OutputOfAsync("workflow start bare")).Trim();
        Assert.Equal("running\n", await OutputOfAsync($"workflow signal bare {run} go"));

        Assert.Matches($@"\nbare +{run} +running +1/2 +work ", await OutputOfAsync("workflow list"));
        Assert.Matches(@"\nbare +1 +0 +0 ", await OutputOfAsync("workflow queues"));
        Assert.Matches(@"(?s)^Version 1\..*\ngo +signal .*\nwork +task +go ", await OutputOfAsync("workflow show bare"));
    }

    [Theory]
    [InlineData("signal awaited completed go", 0, "completed")]
    [InlineData("cancel awaited cancelled", 1, "cancelled")]
    public async Task Start_ThatWaits_EndsWithTheRun(string ending, int code, string run)
    {
        (await Api.PutAsync(Routes.Workflow("awaited"), """{"steps":[{"name":"go","kind":"signal"}]}""")).Ok();

        var waiting = RunAsync($"workflow start awaited --id {run} --wait -o json");
        await Eventually.HoldsAsync(async () => (await RunAsync($"workflow {ending}")).Code == 0);

        var outcome = await waiting;
        Assert.Equal(code, outcome.Code);
        Assert.Contains($"\"status\":\"{run}\"", outcome.Output);
    }

    [LinuxFact(Needs.Shell)]
    public async Task Put_AcceptsWhatShowPrints()
    {
        (await Api.PutAsync(Routes.Workflow("cli-shown"), """{"steps":[{"name":"a"},{"name":"b","after":["a"]}]}""")).Ok();

        var outcome = await Shell.RunAsync(
            "quorate workflow put cli-shown", await OutputOfAsync("workflow show cli-shown -o json"));

        Assert.Equal("Version 1.\n", outcome.Succeeded());
    }

    [Fact]
    public async Task Put_WithAnUnknownMember_NamesIt()
    {
        await File.WriteAllTextAsync(Source, """{"steps":[{"name":"a","colour":1}]}""");

        (await RunAsync($"workflow put cli-typo '{Source}'")).Failed(64, "steps[0].colour");
    }
}
