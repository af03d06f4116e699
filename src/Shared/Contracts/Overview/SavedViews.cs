using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string SavedViews = Api + "/views";

    public static string SavedView(string name) => $"{SavedViews}/{Segment(name)}";
}

/// <summary>A named set of regions, systems and name prefixes. An empty list selects all.</summary>
/// <param name="Regions">The ids of the regions.</param>
/// <param name="Systems">The names of the systems; <c>quorate</c> for the cluster itself.</param>
/// <param name="Prefixes">The name prefixes of locks, queues and other objects.</param>
public sealed record SavedView(string Name, IReadOnlyList<string> Regions, IReadOnlyList<string> Systems, IReadOnlyList<string> Prefixes)
{
    /// <summary>The notification channels that are limited to the view.</summary>
    public IReadOnlyList<string> Channels { get; init; } = [];

    /// <summary>Whether the lists omit systems or prefixes that the caller may not read.</summary>
    public bool IsRestricted { get; init; }

    /// <summary>The value for <c>If-Match</c> in a change or a deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <summary>The selection of a saved view. An omitted or empty list selects all. Each list has at most 16 entries.</summary>
/// <param name="Regions">The ids of the regions.</param>
/// <param name="Systems">The names of the systems; <c>quorate</c> for the cluster itself.</param>
/// <param name="Prefixes">Literal, case-sensitive name prefixes of 1 to 128 bytes.</param>
/// <example>{ "systems": ["quorate"], "prefixes": ["orders/"] }</example>
public sealed record PutSavedViewRequest(
    IReadOnlyList<string>? Regions = null, IReadOnlyList<string>? Systems = null, IReadOnlyList<string>? Prefixes = null)
    : IDefinitionSettings;

/// <summary>The saved view that was requested for an overview.</summary>
/// <param name="IsMissing">Whether the view does not exist. The live topic then sends the overview without it.</param>
public sealed record AppliedView(string Name, bool IsMissing);

public sealed partial record OverviewView
{
    /// <summary>The saved view; absent if the request named none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AppliedView? View { get; init; }
}
