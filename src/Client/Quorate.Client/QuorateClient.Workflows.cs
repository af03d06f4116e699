using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    public Task<Page<WorkflowView>> ListWorkflowsAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<WorkflowView>(Routes.Workflows, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <exception cref="QuorateException"><c>workflow_not_found</c>.</exception>
    public Task<WorkflowView> GetWorkflowAsync(string name, CancellationToken cancellation = default) => GetAsync<WorkflowView>(Routes.Workflow(name), cancellation);

    /// <summary>
    /// Defines a workflow for the runs that start from now on. The current definition changes nothing, and neither does
    /// one that it has replaced. Every start of an application may therefore call this, also that of an old version.
    /// </summary>
    public Task<WorkflowView> PutWorkflowAsync(string name, WorkflowDefinition definition, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<WorkflowView>(PutSettings(Routes.Workflow(name), definition, reason), cancellation);

    /// <summary>Sends a definition as a user wrote it, so that the gateway rejects misspelled members.</summary>
    /// <param name="dryRun">Only validates. The result has the currently stored version, or 0 if there is none.</param>
    internal Task<WorkflowView> PutWrittenWorkflowAsync(
        string name, JsonElement definition, bool dryRun, string? reason = null, CancellationToken cancellation = default)
    {
        var path = WithQuery(Routes.Workflow(name), ("dryRun", dryRun ? "true" : null));
        return SendAsync<WorkflowView>(Request(HttpMethod.Put, path, WithResets(definition), reason), cancellation);
    }

    /// <summary>A file or an editor has the whole definition, so a setting that it lacks must not stay.</summary>
    private static JsonElement WithResets(JsonElement definition)
    {
        if (definition.ValueKind != JsonValueKind.Object)
        {
            return definition;
        }

        var given = definition.EnumerateObject().ToList();
        var resets = from setting in (string[])["timeoutMs", "keepMs"]
                     where !given.Exists(member => member.Name.Equals(setting, StringComparison.OrdinalIgnoreCase))
                     select $"\"{setting}\":null";
        using var whole = JsonDocument.Parse($"{{{string.Join(',', given.Select(member => $"{member}").Concat(resets))}}}");
        return whole.RootElement.Clone();
    }

    /// <summary>Forgets a definition. Its runs go on.</summary>
    public Task DeleteWorkflowAsync(string name, string? reason = null, CancellationToken cancellation = default) => SendAsync(Request(HttpMethod.Delete, Routes.Workflow(name), reason: reason), cancellation);

    /// <param name="prefix">Of the workflows' names.</param>
    /// <param name="status">One of <see cref="RunStatuses"/>; null: any.</param>
    public Task<Page<RunSummary>> ListRunsAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, string? status = null, CancellationToken cancellation = default) =>
        ListAsync<RunSummary>(WithQuery(Routes.Runs, ("status", status)), prefix, limit, cursor, cancellation, search, sort, offset);

    /// <param name="workflow">The exact name; null or empty for all workflows.</param>
    internal Task<Page<RunSummary>> ListRunsOfAsync(
        string? workflow, string? status, int? limit, string? cursor, string? search, string? sort, int? offset,
        CancellationToken cancellation)
    {
        var path = WithQuery(Routes.Runs, ("status", status), ("workflow", workflow == "" ? null : workflow));
        return ListAsync<RunSummary>(path, null, limit, cursor, cancellation, search, sort, offset);
    }

    /// <summary>Starts a run. Its tasks continue the current trace.</summary>
    /// <exception cref="QuorateException"><c>workflow_not_found</c>, or <c>run_conflict</c> when the id was started with another input.</exception>
    public Task<RunResponse> StartRunAsync(string workflow, StartRunRequest request, string? reason = null, CancellationToken cancellation = default)
    {
        request = request with { TraceParent = request.TraceParent ?? WorkSpans.CurrentParent };
        return SendAsync<RunResponse>(Request(HttpMethod.Post, $"{Routes.Workflow(workflow)}/runs", request, reason), cancellation);
    }

    /// <param name="waitMs">How long to wait for its end, or for a revision beyond <paramref name="after"/>: 0 to 600,000.</param>
    /// <exception cref="QuorateException"><c>workflow_not_found</c>.</exception>
    public Task<RunView> GetRunAsync(string workflow, string id, long? waitMs = null, long? after = null, CancellationToken cancellation = default) =>
        GetAsync<RunView>(WithQuery(Routes.Run(workflow, id), ("waitMs", Text(waitMs)), ("after", Text(after))), cancellation);

    /// <summary>A run as it is now and after its changes, until it has ended. It outlasts outages. Changes in quick succession come as one; the steps' histories have each.</summary>
    public async IAsyncEnumerable<RunView> WatchRunAsync(string workflow, string id, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var errors = ReporterFor($"Watching the run '{id}' of '{workflow}'");
        for (RunView? run = null; run?.EndedAt is null;)
        {
            var seen = run?.Revision ?? 0;
            run = await Outages.OutlastAsync(
                cancel => GetRunAsync(workflow, id, Outages.LongPollMs, seen, cancel), cancellation, errors.Report);
            if (run.Revision > seen)
            {
                yield return run;
            }
        }
    }

    /// <summary>Gives a step the signal that it waits for. One that comes early is kept.</summary>
    public Task<RunResponse> SignalRunAsync(string workflow, string id, string step, JsonElement? payload = null, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<RunResponse>(Request(HttpMethod.Post, Routes.Signal(workflow, id, step), new SignalRunRequest(payload), reason), cancellation);

    /// <summary>Stops a run, and has what it did undone.</summary>
    public Task<RunResponse> CancelRunAsync(string workflow, string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<RunResponse>(Request(HttpMethod.Post, $"{Routes.Run(workflow, id)}/cancel", reason: reason), cancellation);

    /// <summary>Goes on with the step or the compensation that has failed; see <see cref="RunView.CanResume"/>.</summary>
    public Task<RunResponse> ResumeRunAsync(string workflow, string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<RunResponse>(Request(HttpMethod.Post, $"{Routes.Run(workflow, id)}/resume", reason: reason), cancellation);

    /// <summary>Forgets a run that has ended.</summary>
    public Task DeleteRunAsync(string workflow, string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync(Request(HttpMethod.Delete, Routes.Run(workflow, id), reason: reason), cancellation);

    /// <summary>Lists task queues with their workers, backlog and oldest task.</summary>
    public Task<Page<TaskQueueView>> ListTaskQueuesAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null,
        CancellationToken cancellation = default) =>
        ListAsync<TaskQueueView>(Routes.TaskQueues, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <summary>Reads a task queue. A queue that has never been used is empty.</summary>
    public Task<TaskQueueView> GetTaskQueueAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<TaskQueueView>(Routes.TaskQueue(name), cancellation);

    /// <summary>Leases the oldest task of a queue; null when none came in time. <see cref="TaskWorker"/> does this and all that follows.</summary>
    public async Task<WorkflowTask?> TakeTaskAsync(string queue, TakeTaskRequest request, CancellationToken cancellation = default) =>
        (await PostAsync<TakeTaskResponse>($"{Routes.TaskQueue(queue)}/take", request, cancellation)).Task;

    /// <exception cref="QuorateException"><c>lease_lost</c>.</exception>
    public Task<RenewTaskResponse> RenewTaskAsync(string queue, RenewTaskRequest request, CancellationToken cancellation = default) =>
        PostAsync<RenewTaskResponse>($"{Routes.TaskQueue(queue)}/renew", request, cancellation);

    /// <exception cref="QuorateException"><c>lease_lost</c>.</exception>
    public Task<RunResponse> CompleteTaskAsync(string queue, CompleteTaskRequest request, CancellationToken cancellation = default) =>
        PostAsync<RunResponse>($"{Routes.TaskQueue(queue)}/complete", request, cancellation);

    /// <exception cref="QuorateException"><c>lease_lost</c>.</exception>
    public Task<RunResponse> FailTaskAsync(string queue, FailTaskRequest request, CancellationToken cancellation = default) =>
        PostAsync<RunResponse>($"{Routes.TaskQueue(queue)}/fail", request, cancellation);

    /// <exception cref="QuorateException"><c>lease_lost</c>.</exception>
    public Task<RunResponse> ReleaseTaskAsync(string queue, ReleaseTaskRequest request, CancellationToken cancellation = default) =>
        PostAsync<RunResponse>($"{Routes.TaskQueue(queue)}/release", request, cancellation);
}
