using Microsoft.OpenApi;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>A parameter of an endpoint, as OpenAPI describes it.</summary>
/// <param name="Description">Begins as <see cref="ClosedSet.Describe"/> says when there are only certain values.</param>
internal sealed record ParameterDoc(string Name, ParameterLocation In, string Description)
{
    public bool Required { get; init; }

    public JsonSchemaType Type { get; init; } = JsonSchemaType.String;

    /// <summary>Whether a query can have the parameter more than once.</summary>
    public bool IsRepeatable { get; init; }

    public long? Minimum { get; init; }

    public long? Maximum { get; init; }

    public int? MaxLength { get; init; }
}
