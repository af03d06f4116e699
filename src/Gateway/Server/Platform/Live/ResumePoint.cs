using System.Globalization;
using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Live;

/// <summary>The last event that a client has seen; null when it begins. A browser that connects again says so in a header, with the same URL as before.</summary>
internal sealed record ResumePoint(long? Version) : IBindable<ResumePoint>
{
    private const string Header = "Last-Event-ID";
    private const string Field = "after";

    /// <exception cref="InvalidArgumentException">It is no id of an event.</exception>
    public static ValueTask<ResumePoint?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var (header, query) = (context.Request.Headers[Header].ToString(), context.Request.Query[Field].ToString());
        return ValueTask.FromResult<ResumePoint?>(new ResumePoint(header.Length > 0 ? Read(Header, header) : query.Length > 0 ? Read(Field, query) : null));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(Field, ParameterLocation.Query,
            "The id of the last event received, to resume after it. Omit it to start with the current state.") { Type = JsonSchemaType.Integer, Minimum = 0 };
        yield return new ParameterDoc(Header, ParameterLocation.Header,
            "The id of the last event received, as browsers send it when reconnecting. Overrides `after`.") { Type = JsonSchemaType.Integer, Minimum = 0 };
    }

    private static long Read(string field, string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
        ? version
        : throw new InvalidArgumentException(field, $"'{field}' must be the id of an event, but is '{text}'.");
}
