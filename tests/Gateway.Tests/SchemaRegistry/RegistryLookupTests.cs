using System.Buffers.Binary;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.SchemaRegistry;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>Which schema the gateway requests, how often, and with which credentials.</summary>
public sealed class RegistryLookupTests : RegistryTestBase
{
    private const string IntResponse = """{"schema":"\"int\""}""";

    [Fact]
    public async Task Writer_WaitsForItsSchema_AfterASlowLookup()
    {
        var response = new TaskCompletionSource<SchemaLookup>();
        var schemas = new SchemaCache((_, _) => response.Task, Clock, default);
        using var subjects = new RegistrySubjects(null!, schemas, default);
        var slow = schemas.FetchAsync([new("1", "t-value")]);
        Clock.Advance(SchemaCache.MaxWait);
        await slow;

        var loading = subjects.LoadAsync(new("2", "t-value"));
        response.SetResult(new(SchemaTypes.Json, new JsonRecordSchema("{}"), null));

        Assert.NotNull((await loading).Schema);
    }

    [Fact]
    public async Task Id_IsResolvedInTheContextOfItsSubject_AndSoAreItsReferences()
    {
        Registry.Add(1, Record("User", "age", "\"int\""));
        Respond("/schemas/ids/1?subject=orders-value", new
        {
            subject = ":.eu:orders-value", schema = Record("Order", "line", "\"Line\""), references = new[] { Reference("Line", 1) },
        });
        Respond("/subjects/Line/versions/1", new { schema = Record("Line", "wrong", "\"int\"") });
        Respond("/subjects/%3A.eu%3ALine/versions/1", new { schema = Record("Line", "count", "\"int\"") });
        var decoder = Decoder();

        Assert.Equal("""{"age":3}""", $"{(await ValueAsync(decoder, Id + "06", "users")).Json}");
        Assert.Equal("""{"line":{"count":3}}""", $"{(await ValueAsync(decoder, Id + "06", "orders")).Json}");
    }

    [Fact]
    public async Task References_AreResolvedDepthFirst_AndTheFirstVersionStays()
    {
        var references = new[] { Reference("Customer", 1), Reference("Address", 2) };
        Respond("/schemas/ids/1", new { schema = Record("Order", "customer", "\"Customer\""), references });
        Respond("/subjects/Customer/versions/1", new
        {
            schema = Record("Customer", "address", "\"Address\""), references = new[] { Reference("Address", 1) },
        });
        Respond("/subjects/Address/versions/1", new { schema = Record("Address", "city", "\"int\"") });
        Respond("/subjects/Address/versions/2", new { schema = Record("Address", "street", "\"int\"") });

        Assert.Equal("""{"customer":{"address":{"city":3}}}""", await ShownAsync(Id + "06"));
    }

    [Theory]
    [InlineData("t-key", "10000")]
    [InlineData(":.eu:t-key", "10000")]
    [InlineData("t-value", null)]
    [InlineData("other-key", null)]
    public async Task Key_OfEightBytes_IsDecodedOnlyWithTheTopicsKeySchema(string subject, string? json)
    {
        Registry.Add(1, "\"long\"");
        Respond("/schemas/ids/1/versions?deleted=true", new[] { new { subject, version = 1 } });
        var record = new RawRecord(0, Convert.FromHexString(Id + "A09C01"), null, []);

        var key = (await Decoder().PrepareAsync("t", [record]))(record).Key!;

        Assert.Equal(json, key.Json?.GetRawText());
        Assert.Equal(json is null, key.Error?.Contains("plain 64-bit", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task FailedLookups_AreBounded_AndDoNotHideARealSchema()
    {
        Registry.Add(1, "\"int\"");
        var records = Enumerable.Range(0, 100).Select(i => new RawRecord(0, TimeKey(i), Convert.FromHexString(Id + "06"), [])).ToList();
        var decoder = Decoder();

        await decoder.PrepareAsync("t", records);
        var decode = await decoder.PrepareAsync("t", records);

        // Up to three more lookups are in flight when the budget runs out. One request is for the real schema.
        Assert.InRange(Registry.Requests.Count, LookupThrottle.MaxFailures + 1, LookupThrottle.MaxFailures + 4);
        Assert.All(records, record => Assert.Equal("3", $"{decode(record).Value!.Json}"));
        Assert.All(records, record => Assert.NotNull(decode(record).Key!.Error));

        static byte[] TimeKey(int minutes)
        {
            var key = new byte[8];
            BinaryPrimitives.WriteInt64BigEndian(key, 1_700_000_000_000_000 + (minutes * 60_000_000L));
            return key;
        }
    }

    [Fact]
    public async Task RetryAfter_PausesAllLookups()
    {
        var requests = 0;
        using var server = new StubHttpServer((context, _) =>
        {
            context.Response.StatusCode = Interlocked.Increment(ref requests) == 1 ? 429 : 200;
            context.Response.Headers["Retry-After"] = "600";
            return IntResponse;
        });
        var decoder = Decoder(server.Url);
        Assert.Contains("HTTP 429", (await ValueAsync(decoder, Id + "06")).Error);

        Clock.Advance(TimeSpan.FromSeconds(590));
        Assert.Contains("It ends in 10 s", (await ValueAsync(decoder, Id + "06")).Error);
        Assert.Contains("asked for a pause", (await ValueAsync(decoder, "000000000206")).Error);
        Assert.Equal(1, requests);

        Clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal("3", $"{(await ValueAsync(decoder, Id + "06")).Json}");
    }

    [Theory]
    [InlineData(404, """{"error_code":40403,"message":"Schema 1 not found"}""", "has no schema 1, or the gateway's user may not")]
    [InlineData(404, """{"error_code":404,"message":"HTTP 404 Not Found"}""", "Check the URL")]
    [InlineData(404, "<html>", "Check the URL")]
    [InlineData(200, "<html>", "Check the URL")]
    [InlineData(500, """{"error_code":50001,"message":"Error in the backend data store"}""", "500. Its reason: Error in the backend")]
    [InlineData(401, """{"message":"hunter2 has expired"}""", "Check the option 'registryToken'. Its reason: *** has expired")]
    public async Task Error_NamesItsCause(int status, string body, string expected)
    {
        using var server = new StubHttpServer((context, _) =>
        {
            context.Response.StatusCode = status;
            return body;
        });

        Assert.Contains(expected, (await ValueAsync(Decoder($"{server.Url}&registryToken=hunter2"), Id + "06")).Error);
    }

    [Fact]
    public async Task BearerToken_IsFixed_OrComesFromTheTokenEndpoint_AndIsReplacedAfterADenial()
    {
        var issued = 0;
        var accepted = "fixed";
        using var issuer = new StubHttpServer((context, form) =>
        {
            var isKnown = StubHttpServer.CredentialsOf(context) == "app:secret" && form == "grant_type=client_credentials&scope=read";
            context.Response.StatusCode = isKnown ? 200 : 401;
            return $$"""{"access_token":"t{{Interlocked.Increment(ref issued)}}","expires_in":3600}""";
        });
        using var server = new StubHttpServer((context, _) =>
        {
            context.Response.StatusCode = context.Request.Headers["Authorization"] == $"Bearer {accepted}" ? 200 : 401;
            return IntResponse;
        });
        Assert.Null((await ValueAsync(Decoder($"{server.Url}&registryToken=fixed"), Id + "06")).Error);

        var url = server.Url.Replace("//", "//app:secret@", StringComparison.Ordinal);
        var decoder = Decoder($"{url}&registryTokenEndpoint={issuer.Url}&registryScope=read");
        accepted = "t1";
        Assert.Null((await ValueAsync(decoder, "000000000106")).Error);
        Assert.Null((await ValueAsync(decoder, "000000000206")).Error);
        accepted = "t2";
        Assert.Contains("denied access", (await ValueAsync(decoder, "000000000306")).Error);
        Assert.Null((await ValueAsync(decoder, "000000000406")).Error);
    }

    [Theory]
    [InlineData("registryToken=a", "needs a URL")]
    [InlineData("registry=http://a:b@127.0.0.1&registryToken=a", "without a user")]
    [InlineData("registry=http://127.0.0.1&registryToken=Bearer%20a", "without spaces")]
    [InlineData("registry=http://127.0.0.1&registryToken=a&registryScope=b", "has both")]
    [InlineData("registry=http://127.0.0.1&registryScope=b", "'registryTokenEndpoint'")]
    [InlineData("registry=http://127.0.0.1&registryTokenEndpoint=http://127.0.0.1", "client's id and secret")]
    public void BearerOptions_ThatConflict_AreRejected(string options, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => ConnectionString.Parse($"kafka://127.0.0.1?{options}")).Message);

    [Fact]
    public void BearerToken_IsASecret() => Assert.True(ConnectionString.HasSecret("kafka://127.0.0.1?registry=http://127.0.0.1&registryToken=a"));

    private static string Record(string name, string field, string type) =>
        $$"""{"type":"record","name":"{{name}}","fields":[{"name":"{{field}}","type":{{type}}}]}""";

    private static object Reference(string name, int version) => new { name, subject = name, version };
}
