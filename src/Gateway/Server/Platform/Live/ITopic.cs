namespace Quorate.Server.Platform.Live;

/// <summary>
/// One topic of the live feed. Subscribers pull: a topic keeps a bounded history for everybody and nothing per subscriber, so that
/// a slow one costs no memory and simply gets its changes in larger steps.
/// </summary>
public interface ITopic
{
    string Name { get; }

    /// <summary>Grows with each change.</summary>
    long Version { get; }

    /// <summary>Everything as it is now.</summary>
    TopicRead Snapshot();

    /// <summary>What changed after <paramref name="version"/>, or a snapshot and how much was missed when that is too long ago.</summary>
    /// <returns>Null when nothing changed.</returns>
    TopicRead? Since(long version);
}

/// <summary>A topic of things with names, of which a subscriber may get a part.</summary>
public interface INamedTopic : ITopic
{
    /// <summary>The part whose names begin with one of the prefixes, of which none is within another.</summary>
    ITopic Within(IReadOnlyList<string> prefixes);
}

/// <summary>A topic of what the gateway itself finds out.</summary>
public interface IFedTopic<in T> : ITopic
{
    void Add(T item);
}

/// <summary>A topic that is read in the background while it has subscribers. Its versions belong to the gateway.</summary>
internal interface IPolledTopic : ITopic
{
    /// <summary>The topic is empty until this task ends. If a read has failed, the topic throws that error.</summary>
    Task FirstRead { get; }
}

/// <summary>A topic that takes the place of the one with its name, which a lower module has registered.</summary>
internal interface IReplacementTopic : ITopic;

/// <param name="Version">Where the payload brings the subscriber to.</param>
/// <param name="Payload">A contract record.</param>
/// <param name="IsDelta">Whether it adds to what the subscriber has, or replaces it.</param>
/// <param name="Missed">Set when changes were passed over: how many, 0 when unknown.</param>
public sealed record TopicRead(long Version, object Payload, bool IsDelta, long? Missed = null)
{
    /// <summary>There is more than fits into one message: ask again at once.</summary>
    public bool HasMore { get; init; }

    /// <summary>Why changes were missed.</summary>
    internal string Reason { get; init; } = "the subscriber was disconnected or too slow";

    /// <summary>Where the delta of an <see cref="ISelectiveTopic"/> begins; null if other subscribers cannot use the read.</summary>
    internal TopicPosition? From { get; init; }

    /// <summary>The number of the gateway's last local event at the time of the read.</summary>
    internal long LastLocal { get; init; }

    /// <summary>Called with the request of each subscriber that receives the payload, for the audit log.</summary>
    internal Action<HttpContext>? Audit { get; init; }
}

/// <summary>Where a delta begins.</summary>
/// <param name="Local">The number of its first local event; 0 if it has none.</param>
internal readonly record struct TopicPosition(long Version, long Local = 0);
