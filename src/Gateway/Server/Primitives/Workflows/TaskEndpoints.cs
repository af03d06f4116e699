using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>What workers call.</summary>
internal static class TaskEndpoints
{
    private const int KeptError = 500;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var queue = routes.MapGroup(Routes.TaskQueues + "/{name}").WithTags("Workflows").Needs(AccessAreas.Workflows)
            .AcceptsBack(typeof(WorkflowTask));
        routes.MapQuery(Routes.TaskQueues, ListTaskQueues).WithTags("Workflows").Needs(AccessAreas.Workflows);
        queue.MapQuery("", GetTaskQueue);
        queue.MapCommand(HttpMethods.Post, "/take", TakeTask);
        queue.MapCommand(HttpMethods.Post, "/renew", RenewTask, WorkflowFeature.LeaseLost);
        queue.MapCommand(HttpMethods.Post, "/complete", CompleteTask, WorkflowFeature.LeaseLost);
        queue.MapCommand(HttpMethods.Post, "/fail", FailTask, WorkflowFeature.LeaseLost);
        queue.MapCommand(HttpMethods.Post, "/release", ReleaseTask, WorkflowFeature.LeaseLost);
    }

    /// <summary>Lists task queues with their workers, backlog and oldest task, ordered by name.</summary>
    private static Query<Page<TaskQueueView>> ListTaskQueues(TableQuery<TaskQueueView, TaskQueuesTable> query, TaskQueueMonitor queues) =>
        query.Answer(queues.Range, (view, _) => view);

    /// <summary>Returns a task queue's workers, backlog and oldest task. A queue that has never been used is empty.</summary>
    private static Query<TaskQueueView> GetTaskQueue(SegmentName name, TaskQueueMonitor queues) => Query.Of(state => queues.Get(state, name.Value));

    /// <summary>Leases the oldest workflow task in a task queue that the worker handles. Closing the connection cancels a waiting request.</summary>
    private static Execute<TakeTaskResponse> TakeTask(SegmentName name, TakeTaskRequest request, ClusterClient cluster) => Execute.Command(
        new TaskTake(name.Value, Names.Require("worker", request.Worker), WorkflowRequests.LeaseOf(request.LeaseMs), Durations.Require("waitMs", request.WaitMs, 0, WorkflowEndpoints.MaxWaitMs) ?? 0)
        {
            Steps = WorkflowRequests.StepsOf(request.Steps),
        },
        (WorkflowResult result, LeaseCalendar calendar) => result switch
        {
            WorkflowResult.Taken task => new TakeTaskResponse(WorkflowViews.Of(name.Value, task, cluster.Peek(state => state.Workflows.GetRun(task.Workflow, task.Run)), calendar)),
            WorkflowResult.NoTask => new TakeTaskResponse(null),
            _ => null,
        });

    /// <summary>Extends a worker's lease on a workflow task. Fails once the run has stopped, which signals the worker to stop.</summary>
    private static Execute<RenewTaskResponse> RenewTask(SegmentName name, RenewTaskRequest request) => Execute.Command(
        new TaskRenew(name.Value, TokenOf(request.FencingToken), WorkflowRequests.LeaseOf(request.LeaseMs)),
        (WorkflowResult.Renewed renewed, LeaseCalendar calendar) => new RenewTaskResponse(Times.Of(renewed.Until, calendar)));

    /// <summary>Reports a workflow task as completed. The steps that depend on it start atomically, in the same log entry.</summary>
    private static Execute<RunResponse> CompleteTask(SegmentName name, CompleteTaskRequest request) =>
        WorkflowEndpoints.Run(new TaskComplete(name.Value, TokenOf(request.FencingToken), Payloads.Require("output", request.Output)));

    /// <summary>Reports that an attempt at a workflow task failed.</summary>
    private static Execute<RunResponse> FailTask(SegmentName name, FailTaskRequest request) => WorkflowEndpoints.Run(new TaskFail(
        name.Value,
        TokenOf(request.FencingToken),
        string.Concat((request.Error ?? throw new InvalidArgumentException("error", "'error' is required.")).EnumerateRunes().Take(KeptError)),
        request.Retry ?? true,
        request.HadEffect ?? false));

    /// <summary>Releases a workflow task to another worker, for example during shutdown. The attempt does not count toward the step's limit.</summary>
    private static Execute<RunResponse> ReleaseTask(SegmentName name, ReleaseTaskRequest request) => WorkflowEndpoints.Run(new TaskGiveBack(name.Value, TokenOf(request.FencingToken), HadEffect: true));

    private static long TokenOf(long token) =>
        token > 0 ? token : throw new InvalidArgumentException("fencingToken", "'fencingToken' is required. Send the token of the leased task.");
}
