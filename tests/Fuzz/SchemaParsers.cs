using System.Text;
using System.Text.Json;
using Quorate.Gateway.Backends.SchemaRegistry;

namespace Quorate.Fuzz;

/// <summary>The parsers of Avro and Protobuf schemas, and the decoders of their records.</summary>
internal static class SchemaParsers
{
    private const string Avro = """
        {"type":"record","name":"a.R","fields":[{"name":"n","type":["null","R"]},{"name":"l","type":{"type":"array","items":"string"}},
         {"name":"m","type":{"type":"map","values":{"type":"enum","name":"E","symbols":["A"]}}},
         {"name":"d","type":{"type":"bytes","logicalType":"decimal","scale":2}},{"name":"t","type":{"type":"long","logicalType":"timestamp-micros"}}]}
        """;

    private const string Proto = """
        syntax = "proto3"; package a; option (o) = { a: "}" }; // comment
        message R { R n = 1; repeated sint32 l = 2 [packed = true]; map<string, E> m = 3; oneof o { google.protobuf.Value v = 4; double d = 5; }
          google.protobuf.Timestamp t = 6; google.protobuf.Duration u = 7; enum E { A = 0; B = -0x1; } message S {} }
        """;

    /// <summary>The registry client reports any exception of a schema parser as the reason.</summary>
    private static readonly Type[] SchemaErrors =
    [
        typeof(InvalidDataException), typeof(JsonException), typeof(InvalidOperationException), typeof(FormatException), typeof(OverflowException),
        typeof(ArgumentException), typeof(Google.Protobuf.InvalidProtocolBufferException),
    ];

    public static Parser[] All =>
    [
        Schema("avro-schema", Avro, text => _ = new AvroSchema([new("", text)], new())),
        Schema("protobuf-schema", Proto, text => _ = new ProtoSchema([new("", text)], new())),
        Records("avro-record", new AvroSchema([new("", Avro)], new()), "000000000102000000000002026100020261000004CFC702"),
        Records("protobuf-record", new ProtoSchema([new("", Proto)], new()),
            "0000000001000A00120201021A050A01611000220432020A00320208013A021001"),
    ];

    private static Parser Schema(string name, string seed, Action<string> parse) =>
        new("text", name, input => parse(Encoding.UTF8.GetString(input)), () => [Encoding.UTF8.GetBytes(seed)], SchemaErrors);

    private static Parser Records(string name, IRecordSchema schema, string seed)
    {
        var decoder = new RegistryDecoder(new((_, _) => Task.FromResult(new SchemaLookup(name, schema, null)), TimeProvider.System, default));
        return new("wire", name, Decode, () => [Convert.FromHexString(seed)], typeof(InvalidDataException));

        void Decode(byte[] input)
        {
            var record = new Quorate.Gateway.Backends.Adapters.RawRecord(0, null, input, []);
            if (decoder.PrepareAsync("topic", [record]).GetAwaiter().GetResult()(record).Value?.Error is { } error)
            {
                throw new InvalidDataException(error);
            }
        }
    }
}
