using System.IO.Compression;
using System.Text.Json;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Http;

[Collection(ClusterCollection.Name)]
public sealed class AnswerCompressionTests(ClusterFixture cluster) : IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = cluster.Address, DefaultRequestHeaders = { { "Accept-Encoding", "gzip" } } };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Value_Large_IsPackedAndItsTagWeak()
    {
        var path = Routes.Key("packed/large");
        var value = new string('x', 10_000);
        (await cluster.Api.PutAsync(path, $$"""{"value":"{{value}}"}""")).Ok();

        using var answer = await _http.GetAsync(path);

        Assert.Equal("gzip", answer.Content.Headers.ContentEncoding.Single());
        Assert.Contains("Accept-Encoding", answer.Headers.Vary);
        Assert.True(answer.Headers.ETag!.IsWeak);
        await using var unpacked = new GZipStream(await answer.Content.ReadAsStreamAsync(), CompressionMode.Decompress);
        Assert.Equal(value, (await JsonDocument.ParseAsync(unpacked)).RootElement.GetProperty("value").GetString());
    }

    [Fact]
    public async Task Scrape_IsCompressed()
    {
        using var answer = await _http.GetAsync(Routes.Metrics);

        Assert.Equal(["gzip"], answer.Content.Headers.ContentEncoding);
    }

    [Fact]
    public async Task Value_ForSomebodyWhoTakesItAsItIs_HasAStrongTag()
    {
        var path = Routes.Key("packed/not");
        (await cluster.Api.PutAsync(path, $$"""{"value":"{{new string('x', 10_000)}}"}""")).Ok();

        var answer = (await cluster.Api.SendAsync(HttpMethod.Get, path, null, ("Accept-Encoding", "identity"))).Ok();

        Assert.False(answer.Headers.ETag!.IsWeak);
    }

    [Fact]
    public async Task Metrics_ArePacked() => Assert.Equal("gzip", (await _http.GetAsync(Routes.Metrics)).Content.Headers.ContentEncoding.Single());

    [Theory]
    [InlineData("/api/v1/kv/packed%2Fsmall")]
    [InlineData("/api/v1/blobs/packed")]
    [InlineData("/api/v1/kv:watch?prefix=packed")]
    public async Task Answer_SmallOrBlobOrStream_IsNotPacked(string path)
    {
        (await cluster.Api.PutAsync(Routes.Key("packed/small"), """{"value":1}""")).Ok();
        await cluster.Api.SendAsync(HttpMethod.Put, Routes.Blob("packed"), new StringContent(new string('x', 10_000)));

        using var answer = await _http.GetAsync(path, HttpCompletionOption.ResponseHeadersRead);

        Assert.True(answer.IsSuccessStatusCode);
        Assert.Empty(answer.Content.Headers.ContentEncoding);
    }
}
