using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Api;

/// <summary>Lists that the gateway searches and orders.</summary>
[Collection(ClusterCollection.Name)]
public sealed class TableTests(ClusterFixture cluster)
{
    private static readonly JsonElement Value = JsonSerializer.SerializeToElement(1);

    private readonly QuorateClient _client = new(new HttpClient { BaseAddress = cluster.Address });
    private readonly string _prefix = $"table-{Guid.NewGuid():N}-";

    [Fact]
    public Task Counters() => AssertTableAsync("value", _client.ListCountersAsync, item => item.Name, (name, rank) => _client.SetCounterAsync(name, rank - 2));

    [Fact]
    public Task Limits() => AssertTableAsync("permits", _client.ListLimitsAsync, item => item.Name, (name, rank) => _client.PutLimitAsync(name, new PutLimitRequest(rank, 1000)));

    [Fact]
    public Task Keys() => AssertTableAsync("expiresAt", _client.ListKeysAsync, item => item.Key, (name, rank) => _client.PutKeyAsync(name, Value, ttlMs: rank * 60_000), "key");

    [Fact]
    [Trait("Category", "Slow")]
    public Task Blobs() => AssertTableAsync("size", _client.ListBlobsAsync, item => item.Id, (name, rank) => _client.PutBlobAsync(name, new MemoryStream(new byte[rank])), "id");

    [Fact]
    public Task Barriers() => AssertTableAsync("inside", _client.ListBarriersAsync, item => item.Name, async (name, rank) =>
    {
        for (var party = 0; party < rank; party++)
        {
            await _client.EnterBarrierAsync(name, new EnterBarrierRequest($"party-{party}", 1));
        }
    });

    [Fact]
    public async Task Documents()
    {
        var collection = _prefix + "documents";
        await _client.CreateCollectionAsync(collection);

        await AssertTableAsync(
            "sequence",
            (prefix, limit, cursor, search, sort, offset, cancellation) => _client.ListDocumentsAsync(collection, prefix, limit, cursor, search, sort, offset, cancellation),
            item => item.Key,
            (name, _) => _client.PutDocumentAsync(collection, name, Value),
            "key");
    }

    /// <summary>Their ids are given out in the order in which they are opened.</summary>
    [Fact]
    public async Task Sessions()
    {
        foreach (var ttlMs in (long[])[40_000, 60_000, 50_000])
        {
            await _client.OpenSessionAsync(new OpenSessionRequest(ttlMs, _prefix));
        }

        Assert.Equal([40_000, 60_000, 50_000], await AllAsync(null));
        Assert.Equal([50_000, 60_000, 40_000], await AllAsync("-id"));
        Assert.Equal([40_000, 50_000, 60_000], await AllAsync("ttlMs"));

        Task<List<long>> AllAsync(string? sort) => ReadAsync((cursor, _) => _client.ListSessionsAsync(1, cursor, _prefix, sort), item => item.TtlMs);
    }

    /// <summary>The log of changes stands by number, not as texts do.</summary>
    [Fact]
    public async Task Documents_OfTheLogOfChanges_StandByNumber()
    {
        await _client.CreateCollectionAsync(_prefix);
        for (var i = 0; i < 12; i++)
        {
            await _client.PutDocumentAsync(_prefix, "a", Value);
        }

        var up = await ReadAsync((cursor, _) => _client.ListDocumentsAsync(SystemCollections.SyncLog, limit: 5, cursor: cursor), item => item.Sequence);
        var down = await ReadAsync((cursor, _) => _client.ListDocumentsAsync(SystemCollections.SyncLog, limit: 5, cursor: cursor, sort: "-key"), item => item.Sequence);

        Assert.Equal(up.Order(), up);
        Assert.Equal(up.AsEnumerable().Reverse(), down);
    }

    private delegate Task<Page<T>> Lister<T>(string? prefix, int? limit, string? cursor, string? search, string? sort, int? offset, CancellationToken cancellation);

    /// <summary>Writes three, of which the middle one by name has the lowest figure.</summary>
    private async Task AssertTableAsync<T>(string figure, Lister<T> list, Func<T, string> nameOf, Func<string, int, Task> write, string byName = "name")
    {
        foreach (var (name, rank) in (IEnumerable<(string, int)>)[("b", 1), ("a", 2), ("c", 3)])
        {
            await write(_prefix + name, rank);
        }

        Assert.Equal(["a", "b", "c"], await AllAsync(null));
        Assert.Equal(["c", "b", "a"], await AllAsync($"-{byName}"));
        Assert.Equal(["b", "a", "c"], await AllAsync(figure));
        Assert.Equal(["c", "a", "b"], await AllAsync($"-{figure}"));

        var scrolled = await list(_prefix, 1, null, null, figure, 1, default);
        Assert.Equal(_prefix + "a", nameOf(Assert.Single(scrolled.Items)));
        Assert.Equal(3, scrolled.Total);

        var found = await list(null, null, null, $"{_prefix}C".ToUpperInvariant(), null, null, default);
        Assert.Equal(_prefix + "c", nameOf(Assert.Single(found.Items)));
        Assert.Equal(1, found.Total);

        Task<List<string>> AllAsync(string? sort) => ReadAsync((cursor, cancellation) => list(_prefix, 1, cursor, null, sort, null, cancellation), item => nameOf(item)[_prefix.Length..]);
    }

    private static async Task<List<TValue>> ReadAsync<T, TValue>(Func<string?, CancellationToken, Task<Page<T>>> read, Func<T, TValue> value)
    {
        var all = new List<TValue>();
        string? cursor = null;
        do
        {
            var page = await read(cursor, default);
            all.AddRange(page.Items.Select(value));
            cursor = page.NextCursor;
        }
        while (cursor is not null);

        return all;
    }
}
