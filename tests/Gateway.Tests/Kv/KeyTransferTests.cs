using System.Text;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Kv;

[Collection(GuardedFixture.Name)]
public sealed class KeyTransferTests(GuardedFixture gateways)
{
    private static readonly JsonElement One = JsonElement.Parse("1");

    private QuorateClient Admin => gateways.Admin;

    [Theory]
    [InlineData("""[{"key":"a","value":{"x":1.0}},{"key":"b","value":null}]""")]
    [InlineData("{\"key\":\"a\",\"value\":{\"x\":1.0}}\r\n\r\n{\"value\":null,\"key\":\"b\"}\r\n")]
    [InlineData("// settings\r{ \"a\": { \"x\": /* kept */ 1.0, },\r  \"b\": null, } // end")]
    [InlineData("""{"items":[{"key":"a","value":{"x":1.0},"size":9,"truncated":false},{"key":"b","value":null}],"nextCursor":null}""")]
    public void File_InEachForm_HasTheSameEntries(string text) =>
        Assert.Equal(["a {\"x\":1.0}", "b null"], KeyFile.Parse(text).Select(entry => $"{entry.Key} {entry.Value.GetRawText()}"));

    [Theory]
    [InlineData(" \n", "empty")]
    [InlineData("{\n\"a\": 1,\n\"b\": }", "Line 3")]
    [InlineData("[{\"key\":\"a\",\"value\":1}", "not valid JSON")]
    [InlineData("""{"a":"\ud800"}""", "unpaired surrogate")]
    [InlineData("""{"a":1,"a":2}""", "Entry 2 ('a') repeats")]
    [InlineData("""{"a":[{"b":1,"b":2}]}""", "member 'b' twice")]
    [InlineData("""{"..":1}""", "not a valid key")]
    [InlineData("""{"key":"a","value":1}""", "as an array")]
    [InlineData("""[{"key":"a"}]""", "no 'value'")]
    [InlineData("""[{"key":"a","value":1,"ttl":5}]""", "unknown member 'ttl'")]
    [InlineData("""[{"key":"a","value":1,"ttlMs":"5"}]""", "invalid 'ttlMs'")]
    [InlineData("""[{"key":"a","value":"1","size":1}]""", "table row")]
    [InlineData("""[{"key":"a","value":null,"truncated":true}]""", "omitted its value")]
    [InlineData("""[{"key":"a","value":1,"sessionId":"7"}]""", "session")]
    [InlineData("""{"items":[],"nextCursor":"x"}""", "one page")]
    public void File_ThatIsInvalidOrAmbiguous_IsRejectedWithItsCause(string text, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => KeyFile.Place(KeyFile.Parse(text), "", "")).Message, StringComparison.Ordinal);

    [Fact]
    public async Task ExportAndImport_KeepEveryValueByteForByte()
    {
        string[] values =
        [
            "12345678901234567890123456789", "1.10", "1e400", "-0", "null", "\"null\"", "\"{\\\"a\\\": 1}\"", "\"é 中 😀 <&> \u2028\"", "\"\\u00e9\\/\"",
            """{"b":1,"a":2}""", "[]", "{}", $"\"{new string('é', 200_000)}\"", .. Enumerable.Range(0, 1100).Select(number => $"{number}"),
        ];
        await ImportAsync([.. values.Select((value, index) => new KeyFileEntry($"trip-from/{index:D4} \"é😀", JsonElement.Parse(value)))]);

        var exported = await ExportAsync("trip-from/");
        await ImportAsync(KeyFile.Place(KeyFile.Parse(exported), "trip-from/", "trip-to/"));

        Assert.Equal(values, KeyFile.Parse(exported).Select(entry => entry.Value.GetRawText()));
        Assert.Equal(exported.Replace("trip-from/", "trip-to/", StringComparison.Ordinal), await ExportAsync("trip-to/"));
        Assert.Empty((await PreviewAsync(KeyFile.Parse(exported))).Changes);
    }

    [Fact]
    public async Task Import_DoesNotOverwriteWhatChangedAfterThePreview()
    {
        await Admin.PutKeyAsync("race/changed", One);
        var import = await PreviewAsync(KeyFile.Parse("""{"race/changed":2,"race/created":2,"race/free":2}"""));
        await Admin.PutKeyAsync("race/changed", One);
        await Admin.PutKeyAsync("race/created", One);

        await import.ApplyAsync(null, (_, _) => { }, default);

        Assert.Equal([new("race/changed", ErrorCodes.RevisionMismatch), new("race/created", ErrorCodes.RevisionMismatch)], import.Rejected);
        Assert.Equal([1, 1, 2], (await Admin.ListKeysAsync("race/")).Items.Select(key => key.Value!.Value.GetInt32()));
    }

    [Fact]
    public async Task Export_HasTtlsAndSkipsSessionKeys_AndImportKeepsBoth()
    {
        var session = await Admin.OpenSessionAsync(new(TtlMs: 600_000));
        await Admin.PutKeyAsync("life/session", One, sessionId: session.Id);
        await Admin.PutKeyAsync("life/ttl", One, ttlMs: 600_000);

        var entry = Assert.Single(KeyFile.Parse(await ExportAsync("life/")));
        await ImportAsync([entry with { Key = "life/copy" }, .. KeyFile.Parse("""{"life/session":2,"life/ttl":2}""")]);

        Assert.InRange((await Admin.GetKeyAsync("life/copy")).ExpiresInMs ?? 0, 400_000, 600_000);
        Assert.InRange((await Admin.GetKeyAsync("life/ttl")).ExpiresInMs ?? 0, 400_000, 600_000);
        Assert.Equal(session.Id, (await Admin.GetKeyAsync("life/session")).SessionId);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Preview_FindsTheKeysThatTheGatewayRejects_ForSizeFundsAndQuota()
    {
        await using var small = await ClusterFixture.StartAsync("--Gateway:MaxPayloadBytes=16384", "--Cluster:QuotaBytes=1048576");
        using var http = new HttpClient { BaseAddress = small.Address };
        var client = new QuorateClient(http, small.Token);
        await Task.WhenAll(client.PutLedgerAccountAsync("bank", issuer: true), client.PutLedgerAccountAsync("payer"));
        await client.CreateTransferAsync(new("credit", "bank", "payer", 2500));
        await client.PutLedgerMeterAsync("paid/", new("payer", "bank"));
        await Eventually.HoldsAsync(() => Task.FromResult(small.Service<Node.Access.ClusterClient>().Peek(state => state.Quota.Bytes > 0)));

        await CompareAsync(ErrorCodes.PayloadTooLarge, Enumerable.Range(16_335, 45).Select(size => Entry($"size/{size}", size)));
        await CompareAsync(ErrorCodes.InsufficientFunds, Enumerable.Range(100, 300).Select(number => Entry($"paid/{number}", 0)));
        await CompareAsync(ErrorCodes.QuotaExceeded, Enumerable.Range(100, 300).Select(number => Entry($"many/{number}", 5000)));

        static KeyFileEntry Entry(string key, int length) => new(key, JsonSerializer.SerializeToElement(new string('x', length)));

        async Task CompareAsync(string code, IEnumerable<KeyFileEntry> entries)
        {
            var import = await KeyImport.PreviewAsync(client, [.. entries], (_, _) => { }, default);
            await import.ApplyAsync(null, (_, _) => { }, default);

            Assert.Equal((false, true), (import.CanStart, import.Written > 0));
            Assert.All(import.Obstacles, obstacle => Assert.Equal(code, obstacle.Code));

            // Events and records also use a little of the quota.
            Assert.InRange(import.Rejected.Count - import.Obstacles.Count, 0, code == ErrorCodes.QuotaExceeded ? 2 : 0);
        }
    }

    [Fact]
    public async Task Preview_FindsKeysThatTheCallerMayNotWrite()
    {
        await Admin.PutRoleAsync("importer", [new(AccessAreas.Keys, AccessLevels.Read), new(AccessAreas.Keys, AccessLevels.Write, "mine/")]);
        using var http = new HttpClient { BaseAddress = gateways.Plain.Address };
        var client = new QuorateClient(http, await gateways.TokenAsync("importer", "importer"));

        var import = await KeyImport.PreviewAsync(client, KeyFile.Parse("""{"mine/a":1,"yours/a":1}"""), (_, _) => { }, default);

        Assert.Equal([("yours/a", ErrorCodes.Forbidden)], import.Obstacles.Select(obstacle => (obstacle.Key, obstacle.Code)));
    }

    private Task<KeyImport> PreviewAsync(List<KeyFileEntry> entries) => KeyImport.PreviewAsync(Admin, entries, (_, _) => { }, default);

    private async Task ImportAsync(List<KeyFileEntry> entries)
    {
        var import = await PreviewAsync(entries);
        await import.ApplyAsync(null, (_, _) => { }, default);
        Assert.Equal(entries.Count, import.Written);
    }

    private async Task<string> ExportAsync(string prefix)
    {
        using var file = new MemoryStream();
        await KeyExport.WriteAsync(Admin, prefix, file, (_, _) => { }, default);
        return Encoding.UTF8.GetString(file.ToArray());
    }
}
