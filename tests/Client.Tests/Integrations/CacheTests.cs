using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Extensions;

namespace Quorate.Client.Tests.Integrations;

public sealed class CacheTests : Replicas
{
    [Fact]
    public void Bytes_UnderAnyKey_ComeBackUntilRemoved()
    {
        var cache = Start<IDistributedCache>(services => services.AddQuorateCache());
        string[] keys = ["", "..", "a/b?c%2F 中", "\0", "\ud800", "\ud801", new('k', 600)];
        var values = keys.Select((_, place) => Enumerable.Repeat((byte)(250 - place), place * 300_000).ToArray()).ToArray();

        Assert.All(keys, (key, place) => cache.Set(key, values[place]));
        Assert.All(keys, (key, place) => Assert.Equal(values[place], cache.Get(key)));
        Assert.All(keys, cache.Remove);
        Assert.All(keys, key => Assert.Null(cache.Get(key)));
    }

    [Fact]
    public async Task SlidingEntry_IsProlongedByReads_ButNotBeyondItsEnd()
    {
        var cache = Start<IDistributedCache>(services => services.AddQuorateCache());
        await cache.SetAsync("slides", [1], new() { SlidingExpiration = TimeSpan.FromHours(1) });
        await cache.SetAsync("ends", [1], new() { SlidingExpiration = TimeSpan.FromHours(1), AbsoluteExpirationRelativeToNow = TimeSpan.FromMilliseconds(500) });
        var before = await Client.GetCachedAsync("slides", fresh: true);

        await Eventually.HoldsAsync(async () => await cache.GetAsync("ends") is null);
        Assert.All(await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => cache.GetAsync("slides"))), Assert.NotNull);
        var after = await Client.GetCachedAsync("slides", fresh: true);
        Assert.True(after.Revision > before.Revision && after.ExpiresAt > before.ExpiresAt);

        await cache.RemoveAsync("slides");
        Assert.Equal(ErrorCodes.RevisionMismatch, (await Assert.ThrowsAsync<QuorateException>(() => Client.ProlongCachedAsync(after, 1000, default))).Code);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("prices")]
    [InlineData("*")]
    public async Task Removal_ReachesTheMemoryOfOtherReplicas(string? tag)
    {
        var (a, b) = (Hybrid(Client), Hybrid(Client));
        await ReadAsync(a, "old");
        Assert.Equal("old", await ReadAsync(b, "new"));
        await Client.DeleteCachedAsync("key");
        Assert.Equal("old", await ReadAsync(b, "new"));

        await (tag is null ? a.RemoveAsync("key") : a.RemoveByTagAsync(tag));

        await Eventually.HoldsAsync(async () => await ReadAsync(b, "new") == "new");
    }

    [Theory]
    [InlineData("prices")]
    [InlineData("*")]
    public async Task RemovalByTag_HoldsForAReplicaThatStartsLater(string tag)
    {
        var first = Hybrid(Client);
        await ReadAsync(first, "old");
        await first.RemoveByTagAsync(tag);

        Assert.Equal("new", await ReadAsync(Hybrid(Client), "new"));
    }

    [Fact]
    public async Task WildcardTag_ReachesItsReader_BeforeTheReadCountsAsComplete()
    {
        var response = new TaskCompletionSource<HttpResponseMessage>();
        var cache = new QuorateCache(new(new HttpClient(new StubResponse(response.Task)) { BaseAddress = new("http://127.0.0.1:1") }), "");
        var wasComplete = cache.GetAsync("__MSFT_HCT__*").ContinueWith(
            _ => cache.WildcardTagRead.IsCompleted, default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        response.SetResult(new(System.Net.HttpStatusCode.Forbidden));

        Assert.False(await wasComplete);
        await cache.WildcardTagRead;
    }

    [Fact]
    public async Task Value_TooLargeToShare_StillEndsTheOldOne()
    {
        var (a, b) = (Hybrid(Client), Hybrid(Client));
        await a.SetAsync("key", "old", tags: ["prices"]);
        Assert.Equal("old", await ReadAsync(b, "new"));

        await a.SetAsync("key", new string('x', 2 << 20));

        await Eventually.HoldsAsync(async () => await ReadAsync(b, "new") == "new");
    }

    [Fact]
    public async Task Misses_InAnOutage_DoNotWaitForTheCluster_UntilItIsBack()
    {
        var (isCut, asked) = (true, 0);
        var cache = Hybrid(Over(request => isCut && request.RequestUri!.AbsolutePath.StartsWith(Routes.Cache) && (asked += request.RequestUri.AbsolutePath.EndsWith("/key") ? 1 : 0) >= 0));
        await cache.GetOrCreateAsync("first", _ => ValueTask.FromResult(1));

        Assert.Equal(("own", 0), (await ReadAsync(cache, "own"), asked));

        isCut = false;
        await Eventually.HoldsAsync(async () => $"{Guid.NewGuid()}" is var key && await cache.GetOrCreateAsync(key, _ => ValueTask.FromResult(true)) && await Client.GetCachedAsync(key, fresh: true).OrNullAsync() is not null);
    }

    [Fact]
    public async Task Value_RemovedWhileItIsComputed_IsNotKept()
    {
        var cache = Hybrid(Client);
        await cache.GetOrCreateAsync("key", async cancel =>
        {
            await cache.RemoveAsync("key", cancel);
            return "old";
        });

        Assert.Equal("new", await ReadAsync(cache, "new"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Replica_ThatIsCutOff_ComputesItself_AndForgetsWhenItIsBack()
    {
        var isCut = true;
        var cache = Hybrid(Over(_ => isCut));
        Assert.Equal("old", await ReadAsync(cache, "old"));
        await Hybrid(Client).RemoveAsync("key");
        isCut = false;

        await Eventually.HoldsAsync(async () => await ReadAsync(cache, "new") == "new");
        await Eventually.HoldsAsync(async () => await ReadAsync(cache, $"{Guid.NewGuid()}") == await ReadAsync(cache, $"{Guid.NewGuid()}"));
    }

    private static ValueTask<string> ReadAsync(HybridCache cache, string otherwise) => cache.GetOrCreateAsync("key", _ => ValueTask.FromResult(otherwise), tags: ["prices"]);

    private HybridCache Hybrid(QuorateClient client) => Start<HybridCache>(services => services.AddSingleton(client).AddQuorateHybridCache());

    private sealed class StubResponse(Task<HttpResponseMessage> response) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => response;
    }
}
