using System.Text.Json;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>A destructive command with a stale condition exits with 65, and changes nothing.</summary>
[Collection(CommandGateway.Name)]
public sealed class ConditionCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    private const int Conflict = 65;

    private string Source => Path.Combine(Shell.Home, "source");

    [Fact]
    public async Task Redrive_AsOfADryRun_LeavesLaterDeadLetters()
    {
        await OutputOfAsync("queue create if/dead --max-deliveries 1");
        await BuryAsync();
        var preview = (await OutputOfAsync("queue redrive if/dead --dry-run")).Trim().Split('\t');
        await BuryAsync();

        Assert.Equal("1", preview[0]);
        Assert.Equal("1", (await OutputOfAsync($"queue redrive if/dead --as-of {preview[1]}")).Trim());
        Assert.StartsWith("1\t", await OutputOfAsync("queue redrive if/dead --dry-run"));

        async Task BuryAsync()
        {
            await OutputOfAsync("queue send if/dead 1");
            (await RunAsync("queue consume if/dead --count 1 --exec false")).Failed(1, "has failed");
        }
    }

    [Fact]
    public async Task WorkflowFile_WithoutItsTimeLimit_RemovesIt()
    {
        await File.WriteAllTextAsync(Source, """{"steps":[{"name":"a"}],"timeoutMs":3000}""");
        await OutputOfAsync($"workflow put if/limited '{Source}'");
        await File.WriteAllTextAsync(Source, """{"steps":[{"name":"a"}]}""");

        await OutputOfAsync($"workflow put if/limited '{Source}'");

        var stored = JsonElement.Parse(await OutputOfAsync("workflow show if/limited -o json"));
        Assert.Equal(JsonValueKind.Null, stored.GetProperty("timeoutMs").ValueKind);
    }

    [Fact]
    public async Task LedgerAccount_IsDeletedOnlyAtItsRevision()
    {
        await OutputOfAsync("ledger put if/account");

        await AssertConditionalAsync(
            show: "ledger show if/account",
            change: "ledger put if/account --low-balance 5",
            command: "ledger delete if/account");
    }

    [Fact]
    public async Task Meter_IsDeletedOnlyAtItsRevision()
    {
        await OutputOfAsync("ledger put if/payer\nledger put if/payee");

        await AssertConditionalAsync(
            show: "ledger meter put if-metered/ if/payer if/payee",
            change: "ledger meter put if-metered/ if/payer if/payee --area keys",
            command: "ledger meter delete if-metered/");
    }

    [Fact]
    public async Task Definition_IsReplacedOnlyAtItsRevision()
    {
        await File.WriteAllTextAsync(Source, """{"steps":[{"name":"one"}]}""");
        await OutputOfAsync($"workflow put if-flow '{Source}'");
        await File.WriteAllTextAsync(Source, """{"steps":[{"name":"two"}]}""");

        await AssertConditionalAsync(
            show: "workflow show if-flow",
            change: $"workflow put if-flow '{Source}'",
            command: $"workflow put if-flow '{Source}'");
    }

    [Fact]
    public async Task Run_IsCancelledOnlyAtItsRevision()
    {
        await File.WriteAllTextAsync(
            Source, """{"steps":[{"name":"paid","kind":"signal"},{"name":"ship","after":["paid"]}]}""");
        await OutputOfAsync($"workflow put if-order '{Source}'\nworkflow start if-order --id r");

        await AssertConditionalAsync(
            show: "workflow show if-order r",
            change: "workflow signal if-order r paid",
            command: "workflow cancel if-order r");
    }

    [Fact]
    public async Task Procedure_IsDeletedOnlyAtItsVersion()
    {
        foreach (var result in (int[])[1, 2])
        {
            await File.WriteAllTextAsync(Source, $"function run() {{ return {result}; }}");
            await OutputOfAsync($"procedure put if-procedure '{Source}'");
        }

        (await RunAsync("procedure delete if-procedure --if-version 1")).Failed(Conflict);

        Assert.Equal("Deleted.\n", await OutputOfAsync("procedure delete if-procedure --if-version 2"));
    }

    private async Task AssertConditionalAsync(string show, string change, string command)
    {
        var stale = await RevisionAsync(show);
        await OutputOfAsync(change);
        var current = await RevisionAsync(show);

        (await RunAsync($"{command} --if-revision {stale}")).Failed(Conflict);

        Assert.Equal(current, await RevisionAsync(show));
        await OutputOfAsync($"{command} --if-revision {current}");
    }

    private async Task<long> RevisionAsync(string show) =>
        JsonElement.Parse(await OutputOfAsync($"{show} -o json")).GetProperty("revision").GetInt64();
}
