namespace Quorate.Core.StateMachine.Regions.Exchange;

/// <summary>
/// The first change of each session of the coordinator's own region. They reveal a loss that the numbers hide: a
/// coordinator that has lost its latest changes assigns their numbers again, but in a later session.
/// </summary>
/// <remarks>
/// Each region reports when the latest change that it has applied was sent. If its position includes a session that
/// began later, it has other changes under those numbers. Kafka's leader epochs serve the same purpose (KIP-101).
/// </remarks>
public sealed class SessionStarts
{
    /// <summary>
    /// The origin of the position whose number is that time, in Unix milliseconds. No region can have this name, and
    /// every release ignores the position of an unknown origin.
    /// </summary>
    public const string SentAtOrigin = "@sent";

    /// <summary>Reached only while a region is absent. Its position is then closest to the oldest starts.</summary>
    private const int MaxStarts = 1000;

    private readonly CowTree<long, Start> _byNumber = new(Comparer<long>.Default);
    private Start? _latest;

    /// <summary>When the latest of these changes was sent; 0 if there is none.</summary>
    public long LatestSentMs => _byNumber.All().Select(pair => pair.Value.SentMs).DefaultIfEmpty().Max();

    /// <returns>0 if the positions do not contain the time.</returns>
    public static long SentMsOf(IReadOnlyList<OriginPosition> positions) =>
        positions.FirstOrDefault(position => position.Origin == SentAtOrigin)?.Number ?? 0;

    /// <param name="sentMs">0 if it is unknown.</param>
    public static IReadOnlyList<OriginPosition> WithSentMs(IReadOnlyList<OriginPosition> positions, long sentMs) =>
        sentMs == 0 ? positions : [.. positions, new OriginPosition(SentAtOrigin, sentMs)];

    /// <summary>Whether a region at these positions has changes of the coordinator that are not in its log.</summary>
    public bool Contradict(IReadOnlyList<OriginPosition> positions, string coordinator)
    {
        var sentMs = SentMsOf(positions);
        var held = positions.FirstOrDefault(position => position.Origin == coordinator)?.Number ?? 0;
        return sentMs > 0 && _byNumber.All().Any(pair => pair.Key <= held && pair.Value.SentMs > sentMs);
    }

    internal void Note(long session, ChangeEvent change)
    {
        if (_latest?.Session == session)
        {
            return;
        }

        if (_byNumber.Count >= MaxStarts)
        {
            _byNumber.Remove(_latest!.Number);
        }

        Add(new Start(session, change.Number, change.SentMs));
    }

    /// <summary>Removes the starts that every region has confirmed, except the latest.</summary>
    internal void Prune(long acknowledged)
    {
        while (_byNumber.Count > 1 && _byNumber.First.Key <= acknowledged)
        {
            _byNumber.Remove(_byNumber.First.Key);
        }
    }

    internal void Clear()
    {
        while (_byNumber.Count > 0)
        {
            _byNumber.Remove(_byNumber.First.Key);
        }

        _latest = null;
    }

    internal IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(
        ExchangeFormat.SessionStartTag,
        _byNumber.Freeze(),
        (writer, start) => writer.VarInt(start.Session).VarInt(start.Number).VarInt(start.SentMs));

    internal void Restore(ref ByteReader reader) => Add(new Start(reader.VarInt(), reader.VarInt(), reader.VarInt()));

    private void Add(Start start)
    {
        _byNumber.Set(start.Number, start);
        _latest = start;
    }

    private sealed record Start(long Session, long Number, long SentMs);
}
