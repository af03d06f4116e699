using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Events;

/// <summary>Which kept events are asked for.</summary>
/// <param name="After">Only events with a higher id. Null starts at the oldest retained event.</param>
internal sealed record EventQuery(string Pattern, long? After) : IBindable<EventQuery>
{
    public const string AfterField = "after";

    private const string PatternField = "pattern";
    private const string Everything = "#";

    /// <exception cref="InvalidArgumentException">The pattern is none, or the id is no number.</exception>
    public static ValueTask<EventQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var pattern = context.Request.Query[PatternField].ToString();
        return ValueTask.FromResult<EventQuery?>(new EventQuery(
            pattern.Length == 0 ? Everything : EventRequests.RequirePattern(PatternField, Names.RequireReference(PatternField, pattern)),
            QueryFilters.Number(context, AfterField)));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(
            PatternField, ParameterLocation.Query,
            "Topic filter. `*` matches one segment; a trailing `#` or `**` matches all remaining segments. Default `#`.");
        yield return new ParameterDoc(AfterField, ParameterLocation.Query,
            "Returns all events with a greater id, or fails if some are no longer retained. "
            + "Omit it to start at the oldest retained event.") { Type = JsonSchemaType.Integer, Minimum = 0 };
    }
}
