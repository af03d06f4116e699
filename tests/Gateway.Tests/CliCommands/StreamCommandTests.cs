using System.Text.Json;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>Without a count, these commands print until they are interrupted.</summary>
[Collection(CommandGateway.Name)]
public sealed class StreamCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Watch_OfMoreKeysThanASnapshotHolds_PrintsAllAndThenEachChange()
    {
        var keys = Enumerable.Range(0, 1001).Select(number => $"watched/{number:0000}").ToList();
        var file = Path.Combine(Shell.Home, "keys.json");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(keys.ToDictionary(key => key, _ => 1)));
        await OutputOfAsync($"kv import '{file}'");
        using var watch = new RunningCommand(Shell, "kv watch");

        var printed = new List<string>();
        while (printed.LastOrDefault() != keys[^1])
        {
            printed.Add((await watch.ReadLineAsync()).Split('\t')[2]);
        }

        Assert.Equal(keys, printed.Where(key => key.StartsWith("watched/", StringComparison.Ordinal)));
        var revision = (await OutputOfAsync("kv put watched/late 2")).Trim();
        await Eventually.HoldsAsync(async () => await watch.ReadLineAsync() == $"{revision}\tput\twatched/late\t2");
        Assert.Equal(143, await watch.TerminateAsync());
    }

    [LinuxFact(Needs.Shell)]
    public async Task Consume_PrintsAndAcksEachMessage()
    {
        await OutputOfAsync("queue create printed\nqueue send printed low\nqueue send printed high --priority 9");
        using var consumer = new RunningCommand(Shell, "queue consume printed");

        Assert.Equal("high", await consumer.ReadLineAsync());
        Assert.Equal("low", await consumer.ReadLineAsync());

        Assert.Equal(0, await consumer.TerminateAsync());
        Assert.Equal(2, (await Client.GetQueueAsync("printed")).Counters.Acked);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Tail_PrintsTheEventsOfEveryTopic()
    {
        using var tail = new RunningCommand(Shell, "events tail");

        var line = await tail.RepeatUntilLineAsync(() => Api.PostAsync($"{Routes.Events}/order.eu.paid", """{"payload":{"id":7}}"""));

        Assert.EndsWith("\torder.eu.paid\t{\"id\":7}", line);
        Assert.Equal(143, await tail.TerminateAsync());
    }
}
