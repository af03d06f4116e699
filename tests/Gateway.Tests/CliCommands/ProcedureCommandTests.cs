namespace Quorate.Gateway.Tests.CliCommands;

[Collection(CommandGateway.Name)]
public sealed class ProcedureCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    private string Source => Path.Combine(Shell.Home, "source.js");

    [Fact]
    public async Task Procedure_IsStoredTestedCalledListedAndDeleted()
    {
        await File.WriteAllTextAsync(Source, "function run(tx, args) { return tx.add('cli/calls', args.by); }\n");
        var output = await OutputOfAsync($"procedure put cli-add '{Source}' --grant counters:write:cli/");
        await File.WriteAllTextAsync(Source, await OutputOfAsync("procedure get cli-add"));

        output += await OutputOfAsync($$"""
            procedure put cli-add '{{Source}}' --grant counters:write:cli/ --if-version 1
            procedure call cli-add '{"by":2}' --dry-run
            procedure call cli-add '{"by":3}'
            procedure list cli-add
            procedure versions cli-add
            procedure delete cli-add
            """);

        Assert.Matches(
            @"(?s)^Version 1\.\nVersion 1 is unchanged\.\n.*Result: 2.*setCounter\s+cli/calls\s+2\s*\n3\n.*cli-add\s+1\s+counters:write:cli/\s+1\s.*Deleted",
            output);
        (await RunAsync("procedure get cli-add")).Failed(66);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Procedure_FromStandardInput_IsPrintedAsItWasGiven_AndCalledWithoutArguments()
    {
        const string Text = "function run(tx, args) { return [tx.add('bare/calls', 1), args]; }\n";

        var outcome = await Shell.RunAsync(
            "quorate procedure put bare; quorate procedure get bare | quorate procedure put bare", Text);

        Assert.Equal("Version 1.\nVersion 1 is unchanged.\n", outcome.Succeeded());
        Assert.Equal(Text, await OutputOfAsync("procedure get bare --number 1"));
        Assert.Equal("[1,{}]\n[2,{}]\n[2,{}]\n", await OutputOfAsync("""
            procedure call bare
            procedure call bare --idempotency-key bare
            procedure call bare --idempotency-key bare
            """));
        Assert.Matches(@"\nbare +1 +- ", await OutputOfAsync("procedure list"));
    }
}
