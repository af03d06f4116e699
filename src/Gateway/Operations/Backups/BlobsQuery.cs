using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Backups;

/// <summary>Whether a backup has the content of blobs.</summary>
internal sealed record BlobsQuery(bool Value) : IBindable<BlobsQuery>
{
    private const string Field = "blobs";

    /// <exception cref="InvalidArgumentException">Neither <c>true</c> nor <c>false</c>.</exception>
    public static ValueTask<BlobsQuery?> BindAsync(HttpContext context, ParameterInfo parameter) => context.Request.Query[Field].ToString() is not { Length: > 0 } text
        ? ValueTask.FromResult<BlobsQuery?>(new BlobsQuery(false))
        : bool.TryParse(text, out var blobs)
            ? ValueTask.FromResult<BlobsQuery?>(new BlobsQuery(blobs))
            : throw new InvalidArgumentException(Field, $"'{Field}' must be true or false, but is '{text}'.");

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(Field, ParameterLocation.Query,
            "If true, returns an archive file that also includes blob content. Default false.") { Type = JsonSchemaType.Boolean };
    }
}
