namespace Quorate.Client.Coordination;

internal sealed class StateSynchronizer(QuorateClient client) : IStateSynchronizer
{
    private const string Prefix = "state.";

    public Task<RunView?> SyncWorkflowAsync(string workflow, string run, CancellationToken cancellation = default) =>
        client.GetRunAsync(workflow, run, cancellation: cancellation).OrNullAsync();

    public async Task<StepView?> SyncTaskAsync(string workflow, string run, string task, CancellationToken cancellation = default) =>
        (await SyncWorkflowAsync(workflow, run, cancellation))?.Steps.FirstOrDefault(step => step.Definition.Name == task);

    public IAsyncEnumerable<RunView> WatchWorkflowAsync(string workflow, string run, CancellationToken cancellation = default) => client.WatchRunAsync(workflow, run, cancellation);

    public Task BroadcastChangeAsync(StateChange change, CancellationToken cancellation = default) =>
        client.PublishEventAsync(Prefix + change.Kind, change.Data, cancellation: cancellation);

    public Task<Subscription<StateChange>> SubscribeChangesAsync(CancellationToken cancellation = default) =>
        client.SubscribeEventsAsync(Prefix + "*.#", item => new StateChange(item.Topic[Prefix.Length..], item.Payload), cancellation);

    public Task<ConsistencyReport> CheckConsistencyAsync(CancellationToken cancellation = default) => client.CheckConsistencyAsync(cancellation);

    public async Task ForceSyncAsync(CancellationToken cancellation = default)
    {
        if (await CheckConsistencyAsync(cancellation) is { Consistent: false } report)
        {
            throw new InvalidDataException($"The replicas of the state differ at index {report.Index}.");
        }
    }
}
