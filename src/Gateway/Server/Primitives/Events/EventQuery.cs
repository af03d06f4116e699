using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Events;

/// <summary>Which kept events are asked for.</summary>
/// <param name="After">Only events with a higher id. Null starts at the oldest retained event.</param>
internal sealed record EventQuery(string Pattern, ClusterPosition? After) : IBindable<EventQuery>
{
    public const string AfterField = "after";

    private const string PatternField = "pattern";
    private const string Everything = "#";

    /// <exception cref="InvalidArgumentException">The pattern is none, or the position is not valid.</exception>
    public static ValueTask<EventQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var pattern = context.Request.Query[PatternField].ToString();
        return ValueTask.FromResult<EventQuery?>(new EventQuery(
            pattern.Length == 0 ? Everything : EventRequests.RequirePattern(PatternField, Names.RequireReference(PatternField, pattern)),
            ReadAfter(context)));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(
            PatternField, ParameterLocation.Query,
            "Topic filter. `*` matches one segment; a trailing `#` or `**` matches all remaining segments. Default `#`.");
        yield return new ParameterDoc(AfterField, ParameterLocation.Query,
            "The `position` of an earlier page, or the id of an event in this cluster. Returns all later events, "
            + "or fails if it cannot. Omit it to start at the oldest retained event.");
    }

    private static ClusterPosition? ReadAfter(HttpContext context)
    {
        // An empty position is an unset variable, and must not replay all events.
        if (context.Request.Query[AfterField] is not [{ } text])
        {
            return null;
        }

        return ClusterPosition.Parse(text) ?? throw new InvalidArgumentException(
            AfterField, $"'{AfterField}' must be the position of a page or the id of an event, but is '{text}'.");
    }
}
