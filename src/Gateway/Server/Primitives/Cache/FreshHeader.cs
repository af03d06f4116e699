using System.Reflection;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Primitives.Cache;

/// <summary>Whether a read must not be answered from the gateway's own memory.</summary>
internal sealed record FreshHeader(bool Value) : IBindable<FreshHeader>
{
    private const string NoCache = "no-cache";

    public static ValueTask<FreshHeader?> BindAsync(HttpContext context, ParameterInfo parameter) => ValueTask.FromResult<FreshHeader?>(
        new FreshHeader(context.Request.Headers.CacheControl.ToString().Contains(NoCache, StringComparison.OrdinalIgnoreCase)));

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(
            HeaderNames.CacheControl,
            ParameterLocation.Header,
            $"`{NoCache}`: the read reflects every previously acknowledged write. Otherwise it may be stale by up to Cache:StalenessMs.");
    }
}
