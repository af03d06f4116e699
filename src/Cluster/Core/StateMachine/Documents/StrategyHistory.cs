using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// When a collection was last created and last dropped with each strategy. Regions that create it concurrently keep the safest
/// strategy: Manual, then Fork, then LastWriterWins. A drop cancels the earlier creations that are no safer than the strategy
/// that it dropped. Immutable, and independent of the order in which the changes arrive.
/// </summary>
internal sealed class StrategyHistory
{
    private static readonly ConflictStrategy[] SafestFirst =
        [ConflictStrategy.Manual, ConflictStrategy.Fork, ConflictStrategy.LastWriterWins];

    // Indexed by the strategy. Zero means never.
    private readonly HlcTimestamp[] _created;
    private readonly HlcTimestamp[] _dropped;

    private StrategyHistory(string collection, HlcTimestamp[] created, HlcTimestamp[] dropped)
    {
        Collection = collection;
        _created = created;
        _dropped = dropped;
    }

    public string Collection { get; }

    /// <summary>The safest strategy whose creation no drop has cancelled; null if there is none.</summary>
    public ConflictStrategy? Active
    {
        get
        {
            var cancelledUpTo = HlcTimestamp.Zero;
            foreach (var strategy in SafestFirst)
            {
                cancelledUpTo = new HlcTimestamp(Math.Max(cancelledUpTo.Value, DroppedAt(strategy).Value));
                if (CreatedAt(strategy) > cancelledUpTo)
                {
                    return strategy;
                }
            }

            return null;
        }
    }

    /// <summary>A collection that exists only because a write survived its drop keeps the strategy that was dropped last.</summary>
    public ConflictStrategy? Current => Active ?? Drops().Select(strategy => (ConflictStrategy?)strategy).LastOrDefault();

    /// <summary>Derives the history from the state of an earlier log format, which keeps only the latest strategy.</summary>
    public static StrategyHistory Of(string name, DocumentCollection? collection, DroppedCollection? dropped)
    {
        var history = Empty(name);
        if (dropped is not null)
        {
            // Safer strategies that the dropped one had replaced must not return.
            var replacedUpTo = new HlcTimestamp(Math.Min(dropped.StrategyAt.Value, dropped.At.Value));
            history = history.WithCreation(dropped.Strategy, dropped.StrategyAt)
                .WithDrop(dropped.Strategy, dropped.At)
                .WithDrop(ConflictStrategy.Manual, replacedUpTo);
        }

        return collection is null ? history : history.WithCreation(collection.Strategy, collection.CreatedAt);
    }

    public static StrategyHistory Read(ref ByteReader reader)
    {
        var history = Empty(reader.String());
        foreach (var strategy in SafestFirst)
        {
            history = history.WithCreation(strategy, reader.Time()).WithDrop(strategy, reader.Time());
        }

        return history;
    }

    public static void Write(ByteWriter writer, StrategyHistory history)
    {
        writer.String(history.Collection);
        foreach (var strategy in SafestFirst)
        {
            writer.Time(history.CreatedAt(strategy)).Time(history.DroppedAt(strategy));
        }
    }

    public HlcTimestamp CreatedAt(ConflictStrategy strategy) => _created[(int)strategy];

    public HlcTimestamp DroppedAt(ConflictStrategy strategy) => _dropped[(int)strategy];

    /// <summary>The strategies with which the collection was created.</summary>
    public IEnumerable<ConflictStrategy> Creations() => SafestFirst.Where(strategy => CreatedAt(strategy) > HlcTimestamp.Zero);

    /// <summary>The strategies with which the collection was dropped, the latest drop last.</summary>
    public IEnumerable<ConflictStrategy> Drops() =>
        SafestFirst.Where(strategy => DroppedAt(strategy) > HlcTimestamp.Zero).OrderBy(DroppedAt).ThenBy(strategy => strategy);

    /// <returns>The same instance if the history already has a creation that is as late.</returns>
    public StrategyHistory WithCreation(ConflictStrategy strategy, HlcTimestamp at) =>
        at > CreatedAt(strategy) ? new StrategyHistory(Collection, With(_created, strategy, at), _dropped) : this;

    /// <returns>The same instance if the history already has a drop that is as late.</returns>
    public StrategyHistory WithDrop(ConflictStrategy strategy, HlcTimestamp at) =>
        at > DroppedAt(strategy) ? new StrategyHistory(Collection, _created, With(_dropped, strategy, at)) : this;

    private static StrategyHistory Empty(string name)
    {
        var never = new HlcTimestamp[SafestFirst.Length + 1];
        return new StrategyHistory(name, never, never);
    }

    private static HlcTimestamp[] With(HlcTimestamp[] times, ConflictStrategy strategy, HlcTimestamp at)
    {
        HlcTimestamp[] copy = [.. times];
        copy[(int)strategy] = at;
        return copy;
    }
}
