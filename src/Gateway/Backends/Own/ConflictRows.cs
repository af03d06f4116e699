using Quorate.Core.StateMachine.Regions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Backends.Own;

/// <summary>Keeps the rows of the open document conflicts. A row is built again when its conflict changes.</summary>
internal sealed class ConflictRows(ClusterClient cluster)
{
    private readonly Lock _gate = new();
    private readonly StateChanges _changes = ObjectTables.ChangesOfConflicts(cluster);
    private Dictionary<string, SystemConflict> _byId = [];
    private IReadOnlyList<SystemRow> _sorted = [];

    /// <returns>In the order of the names. It is the same instance until a conflict changes.</returns>
    public IReadOnlyList<SystemRow> Read()
    {
        lock (_gate)
        {
            var ids = _changes.Take();
            if (ids is { Count: 0 })
            {
                return _sorted;
            }

            if (ids is null)
            {
                var open = cluster.Peek(state => ConflictViews.Detected(state, areOpen: true));
                _byId = open.ToDictionary(found => found.Conflict.Id, found => RowOf(found.Conflict, found.At));
            }

            foreach (var id in ids ?? [])
            {
                _byId.Remove(id);
                if (cluster.Peek(state => Find(state, id)) is { } row)
                {
                    _byId[id] = row;
                }
            }

            _sorted = [.. _byId.Values.OrderBy(row => row.Name, StringComparer.Ordinal)
                .ThenBy(row => row.ConflictId, StringComparer.Ordinal)];
            return _sorted;
        }
    }

    public static SystemConflict RowOf(Conflict conflict, DateTimeOffset detectedAt) =>
        new($"{conflict.Collection}/{conflict.Key}", "document", SystemStates.Conflict, conflict.Writers)
        {
            System = SystemView.Own,
            ConflictId = conflict.Id,
            Collection = conflict.Collection,
            DetectedAt = detectedAt,
        };

    private static SystemConflict? Find(ClusterState state, string id) =>
        state.Regions.Conflicts.Get(id) is { Status: ConflictStatus.Open } conflict
            ? RowOf(conflict, ConflictViews.DetectedAt(state, conflict))
            : null;
}
