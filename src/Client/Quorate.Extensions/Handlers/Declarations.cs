using System.Collections.Concurrent;

namespace Quorate.Extensions;

/// <summary>Creates the queues and writes the workflows that the application has registered.</summary>
internal sealed class Declarations(
    IServiceProvider services, IEnumerable<HandlerRegistration> handlers, IEnumerable<WorkflowRegistration> workflows)
{
    private readonly QuorateClient _client = QuorateExtensions.ClientOf(services);
    private readonly ConcurrentDictionary<string, long> _versions = new();
    private readonly ConcurrentDictionary<string, bool> _queues = new();

    public async Task<bool> DeclareAllAsync(CancellationToken cancellation)
    {
        foreach (var handler in handlers)
        {
            await EnsureQueueAsync(handler.Queue, cancellation);
        }

        foreach (var workflow in workflows)
        {
            await VersionOfAsync(workflow.Name, cancellation);
        }

        return true;
    }

    /// <summary>Creates a queue that the application consumes. An existing queue keeps its settings.</summary>
    public async Task EnsureQueueAsync(string queue, CancellationToken cancellation)
    {
        if (_queues.ContainsKey(queue) || !Consumes(queue))
        {
            return;
        }

        if (await _client.GetQueueAsync(queue, cancellation).OrNullAsync() is null)
        {
            await _client.PutQueueAsync(queue, new(), cancellation: cancellation);
        }

        _queues[queue] = true;
    }

    public bool Consumes(string queue) => handlers.Any(handler => handler.Step is null && handler.Queue == queue);

    /// <summary>Makes the next use create the queue again, if it has been deleted.</summary>
    public void ForgetQueue(string queue) => _queues.TryRemove(queue, out _);

    /// <summary>Makes the next use write the workflow again.</summary>
    public void ForgetWorkflow(string workflow, long version) => _versions.TryRemove(new(workflow, version));

    /// <returns>Null if the application has not registered the workflow.</returns>
    public List<string>? StepsOf(string workflow) =>
        workflows.FirstOrDefault(each => each.Name == workflow)?.Definition.Steps.Select(step => step.Name).ToList();

    /// <returns>Null if the application has not registered the workflow.</returns>
    public async Task<long?> VersionOfAsync(string workflow, CancellationToken cancellation)
    {
        if (_versions.TryGetValue(workflow, out var version))
        {
            return version;
        }

        if (workflows.FirstOrDefault(each => each.Name == workflow) is not { } registered)
        {
            return null;
        }

        // The registration is the whole definition, so it does not inherit a time limit from another version.
        var stored = await _client.Replacing().PutWorkflowAsync(workflow, registered.Definition, cancellation: cancellation);
        return _versions.GetOrAdd(workflow, stored.Version);
    }
}
