namespace Quorate.Gateway.Tests.CliCommands;

[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class ProcedureCommandTests(ClusterFixture cluster) : IDisposable
{
    private readonly Shell _shell = new(cluster);

    public void Dispose() => _shell.Dispose();

    [Fact]
    public async Task Procedure_IsStoredTestedCalledListedAndDeleted()
    {
        var outcome = await _shell.RunAsync("""
            echo 'function run(tx, args) { return tx.add("cli/calls", args.by); }' | quorate procedure put cli-add --grant counters:write:cli/
            quorate procedure get cli-add | quorate procedure put cli-add --grant counters:write:cli/ --if-version 1
            quorate procedure call cli-add '{"by":2}' --dry-run
            quorate procedure call cli-add '{"by":3}'
            quorate procedure list cli-add
            quorate procedure versions cli-add
            quorate procedure delete cli-add
            """);

        Assert.Matches(
            @"(?s)^Version 1\.\nVersion 1 is unchanged\.\n.*Result: 2.*setCounter\s+cli/calls\s+2\s*\n3\n.*cli-add\s+1\s+counters:write:cli/\s+1\s.*Deleted",
            outcome.Succeeded());
    }
}
