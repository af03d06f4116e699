using System.Buffers;
using System.Buffers.Text;
using System.Globalization;

namespace Quorate.Bench.Load;

/// <summary>
/// Distinct keys, visited in a scattered order that reaches every key once before it repeats. The number of writes therefore determines each key's version.
/// </summary>
internal sealed class KeyRing(int count = 100_000)
{
    /// <summary>Marks the place of a key in a request. It has the length of a key.</summary>
    public const string Placeholder = "key-#######";

    private const int Digits = 7;

    /// <summary>A prime that divides no count in use.</summary>
    private const long Stride = 7919;

    private long _reads;

    public int Count => count;

    /// <summary>Writes sent so far.</summary>
    public long Writes { get; private set; }

    /// <summary>The key of the latest write, and its version once all writes are applied.</summary>
    public (string Key, long Version) Latest =>
        (string.Create(CultureInfo.InvariantCulture, $"key-{NumberAt(Writes - 1):D7}"), ((Writes - 1) / count) + 1);

    /// <summary>The offsets of the digits of each <see cref="Placeholder"/>.</summary>
    public static int[] PlacesIn(byte[] request) =>
        [.. Enumerable.Range(1, request.Length - 1).Where(at => request[at - 1] == '-' && request.AsSpan(at).StartsWith("#######"u8))];

    /// <summary>Writes the next keys into a request.</summary>
    public void Fill(byte[] request, int[] places, Workload workload)
    {
        foreach (var place in places)
        {
            Utf8Formatter.TryFormat(NumberAt(workload.IsWrite ? Writes++ : _reads++), request.AsSpan(place, Digits), out _, new StandardFormat('D', Digits));
        }
    }

    private long NumberAt(long position) => position * Stride % count;
}
