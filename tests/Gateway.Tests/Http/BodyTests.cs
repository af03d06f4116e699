using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Http;

/// <summary>Bodies as clients and proxies send them: marked, packed, and with members that are there twice.</summary>
[Collection(ClusterCollection.Name)]
public sealed class BodyTests(ClusterFixture cluster)
{
    private const string Key = "/api/v1/kv/bodies";

    private readonly string _lock = $"{Routes.Lock($"bodies-{Guid.NewGuid():N}")}/acquire";

    [Fact]
    public async Task ByteOrderMark_IsSkipped()
    {
        byte[] mark = [0xEF, 0xBB, 0xBF];

        (await cluster.Api.SendAsync(HttpMethod.Put, Key, ApiClient.Json([.. mark, .. """{"value":"marked"}"""u8]))).Ok();
        (await cluster.Api.SendAsync(HttpMethod.Post, _lock, ApiClient.Json([.. mark, .. """{"owner":"me"}"""u8]))).Ok();

        Assert.Equal("marked", (await cluster.Api.GetAsync(Key)).Ok()["value"].GetString());
    }

    [Theory]
    [InlineData("""{"owner":"me","ttlMs":60000}""", null, null)]
    [InlineData("""{"owner":"me","ttlMs":"long"}""", "invalid_argument", "ttlMs")]
    [InlineData("""{"owner":"me","ttlMs":60000,"owner":"you"}""", "invalid_argument", "owner")]
    [InlineData("""{"owner":"me","ttl":60000}""", "invalid_argument", "ttl")]
    [InlineData("\uFEFF\uFEFF" + """{"owner":"me","ttl":60000}""", "invalid_argument", "ttl")]
    [InlineData("""{"owner":"me","ttlMs":60000}x""", "malformed_body", "body")]
    [InlineData("null", "malformed_body", "body")]
    [InlineData("", "malformed_body", "body")]
    public async Task LockRequest_GetsTheSameResponse_WithALengthOrInChunks(string body, string? code, string? field)
    {
        var chunked = ApiClient.Json(body);
        chunked.Headers.ContentLength = null;
        foreach (var content in (HttpContent[])[ApiClient.Json(body), chunked])
        {
            var response = await cluster.Api.SendAsync(HttpMethod.Post, _lock, content);
            _ = code is null ? response.Ok() : response.Problem(HttpStatusCode.BadRequest, code, field);
        }
    }

    [Theory]
    [InlineData("""{"value":[1],"ttlMs":60000}""", null, null)]
    [InlineData("""{"value":1,"ttlMs":"long"}""", "invalid_argument", "ttlMs")]
    [InlineData("""{"value":"\ud800"}""", "invalid_argument", "value")]
    [InlineData("{}", "invalid_argument", "value")]
    [InlineData("""{"value":1}x""", "malformed_body", "body")]
    [InlineData("null", "malformed_body", "body")]
    public async Task KeyWrite_GetsTheSameResponse_WithALengthOrInChunks(string body, string? code, string? field)
    {
        var chunked = ApiClient.Json(body);
        chunked.Headers.ContentLength = null;
        foreach (var content in (HttpContent[])[ApiClient.Json(body), chunked])
        {
            var response = await cluster.Api.SendAsync(HttpMethod.Put, Key, content);
            _ = code is null ? response.Ok() : response.Problem(HttpStatusCode.BadRequest, code, field);
        }
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task PackedBody_IsUnpacked(string encoding)
    {
        var value = new string('x', 100_000);
        (await cluster.Api.SendAsync(HttpMethod.Put, Key, Packed($$"""{"value":"{{value}}"}""", encoding))).Ok();
        (await cluster.Api.SendAsync(HttpMethod.Post, _lock, Packed("""{"owner":"me"}""", encoding))).Ok();

        Assert.Equal(value, (await cluster.Api.GetAsync(Key)).Ok()["value"].GetString());
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task PackedBody_ThatIsDamaged_IsMalformed(string encoding)
    {
        foreach (var (method, path) in ((HttpMethod, string)[])[(HttpMethod.Put, Key), (HttpMethod.Post, _lock), (HttpMethod.Post, Routes.Transactions)])
        {
            var body = ApiClient.Json("""{"value":"this is not packed at all"}""");
            body.Headers.ContentEncoding.Add(encoding);

            (await cluster.Api.SendAsync(method, path, body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.MalformedBody, "body");
        }
    }

    [Theory]
    [InlineData("zstd")]
    [InlineData("gzip, gzip")]
    public async Task Encoding_Unknown_IsRefusedWithThoseThatAreKnown(string encoding)
    {
        var body = ApiClient.Json("""{"value":1}""");
        body.Headers.TryAddWithoutValidation("Content-Encoding", encoding);

        var answer = (await cluster.Api.SendAsync(HttpMethod.Put, Key, body)).Problem(HttpStatusCode.UnsupportedMediaType, ErrorCodes.UnsupportedMediaType, "Content-Encoding");

        Assert.Equal("gzip, deflate, br", answer.Headers.GetValues("Accept-Encoding").Single());
    }

    [Fact]
    public async Task Encoding_OfABlob_IsKeptWithIt()
    {
        var path = Routes.Blob($"packed-{Guid.NewGuid():N}");
        var content = Packed("a page", "gzip");
        content.Headers.ContentType = new MediaTypeHeaderValue("text/html") { CharSet = "utf-8" };
        (await cluster.Api.SendAsync(HttpMethod.Put, path, content)).Ok(HttpStatusCode.Created);

        using var http = new HttpClient(new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.GZip }) { BaseAddress = cluster.Address };
        using var answer = await http.GetAsync(path);
        Assert.Equal("a page", await answer.Content.ReadAsStringAsync());
        Assert.Equal("text/html; charset=utf-8", answer.Content.Headers.ContentType?.ToString());

        var listed = (await cluster.Api.GetAsync($"{Routes.Blobs}?prefix=packed-")).Ok()["items"][0];
        Assert.Equal(("text/html; charset=utf-8", "gzip"), (listed.GetProperty("contentType").GetString(), listed.GetProperty("contentEncoding").GetString()));
    }

    [Theory]
    [InlineData("PUT", Key)]
    [InlineData("PUT", "/api/v1/blobs/any")]
    public async Task Type_ThatStandsForMany_IsRefused(string method, string path)
    {
        foreach (var type in (string[])["*/*", "text/*", "application/*+json"])
        {
            var body = new ByteArrayContent("{}"u8.ToArray());
            body.Headers.TryAddWithoutValidation("Content-Type", type);
            (await cluster.Api.SendAsync(new HttpMethod(method), path, body)).Problem(HttpStatusCode.UnsupportedMediaType, ErrorCodes.UnsupportedMediaType, "Content-Type");
        }
    }

    [Fact]
    public async Task Type_WithAStarInAParameter_NamesOneType()
    {
        var body = ApiClient.Json("""{"value":1}""");
        body.Headers.ContentType!.Parameters.Add(new NameValueHeaderValue("profile", "\"https://example.com/*\""));

        (await cluster.Api.SendAsync(HttpMethod.Put, Key, body)).Ok();
    }

    public static readonly TheoryData<string, string, string, string> Repeated = new()
    {
        { "PUT", Key, """{"value":1,"value":2}""", "value" },
        { "PUT", Key, """{"value":1,"v\u0061lue":2}""", "value" },
        { "PUT", Key, """{"value":{"a":[{"b":1},{"b":1,"b":2}]}}""", "value.a[1].b" },
        { "POST", "/api/v1/locks/bodies/acquire", """{"owner":"a","owner":"b"}""", "owner" },
        { "POST", Routes.AcquireLocks, """{"owner":"a","locks":[{"name":"x","name":"y"}]}""", "locks[0].name" },
        { "POST", Routes.Batch, """{"operations":[{"op":"put","key":"a","key":"b","value":1}]}""", "operations[0].key" },
        { "POST", Routes.Transactions, """{"then":[],"else":[],"then":[]}""", "then" },
        { "POST", "/api/v1/queues/bodies/messages", """{"messages":[{"body":1,"body":2}]}""", "messages[0].body" },
        { "PUT", "/api/v1/collections/bodies/docs/a", """{"value":1,"rev":"a","rev":"b"}""", "rev" },
        { "PUT", "/api/v1/state/bodies", """{"value":1,"unknown":2,"unknown":2}""", "unknown" },
        { "POST", "/api/v1/conflicts/bodies/resolve", """{"region":"a","region":"b"}""", "region" },
    };

    [Theory]
    [MemberData(nameof(Repeated))]
    public async Task Member_GivenTwice_IsRefusedByName(string method, string path, string body, string field) =>
        (await cluster.Api.SendAsync(new HttpMethod(method), path, ApiClient.Json(body))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    private static ByteArrayContent Packed(string text, string encoding)
    {
        using var packed = new MemoryStream();
        using (var packer = Packer(packed, encoding))
        {
            packer.Write(Encoding.UTF8.GetBytes(text));
        }

        return new ByteArrayContent(packed.ToArray()) { Headers = { ContentType = new MediaTypeHeaderValue("application/json"), ContentEncoding = { encoding } } };
    }

    internal static Stream Packer(Stream packed, string encoding) => encoding switch
    {
        "gzip" => new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true),
        "deflate" => new ZLibStream(packed, CompressionLevel.Fastest, leaveOpen: true),
        _ => new BrotliStream(packed, CompressionLevel.Fastest, leaveOpen: true),
    };
}
