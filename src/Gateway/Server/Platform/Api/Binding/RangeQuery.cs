using System.Reflection;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>A range of time; an end that is null is open.</summary>
internal sealed record RangeQuery(DateTimeOffset? From, DateTimeOffset? To) : IBindable<RangeQuery>
{
    public bool IsGiven => From is not null || To is not null;

    /// <exception cref="InvalidArgumentException">One is no time, or the range is empty.</exception>
    public static ValueTask<RangeQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var (from, to) = QueryFilters.Times(context);
        return from >= to ? throw new InvalidArgumentException("from", "'from' must be before 'to'.") : ValueTask.FromResult<RangeQuery?>(new(from, to));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) => QueryFilters.TimeDocs;
}
