using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Server.Platform.Live;

/// <summary>A topic whose versions are positions in the cluster's history, which a restore can undo. See <see cref="LiveTopics.Since"/>.</summary>
internal interface IReplicatedTopic
{
    /// <summary>Versions below this one are from before the restore. By default versions are log indexes.</summary>
    long VersionAt(RestorePoint restore) => restore.Index;
}
