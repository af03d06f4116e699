using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.CliCommands;

[Collection(CommandGateway.Name)]
public sealed class QueueCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    private string Source => Path.Combine(Shell.Home, "quorate.yaml");

    [LinuxFact(Needs.Shell)]
    public async Task FailedCommands_AreGroupedByError_AndOneGroupIsRedriven()
    {
        await OutputOfAsync("queue create ops/a --max-deliveries 2 --visibility 1h --retry-delay 0s --max-retry-delay 1m");
        await OutputOfAsync("queue send ops/a 1\nqueue send ops/a 2");

        (await Shell.RunAsync("quorate queue consume ops/a --count 1 --exec 'exit 65' --dead-exit 65"))
            .Failed(1, "is a dead letter");
        (await Shell.RunAsync("quorate queue consume ops/a --count 2 --exec 'sleep 600' --time-limit 200ms"))
            .Failed(1, "time limit");

        var rows = (await OutputOfAsync("queue errors ops/a")).Split('\n');
        var group = rows.Single(row => row.Contains("time limit", StringComparison.Ordinal)).Split(' ')[0];
        Assert.Equal("1", (await OutputOfAsync($"queue redrive ops/a --error-group {group}")).Trim());
        Assert.Equal("2", (await OutputOfAsync("queue consume ops/a --count 1")).Trim());
    }

    [Fact]
    public async Task Queue_IsPausedAndResumed()
    {
        await OutputOfAsync("queue create ops/b\nqueue pause ops/b");
        Assert.True((await Client.GetQueueAsync("ops/b")).IsPaused);

        await OutputOfAsync("queue resume ops/b");
        Assert.False((await Client.GetQueueAsync("ops/b")).IsPaused);
    }

    [Fact]
    public async Task Prune_KeepsTheQueuesAndWorkflowsThatAreInUse()
    {
        await using var gateway = await ClusterFixture.StartAsync("--nodes=1");
        foreach (var name in new[] { "used", "running", "unused" })
        {
            (await gateway.Api.PutAsync(Routes.Queue(name), "{}")).Ok();
            (await gateway.Api.PutAsync(Routes.Workflow(name), """{"steps":[{"name":"a"}]}""")).Ok();
        }

        (await gateway.Api.PostAsync($"{Routes.Queue("used")}/dequeue", "{}")).Ok();
        await gateway.Api.PostAsync($"{Routes.Workflow("running")}/runs", "{}");
        using var stop = new CancellationTokenSource();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        var worker = client.WorkAsync("used", (_, _) => Task.FromResult<JsonElement?>(null), new(), stop.Token);
        await Eventually.HoldsAsync(async () => (await client.ListTaskQueuesAsync()).Items.Any(queue => queue.WorkerCount > 0));
        await File.WriteAllTextAsync(Source, "queues: {}\nworkflows: {}");

        var pruned = await gateway.QuorateAsync($"config apply --prune '{Source}'");

        Assert.Contains("It has had a consumer", pruned.Errors);
        Assert.Equal(["used"], (await client.ListQueuesAsync()).Items.Select(queue => queue.Name));
        Assert.Equal(["running", "used"], (await client.ListWorkflowsAsync()).Items.Select(workflow => workflow.Name));
        await stop.CancelAsync();
        await worker;
    }

    [Fact]
    public async Task Config_ManagesQueuesAndWorkflows_AndNeverPrunesMessages()
    {
        await using var gateway = await ClusterFixture.StartAsync("--nodes=1");
        await File.WriteAllTextAsync(Source, """
            queues:
              mail: { maxLength: 10, retryDelayMs: 5000 }
              empty: {}
              used: {}
            workflows:
              orders:
                timeoutMs: 60000
                steps:
                  - { name: ship, after: [approve], maxAttempts: 3, compensation: undo }
                  - { name: approve, kind: approval, voters: [a, b, c] }
                  - { name: wait, kind: timer, delayMs: 5 }
            """);
        Assert.Contains("4 created", await RunHereAsync($"config apply '{Source}'"));
        await RunHereAsync($"config diff '{Source}'");
        await File.WriteAllTextAsync(Source, await RunHereAsync("config export queues workflows"));
        await RunHereAsync($"config diff '{Source}'\nqueue send used 1\nqueue pause mail");

        await File.WriteAllTextAsync(Source, "queues: { mail: {} }\nworkflows: { orders: { steps: [{ name: ship }] } }");
        var pruned = await gateway.QuorateAsync($"config apply --prune '{Source}'");

        Assert.Contains("2 updated, 1 deleted", pruned.Output);
        Assert.Contains("The queue used is not in the file. It has messages", pruned.Errors);
        Assert.Equal(
            "queues:\n  mail: {}\n  used: {}\nworkflows:\n  orders:\n    steps:\n      - name: ship",
            (await RunHereAsync("config export queues workflows")).Trim());
        Assert.True((await gateway.Api.GetAsync(Routes.Queue("mail"))).Ok()["isPaused"].GetBoolean());

        async Task<string> RunHereAsync(string lines)
        {
            var outcome = await gateway.QuorateAsync(lines);
            Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
            return outcome.Output;
        }
    }
}
