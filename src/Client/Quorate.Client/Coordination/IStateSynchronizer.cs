using System.Text.Json;

namespace Quorate.Client.Coordination;

/// <summary>What an instance tells the others.</summary>
/// <param name="Kind">Segments with dots between them, such as <c>resource.allocated</c>. The event's topic is <c>state.</c> and this.</param>
public sealed record StateChange(string Kind, JsonElement Data);

/// <summary>The state of workflows and tasks, the same for every instance of an application: a read sees every write that was answered before it.</summary>
public interface IStateSynchronizer
{
    /// <summary>Where a run stands; null when there is none.</summary>
    Task<RunView?> SyncWorkflowAsync(string workflow, string run, CancellationToken cancellation = default);

    /// <summary>Where a step of a run stands, with its history; null when there is none.</summary>
    Task<StepView?> SyncTaskAsync(string workflow, string run, string task, CancellationToken cancellation = default);

    /// <summary>A run as it is now and after its changes, until it has ended.</summary>
    /// <exception cref="QuorateException"><c>workflow_not_found</c>.</exception>
    IAsyncEnumerable<RunView> WatchWorkflowAsync(string workflow, string run, CancellationToken cancellation = default);

    /// <summary>Tells all subscribers, in the same order everywhere.</summary>
    Task BroadcastChangeAsync(StateChange change, CancellationToken cancellation = default);

    /// <summary>Follows what is broadcast from now on.</summary>
    Task<Subscription<StateChange>> SubscribeChangesAsync(CancellationToken cancellation = default);

    /// <summary>Compares the hashes of all copies of the state at one index of the log.</summary>
    Task<ConsistencyReport> CheckConsistencyAsync(CancellationToken cancellation = default);

    /// <summary>Waits until every copy that can be reached has applied all that was written before. Throws <see cref="InvalidDataException"/> when they differ then.</summary>
    Task ForceSyncAsync(CancellationToken cancellation = default);
}
