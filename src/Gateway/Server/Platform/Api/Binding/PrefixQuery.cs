using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Narrows a list to names that begin with a text; empty for all.</summary>
/// <param name="Parts">What those of them begin with that the caller may read: in order, and none within another.</param>
internal sealed record PrefixQuery(string Asked, IReadOnlyList<string> Parts) : IBindable<PrefixQuery>
{
    public const string Field = "prefix";

    public static readonly PrefixQuery All = new("", [""]);

    public static readonly ParameterDoc Doc = new(Field, ParameterLocation.Query, "Returns only names that begin with this string (case-sensitive).");

    /// <exception cref="InvalidArgumentException">The prefix is longer than any name.</exception>
    public static ValueTask<PrefixQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var prefix = context.Request.Query[Field].ToString();
        Names.RequireText(Field, prefix, Names.MaxBytes);
        return ValueTask.FromResult<PrefixQuery?>(context.Items[typeof(PrefixQuery)] as PrefixQuery ?? new(prefix, [prefix]));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) => [Doc];
}
