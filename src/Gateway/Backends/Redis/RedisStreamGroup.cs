using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>A consumer group's position in its stream. Redis counts added and read entries since version 7.0, and not in every case.</summary>
/// <param name="Stream">The fields of XINFO STREAM.</param>
/// <param name="Info">The group's fields in XINFO GROUPS.</param>
internal sealed record RedisStreamGroup(string Key, Dictionary<string, RedisResult> Stream, Dictionary<string, string> Info)
{
    private const string Start = "0-0";

    public string Name => Info["name"];

    public string LastId => Info["last-delivered-id"];

    public long Pending => long.Parse(Info["pending"], CultureInfo.InvariantCulture);

    public long Length => (long)Stream["length"];

    public long? Added => (long?)Stream.GetValueOrDefault("entries-added");

    /// <summary>The entries that were not delivered yet; null if they must be counted. After a loss, Redis 7.0 keeps reporting the lost ones too.</summary>
    public long? Lag => IsBeforeFirst ? Length : Number("lag") is { } lag && lag < Math.Max(Length, 1) ? lag : null;

    /// <summary>At most how many entries were removed before the group read them; null if Redis cannot tell whether any were.</summary>
    public long? Lost
    {
        get
        {
            // A consumer that deletes each entry after reading it is always just before the first entry.
            if (!IsBeforeFirst || Added == Length || (LastId != Start && LastId == Stream.GetValueOrDefault("max-deleted-entry-id")?.ToString()))
            {
                return 0;
            }

            var read = LastId == Start ? 0 : Number("entries-read");
            return Added - Length - read is { } lost ? Math.Max(lost, 0) : Length == 0 ? Added : LastId == Start ? 0 : null;
        }
    }

    /// <summary>Whether the group has read none of the remaining entries or, in an empty stream, had not reached the end.</summary>
    private bool IsBeforeFirst => Parse(LastId).CompareTo(Parse(FirstIdOf(Stream) ?? $"{Stream["last-generated-id"]}")) < 0;

    public static string? FirstIdOf(Dictionary<string, RedisResult> stream) => RedisServers.Items(stream["first-entry"]).FirstOrDefault()?.ToString();

    public static (ulong Time, ulong Sequence) Parse(string id) =>
        (ulong.Parse(id.Split('-')[0], CultureInfo.InvariantCulture), ulong.Parse(id.Split('-')[1], CultureInfo.InvariantCulture));

    private long? Number(string name) => long.TryParse(Info.GetValueOrDefault(name), out var number) ? number : null;
}
