using System.Text.Json;
using Quorate.Gateway.Backends.SchemaRegistry;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>
/// <c>avsc</c> and <c>protobufjs</c> judge the gateway's bytes. <c>SCHEMA_SEED</c> selects other cases.
/// </summary>
[Trait("Category", "Slow")]
public sealed class GeneratedSchemaTests
{
    private static readonly string Seed = Environment.GetEnvironmentVariable("SCHEMA_SEED") ?? "1";

    [NodeFact]
    public async Task Value_AsWrittenAndAsShown_IsReadBackByTheLibraries()
    {
        using var folder = new TempDirectory();
        var file = Path.Combine(folder.Path, "cases.json");
        await EncodedRecords.RunAsync("generate", Seed, file);
        var cases = JsonSerializer.Deserialize<List<Case>>(
            await File.ReadAllTextAsync(file), JsonSerializerOptions.Web)!;

        var produced = Path.Combine(folder.Path, "produced.json");
        await File.WriteAllTextAsync(produced, JsonSerializer.Serialize(cases.Select(Produce)));

        Assert.Equal(600, cases.Count);
        await EncodedRecords.RunAsync("generate", Seed, file, produced);
    }

    private static List<byte[]> Produce(Case given)
    {
        List<SchemaSource> sources = [new("", given.Schema)];
        IRecordSchema schema = given.Type == SchemaTypes.Avro ? new AvroSchema(sources, new()) : new ProtoSchema(
            sources, new());
        var (framing, written) = Encode(given.Json);
        Assert.Equal(given.Index switch { null => [], 0 => [0], _ => [2, (byte)(2 * given.Index)] }, framing);
        var write = schema.Select(new(framing)).Write;
        List<byte[]> versions = [written, Encode(Shown(json => write(given.Data, json), isExact: true)).Data];

        // The plain form either keeps the meaning too, or is marked and then never taken for another value.
        using var plain = new BoundedJson(BoundedJson.MaxCost);
        write(given.Data, plain);
        try
        {
            versions.Add(Encode(plain.ToElement()).Data);
        }
        catch (InvalidDataException error) when (plain.NeedsExact)
        {
            Assert.Contains("union", error.Message);
        }

        Encode(Shown(json => schema.WriteExample(given.Message, json), isExact: true));
        return versions;

        (byte[] Framing, byte[] Data) Encode(JsonElement value)
        {
            var walk = new ValueWalk(BoundedJson.MaxCost);
            try
            {
                return schema.Encode(value, given.Message, walk);
            }
            catch (InvalidDataException error)
            {
                throw new InvalidDataException($"{walk.Path} {error.Message}\n{given.Schema}\n{value}");
            }
        }
    }

    private static JsonElement Shown(Action<BoundedJson> write, bool isExact)
    {
        using var json = new BoundedJson(BoundedJson.MaxCost) { IsExact = isExact };
        write(json);
        return json.ToElement();
    }

    /// <param name="Index">The position of the message in its file.</param>
    private sealed record Case(string Type, string Schema, string? Message, int? Index, JsonElement Json, byte[] Data);
}
