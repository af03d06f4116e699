using System.Net;
using System.Text.Json;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Tests.CliCommands;

namespace Quorate.Gateway.Tests.Streaming;

/// <summary>Keys and values as Java's numbers and as UUIDs.</summary>
[Collection(RecordGateways.Name)]
public sealed class TypedRecordTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    private const string Uuid = "00112233-4455-6677-8899-aabbccddeeff";

    [Theory]
    [InlineData("short", "FFFE", "-2", "-2")]
    [InlineData("integer", "80000000", "-2147483648", "-2147483648")]
    [InlineData("long", "000000000000002A", "42", "+042")]
    [InlineData("long", "001FFFFFFFFFFFFF", "9007199254740991", "9007199254740991")]
    [InlineData("long", "8000000000000000", "\"-9223372036854775808\"", "-9223372036854775808")]
    [InlineData("float", "3DCCCCCD", "0.1", "0.10")]
    [InlineData("float", "7FC00000", "\"NaN\"", "NaN")]
    [InlineData("double", "4415AF1D78B58C40", "1E+20", "1.0E20")]
    [InlineData("double", "4045000000000000", "42", "42.0")]
    [InlineData("double", "FFF0000000000000", "\"-Infinity\"", "-Infinity")]
    [InlineData("uuid-bytes", "00112233445566778899AABBCCDDEEFF", $"\"{Uuid}\"", "00112233-4455-6677-8899-AABBCCDDEEFF")]
    public void Bytes_AreDecoded_AndFoundAsAUserTypesThem(string type, string hex, string json, string typed)
    {
        var bytes = Convert.FromHexString(hex);
        var record = new RawRecord(0, bytes, bytes, []);
        var other = record with { Key = new byte[bytes.Length], Value = new byte[bytes.Length] };

        Assert.Equal(json, FixedType.Of(type, "")!.Decode(bytes)!.Json!.Value.GetRawText());
        TailOptions[] searches = [new(Key: typed) { KeyType = type }, new() { ValueType = type, Value = typed }];
        foreach (var filter in searches.Select(options => new RecordFilter(options)))
        {
            Assert.True(filter.Matches(record, filter.Types.Decode(record, default)));
            Assert.False(filter.Matches(other, filter.Types.Decode(other, default)));
        }
    }

    [Fact]
    public void UuidText_IsDecodedOnlyIfItIsOne()
    {
        var type = FixedType.Of(RecordTypes.UuidText, "")!;

        Assert.Equal(Uuid, $"{type.Decode(System.Text.Encoding.UTF8.GetBytes(Uuid.ToUpperInvariant()))!.Json}");
        Assert.Equal("The data is not a value of the type uuid-text.", type.Decode(new byte[36])!.Error);
    }

    [LinuxFact(Needs.Shell)]
    public async Task Tail_Messages_Consume_AndTheCommandLine_DecodeAndSearch_OnlyIfATypeIsChosen()
    {
        // The last byte of 49 is the digit 1.
        NewRecord[] records = [Count(42, 7), Count(43, 49), Count(142, 1), .. Texts(0, "text")];
        Assert.Equal(0, (await First.ProduceRecordsAsync(Events, Topic, records)).Failed);
        var longs = new TailOptions(Until: TailOptions.End) { KeyType = "long", ValueType = "long" };

        var all = await TailAsync(longs, 4);
        Assert.Equal("42 43 142 ", string.Join(' ', all.Select(record => record.DecodedKey?.Json)));
        Assert.Equal("The type long has 8 bytes, but the data has 4.", all[3].DecodedValue!.Error);
        Assert.All(await TailAsync(new(Until: TailOptions.End), 4), record => Assert.Null(record.DecodedValue));
        Assert.Equal("0:0", Assert.Single(await TailAsync(longs with { Key = "42" }, 4)).Position);
        Assert.Equal("0:2", Assert.Single(await TailAsync(longs with { Text = "1" }, 4)).Position);

        var page = (await Api.GetAsync($"{Routes.OfSystem(Events, "messages", Topic)}?valueType=long&value=49")).Ok();
        Assert.Equal("0:1", Assert.Single(page["items"].EnumerateArray()).GetProperty("position").GetString());
        Assert.Contains("0:3: The type long has 8 bytes", page["skipped"].ToString());

        using var shell = new Shell(Gateways.First);
        var tailed = await shell.RunAsync(
            $"quorate system tail {Events} {Topic} --until end --key-type long --value-type long --value 7");
        Assert.StartsWith("0:0\t42\t7", tailed.Output);
        var consumed = await shell.RunAsync(
            $"quorate system consume {Events} {Topic} --group {Topic} --count 1 --key-type long --value-type long");
        Assert.StartsWith("0:0\t42\t7", consumed.Output);
    }

    [Theory]
    [InlineData("keyType=int64", "keyType")]
    [InlineData("valueType=uuid", "valueType")]
    [InlineData("keyType=long&key=4.2", "key")]
    [InlineData("keyType=short&key=32768", "key")]
    [InlineData("valueType=float&value=1e39", "value")]
    [InlineData("valueType=uuid-bytes&value=0011", "value")]
    [InlineData("value=7", "value")]
    [InlineData("valueType=long&field=id", "field")]
    public async Task BadInput_NamesItsField(string query, string field)
    {
        foreach (var route in (string[])[$"{Route}/tail", Routes.OfSystem(Events, "messages", Topic)])
        {
            var answer = await Api.GetAsync($"{route}?{query}");

            answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        }
    }

    [RedisFact]
    public async Task Redis_RejectsAType()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XADD jobs * value 1");
        await First.PutSystemAsync(Topic, $"redis://{redis.Address}?allow=tail,consume");
        var records = Routes.OfSystem(Topic, "records", "jobs");
        try
        {
            Answer[] answers =
            [
                await Api.GetAsync($"{records}/tail?valueType=long"),
                await Api.GetAsync($"{Routes.OfSystem(Topic, "messages", "jobs")}?valueType=long"),
                await Api.PostAsync($"{records}/consume", """{"group":"g","valueType":"long"}"""),
            ];

            Assert.All(answers, answer => Assert.Contains("applies only to the records of Kafka", answer.Text));
        }
        finally
        {
            await First.DeleteSystemAsync(Topic);
        }
    }

    private static NewRecord Count(long key, long count) =>
        new(Serialized(count), Serialized(key), RecordEncodings.Base64, RecordEncodings.Base64, Partition: 0);

    private static JsonElement Serialized(long number) =>
        JsonSerializer.SerializeToElement(Serializers.Int64.Serialize(number, default));
}
