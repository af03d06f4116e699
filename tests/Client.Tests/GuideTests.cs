using System.Text.Json;
using Npgsql;
using Quorate.Client.PostgreSql;
using Quorate.Client.Redis;
using StackExchange.Redis;

namespace Quorate.Client.Tests;

/// <summary>The examples under "Client API" in docs/guides/dotnet.md, as they stand there.</summary>
[Collection(BackendCollection.Name)]
public sealed class GuideTests(BackendServers servers)
{
    [Fact]
    public void Guide_Examples_AreTheOnesBelow()
    {
        var source = Lines("GuideTests.cs");
        var section = Lines("dotnet.md").Split("\n## Client API\n")[1].Split("\n## ")[0];
        var blocks = section.Split("```csharp\n").Skip(1).Select(block => block[..block.IndexOf("```", StringComparison.Ordinal)]).ToArray();

        Assert.True(blocks.Length >= 8, "the examples were not read");
        Assert.All(blocks, block => Assert.Contains(block, source, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Locks_Queues_Transactions()
    {
        var (gateway, token) = (servers.Gateway, servers.Token);
        using var http = new HttpClient { BaseAddress = gateway, Timeout = Timeout.InfiniteTimeSpan };
        var client = new QuorateClient(http, token);

        await using var handle = await client.Locks.AcquireAsync("orders/7", new LockOptions { Wait = TimeSpan.FromSeconds(10) });
        handle.ThrowIfLost();
        await client.With(handle.Fence).PutKeyAsync("orders/7", JsonSerializer.SerializeToElement("paid"));

        await client.PutQueueAsync("mail", new QueueConfiguration());
        await client.EnqueueAsync("mail", [new NewQueueMessage(JsonSerializer.SerializeToElement(new { to = "you" }))]);

        var taken = await client.DequeueAsync("mail", new DequeueRequest(Max: 10, VisibilityMs: 30_000, WaitMs: 20_000));
        await client.AckAsync("mail", [.. taken.Messages.Select(message => message.Receipt)]);

        var done = await client.RunTransactionAsync(new TransactionRequest(
            Compare: [new TransactionCompare("orders/7", Value: JsonSerializer.SerializeToElement("paid"))],
            Then:
            [
                new Operation.Put("orders/7", JsonSerializer.SerializeToElement("sent")),
                new Operation.Enqueue("mail", [new NewQueueMessage(JsonSerializer.SerializeToElement("on its way"))]),
            ]));

        Assert.Single(taken.Messages);
        Assert.True(done.Succeeded);
        Assert.Equal((1, 0), ((await client.GetQueueAsync("mail")).Ready, (await client.GetQueueAsync("mail")).InFlight));
    }

    [Fact]
    public async Task Saga()
    {
        using var http = new HttpClient { BaseAddress = servers.Gateway };
        using var stop = new CancellationTokenSource(Eventually.Deadline);
        var client = new QuorateClient(http, servers.Token).WithErrorHandler(_ => { });

        await client.PutWorkflowAsync("trip", new([new("reserve", Compensation: "trip"), new("charge", ["reserve"])]));
        var worker = client.WorkAsync("trip", async (task, cancel) =>
        {
            if (task.Step == "charge")
            {
                await Task.Delay(10, cancel); // Throws on cancellation.
                throw new PermanentFailureException("declined");
            }

            var seat = JsonSerializer.SerializeToElement(task.Compensates ? "free" : "reserved");
            await client.PutKeyAsync($"seats/{task.Run}", seat, cancellation: cancel);
            return seat;
        }, stop: stop.Token);
        await client.StartRunAsync("trip", new("7"));

        await client.WatchRunAsync("trip", "7", stop.Token).LastAsync();
        await stop.CancelAsync();
        await worker;
        Assert.Equal("free", (await client.GetKeyAsync("seats/7")).Value?.GetString());
    }

    [Fact]
    public async Task Elections()
    {
        var connection = $"{servers.Gateway};token={servers.Token}";
        await using var backend = ClusterSyncBackend.Connect(connection);
        await using var elector = new LeaderElector(backend, "invoices");
        elector.Start();
        var leadership = await elector.WaitAsync();
        leadership.ThrowIfLost();
    }

    [Fact]
    public async Task SharedState()
    {
        var (gateway, token) = (servers.Gateway, servers.Token);
        await using var backend = new ClusterSyncBackend(new ClusterSyncOptions { GatewayUrl = gateway, AccessToken = token });
        var service = new SyncService(backend);
        await service.UpdateAsync<int>("rate", rate => rate + 1);

        await using var rate = await service.SyncAsync<int>("rate");
        await foreach (var state in rate.ChangesAsync())
        {
            Console.WriteLine($"{state?.Value} in version {state?.Version}");
            break;
        }

        Assert.Equal(1, rate.Current);
    }

    /// <summary>Only compiled: what they do is tested with the fences.</summary>
    internal static async Task FencesAsync(IDatabase redis, NpgsqlConnection connection, LockHandle handle)
    {
        await new RedisFence(redis).SetAsync(handle.Fence, "orders:7", "paid");

        await using var transaction = await connection.BeginTransactionAsync();
        await PostgresFence.CheckAsync(transaction, handle.Fence);
    }

    /// <summary>Without indentation.</summary>
    private static string Lines(string file) =>
        string.Join('\n', File.ReadLines(Path.Combine(AppContext.BaseDirectory, file)).Select(line => line.Trim()));
}
