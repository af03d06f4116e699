using System.Runtime.InteropServices;

namespace Quorate.Dashboard.Live;

/// <summary>Lets circuits that receive the same bytes share one deserialized, immutable payload.</summary>
/// <remarks>
/// The key is the whole content, so a circuit gets only what its own subscription has delivered. <see cref="LiveStore"/> rarely uses this, because
/// tables take a new instance of its values as the signal to read again.
/// </remarks>
internal static class SharedPayloads<T>
{
    /// <summary>Covers the regions, filters and permissions that are in use at one time.</summary>
    private const int Capacity = 8;

    private const int MaxBytes = 256 << 10;

    private static readonly Entry?[] Recent = new Entry?[Capacity];
    private static uint _added;

    /// <exception cref="JsonException">The payload is not a <typeparamref name="T"/>.</exception>
    public static T? Read(JsonElement payload)
    {
        var json = JsonMarshal.GetRawUtf8Value(payload);
        foreach (var entry in Recent)
        {
            if (entry is not null && json.SequenceEqual(entry.Json))
            {
                return entry.Value;
            }
        }

        var value = payload.Deserialize<T>(ContractJson.Options);
        if (json.Length <= MaxBytes)
        {
            Volatile.Write(ref Recent[Interlocked.Increment(ref _added) % Capacity], new Entry(json.ToArray(), value));
        }

        return value;
    }

    private sealed record Entry(byte[] Json, T? Value);
}
