namespace Quorate.Client.Tests.Methods;

[Trait("Category", "Slow")]
public sealed class FeedTests(MethodGateway shared) : MethodTestBase(shared)
{
    [Fact]
    public async Task Feed_ThatWasRejected_ConnectsOnRetryNow_WithTheNewToken()
    {
        var token = "wrong";
        var feed = new LiveFeed(new LiveFeedOptions
        {
            GatewayUrl = () => Gateway.Address,
            AccessToken = () => token,
            ConnectTimeout = Eventually.Deadline,
            Delay = new ReconnectDelay { First = TimeSpan.FromHours(1), Longest = TimeSpan.FromHours(1) },
        });
        await Client.PutKeyAsync(Name, One);
        var first = feed.Subscribe([Topics.KvWatch + Name]).FirstAsync().AsTask();
        await Eventually.HoldsAsync(() => feed.Status.NextRetryAt is not null);

        token = Gateway.Token;
        feed.RetryNow();

        var snapshot = await first.WaitAsync(Eventually.Deadline);
        Assert.Equal(Name, snapshot.Payload.GetProperty("items")[0].GetProperty("key").GetString());
        Assert.Equal(FeedState.Connected, feed.Status.State);
    }
}
