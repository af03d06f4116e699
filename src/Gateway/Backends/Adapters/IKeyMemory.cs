namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The name of a queue or lock that the gateway has seen.</summary>
/// <param name="Type">The type of the queue's key, or <see cref="Lock"/>.</param>
/// <param name="SeenOn">The last day on which the key existed.</param>
internal sealed record RememberedKey(string Name, string Type, DateOnly SeenOn)
{
    public const string Lock = "lock";

    /// <summary>How long a name is remembered after its key last existed.</summary>
    public const int Days = 7;

    public static DateOnly DayOf(DateTimeOffset time) => DateOnly.FromDateTime(time.UtcDateTime);

    public bool IsExpiredAt(DateTimeOffset now) => DayOf(now).DayNumber - SeenOn.DayNumber > Days;
}

/// <summary>Remembers names that only a scan could find again. Both methods can be called during a poll.</summary>
internal interface IKeyMemory
{
    List<RememberedKey> Export();

    /// <summary>Adds names from an earlier run or from another gateway.</summary>
    void Import(IEnumerable<RememberedKey> keys);
}
