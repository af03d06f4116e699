using System.Text.Json;

namespace Quorate.Client.Tests;

public sealed class FailoverTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Write_WhoseAnswerIsLostOrLate_GoesToTheNextGatewayWithTheSameKey(bool hangs)
    {
        var (client, seen) = Connect(hangs);
        await client.PutKeyAsync("k", JsonElement.Parse("1"));

        Assert.Equal(["a", "b"], seen.Select(each => each.Host));
        Assert.NotNull(Assert.Single(seen.Select(each => each.Key).Distinct()));
    }

    [Fact]
    public async Task Act_ThatNoKeyMakesSafe_IsNotRepeated()
    {
        var (client, seen) = Connect(hangs: false);

        await Assert.ThrowsAsync<HttpRequestException>(() => client.HoldElectionAsync());
        Assert.Single(seen);
    }

    private static (QuorateClient, List<(string Host, string? Key)>) Connect(bool hangs)
    {
        var network = new FakeNetwork(hangs);
        var handler = new FailoverHandler([new("http://a"), new("http://b")]) { InnerHandler = network, AnswerLimit = TimeSpan.FromMilliseconds(50) };
        return (new(new HttpClient(handler) { BaseAddress = new("http://a") }), network.Seen);
    }

    private sealed class FakeNetwork(bool hangs) : HttpMessageHandler
    {
        public List<(string Host, string? Key)> Seen { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Seen.Add((request.RequestUri!.Host, request.Headers.TryGetValues(Headers.IdempotencyKey, out var keys) ? keys.Single() : null));
            await (hangs && Seen.Count == 1 ? Task.Delay(Timeout.Infinite, cancellationToken) : Task.CompletedTask);
            return Seen.Count == 1 ? throw new HttpRequestException(HttpRequestError.ResponseEnded) : new() { Content = new StringContent("{}") };
        }
    }
}
