using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>
/// A run may be started, and a signal given, again with the same JSON value. The state machine compares bytes, so the gateway sends the stored
/// bytes when they have the same value.
/// </summary>
internal static class RepeatedRunRequests
{
    public static Execute<RunResponse> Start(RunStart start) => Of(
        start,
        state => start.Id is null ? null : state.Workflows.GetRun(start.Workflow, start.Id),
        run => JsonValues.Equal(run.Input.Span, start.Input.Span) ? start with { Input = run.Input } : null);

    public static Execute<RunResponse> Signal(RunSignal signal) => Of(
        signal,
        state => state.Workflows.GetRun(signal.Workflow, signal.Id),
        run => run.Workflow.IndexOf(signal.Step) is >= 0 and var step && run.Steps[step].Output is { } given
            && JsonValues.Equal(given.Span, signal.Payload.Span)
                ? signal with { Payload = given }
                : null);

    /// <param name="asStored">The command with the run's own bytes; null if the values differ.</param>
    private static Execute<RunResponse> Of(Command command, Func<ClusterState, WorkflowRun?> find, Func<WorkflowRun, Command?> asStored) => Execute.By(
        async (cluster, headers, context) =>
        {
            var repeated = cluster.Peek(find) is { } known ? asStored(known) : null;
            var result = await cluster.ExecuteAsync(repeated ?? command, headers, context);

            // The first request may have been in flight. The mirror has applied it by now.
            return repeated is null && result is WorkflowResult.Conflict && cluster.Peek(find) is { } run && asStored(run) is not null
                ? new WorkflowResult.Accepted(run.Workflow.Name, run.Id, run.Status, false)
                : result;
        },
        (WorkflowResult.Accepted accepted, LeaseCalendar _) => WorkflowViews.Of(accepted));
}
