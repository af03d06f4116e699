using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Quorate.Client.Tests;
using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.SchemaRegistry;
using Quorate.Gateway.Tests.Alerts;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>The decoder and its registry client, without a gateway.</summary>
public sealed class DecoderTests : IDisposable
{
    private const string Id = "0000000001";
    private const string Nested = """{"type":"record","name":"N","fields":[{"name":"n","type":["null","N"]}]}""";
    private const string Message = """syntax = "proto3"; message M { M m = 1; string s = 2; }""";

    private readonly StubSchemaRegistry _registry = new();
    private readonly ManualClock _clock = new();

    public void Dispose() => _registry.Dispose();

    [NodeFact]
    public async Task RecordsOfIndependentEncoders_AreDecoded_WithTheirReferences()
    {
        var (encoded, decoder) = (await EncodedRecords.RegisterAsync(_registry), Decoder(_registry.Url));
        Assert.True(encoded.Records.Count > 100);

        foreach (var sample in encoded.Records)
        {
            var record = new RawRecord(0, null, sample.Value, sample.Header is null ? [] : [new("__value_schema_id", sample.Header)]);
            var decoded = (await decoder.PrepareAsync([record]))(record).Value!;

            Assert.Equal((sample.Name, null, sample.Type, sample.MessageName), (sample.Name, decoded.Error, decoded.SchemaType, decoded.MessageName));
            Assert.True(JsonElement.DeepEquals(sample.Json, decoded.Json!.Value), $"{sample.Name}: {decoded.Json} is not {sample.Json}");
        }

        Assert.Single(_registry.Requests, "/schemas/ids/3");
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
        _registry.Add(1, schema, type);

        var decoded = await DecodeAsync(Decoder(_registry.Url), Id + data);

        Assert.Contains(reason, decoded!.Error);
        Assert.Equal((null, "1"), (decoded.Json, decoded.SchemaId));
    }

    /// <summary>Both inputs overflow the stack of a recursive parser without a limit.</summary>
    [Fact]
    public async Task DeepDataAndDeepSchemas_AreErrors()
    {
        _registry.Add(1, Nested);
        _registry.Add(2, string.Concat(Enumerable.Repeat("message A{", 20_000)) + new string('}', 20_000), "PROTOBUF");
        var decoder = Decoder(_registry.Url);

        Assert.Contains("nested more than", (await DecodeAsync(decoder, Id + string.Concat(Enumerable.Repeat("02", 100_000)) + "00"))!.Error);
        Assert.Contains("nested more than", (await DecodeAsync(decoder, "000000000200"))!.Error);
    }

    [Theory]
    [InlineData("")]
    [InlineData("7B7D")]
    [InlineData("000000C8")]
    [InlineData("00000000000000C8")]
    public async Task Data_WithoutASchemaId_IsLeftAlone(string data)
    {
        Assert.Null(await DecodeAsync(Decoder(_registry.Url), data));
        Assert.Empty(_registry.Requests);
    }

    [Fact]
    public async Task Registry_ThatFails_IsAskedAgainAfterAPause_AndKnownSchemasKeepWorking()
    {
        var decoder = Decoder(_registry.Url);
        Assert.Contains("has no schema 1", (await DecodeAsync(decoder, Id + "02"))!.Error);
        _registry.Add(1, "\"int\"");
        Assert.NotNull((await DecodeAsync(decoder, Id + "02"))!.Error);
        Assert.Single(_registry.Requests);

        _clock.Advance(SchemaCache.RetryAfter);
        Assert.Equal("1", $"{(await DecodeAsync(decoder, Id + "02"))!.Json}");

        _registry.IsDown = true;
        _clock.Advance(TimeSpan.FromDays(1));
        Assert.Equal("2", $"{(await DecodeAsync(decoder, Id + "04"))!.Json}");
        Assert.Contains("HTTP 503", (await DecodeAsync(decoder, "000000000202"))!.Error);
    }

    [Fact]
    public async Task Registry_ThatHangs_DelaysOnlyTheFirstRead()
    {
        var response = new TaskCompletionSource<SchemaLookup>(TaskCreationOptions.RunContinuationsAsynchronously);
        var decoder = new RegistryDecoder(new((_, _) => response.Task, _clock, default));

        var first = DecodeAsync(decoder, Id + "02");
        _clock.Advance(SchemaCache.MaxWait);

        Assert.Contains("has not returned schema 1 yet", (await first.WaitAsync(Eventually.Deadline))!.Error);
        Assert.Contains("has not returned schema 2 yet", (await DecodeAsync(decoder, "000000000202").WaitAsync(Eventually.Deadline))!.Error);
        response.SetResult(new(SchemaTypes.Avro, new AvroSchema(["\"int\""], new()), null));
        await Eventually.HoldsAsync(async () => (await DecodeAsync(decoder, Id + "02"))!.Error is null);
    }

    [Fact]
    public async Task References_InACycleEnd_AndAMissingOneIsNamed()
    {
        var response = JsonSerializer.Serialize(new { schema = Nested, references = new[] { new { name = "N", subject = "self", version = 1 } } });
        _registry.Responses["/schemas/ids/1"] = _registry.Responses["/subjects/self/versions/1"] = response;
        _registry.Responses["/schemas/ids/2"] = response.Replace("self", "gone", StringComparison.Ordinal);
        var decoder = Decoder(_registry.Url);

        Assert.Equal("""{"n":null}""", $"{(await DecodeAsync(decoder, Id + "00"))!.Json}");
        Assert.Contains("version 1 of 'gone'", (await DecodeAsync(decoder, "000000000200"))!.Error);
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
            (await DecodeAsync(Decoder(registry.Url.Replace("//", $"//ops:{password}@", StringComparison.Ordinal) + "/api/"), Id + "02"))!.Error;
    }

    [Fact]
    public async Task Registry_WithMutualTls_NeedsItsCaAndACertificate()
    {
        var folder = Directory.CreateTempSubdirectory("quorate-ca-").FullName;
        MailServer.WriteCertificates(folder);
        using var certificate = X509Certificate2.CreateFromPemFile($"{folder}/tls.crt", $"{folder}/tls.key");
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

        Assert.Contains("'registryCa'", (await DecodeAsync(Decoder(server.Urls.Single()), Id + "02"))!.Error);
        Assert.NotNull((await DecodeAsync(Decoder(trusted), Id + "02"))!.Error);
        Assert.Null((await DecodeAsync(Decoder($"{trusted}&registryCert={folder}/tls.crt&registryKey={folder}/tls.key"), Id + "02"))!.Error);
        Directory.Delete(folder, recursive: true);
    }

    private static async Task<DecodedData?> DecodeAsync(RegistryDecoder decoder, string hex)
    {
        var record = new RawRecord(0, null, Convert.FromHexString(hex), []);
        return (await decoder.PrepareAsync([record]))(record).Value;
    }

    private RegistryDecoder Decoder(string url) =>
        new(new(new RegistryClient(ConnectionString.Parse($"kafka://127.0.0.1?registry={url}")).LoadAsync, _clock, default));
}
