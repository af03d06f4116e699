using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>A registered schema. Name it in one way: by subject and version, by id or by GUID.</summary>
/// <param name="Subject">Default: the topic's name followed by <c>-value</c> or <c>-key</c>.</param>
/// <param name="Version">A version of the subject. Default: the latest.</param>
/// <param name="Id">The schema's number in the registry. A record's <c>schemaId</c> is accepted as it is shown.</param>
/// <param name="SchemaGuid">The schema's GUID in the registry. The record then carries it in a header.</param>
/// <param name="Message">The full name of a Protobuf message. Default: the schema's first message.</param>
public sealed record SchemaChoice(
    string? Subject = null, int? Version = null, int? Id = null, string? SchemaGuid = null, string? Message = null);

/// <summary>The subjects of a topic in its system's Schema Registry.</summary>
/// <param name="HasRegistry">False if the connection string names no registry.</param>
/// <param name="Subjects">
/// The subjects that are named after the topic: with <c>-value</c>, with <c>-key</c>, or with a record's name.
/// If its values have none, also those that are named after the types of its newest records.
/// </param>
/// <param name="Omitted">The number of further subjects that are named after the topic and a record.</param>
public sealed record TopicSubjects(bool HasRegistry, IReadOnlyList<TopicSubject> Subjects, int Omitted)
{
    /// <summary>Why the newest records could not be read. The list then lacks their subjects.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }
}

/// <param name="Versions">In ascending order.</param>
public sealed record TopicSubject(string Name, IReadOnlyList<int> Versions);

/// <summary>One version of a subject.</summary>
/// <param name="SchemaType">One of <see cref="SchemaTypes"/>.</param>
/// <param name="Schema">The schema's text.</param>
/// <param name="References">The subjects and versions that the schema refers to.</param>
/// <param name="Messages">The full names of a Protobuf schema's messages, beginning with the default one.</param>
/// <param name="Example">The JSON text of a value that fits the schema; null if the gateway cannot derive one.</param>
/// <param name="Error">Why the gateway cannot use the schema; null if it can.</param>
public sealed record SubjectVersion(
    string Subject,
    int Version,
    int Id,
    string SchemaType,
    string Schema,
    IReadOnlyList<string> References,
    IReadOnlyList<string> Messages,
    string? Example,
    string? Error)
{
    /// <summary>
    /// Which of several Protobuf messages the subject names, or else the topic's newest record has.
    /// Absent if it is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? NewestMessage { get; init; }
}
