using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Whether a change is only to be described and not to be made.</summary>
internal sealed record DryRunQuery(bool Value) : IBindable<DryRunQuery>
{
    private const string Field = "dryRun";

    /// <exception cref="InvalidArgumentException">Neither <c>true</c> nor <c>false</c>. A change is never made by mistake.</exception>
    public static ValueTask<DryRunQuery?> BindAsync(HttpContext context, ParameterInfo parameter) => ValueTask.FromResult<DryRunQuery?>(Read(context.Request));

    /// <summary>Whether the request changes nothing: an endpoint that has no dry run does not look at the query.</summary>
    /// <exception cref="InvalidArgumentException">As above.</exception>
    public static bool IsAsked(HttpRequest request, Endpoint endpoint) => endpoint.Metadata.OfType<ParameterDoc>().Any(parameter => parameter.Name == Field) && Read(request).Value;

    private static DryRunQuery Read(HttpRequest request) => new(request.Query.TryGetValue(Field, out var text) && Read(text.ToString()));

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(Field, ParameterLocation.Query,
            "If true, reports the effect of the change without applying it. Default false.") { Type = JsonSchemaType.Boolean };
    }

    private static bool Read(string text) => bool.TryParse(text, out var dryRun)
        ? dryRun
        : throw new InvalidArgumentException(Field, $"'dryRun' must be true or false, but is '{text}'.");
}
