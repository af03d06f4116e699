using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Primitives.Proposals;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Workflows;

internal static class WorkflowFeature
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.WorkflowNotFound, Status404NotFound, "The workflow or the run does not exist");
    public static readonly ProblemKind Conflict = new(ErrorCodes.RunConflict, Status409Conflict, "The run's status does not allow this operation");
    public static readonly ProblemKind LeaseLost = new(ErrorCodes.LeaseLost, Status409Conflict, "The worker no longer holds the task");

    public static IServiceCollection AddWorkflows(this IServiceCollection services) => services
        .AddRoutes(WorkflowEndpoints.Map).AddRoutes(TaskEndpoints.Map).AddResults(ProblemOf, OutcomeOf).AddInstruments<WorkflowMeter>()
        .AddSingleton<TaskQueueMonitor>()
        .AddSingleton<IStateFollower>(provider => provider.GetRequiredService<TaskQueueMonitor>())
        .AddInstruments<TaskQueueMeter>()
        .AddSingleton<FailedRunMeter>().AddSingleton<IInstruments>(provider => provider.GetRequiredService<FailedRunMeter>())
        .AddTopic<WorkflowTopic>()
        .AddTopic<ProposalTopic>();

    private static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        WorkflowResult.NotFound => new(NotFound, "The workflow is not defined, or has no run with this id. A run is deleted 'keepMs' after it ends."),
        WorkflowResult.Invalid invalid => new(ApiProblems.InvalidArgument, invalid.Reason) { Field = invalid.Field },
        WorkflowResult.Conflict conflict => new(Conflict, conflict.Reason),
        WorkflowResult.LeaseLost => new(LeaseLost, "The lease expired, the result was already reported, or the run has stopped. Stop the task."),
        WorkflowResult.TooManyWaiters many => ApiProblems.Overload($"{many.Limit} workers are already waiting for tasks."),
        _ => null,
    };

    private static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        WorkflowResult.Defined defined => new("workflow_defined", new { defined.Version }),
        WorkflowResult.Accepted accepted => new("run_accepted", WorkflowViews.Of(accepted)),
        WorkflowResult.Taken task => new("task_taken", new { task.Workflow, task.Run, task.Step, FencingToken = task.Token }),
        WorkflowResult.NoTask => new("no_task", new { }),
        WorkflowResult.Renewed renewed => new("task_renewed", new { ExpiresAt = Times.Of(renewed.Until, calendar) }),
        _ => null,
    };

    private sealed class WorkflowMeter(ClusterClient cluster) : IInstruments
    {
        public void Register(GatedMeter meter) => meter.CreateObservableGauge(
            "quorate_workflow_runs",
            () => Enum.GetValues<RunStatus>().Select(status => new Measurement<int>(cluster.Peek(state => state.Workflows.Count(status)), KeyValuePair.Create("status", (object?)WorkflowViews.WordOf(status)))),
            description: "Retained workflow runs by status.");
    }
}
