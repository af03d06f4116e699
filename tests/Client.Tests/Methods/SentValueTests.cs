using System.Text.Json;

namespace Quorate.Client.Tests.Methods;

public sealed class SentValueTests(MethodGateway shared) : MethodTestBase(shared)
{
    [Fact]
    public async Task ValueThatJsonCannotRepresent_IsRejectedWithItsPath()
    {
        var document = JsonDocument.Parse("1");
        var disposed = document.RootElement;
        document.Dispose();
        var message = new NewQueueMessage(One) { Headers = new Dictionary<string, string> { ["to"] = "😀\ud800" } };

        await AssertRejectedAsync("payload", () => Client.SignalRunAsync(Name, "run", "step", default(JsonElement)));
        await AssertRejectedAsync("messages[1].body", () => Client.EnqueueAsync(Name, [new(One), new(disposed)]));
        await AssertRejectedAsync("messages[0].headers.to", () => Client.EnqueueAsync(Name, [message]));
        await AssertRejectedAsync("prefix", () => Client.ListRunsAsync("\udc00"));
        await AssertRejectedAsync("reason", () => Client.CancelRunAsync(Name, "run", "\udc00"));
        Assert.Empty((await Client.ListRunsAsync("😀")).Items);
    }

    [Fact]
    public async Task SharedState_ThatJsonCannotRepresent_IsRejectedWithItsPath()
    {
        var state = SyncService.Local();
        foreach (var item in new object[] { double.NaN, float.PositiveInfinity, "a\ud800" })
        {
            var value = new { Items = new[] { item } };
            var error = await Assert.ThrowsAsync<ArgumentException>(() => state.SetAsync(Name, value));
            Assert.StartsWith("'value.items[0]'", error.Message, StringComparison.Ordinal);
        }

        await state.SetAsync(Name, "\uFFFD");
    }

    private static async Task AssertRejectedAsync(string path, Func<Task> send) =>
        Assert.Equal(path, (await Assert.ThrowsAsync<QuorateException>(send)).Problem.Field);
}
