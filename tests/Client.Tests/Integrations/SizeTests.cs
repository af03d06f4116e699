using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Quorate.Client.Coordination;
using Quorate.Extensions;

namespace Quorate.Client.Tests.Integrations;

/// <summary>Methods that hide pages, truncated values or buffers from their callers.</summary>
public sealed class SizeTests : Replicas
{
    private const int MoreThanAPage = Answers.PageSize + 1;

    /// <summary>Lists leave out values above 4 KiB.</summary>
    private static readonly string Unlisted = new('x', 5000);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Discover_FindsMoreThanAPageOfInstances_AndOneThatIsTooLargeToBeListed()
    {
        var nodes = new NodeManager(Client);
        await RunAsync(MoreThanAPage, number => new Operation.Put($"nodes/{number}", JsonElement.Parse($$"""{"id":"{{number}}"}""")));
        await using var large = await nodes.RegisterAsync(new("large", Unlisted), TimeSpan.FromHours(1));

        var found = await nodes.DiscoverAsync();

        Assert.Equal(MoreThanAPage + 1, found.DistinctBy(node => node.Id).Count());
        Assert.Equal(Unlisted, found.Single(node => node.Id == "large").Address);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ListLocks_FindsMoreThanAPage()
    {
        var names = Enumerable.Range(0, MoreThanAPage).Select(number => $"{number:D4}").ToList();
        foreach (var group in names.Select(name => new LockRequestPart(name)).Chunk(64))
        {
            await Client.AcquireLocksAsync(new(group, "owner", TtlMs: 600_000));
        }

        Assert.Equal(names, (await new DistributedLock(Client).ListLocksAsync()).Select(held => held.Name));
    }

    [Fact]
    public async Task Configuration_LoadsMoreThanAPageOfKeys()
    {
        await RunAsync(MoreThanAPage, number => new Operation.Put($"shop/{number}", JsonElement.Parse($"{number}")));

        using var settings = (ConfigurationRoot)new ConfigurationBuilder().AddQuorate(Client, "shop").Build();

        Assert.Equal(MoreThanAPage, settings.GetChildren().Count(setting => setting.Key == setting.Value));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Subscription_DeliversMoreEventsThanItBuffers_InOrder()
    {
        const int MoreThanTheBuffer = 300;
        await using var subscription = await Client.SubscribeEventsAsync("numbers");

        await RunAsync(MoreThanTheBuffer, number => new Operation.Publish("numbers", JsonElement.Parse($"{number}")));

        var received = subscription.Take(MoreThanTheBuffer).Select(published => published.Payload.GetInt32()).ToListAsync();
        Assert.Equal(Enumerable.Range(0, MoreThanTheBuffer), await received.AsTask().WaitAsync(Eventually.Deadline));
    }

    private async Task RunAsync(int count, Func<int, Operation> operation)
    {
        foreach (var batch in Enumerable.Range(0, count).Select(operation).Chunk(500))
        {
            Assert.All((await Client.RunBatchAsync(new(batch))).Results, result => Assert.True(result.Ok, result.Detail));
        }
    }
}
