using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>A parsed schema with its references. Threads can share it. Data that does not fit causes an <see cref="InvalidDataException"/>.</summary>
internal interface IRecordSchema
{
    /// <summary>Selects the type of a record.</summary>
    /// <param name="framing">The bytes after the schema id.</param>
    /// <returns>The name of the type, and a function that converts the data.</returns>
    (string? Name, Action<ReadOnlyMemory<byte>, BoundedJson> Write) Select(WireReader framing);

    /// <summary>
    /// The full names of the Protobuf messages that a record can have, beginning with the default one.
    /// </summary>
    IReadOnlyList<string> Messages => [];

    /// <summary>The name of an Avro type, or the title of a JSON Schema, as a decoded record shows it.</summary>
    string? Name => null;

    /// <summary>Whether JSON's null is a value of the schema. It is otherwise a tombstone.</summary>
    bool HoldsNull => false;

    /// <param name="message">One of <see cref="Messages"/>; null for the default.</param>
    /// <returns>The bytes that follow the schema id, and the data.</returns>
    (byte[] Framing, byte[] Data) Encode(JsonElement value, string? message, ValueWalk walk);

    /// <summary>Checks the rules that decoding does not enforce.</summary>
    /// <returns>Null if the decoded value is valid.</returns>
    RecordFault? Validate(JsonElement value, TimeSpan limit) => null;

    /// <summary>Writes a value that <see cref="Encode"/> accepts.</summary>
    void WriteExample(string? message, BoundedJson json);
}

/// <param name="Name">The name by which other schemas refer to this one; empty for the schema of the record.</param>
internal sealed record SchemaSource(string Name, string Text);

/// <summary>Limits the size of a schema: its text, its references, and the qualified names that parsing builds from them.</summary>
internal sealed class SchemaSize
{
    public const int Max = 2 << 20;

    public int Total { get; private set; }

    /// <exception cref="InvalidDataException">The limit is reached.</exception>
    public void Add(int characters) => Total = characters <= Max - Total
        ? Total + characters
        : throw new InvalidDataException($"It exceeds {Max >> 20} MiB with its references.");

    public string Qualify(string scope, string name)
    {
        Add(scope.Length);
        return scope.Length == 0 ? name : $"{scope}.{name}";
    }
}
