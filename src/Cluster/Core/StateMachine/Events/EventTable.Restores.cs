using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Core.StateMachine.Events;

/// <summary>
/// A restore leaves out the event ids that the former cluster may have used, so that an id never stands for two events. Nodes of earlier releases
/// require stored events to be numbered without gaps. The surviving events are therefore stored directly below the next id, and get their original
/// ids back when they are read.
/// <code>
///   id:      1 2 3 ·················· 1004 1005
///   stored:          1001 1002 1003   1004 1005
/// </code>
/// </summary>
public sealed partial class EventTable
{
    // Derived from the gateway record, which changes only in a snapshot. Oldest first.
    private RestorePoint[] _restores = [];

    /// <summary>Null if the cluster was never restored.</summary>
    internal RestorePoint? LastRestore => _restores is [.., var last] ? last : null;

    private long FirstStored => LastSequence - _events.Count + 1;

    /// <summary>The id of the event that follows <paramref name="sequence"/>, whether or not it is still kept.</summary>
    public long NextAfter(long sequence) => ToId(ToStored(sequence) + 1);

    /// <summary>Whether a restore has left out this id. If the former cluster used it, its event is undone.</summary>
    public bool IsUndone(long id) => _restores.Any(point => id > point.LastEvent && id < point.EventPosition);

    internal override void Restored() => _restores = RestorePoint.Read(records);

    /// <param name="index">See <see cref="RestorePoint.Index"/>.</param>
    internal void Skip(long index, long events)
    {
        var (first, kept) = (FirstSequence, _events.All().Select(pair => pair.Value).ToList());

        // An earlier restore matters for as long as an event from before it is kept.
        _restores = [.. _restores.Where(point => point.LastEvent >= first), new RestorePoint(index, LastSequence, events)];
        RestorePoint.Write(records, _restores);
        kept.ForEach(item => _events.Remove(item.Sequence));
        kept.ForEach(item => _events.Set(item.Sequence + events, item with { Sequence = item.Sequence + events }));
        LastSequence += events;
    }

    private long ToStored(long id)
    {
        foreach (var point in _restores)
        {
            id = id <= point.EventPosition ? Math.Min(id, point.LastEvent) + point.SkippedEvents : id;
        }

        return id;
    }

    private long ToId(long stored)
    {
        for (var i = _restores.Length - 1; i >= 0; i--)
        {
            stored -= stored <= _restores[i].EventPosition ? _restores[i].SkippedEvents : 0;
        }

        return stored;
    }

    private BusEvent WithId(BusEvent stored) => ToId(stored.Sequence) is var id && id != stored.Sequence ? stored with { Sequence = id } : stored;
}
