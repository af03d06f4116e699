using System.Buffers;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Ends a page by its size. A limit on the items alone would allow 1,000 times the largest item.</summary>
/// <param name="maxBytes">The page ends with the item that reaches this size, so it has at least one item.</param>
internal sealed class PageBudget(long maxBytes = PageBudget.MaxBytes)
{
    public const long MaxBytes = 8 << 20;

    private readonly ArrayBufferWriter<byte> _scratch = new();
    private long _bytes;

    public bool IsSpent => _bytes >= maxBytes;

    public void Spend(long bytes) => _bytes += bytes;

    /// <summary>The first items that fit. Later ones are not enumerated.</summary>
    /// <param name="sizeOf">Null to measure the JSON of each item.</param>
    public List<T> Take<T>(IEnumerable<T> items, Func<T, long>? sizeOf = null)
    {
        using var writer = ApiJson.WriterOn(_scratch);
        List<T> taken = [];
        foreach (var item in items)
        {
            taken.Add(item);
            Spend(sizeOf?.Invoke(item) ?? Measure(writer, item));
            if (IsSpent)
            {
                break;
            }
        }

        return taken;
    }

    private long Measure<T>(Utf8JsonWriter writer, T item)
    {
        _scratch.ResetWrittenCount();
        writer.Reset();
        JsonSerializer.Serialize(writer, item, ApiJson.Options);
        return writer.BytesCommitted;
    }
}
