using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>The result of an export.</summary>
/// <param name="SessionKeys">The keys that were skipped because they belong to a session. An import would make them permanent.</param>
internal sealed record KeyExport(long Exported, long SessionKeys)
{
    internal const int ParallelReads = 16;

    private static readonly JsonElement Null = JsonElement.Parse("null");

    /// <summary>Writes the keys with a prefix as a JSON array, one entry per line.</summary>
    /// <param name="progress">Receives the number of keys read so far, and their total.</param>
    public static async Task<KeyExport> WriteAsync(QuorateClient client, string prefix, Stream output, Action<long, long> progress, CancellationToken stop)
    {
        var (exported, sessionKeys, read) = (0L, 0L, 0L);
        var (total, cursor) = ((long?)null, (string?)null);
        do
        {
            var page = await client.ListKeysAsync(prefix, Answers.PageSize, cursor, cancellation: stop);
            Answers.RequireAllRegions(page);
            (total, cursor) = (total ?? page.Total, page.NextCursor);
            foreach (var chunk in page.Items.Chunk(ParallelReads))
            {
                var lines = new StringBuilder();
                foreach (var key in (await Task.WhenAll(chunk.Select(listed => ExactAsync(client, listed, stop)))).OfType<KeyView>())
                {
                    if (key.SessionId is null)
                    {
                        lines.Append(exported++ == 0 ? "[\n  " : ",\n  ").Append(LineOf(key));
                    }
                    else
                    {
                        sessionKeys++;
                    }
                }

                await output.WriteAsync(Encoding.UTF8.GetBytes(lines.ToString()), stop);
            }

            read += page.Items.Count;
            progress(read, Math.Max(read, total ?? 0));
        }
        while (cursor is not null);

        await output.WriteAsync(Encoding.UTF8.GetBytes(exported == 0 ? "[]\n" : "\n]\n"), stop);
        return new(exported, sessionKeys);
    }

    /// <summary>The contract represents the JSON value null as a missing value.</summary>
    internal static JsonElement ValueOf(KeyView key) => key.Value ?? Null;

    /// <summary>A list omits large values and the remaining TTL, and escapes strings differently. Reading the key returns the stored bytes.</summary>
    /// <returns>Null if the key has been deleted since it was listed.</returns>
    private static async Task<KeyView?> ExactAsync(QuorateClient client, KeyView listed, CancellationToken stop) =>
        listed is { Truncated: false, ExpiresAt: null } && IsVerbatim(listed) ? listed : await client.GetKeyAsync(listed.Key, stop).OrNullAsync();

    private static bool IsVerbatim(KeyView listed)
    {
        var bytes = JsonMarshal.GetRawUtf8Value(ValueOf(listed));
        return bytes.Length == listed.Size && !bytes.Contains((byte)'\\');
    }

    private static string LineOf(KeyView key)
    {
        var name = JsonEncodedText.Encode(key.Key, JavaScriptEncoder.UnsafeRelaxedJsonEscaping);
        var ttl = key.ExpiresInMs is { } left ? FormattableString.Invariant($",\"ttlMs\":{Math.Max(1, left)}") : "";
        return $"{{\"key\":\"{name}\",\"value\":{WrittenJson.Compact(ValueOf(key)).GetRawText()}{ttl}}}";
    }
}
