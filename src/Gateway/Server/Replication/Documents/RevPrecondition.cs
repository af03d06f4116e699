using System.Reflection;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Replication.Documents;

/// <summary>The revision that a writer has read: in the query, or as HTTP knows it (RFC 9110 §13.1).</summary>
/// <param name="Expected">As in <see cref="DocumentPut.Expected"/>.</param>
/// <param name="MustExist">Whether there must be a document, of whatever revision.</param>
internal sealed record RevPrecondition(string? Expected, bool MustExist) : IBindable<RevPrecondition>
{
    public const string Field = "rev";

    private const string Any = "*";

    /// <exception cref="InvalidArgumentException">More than one is given, or one is not valid; the field is its name.</exception>
    public static ValueTask<RevPrecondition?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var (headers, query) = (context.Request.Headers, context.Request.Query);
        var given = (headers.IfMatch.Count > 0 ? 1 : 0) + (headers.IfNoneMatch.Count > 0 ? 1 : 0) + (query.ContainsKey(Field) ? 1 : 0);
        if (given > 1)
        {
            throw new InvalidArgumentException(Field, "Specify only one of 'rev', If-Match, and If-None-Match: * (the document must not exist).");
        }

        var mustExist = headers.IfMatch == Any;
        var expected = mustExist ? null
            : headers.IfMatch.Count > 0 ? ReadIfMatch(headers.IfMatch.ToString())
            : headers.IfNoneMatch.Count > 0 ? ReadIfNoneMatch(headers.IfNoneMatch.ToString())
            : query.ContainsKey(Field) ? Require(Field, query[Field].ToString())
            : null;
        return ValueTask.FromResult<RevPrecondition?>(new RevPrecondition(expected, mustExist));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(Field, ParameterLocation.Query, "The revision that the document must have.");
        yield return new ParameterDoc(HeaderNames.IfMatch, ParameterLocation.Header,
            "The revision that the document must have, with or without quotes. `*`: the document must exist.");
        yield return new ParameterDoc(HeaderNames.IfNoneMatch, ParameterLocation.Header, "`*`: the document must not exist. No other value is supported.");
    }

    /// <summary>What both say, when only one says something.</summary>
    /// <exception cref="InvalidArgumentException">Both say something, and not the same.</exception>
    public string? And(string? rev) => Expected is not null && rev is not null && Expected != rev
        ? throw new InvalidArgumentException(Field, "The revision in the body differs from the one in the query or headers.")
        : Expected ?? rev;

    /// <exception cref="InvalidArgumentException">It cannot be a revision.</exception>
    public static string Require(string field, string rev) => rev.Length is >= 1 and <= Revisions.MaxLength && rev.All(c => c is > ' ' and <= '~')
        ? rev
        : throw new InvalidArgumentException(field, $"'{field}' must be a revision returned by a read or write, 1 to {Revisions.MaxLength} characters.");

    private static string ReadIfMatch(string text) => Require(HeaderNames.IfMatch, Precondition.Unquote(text));

    private static string ReadIfNoneMatch(string text) => text == Any
        ? DocumentTable.Absent
        : throw new InvalidArgumentException(HeaderNames.IfNoneMatch, $"If-None-Match supports only *, but is '{text}'.");
}
