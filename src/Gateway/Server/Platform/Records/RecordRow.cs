using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Quorate.Server.Platform.Stored;

namespace Quorate.Server.Platform.Records;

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
    public const string Overview = "overview";
    public const string Rows = "rows";

    /// <summary>A copy of each change that is neither a mark nor a key write, so that a reader need not scan the key writes to find it.</summary>
    public const string Notice = "notices";

    /// <summary>Who may send a notification while there is no quorum to decide it.</summary>
    public const string Claim = "claims";

    public const string Incident = "incidents";

    /// <summary>An index from the id of an incident or alert to the incident. The id is in the region column, which precedes the time in the key.</summary>
    public const string IncidentId = "incident-ids";

    public const string Activity = "activity";

    /// <summary>A kind of its own, so that applications' writes cannot hide the rest.</summary>
    public const string KeyWriter = "key-writers";

    /// <summary>Each snapshot has one record of this kind, with the overview's samples since the previous snapshot.</summary>
    public const string OverviewSamples = "overview-samples";

    public const string RecordingEnd = "recording-ends";

    /// <summary>
    /// A gateway's tracks and leader changes. Only the newest record is read, so they are kept for an hour.
    /// </summary>
    public const string Trends = "trends";
}

/// <summary>Something that happened. All but its body is its natural key, so that gateways which saw the same store it once.</summary>
/// <param name="At">Milliseconds since 1970.</param>
/// <param name="Body">JSON.</param>
internal sealed record RecordRow(string Kind, string Region, long At, string Key, string Body)
{
    public static RecordRow Of<T>(string kind, string region, DateTimeOffset at, string key, T body) =>
        new(kind, region, at.ToUnixTimeMilliseconds(), key, JsonSerializer.Serialize(body, StoredJson.Lenient));

    /// <summary>A key that stands in the order of the number.</summary>
    public static string KeyOf(long number) => number.ToString("x16", CultureInfo.InvariantCulture);

    public static string KeyOf(string text) => KeyOf(HashOf(text));

    public static long HashOf(string text) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public T Read<T>()
    {
        // The archive escapes text beyond ASCII, and a response would repeat a value's escapes.
        if (Body.Contains("\\u", StringComparison.Ordinal))
        {
            return ApiJson.ElementOf(JsonElement.Parse(Body)).Deserialize<T>(StoredJson.Lenient)!;
        }

        return JsonSerializer.Deserialize<T>(Body, StoredJson.Lenient)!;
    }
}
