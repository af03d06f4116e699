namespace Quorate.Gateway.Tests.Streaming;

[Collection(RecordGateways.Name)]
public sealed class NewestMessagesTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    [Fact]
    public async Task Search_WithoutAFilter_ReturnsTheNewestPage()
    {
        await ProduceAsync(0, [.. Enumerable.Range(0, 300).Select(number => $"{number}")]);

        var positions = (await First.SearchSystemMessagesAsync(Events, Topic)).Items.Select(message => message.Position).ToList();

        Assert.Contains("0:299", positions);
        Assert.DoesNotContain("0:0", positions);
    }
}
