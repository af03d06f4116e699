using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Server.Replication.Regions;

/// <summary>Deletion guards in the words of the contract.</summary>
internal static class DeletionGuardViews
{
    public static IReadOnlyList<DeletionGuardView> Of(string region, ClusterState state) =>
    [
        .. state.Regions.DeletionGuards.Active.Select(guard => new DeletionGuardView(
            region,
            guard.Collection,
            Times.Of(guard.Since!.Value),
            guard.Held,
            guard.Collection == SyncEntry.BlobCollection ? state.Blobs.Count : state.Documents.Get(guard.Collection)?.Count ?? 0,
            [.. state.Regions.DeletionGuards.HeldOf(guard.Collection).Select(change => change.Origin).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)])
        {
            Revision = ObjectRevision.Of(guard),
        }),
    ];

    /// <exception cref="InvalidArgumentException">There is no such action.</exception>
    public static string ActionOf(DeletionGuardRequest request) => request.Action is { } action && DeletionGuardActions.All.Contains(action)
        ? action
        : throw new InvalidArgumentException("action", $"'action' must be one of {string.Join(", ", DeletionGuardActions.All)}, but is '{request.Action}'.");
}
