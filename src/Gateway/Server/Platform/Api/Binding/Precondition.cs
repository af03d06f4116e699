using System.Reflection;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Kv;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Compare-and-set as HTTP knows it (RFC 9110 §13.1).</summary>
/// <param name="Expected">As in <see cref="KvPut.Expected"/>.</param>
internal sealed record Precondition(long? Expected) : IBindable<Precondition>
{
    private const string Any = "*";

    public static readonly Precondition None = new(Expected: null);

    /// <summary>
    /// The revision of the definition from which <see cref="OmittedSettings"/> has completed the request.
    /// </summary>
    public long? MergedFrom { get; private init; }

    /// <exception cref="InvalidArgumentException">A header is not valid; the field is its name.</exception>
    public static ValueTask<Precondition?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var expected = ReadHeaders(context.Request.Headers);

        // A header takes precedence, so that a retry can name a newer revision than the object that it sends.
        if (expected is null or KvTable.AnyRevision)
        {
            expected = RevisionMember.ValueIn(context) ?? expected;
        }

        var mergedFrom = OmittedSettings.RevisionIn(context);
        if (expected is null && mergedFrom is null)
        {
            return ValueTask.FromResult<Precondition?>(None);
        }

        return ValueTask.FromResult<Precondition?>(new Precondition(expected) { MergedFrom = mergedFrom });
    }

    public static bool HasHeader(HttpRequest request) =>
        request.Headers.IfMatch.Count > 0 || request.Headers.IfNoneMatch.Count > 0;

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(
            HeaderNames.IfMatch, ParameterLocation.Header,
            "The revision that the object must have, such as 12 or \"12\". 0: it must not exist. `*`: it must exist. "
            + "Without this header, the revision of an object that is sent back in the body is the condition.");
        yield return new ParameterDoc(
            HeaderNames.IfNoneMatch, ParameterLocation.Header,
            "`*`: the object must not exist. No other value is supported.");
    }

    /// <summary>For changes that cannot be made to depend on a revision: a caller who asks for that must not be told that it was so.</summary>
    public static RequestDelegate Refused(RequestDelegate change) => context =>
    {
        var (headers, isMatch) = (context.Request.Headers, context.Request.Headers.IfMatch.Count > 0);
        return !isMatch && headers.IfNoneMatch.Count == 0
            ? change(context)
            : throw new InvalidArgumentException(
                isMatch ? HeaderNames.IfMatch : HeaderNames.IfNoneMatch, "This operation does not support preconditions. Nothing was changed.");
    };

    private static long? ReadHeaders(IHeaderDictionary headers)
    {
        var ifMatch = headers.IfMatch;
        var ifNoneMatch = headers.IfNoneMatch;
        if (ifMatch.Count > 0 && ifNoneMatch.Count > 0)
        {
            throw new InvalidArgumentException(HeaderNames.IfNoneMatch, "If-Match and If-None-Match cannot be combined.");
        }

        if (ifMatch.Count > 0)
        {
            return ReadIfMatch(ifMatch.ToString());
        }

        return ifNoneMatch.Count > 0 ? ReadIfNoneMatch(ifNoneMatch.ToString()) : null;
    }

    private static long ReadIfMatch(string text)
    {
        if (text == Any)
        {
            return KvTable.AnyRevision;
        }

        var digits = Unquote(text);
        return long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? revision
            : throw new InvalidArgumentException(
                HeaderNames.IfMatch, $"If-Match must be one revision such as 12 or \"12\", 0, or *, but is '{text}'.");
    }

    /// <summary>The revision in an entity tag. It names one value exactly, so it may come in a weak tag too, as proxies that compress make them.</summary>
    public static string Unquote(string tag) => tag is ['"', .. var revision, '"'] ? revision
        : tag is ['W', '/', '"', .. var same, '"'] ? same
        : tag;

    private static long ReadIfNoneMatch(string text) => text == Any
        ? 0
        : throw new InvalidArgumentException(HeaderNames.IfNoneMatch, $"If-None-Match supports only *, but is '{text}'.");
}
