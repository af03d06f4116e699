using Quorate.Server.Platform.Live;

namespace Quorate.Server.Replication.CollectionChanges;

/// <summary>Wakes the watchers of a collection when it changes, so that other writes cost them nothing.</summary>
internal sealed class CollectionWatchers : IStateFollower
{
    public WaitSet<string> Waiting { get; } = new();

    public void Note(MirrorChange change)
    {
        if (change.Restored)
        {
            Waiting.WakeAll();
        }

        for (var i = 0; i < change.Events.Count && !Waiting.IsEmpty; i++)
        {
            switch (change.Events[i])
            {
                case StateEvent.DocumentChanged changed:
                    Waiting.Wake(changed.Entry.Collection);
                    break;
                case StateEvent.ConflictChanged changed when change.State.Regions.Conflicts.Get(
                    changed.Id) is { } conflict:
                    Waiting.Wake(conflict.Collection);
                    break;
                case StateEvent.ConflictChanged:
                    // The conflict has left the log, so its collection is unknown.
                    Waiting.WakeAll();
                    break;
            }
        }
    }
}
