using System.Text.Json;
using Quorate.Gateway.Tests.CliCommands;
using Quorate.Gateway.Tests.Streaming;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>Every path that reads records shows and searches them as JSON.</summary>
[Collection(RecordGateways.Name)]
[Trait("Category", "Slow")]
public sealed class DecodedRecordTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    private const string Decoded = "decoded";

    [NodeFact]
    public async Task Messages_Tail_Consume_AndTheCommandLine_DecodeAndSearch()
    {
        using var registry = new StubSchemaRegistry { Credentials = "ops:hunter2" };
        var encoded = await EncodedRecords.RegisterAsync(registry);
        EncodedRecords.Sample[] samples = [encoded["avro"], encoded["protobuf"], encoded["json"]];
        byte[] cut = samples[0].Value[..7];
        NewRecord[] records = [.. samples.Select(sample => Bytes(sample.Value)), Bytes(cut), .. Texts(0, "plain")];
        records[0] = records[0] with { Key = JsonSerializer.SerializeToElement(encoded["avro key"].Value), KeyEncoding = RecordEncodings.Base64 };
        Assert.Equal(0, (await First.ProduceRecordsAsync(Events, Topic, records)).Failed);
        var url = registry.Url.Replace("//", "//ops:hunter2@", StringComparison.Ordinal);
        await First.PutSystemAsync(Decoded, $"kafka://{Gateways.Kafka.Hosts}?allow=consume,tail&registry={url}");
        try
        {
            // On a loaded machine, the first read can end before the schemas arrive.
            IReadOnlyList<SystemEntry> listed = [];
            await Eventually.HoldsAsync(async () => (listed = (await First.SearchSystemMessagesAsync(Decoded, Topic, position: "0:0")).Items)
                .Count(entry => entry.DecodedValue?.SchemaType is not null) == 4 && listed[0].DecodedKey?.Json is not null);
            var tailed = (await SearchAsync(new())).Records;
            var consumed = await First.ConsumeRecordsAsync(Decoded, Topic, new(Topic) { WaitMs = 30_000 });

            Check([.. listed.Select(entry => (entry.DecodedKey, entry.DecodedValue, $"{entry.Value}"))]);
            Check([.. tailed.Select(record => (record.DecodedKey, record.DecodedValue, $"{record.Value}"))]);
            Assert.Equal(("200", "shop.Order"), ($"{consumed.Records[0].DecodedKey!.Json}", consumed.Records[0].DecodedValue!.MessageName));
            Assert.True(JsonElement.DeepEquals(samples[0].Json, consumed.Records[0].DecodedValue!.Json!.Value));

            // The truncated record might match each filter on values, so the result names it.
            (TailOptions Filter, string Position)[] searches =
                [(new(Field: "customer.address.city=Tromsø"), "0:0"), (new(Text: "4712"), "0:1"), (new(Field: "customer.id=9"), "0:2")];
            foreach (var (filter, position) in searches)
            {
                var (found, progress) = await SearchAsync(filter);
                var page = await First.SearchSystemMessagesAsync(Decoded, Topic, field: filter.Field, text: filter.Text);

                Assert.Equal((position, position), (Assert.Single(found).Position, Assert.Single(page.Items).Position));
                Assert.Equal((5, 1), (progress.Scanned, progress.Undecoded));
                Assert.Contains("0:3: The data cannot be decoded", Assert.Single(page.Skipped!).Why);
            }

            Assert.Equal("0:0", Assert.Single((await First.SearchSystemMessagesAsync(Decoded, Topic, key: "200")).Items).Position);
            (await Api.GetAsync(Routes.OfSystem(Decoded, "messages", Topic))).Ok();
            Assert.DoesNotContain("hunter2", (await Api.GetAsync(Routes.Systems)).Ok().Text);

            using var shell = new Shell(Gateways.First);
            var printed = await shell.RunAsync($"quorate system tail {Decoded} {Topic} --until end --field id=4711");
            Assert.StartsWith("0:0\t200\t{\"id\":4711,\"customer\":{\"id\":7,", printed.Output);
            Assert.Contains("The result is incomplete", printed.Errors);
        }
        finally
        {
            await First.DeleteSystemAsync(Decoded);
        }

        void Check(List<(DecodedData? Key, DecodedData? Value, string Raw)> shown)
        {
            Assert.Equal((5, "200"), (shown.Count, $"{shown[0].Key!.Json}"));
            Assert.All(samples, (sample, i) => Assert.True(JsonElement.DeepEquals(sample.Json, shown[i].Value!.Json!.Value)));
            Assert.Contains("ends too early", shown[3].Value!.Error);
            Assert.Equal((Convert.ToBase64String(cut), null, "plain"), (shown[3].Raw, shown[4].Value, shown[4].Raw));
        }
    }

    private static NewRecord Bytes(byte[] value) => new(JsonSerializer.SerializeToElement(value), Encoding: RecordEncodings.Base64, Partition: 0);

    private async Task<(List<SystemRecord> Records, TailProgress Progress)> SearchAsync(TailOptions filter)
    {
        var messages = await First.TailRecordsAsync(Decoded, Topic, filter with { Until = TailOptions.End }, Deadline).ToListAsync();
        return ([.. messages.SelectMany(message => message.Records)], messages[^1].Progress);
    }
}
