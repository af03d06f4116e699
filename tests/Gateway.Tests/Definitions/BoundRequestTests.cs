using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.Compatibility;

namespace Quorate.Gateway.Tests.Definitions;

/// <summary>
/// A destructive request with a condition changes nothing once its object has changed. The console's
/// <c>BoundDialogTests</c> cover each kind of object.
/// </summary>
public sealed class BoundRequestTests : IAsyncLifetime, IDisposable
{
    private static readonly JsonElement Body = JsonElement.Parse("1");

    private readonly HttpClient _http = new();
    private FirstReleaseGateway? _gateway;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_gateway is not null)
        {
            await _gateway.DisposeAsync();
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Format 11 cannot carry these conditions, so the gateway checks them.</summary>
    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    public async Task Requests_AffectOnlyWhatWasSeen(int format)
    {
        // Only an upgraded cluster can have an earlier format.
        _gateway = await FirstReleaseGateway.StartAsync($"--Cluster:Format={format}");
        _http.BaseAddress = _gateway.Address;
        var client = new QuorateClient(_http, _gateway.Token);

        await ReleaseAsync(client);
        await CloseAsync(client);
        await PurgeAsync(client);
        await MoveAsync(client);
    }

    private static async Task ReleaseAsync(QuorateClient client)
    {
        var bob = await client.AcquireLockAsync("l", new("bob"));
        await client.ReleaseLockAsync("l", new("bob", bob.FencingToken));
        var carol = await client.AcquireLockAsync("l", new("carol"));

        await AssertMismatchAsync(client.IfMatch(bob.FencingToken).ForceReleaseLockAsync("l"));
        var released = await client.IfMatch(carol.FencingToken).ForceReleaseLockAsync("l");
        Assert.Equal("carol", Assert.Single(released.Released).Owner);
    }

    private static async Task CloseAsync(QuorateClient client)
    {
        var id = (await client.OpenSessionAsync(new(600_000))).Id;
        var empty = (await client.GetSessionAsync(id)).Holdings!;
        await client.PutKeyAsync("k", Body, sessionId: id);

        await AssertMismatchAsync(client.IfMatch(empty.Revision).CloseSessionAsync(id));
        var holdings = (await client.GetSessionAsync(id)).Holdings!;
        Assert.Equal(1, holdings.Keys);
        await client.IfMatch(holdings.Revision).CloseSessionAsync(id);
    }

    private static async Task PurgeAsync(QuorateClient client)
    {
        await client.PutQueueAsync("q", new());
        await client.EnqueueAsync("q", [new(Body), new(Body)]);
        var seen = await client.GetQueueAsync("q");
        var preview = await client.PreviewPurgeAsync("q", new(MessageStates.Ready));
        Assert.Equal(preview, await client.PreviewPurgeAsync("q", new(MessageStates.Ready)));
        await client.EnqueueAsync("q", [new(Body), new(Body), new(Body)]);

        Assert.Equal(2, preview.Purged);
        Assert.Equal(new(2, 3), await client.PurgeQueueAsync("q", new(MessageStates.Ready) { AsOf = preview.AsOf }));
        var invalid = await Assert.ThrowsAsync<QuorateException>(
            () => client.PurgeQueueAsync("q", new(MessageStates.Ready) { AsOf = "now" }));
        Assert.Equal("asOf", invalid.Problem.Field);

        await AssertMismatchAsync(client.IfMatch(seen.ContentRevision!.Value).DeleteQueueAsync("q"));
        var current = await client.GetQueueAsync("q");
        Assert.Equal(3, (await client.IfMatch(current.ContentRevision!.Value).DeleteQueueAsync("q")).Messages);
    }

    private static async Task MoveAsync(QuorateClient client)
    {
        await client.PutQueueAsync("m", new());
        await client.EnqueueAsync("m", [new(Body, DelayMs: 600_000)]);
        var preview = await client.PreviewRequeueAsync("m", new(MessageStates.Delayed));
        await client.EnqueueAsync("m", [new(Body, DelayMs: 600_000)]);

        Assert.Equal(new(1, 1), await client.RequeueAsync("m", new(MessageStates.Delayed) { AsOf = preview.AsOf }));
        Assert.Equal(0, (await client.PreviewRedriveAsync("m", new())).Moved);
    }

    private static async Task AssertMismatchAsync(Task write) =>
        Assert.Equal(ErrorCodes.RevisionMismatch, (await Assert.ThrowsAsync<QuorateException>(() => write)).Code);
}
