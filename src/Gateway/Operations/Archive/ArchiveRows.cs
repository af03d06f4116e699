using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Quorate.Gateway.Archive;

/// <summary>What records are of.</summary>
internal static class RecordKinds
{
    public const string Change = "changes";
    public const string Mark = "annotations";
    public const string Event = "events";
    public const string Term = "leaders";
    public const string Audit = "audit";
    public const string Alert = "alerts";
    public const string Picture = "pictures";

    /// <summary>Who may send a notification while there is no quorum to decide it.</summary>
    public const string Claim = "claims";
}

/// <summary>Something that happened. All but its body is its natural key, so that gateways which saw the same store it once.</summary>
/// <param name="At">Milliseconds since 1970.</param>
/// <param name="Body">JSON.</param>
internal sealed record RecordRow(string Kind, string Region, long At, string Key, string Body)
{
    public static RecordRow Of<T>(string kind, string region, DateTimeOffset at, string key, T body) =>
        new(kind, region, at.ToUnixTimeMilliseconds(), key, JsonSerializer.Serialize(body, ContractJson.Options));

    /// <summary>A key that stands in the order of the number.</summary>
    public static string KeyOf(long number) => number.ToString("x16", CultureInfo.InvariantCulture);

    public static string KeyOf(string text) => KeyOf(HashOf(text));

    public static long HashOf(string text) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public T Read<T>() => JsonSerializer.Deserialize<T>(Body, ContractJson.Options)!;
}

/// <param name="Id">A hash of region and text: gateways agree on it without asking.</param>
/// <param name="Text">The name with its labels.</param>
internal sealed record SeriesRow(long Id, string Region, string Name, string Text);

/// <summary>The samples of a series within one step.</summary>
/// <param name="Step">Seconds.</param>
/// <param name="At">Seconds since 1970, a multiple of the step.</param>
/// <param name="LastAt">When <paramref name="Last"/> was measured.</param>
internal sealed record PointRow(int Step, long Series, long At, double Min, double Max, double Sum, int Count, double Last, long LastAt)
{
    /// <summary>From the finest on, with the seconds for which each is kept.</summary>
    public static readonly (int Step, long Kept)[] Tiers = [(1, 3600), (10, Day), (60, 30 * Day), (3600, 365 * Day)];

    public const long Day = 86_400;

    /// <param name="later">Measured after this one.</param>
    public PointRow Merge(PointRow later) =>
        this with { Min = Math.Min(Min, later.Min), Max = Math.Max(Max, later.Max), Sum = Sum + later.Sum, Count = Count + later.Count, Last = later.Last, LastAt = later.LastAt };
}

/// <summary>A number that only grows: how far a gateway's buffer was written, or the newest fencing token of a cluster.</summary>
internal sealed record PositionRow(string Name, long Value);

/// <summary>What a gateway measured and saw within one interval.</summary>
/// <param name="Number">Milliseconds since 1970, and higher than that of the batch before.</param>
/// <param name="Previous">The number of the batch before; 0: there is none.</param>
internal sealed record ArchiveBatch(long Number, long Previous, List<BatchSeries> Series, List<RecordRow> Records);

/// <param name="Times">Seconds since 1970, one for each value.</param>
internal sealed record BatchSeries(string Region, string Text, List<long> Times, List<double> Values);
