using System.Text;

namespace Quorate.Gateway.Tests.CliCommands;

[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class WorkflowCommandTests(ClusterFixture cluster) : IDisposable
{
    private readonly Shell _shell = new(cluster);

    public void Dispose() => _shell.Dispose();

    [Fact]
    public async Task Run_IsDefinedStartedSignalledResumedAndCancelled()
    {
        const string Definition = """{"steps":[{"name":"paid","kind":"signal"}, /* comment */ {"name":"ship","after":["paid"]},]}""";
        await File.WriteAllTextAsync(Path.Combine(_shell.Home, "flow.json"), Definition, Encoding.Unicode);

        var started = await _shell.RunAsync("""
            quorate workflow put cli-flow flow.json
            quorate workflow start cli-flow '{"amount":1}' --id order-1
            quorate workflow signal cli-flow order-1 paid card
            """);
        Assert.Equal("Version 1.\norder-1\nrunning\n", started.Succeeded());

        var task = (await cluster.Api.PostAsync(Routes.TaskQueue("cli-flow") + "/take", """{"worker":"w"}"""))["task"];
        Assert.Equal(("""{"amount":1}""", "card"), (task.GetProperty("input").GetRawText(), task.GetProperty("outputs").GetProperty("paid").GetString()));
        var failure = $$"""{"fencingToken":{{task.GetProperty("fencingToken")}},"error":"No stock.","retry":false}""";
        (await cluster.Api.PostAsync(Routes.TaskQueue("cli-flow") + "/fail", failure)).Ok();

        var ended = await _shell.RunAsync("""
            quorate workflow list cli-flow --status failed
            quorate workflow resume cli-flow order-1
            quorate workflow cancel cli-flow order-1
            quorate workflow show cli-flow order-1
            """);
        Assert.Matches(@"(?s)order-1\s+failed\s+1/2.*No stock.*\nrunning\ncancelled\nStatus: cancelled.*paid\s+signal\s+completed", ended.Succeeded());
    }

    [Fact]
    public async Task Put_AcceptsWhatShowPrints()
    {
        (await cluster.Api.PutAsync(Routes.Workflow("cli-shown"), """{"steps":[{"name":"a"},{"name":"b","after":["a"]}]}""")).Ok();

        var outcome = await _shell.RunAsync("quorate workflow show cli-shown -o json | quorate workflow put cli-shown");

        Assert.Equal("Version 1.\n", outcome.Succeeded());
    }

    [Fact]
    public async Task Put_WithAnUnknownMember_NamesIt() =>
        (await _shell.RunAsync("quorate workflow put cli-typo", """{"steps":[{"name":"a","colour":1}]}""")).Failed(64, "steps[0].colour");

    [Fact]
    public async Task Keys_ExportedAndImportedUnderAnotherPrefix_ArePreviewedFirst()
    {
        (await cluster.Api.PutAsync(Routes.Key("cli-from/é"), """{"value":{"b":12345678901234567890123,"a":"😀"}}""")).Ok();

        var outcome = await _shell.RunAsync("""
            quorate kv export cli-from/ --file keys.json
            quorate kv import keys.json --strip-prefix cli-from/ --add-prefix cli-to/ --dry-run
            quorate kv import --strip-prefix cli-from/ --add-prefix cli-to/ < keys.json
            quorate kv export cli-to/
            """);

        Assert.Matches("(?s)^Dry run: 1 to create, 0 to update, 0 unchanged.*\n1 created, 0 updated", outcome.Succeeded());
        Assert.EndsWith("[\n  {\"key\":\"cli-to/é\",\"value\":{\"b\":12345678901234567890123,\"a\":\"😀\"}}\n]\n", outcome.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Export_ToALinkOrPipe_WritesThroughIt()
    {
        var outcome = await _shell.RunAsync("""
            echo old > target.json
            ln -s target.json link.json
            quorate kv export cli-none/ --file link.json
            test -L link.json
            cat target.json
            quorate kv export cli-none/ --file /dev/fd/3 3>&1 | cat
            """);

        Assert.Equal("[]\n[]\n", outcome.Succeeded());
    }
}
