using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>
/// Writes the kinds of job queue problems as <c>system_degraded</c>. Clients generated from 0.2.0 throw on a kind that they do not know, and the gateway
/// finds job queues without a change of configuration. The member <c>cause</c> has the exact kind, and restores it when the problem is read.
/// </summary>
public sealed class ProblemKindConverter : JsonConverter<string>
{
    /// <inheritdoc/>
    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(ProblemKinds.IsOfJobs(value) ? ProblemKinds.SystemDegraded : value);
}
