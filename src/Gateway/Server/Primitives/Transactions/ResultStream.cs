namespace Quorate.Server.Primitives.Transactions;

/// <summary>
/// Writes the results of operations one by one, so that a slow reader holds little of the gateway's memory.
/// </summary>
internal static class ResultStream
{
    /// <summary>
    /// A shorter response is not flushed: its head and body leave in one piece when the request ends.
    /// </summary>
    private const int FlushBytes = 256 << 10;

    /// <summary>Writes the member <c>results</c> of the open object, and ends that object.</summary>
    /// <param name="write">Writes the result with this index.</param>
    public static async Task WriteAsync(HttpContext context, Utf8JsonWriter writer, int count, Action<int> write)
    {
        writer.WriteStartArray("results"u8);
        var flushed = 0L;
        for (var i = 0; i < count; i++)
        {
            write(i);
            if (writer.BytesCommitted + writer.BytesPending - flushed >= FlushBytes)
            {
                writer.Flush();
                flushed = writer.BytesCommitted;
                await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
            }
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    }
}
