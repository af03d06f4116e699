using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>A command covers every item, however many requests that takes.</summary>
[Collection(CommandGateway.Name)]
public sealed class PagingTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    private static readonly string[] Names =
        [.. Enumerable.Range(0, Answers.PageSize + 1).Select(number => $"paged-{number:0000}")];

    [Fact]
    public async Task Keys_AreAllImportedListedAndExported()
    {
        var file = Path.Combine(Shell.Home, "keys.json");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(Names.ToDictionary(name => name)));

        await OutputOfAsync($"kv import '{file}'\nkv export paged- --file '{file}'");

        await AssertListedAsync("kv list paged-", "key");
        Assert.Equal(Names, JsonElement.Parse(await File.ReadAllTextAsync(file)).EnumerateArray().Select(entry => $"{entry.GetProperty("value")}"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task AccountsAndPendingTransfers_AreAllListed()
    {
        await Client.PutLedgerAccountAsync("pager", issuer: true);
        await ForEachNameAsync(async name =>
        {
            await Client.PutLedgerAccountAsync(name);
            await Client.CreateTransferAsync(new(name, "pager", name, 1, Pending: true));
        });

        await AssertListedAsync("ledger list paged-", "name");
        await AssertListedAsync("ledger pending pager", "id");
    }

    [Fact]
    public async Task Procedures_AreAllListed()
    {
        await ForEachNameAsync(name => Client.PutProcedureAsync(name, new("function run() {}")));

        await AssertListedAsync("procedure list paged-", "name");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task DefinitionsRunsAndTaskQueues_AreAllListed()
    {
        await ForEachNameAsync(async name =>
        {
            await Client.PutWorkflowAsync(name, new WorkflowDefinition([new("work")]));
            await Client.StartRunAsync(name, new());
        });

        await AssertListedAsync("workflow list paged- --definitions", "name");
        await AssertListedAsync("workflow list paged-", "workflow");
        await AssertListedAsync("workflow queues paged-", "name");
    }

    private static Task ForEachNameAsync(Func<string, Task> create) =>
        Parallel.ForEachAsync(Names, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (name, _) => await create(name));

    private async Task AssertListedAsync(string command, string member)
    {
        var items = JsonElement.Parse(await OutputOfAsync($"{command} -o json")).EnumerateArray();
        Assert.Equal(Names, items.Select(item => item.GetProperty(member).GetString()).Order(StringComparer.Ordinal));
    }
}
