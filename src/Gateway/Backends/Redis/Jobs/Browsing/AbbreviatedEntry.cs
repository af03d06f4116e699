using System.Text;
using System.Text.RegularExpressions;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>Rebuilds a large JSON job from its beginning and its end, with an empty payload in place of the omitted part.</summary>
internal static partial class AbbreviatedEntry
{
    private const int MaxCandidates = 300;

    /// <param name="parts">The beginning, the end and the size of the entry.</param>
    /// <param name="member">The member with the payload, which is an array or a string.</param>
    /// <returns>An entry that is not JSON if the payload does not cover the omitted part.</returns>
    public static JobEntry Of(JobSet set, RedisResult parts, string score, string member)
    {
        var head = (byte[])parts[0]!;
        var tail = (byte[])parts[1]!;
        var name = Encoding.UTF8.GetBytes($"\"{member}\":");
        var at = head.AsSpan().IndexOf(name);
        var payload = at < 0 ? [] : head.AsSpan(at + name.Length).TrimStart((byte)' ').ToArray();
        var entry = new JobEntry(set, head, score) { Cuts = new Dictionary<string, CutValue>() };
        if (payload is not [(byte)'[' or (byte)'"', ..] || IsComplete(payload))
        {
            return entry;
        }

        // Only the payload's own end leaves the brackets balanced.
        var last = payload[0] == '[' ? (byte)']' : (byte)'"';
        var ends = ValueEnd().Matches(Encoding.Latin1.GetString(tail)).Select(match => match.Index).Where(end => tail[end] == last);
        foreach (var end in ends.Take(MaxCandidates))
        {
            byte[] joined = [.. head.AsSpan(0, head.Length - payload.Length + 1), .. tail.AsSpan(end)];
            if (JobData.Json(joined).ValueKind != JsonValueKind.Undefined)
            {
                var cut = new CutValue(payload, (long)parts[2] - joined.Length + 2);
                return entry with { Member = joined, Cuts = new Dictionary<string, CutValue> { [member] = cut } };
            }
        }

        return entry;
    }

    private static bool IsComplete(byte[] json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, isFinalBlock: false, default);
            return reader.Read() && reader.TrySkip();
        }
        catch (JsonException)
        {
            return true;
        }
    }

    [GeneratedRegex("""[\]"](?=, ?"[^"]+":|\}$)""")]
    private static partial Regex ValueEnd();
}
