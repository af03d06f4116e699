using Quorate.Core.StateMachine.Replication;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Counts the changes of documents in a cluster's committed log by kind, since this gateway started.</summary>
public sealed class ChangeCounter
{
    private readonly long[] _seen = new long[Enum.GetValues<SyncOperation>().Max(operation => (int)operation) + 1];
    private readonly ClusterClient _cluster;
    private bool _hadCaughtUp;

    public ChangeCounter(ClusterClient cluster)
    {
        (_cluster, _hadCaughtUp) = (cluster, cluster.HasCaughtUp);
        cluster.Changed += OnChanged;
    }

    public long Seen(SyncOperation operation) => Interlocked.Read(ref _seen[(int)operation]);

    private void OnChanged(MirrorChange change)
    {
        // The batch with which the mirror catches up is still a part of the replay.
        (var isNew, _hadCaughtUp) = (_hadCaughtUp && _cluster.HasCaughtUp, _cluster.HasCaughtUp);
        if (!isNew)
        {
            return;
        }

        foreach (var item in change.Events)
        {
            if (item is StateEvent.DocumentChanged changed)
            {
                Interlocked.Increment(ref _seen[(int)changed.Entry.Operation]);
            }
        }
    }
}
