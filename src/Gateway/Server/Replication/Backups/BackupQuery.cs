using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Replication.Backups;

/// <param name="Blobs">Whether the backup has the content of blobs.</param>
/// <param name="Record">Whether the completed download counts as the cluster's latest backup.</param>
internal sealed record BackupQuery(bool Blobs, bool Record) : IBindable<BackupQuery>
{
    private const string BlobsField = "blobs";
    private const string RecordField = "record";

    /// <exception cref="InvalidArgumentException">A value is neither <c>true</c> nor <c>false</c>.</exception>
    public static ValueTask<BackupQuery?> BindAsync(HttpContext context, ParameterInfo parameter) =>
        new(new BackupQuery(Flag(context.Request, BlobsField) ?? true, Flag(context.Request, RecordField) ?? true));

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(BlobsField, ParameterLocation.Query,
            "If false, returns only the snapshot, without the content of blobs. It never counts as a backup. Default true.") { Type = JsonSchemaType.Boolean };
        yield return new ParameterDoc(RecordField, ParameterLocation.Query,
            "If false, the download does not count as a backup until the caller confirms it. Default true.") { Type = JsonSchemaType.Boolean };
    }

    private static bool? Flag(HttpRequest request, string field) => request.Query[field].ToString() is not { Length: > 0 } text ? null
        : bool.TryParse(text, out var value) ? value
        : throw new InvalidArgumentException(field, $"'{field}' must be true or false, but is '{text}'.");
}
