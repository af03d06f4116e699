using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>How much of a job is read. Each depth includes the earlier ones.</summary>
internal enum JobDepth
{
    /// <summary>When the job became ready, and in Bull, BullMQ and RQ when it ended.</summary>
    Times,

    /// <summary>Its name, state and error.</summary>
    Brief,

    /// <summary>The beginning of its arguments.</summary>
    Listed,

    /// <summary>Its arguments, options and stack trace.</summary>
    Full,
}

/// <summary>A key of a job, or one field of it.</summary>
internal sealed record JobPart(string Key, string? Field = null)
{
    /// <summary>Whether a list needs only the beginning of the field.</summary>
    public bool IsPayload { get; init; }

    /// <summary>Whether the field is read whole if no script can cut it. An error's beginning defines its group.</summary>
    public bool IsRequired { get; init; }
}

/// <summary>The beginning of a large value, and its size.</summary>
internal sealed record CutValue(byte[] Head, long Bytes);

internal enum JobSetKind
{
    List,
    SortedSet,
    Hash,
}

/// <summary>A key that holds jobs in one of <see cref="JobStates"/>.</summary>
/// <param name="IsReversed">Whether jobs are listed from the end. A list is in the order in which workers take its jobs.</param>
internal sealed record JobSet(string State, string Key, JobSetKind Kind, bool IsReversed = false)
{
    /// <summary>Whether the key also holds jobs of other queues or states.</summary>
    public bool IsShared { get; init; }

    /// <summary>Whether a score is the Unix time at which the entry expires.</summary>
    public bool Expires { get; init; }

    /// <summary>If a score is the Unix time at which the job failed: the units in one second. Otherwise null.</summary>
    public int? ScoresPerSecond { get; init; }

    /// <summary>Whether a job that stays in the set after its due time is overdue.</summary>
    public bool HasDueTimes { get; init; }

    /// <summary>If a score is the Unix time at which the job is due: the units in one second.</summary>
    public long DueScale { get; init; } = 1;

    /// <summary>Null unless the jobs are ordered by their priority, and only then by their arrival.</summary>
    public PriorityIndex? Priorities { get; init; }

    /// <summary>Whether a member can also be <c>queue:id</c>.</summary>
    public bool IsQualified { get; init; }

    /// <summary>Whether the members are ids, although the library's other sets contain whole jobs.</summary>
    public bool HasIds { get; init; }

    /// <summary>
    /// Whether the workers report the jobs, and Redis has no such key. The set is read as a hash of one page.
    /// </summary>
    public bool IsAsked { get; init; }

    public object[] CountCommand => [Kind switch { JobSetKind.List => "LLEN", JobSetKind.SortedSet => "ZCARD", _ => "HLEN" }, Key];

    /// <summary>In Bull and BullMQ: the name of the queue's row.</summary>
    public string Queue => Key[..Math.Max(Key.LastIndexOf(':'), 0)];

    /// <summary>Each poll looks up every set several times, and its key nearly always identifies it.</summary>
    public override int GetHashCode() => Key.GetHashCode(StringComparison.Ordinal);

    public JobSet Backwards => this with { IsReversed = !IsReversed };

    /// <returns>The lowest score of a job that failed in this second; null if scores are not failure times.</returns>
    public long? ScoreOf(DateTimeOffset? failedAt) => failedAt?.ToUnixTimeSeconds() * ScoresPerSecond;

    /// <summary>The score of a job that is due at this time.</summary>
    public double DueScoreOf(DateTimeOffset time) => time.ToUnixTimeMilliseconds() / 1000.0 * DueScale;

    /// <summary>A range of a list or sorted set in its display order, or a page of a hash.</summary>
    public RedisRange Range(object from, int count) => this switch
    {
        { Kind: JobSetKind.Hash } => new("HSCAN", Key, $"{from}", count),
        { Kind: JobSetKind.SortedSet } => new(IsReversed ? "ZREVRANGE" : "ZRANGE", Key, $"{from}", count),
        _ => new(IsReversed ? RedisRange.ListFromEnd : "LRANGE", Key, $"{from}", count),
    };
}

/// <param name="Member">The element of a list or sorted set, or the value of a hash field.</param>
/// <param name="Score">The score as Redis prints it; empty outside of a sorted set.</param>
internal sealed record JobEntry(JobSet Set, byte[] Member, string Score = "")
{
    /// <summary>
    /// The distance from the end of the list at which jobs arrive; null unless a <see cref="JobWalk"/> has read it.
    /// </summary>
    public long? Position { get; init; }

    /// <summary>The payloads of which only the beginning was read, by their field or member.</summary>
    public IReadOnlyDictionary<string, CutValue>? Cuts { get; init; }

    public string Text => System.Text.Encoding.UTF8.GetString(Member);

    public double? Number => JobData.NumberOf(Score);

    /// <summary>A hash of the member, short enough to keep for millions of entries.</summary>
    public long Fingerprint => BitConverter.ToInt64(System.Security.Cryptography.SHA256.HashData(Member));

    /// <summary>Also differs for a member that was added again with another score.</summary>
    public long Identity => Fingerprint ^ Score.GetHashCode();

    public bool HasExpired(DateTimeOffset now) => Set.Expires && Number >= 0 && Number <= now.ToUnixTimeSeconds();
}
