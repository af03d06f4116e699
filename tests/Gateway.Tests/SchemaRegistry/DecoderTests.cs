using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.SchemaRegistry;
using Quorate.Gateway.Tests.Alerts;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>The decoder and its registry client, without a gateway.</summary>
public sealed class DecoderTests : RegistryTestBase
{
    private const string Nested = """{"type":"record","name":"N","fields":[{"name":"n","type":["null","N"]}]}""";
    private const string Message = """syntax = "proto3"; message M { M m = 1; string s = 2; }""";

    [NodeFact]
    [Trait("Category", "Slow")]
    public async Task RecordsOfIndependentEncoders_AreDecoded_WithTheirReferences()
    {
        var (encoded, decoder) = (await EncodedRecords.RegisterAsync(Registry), Decoder());
        Assert.True(encoded.Records.Count > 100);

        foreach (var sample in encoded.Records)
        {
            var record = new RawRecord(0, null, sample.Value, sample.Header is null ? [] : [new("__value_schema_id", sample.Header)]);
            var decoded = (await decoder.PrepareAsync("t", [record]))(record).Value!;

            Assert.Equal((sample.Name, null, sample.Type, sample.MessageName), (sample.Name, decoded.Error, decoded.SchemaType, decoded.MessageName));
            Assert.True(JsonElement.DeepEquals(sample.Json, decoded.Json!.Value), $"{sample.Name}: {decoded.Json} is not {sample.Json}");
        }

        Assert.Single(Registry.Requests, "/schemas/ids/3?subject=t-value");
    }

    [Theory]
    [InlineData("\"string\"", null, "8080808002", "ends too early")]
    [InlineData("\"string\"", null, "02FF", "UTF-8")]
    [InlineData("\"int\"", null, "0202", "1 bytes follow")]
    [InlineData("""["null","int"]""", null, "04", "no union branch 2")]
    [InlineData("""{"type":"array","items":"null"}""", null, "FEFFFFFFFFFFFFFF7F00", "exceeds its limit")]
    [InlineData("""{"type":"record","name":"N","fields":[{"name":"n","type":"N"}]}""", null, "", "nested more than")]
    [InlineData("\"Missing\"", null, "", "'Missing' is not defined")]
    [InlineData(Message, "PROTOBUF", "0202", "no message at index 1")]
    [InlineData(Message, "PROTOBUF", "001001", "wire type")]
    [InlineData(Message, "PROTOBUF", "0012FFFFFFFF0F", "ends too early")]
    [InlineData("message M {", "PROTOBUF", "00", "cannot be used")]
    [InlineData("{}", "JSON", "7B", "cannot be decoded")]
    [InlineData("<a/>", "XML", "", "'XML' is not supported")]
    public async Task DataOrSchema_ThatIsNotValid_GivesTheReason(string schema, string? type, string data, string reason)
    {
        Registry.Add(1, schema, type);

        var decoded = await ValueAsync(Decoder(), Id + data);

        Assert.Contains(reason, decoded!.Error);
        Assert.Equal((null, "1"), (decoded.Json, decoded.SchemaId));
    }

    /// <summary>Both inputs overflow the stack of a recursive parser without a limit.</summary>
    [Fact]
    public async Task DeepDataAndDeepSchemas_AreErrors()
    {
        Registry.Add(1, Nested);
        Registry.Add(2, string.Concat(Enumerable.Repeat("message A{", 20_000)) + new string('}', 20_000), "PROTOBUF");
        var decoder = Decoder();

        Assert.Contains("nested more than", (await ValueAsync(decoder, Id + string.Concat(Enumerable.Repeat("02", 100_000)) + "00"))!.Error);
        Assert.Contains("nested more than", (await ValueAsync(decoder, "000000000200"))!.Error);
    }

    [Theory]
    [InlineData("")]
    [InlineData("7B7D")]
    [InlineData("000000C8")]
    [InlineData("00000000000000C8")]
    public async Task Data_WithoutASchemaId_IsLeftAlone(string data)
    {
        Assert.Null(await ValueAsync(Decoder(), data));
        Assert.Empty(Registry.Requests);
    }

    [Fact]
    public async Task Registry_ThatFails_IsAskedAgainAfterAPause_AndKnownSchemasKeepWorking()
    {
        var decoder = Decoder();
        Assert.Contains("has no schema 1", (await ValueAsync(decoder, Id + "02"))!.Error);
        Registry.Add(1, "\"int\"");
        Assert.NotNull((await ValueAsync(decoder, Id + "02"))!.Error);
        Assert.Equal(["/schemas/ids/1?subject=t-value", "/schemas/ids/1"], Registry.Requests);

        Clock.Advance(SchemaCache.RetryAfter);
        Assert.Equal("1", $"{(await ValueAsync(decoder, Id + "02"))!.Json}");

        Registry.IsDown = true;
        Clock.Advance(TimeSpan.FromDays(1));
        Assert.Equal("2", $"{(await ValueAsync(decoder, Id + "04"))!.Json}");
        Assert.Contains("HTTP 503", (await ValueAsync(decoder, "000000000202"))!.Error);
    }

    [Fact]
    public async Task Lookup_ThatFailsAtOnce_IsAlwaysRepeated()
    {
        var lookups = 0;
        var id = new SchemaId("1", "t-value");
        var cache = new SchemaCache((_, _) => Task.FromResult(new SchemaLookup(null, null, $"{++lookups}")), Clock, default);

        // The lookup races with the call that starts it, so a single round proves little.
        for (var round = 1; round <= 5000; round++)
        {
            await cache.FetchAsync([id]);
            Assert.Equal($"{round}", cache.Find(id).Error);
            Clock.Pause(SchemaCache.RetryAfter);
        }
    }

    [Fact]
    public async Task Registry_ThatHangs_DelaysOnlyTheFirstRead()
    {
        var response = new TaskCompletionSource<SchemaLookup>(TaskCreationOptions.RunContinuationsAsynchronously);
        var decoder = new RegistryDecoder(new((_, _) => response.Task, Clock, default));

        var first = ValueAsync(decoder, Id + "02");
        Clock.Advance(SchemaCache.MaxWait);

        Assert.Contains("has not returned schema 1 yet", (await first.WaitAsync(Eventually.Deadline))!.Error);
        Assert.Contains("has not returned schema 2 yet", (await ValueAsync(decoder, "000000000202").WaitAsync(Eventually.Deadline))!.Error);
        response.SetResult(new(SchemaTypes.Avro, new AvroSchema([new("", "\"int\"")], new()), null));
        await Eventually.HoldsAsync(async () => (await ValueAsync(decoder, Id + "02"))!.Error is null);
    }

    [Fact]
    public async Task References_InACycleEnd_AndAMissingOneIsNamed()
    {
        var response = JsonSerializer.Serialize(new { schema = Nested, references = new[] { new { name = "N", subject = "self", version = 1 } } });
        Registry.Responses["/schemas/ids/1"] = Registry.Responses["/subjects/self/versions/1"] = response;
        Registry.Responses["/schemas/ids/2"] = response.Replace("self", "gone", StringComparison.Ordinal);
        var decoder = Decoder();

        Assert.Equal("""{"n":null}""", $"{(await ValueAsync(decoder, Id + "00"))!.Json}");
        Assert.Contains("version 1 of 'gone'", (await ValueAsync(decoder, "000000000200"))!.Error);
    }

    [Fact]
    public async Task NewestRecords_ThatCannotBeRead_OnlyWarn_AndAreNotReadAgain()
    {
        var client = new RegistryClient(ConnectionString.Parse($"kafka://127.0.0.1?registry={Registry.Url}"));
        using var subjects = new RegistrySubjects(client, new(client.LoadAsync, Clock, default), default);
        var reads = 0;
        var lookups = new TopicLookups(subjects, Decoder(), _ =>
        {
            reads++;
            throw new SystemFailure(Budget.GapOf("Fetch", "Topic authorization failed"));
        });
        var check = new RecordCheck(lookups, "t", isStrict: true);

        await check.AddSentAsync(new(0, null, [1], []), "");
        await lookups.MessagesAsync("t", isStrict: false);

        check.Findings.RequireNone();
        Assert.Contains("authorization failed", Assert.Single(check.Findings.Sentences()));
        Assert.Equal(1, reads);
    }

    [Fact]
    public async Task Credentials_AreSent_AndAppearInNoError()
    {
        using var registry = new StubSchemaRegistry { Credentials = "ops:p@ss&word" };
        registry.Responses["/api/schemas/ids/1"] = """{"schema":"\"int\""}""";

        Assert.Null(await ErrorAsync("p%40ss%26word"));
        var denied = await ErrorAsync("hunter2");
        registry.Dispose();
        var unreachable = await ErrorAsync("hunter2");

        Assert.Contains("denied access (HTTP 401)", denied);
        Assert.Contains("did not return schema 1", unreachable);
        Assert.DoesNotContain("hunter2", denied + unreachable);

        async Task<string?> ErrorAsync(string password) =>
            (await ValueAsync(Decoder(registry.Url.Replace("//", $"//ops:{password}@", StringComparison.Ordinal) + "/api/"), Id + "02"))!.Error;
    }

    [Fact]
    public async Task Registry_WithMutualTls_NeedsItsCaAndACertificate()
    {
        var folder = Directory.CreateTempSubdirectory("quorate-ca-").FullName;
        MailServer.WriteCertificates(folder);
        using var certificate = Node.Transport.Certificates.LoadFiles($"{folder}/tls.crt", $"{folder}/tls.key");
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate, tls =>
        {
            tls.ClientCertificateMode = ClientCertificateMode.RequireCertificate;
            tls.ClientCertificateValidation = (shown, _, _) => shown.Thumbprint == certificate.Thumbprint;
        })));
        await using var server = builder.Build();
        server.Run(context => context.Response.WriteAsync("""{"schema":"\"int\""}"""));
        await server.StartAsync();
        var trusted = $"{server.Urls.Single()}&registryCa={folder}/ca.crt";

        Assert.Contains("'registryCa'", (await ValueAsync(Decoder(server.Urls.Single()), Id + "02"))!.Error);
        Assert.NotNull((await ValueAsync(Decoder(trusted), Id + "02"))!.Error);
        Assert.Null((await ValueAsync(Decoder($"{trusted}&registryCert={folder}/tls.crt&registryKey={folder}/tls.key"), Id + "02"))!.Error);
        Directory.Delete(folder, recursive: true);
    }
}
