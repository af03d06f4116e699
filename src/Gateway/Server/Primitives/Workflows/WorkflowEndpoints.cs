using System.Diagnostics;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Proposals;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>Workflows and their runs.</summary>
internal static class WorkflowEndpoints
{
    public const int MaxWaitMs = 600_000;

    private static readonly string[] Statuses = [.. Enum.GetValues<RunStatus>().Select(status => WorkflowViews.WordOf(status))];
    private static readonly ParameterDoc Status = new("status", ParameterLocation.Query, $"{ClosedSet.Describe(Statuses)}: the status to filter by.");
    private static readonly ParameterDoc OfWorkflow = new(
        "workflow", ParameterLocation.Query, "The exact name of the workflow to filter by.");
    private static readonly ParameterDoc Wait = new("waitMs", ParameterLocation.Query,
        "Milliseconds to wait for the run to end. Default 0.") { Type = JsonSchemaType.Integer, Minimum = 0, Maximum = MaxWaitMs };
    private static readonly ParameterDoc After = new("after", ParameterLocation.Query,
        "Ends the wait as soon as the run's revision is greater than this.") { Type = JsonSchemaType.Integer, Minimum = 0 };

    public static void Map(IEndpointRouteBuilder routes)
    {
        var (notFound, conflict) = (WorkflowFeature.NotFound, WorkflowFeature.Conflict);
        var all = routes.MapGroup("")
            .WithTag(
                "Workflows",
                "Durable workflows with retries, timers, signals, approvals and compensation (sagas). Workers lease and complete their tasks.")
            .Needs(AccessAreas.Workflows);
        all.MapQuery(Routes.Workflows, ListWorkflows);
        all.MapQuery(Routes.Runs, ListRuns).WithMetadata(Status, OfWorkflow);

        var workflow = all.MapGroup(Routes.Workflows + "/{name}");
        workflow.MapQuery("", GetWorkflow, notFound);
        workflow.MapCommand(HttpMethods.Put, "", PutWorkflow, ApiProblems.RevisionMismatch)
            .WithMetadata(new RevisionMember("revision", Other: "version"))
            .KeepsOmitted("name", (state, name) => state.Workflows.Get(name), stored => new(
                ObjectRevision.Of(stored),
                new WorkflowDefinition(WorkflowViews.Of(stored).Steps, stored.TimeoutMs, stored.KeepMs)));
        workflow.MapCommand(HttpMethods.Delete, "", DeleteWorkflow, notFound, ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Workflows, AccessLevels.Manage)
            .WithMetadata(RevisionOf.TargetOf(name => new WorkflowDelete(name)));
        workflow.MapCommand(HttpMethods.Post, "/runs", StartRun, notFound, conflict);

        var run = workflow.MapGroup("/runs/{id}");
        run.MapQuery("", GetRun, notFound).WithMetadata(Wait, After);
        run.MapCommand(HttpMethods.Delete, "", DeleteRun, notFound, conflict, ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Workflows, AccessLevels.Manage);
        run.MapCommand(HttpMethods.Post, "/signals/{step}", SignalRun, notFound, conflict);
        run.MapCommand(HttpMethods.Post, "/cancel", CancelRun, notFound, conflict, ApiProblems.RevisionMismatch);
        run.MapCommand(HttpMethods.Post, "/resume", ResumeRun, notFound, conflict, ApiProblems.RevisionMismatch);
    }

    public static Execute<RunResponse> Run(Command command) => Execute.Command(command, (WorkflowResult.Accepted accepted) => WorkflowViews.Of(accepted));

    /// <summary>Lists workflow definitions, ordered by name.</summary>
    private static Query<Page<WorkflowView>> ListWorkflows(TableQuery<Workflow, WorkflowsTable> query) =>
        query.Answer((state, prefix, after) => state.Workflows.Range(prefix, after), (workflow, _) => WorkflowViews.Of(workflow));

    /// <summary>Returns a workflow's definition.</summary>
    private static Query<WorkflowView> GetWorkflow(SegmentName name) => Query.Of(state => state.Workflows.Get(name.Value), (workflow, _) => WorkflowViews.Of(workflow), new WorkflowResult.NotFound());

    /// <summary>
    /// Creates or updates a workflow definition, which applies to new runs only. An identical definition has no effect. Nor has one that
    /// was replaced, unless the request has a precondition. The caller needs write access to the
    /// workflow's task queues. A dry run only validates the definition, and returns the currently stored version, or 0 if there is none.
    /// </summary>
    private static async Task<Execute<WorkflowView>> PutWorkflow(
        SegmentName name, WorkflowDefinition definition, Precondition precondition, DryRunQuery dryRun,
        HttpContext context)
    {
        var workflow = WorkflowRequests.ToWorkflow(name.Value, definition);
        foreach (var queue in workflow.Steps.SelectMany(step => new[] { step.Queue, step.Compensation }).Where(queue => !string.IsNullOrEmpty(queue)))
        {
            context.Rights().Require(AccessAreas.Workflows, AccessLevels.Write, queue);
        }

        var cluster = context.RequestServices.GetRequiredService<ClusterClient>();
        var define = new WorkflowDefine(workflow) { MayRevert = precondition.Expected > 0 };
        if (!dryRun.Value)
        {
            return precondition.Write(define, (WorkflowResult.Defined defined) => cluster.Peek(
                state => Replaced(state, workflow.Name, defined.Version)
                    ?? WorkflowViews.Of(workflow with { Version = defined.Version })));
        }

        var view = await cluster.ReadAsync(Preview, context.RequestAborted);
        return precondition.DryRun(define, cluster, view);

        WorkflowView Preview(ClusterState state)
        {
            var stored = state.Workflows.Get(name.Value);
            return Replaced(state, name.Value, state.Workflows.VersionLike(define)?.Version)
                ?? WorkflowViews.Of(workflow with { Version = stored?.Version ?? 0 }) with { Revision = ObjectRevision.Of(stored) };
        }
    }

    /// <summary>It has no revision, so that a caller that sends it back does not restore it.</summary>
    /// <returns>Null unless the version has been replaced.</returns>
    private static WorkflowView? Replaced(ClusterState state, string name, long? version)
    {
        var current = state.Workflows.Get(name)?.Version;
        if (!(version < current) || state.Workflows.Get(name, version) is not { } replaced)
        {
            return null;
        }

        return WorkflowViews.Of(replaced) with { Revision = null, ReplacedBy = current };
    }

    /// <summary>Deletes a workflow definition. Existing runs continue.</summary>
    private static Execute<DeletedResponse> DeleteWorkflow(SegmentName name, Precondition precondition) =>
        precondition.Write(
            new WorkflowDelete(name.Value), (CommandResult.Done _) => new DeletedResponse(name.Value, true));

    /// <summary>Lists workflow runs, ordered by workflow name and run id.</summary>
    private static Query<Page<RunSummary>> ListRuns(TableQuery<WorkflowRun, RunsTable> query, HttpContext context)
    {
        RunStatus? status = QueryFilters.Word(context, Status.Name, Statuses) is { } word ? Enum.Parse<RunStatus>(word, ignoreCase: true) : null;
        var workflow = QueryFilters.Text(context, OfWorkflow.Name);
        return query.Answer(
            (state, prefix, after) => state.Workflows.Runs(prefix, after).Where(HasStatus).Where(IsOfWorkflow),
            (run, _) => WorkflowViews.SummaryOf(run));

        bool HasStatus(WorkflowRun run) => status is null || run.Status == status;

        bool IsOfWorkflow(WorkflowRun run) => workflow is null || run.Workflow.Name == workflow;
    }

    /// <summary>Starts a workflow run, unless a run with the same id already exists.</summary>
    private static async Task<Execute<RunResponse>> StartRun(SegmentName name, StartRunRequest request, ClusterClient cluster, HttpContext context)
    {
        if (request.Id is not null && Names.Require("id", request.Id).StartsWith('~'))
        {
            throw new InvalidArgumentException("id", "'id' must not begin with '~', which is reserved for generated ids.");
        }

        AwaitedProposal[] awaited = [.. request.Proposals?.Select(each => new AwaitedProposal(Names.Require("proposals", each.Key), each.Value)) ?? []];
        if (awaited.Length > 0 && !await cluster.ReadAsync(state => awaited.All(each => state.Approvals.GetProposal(each.Id) is { } found && ProposalEndpoints.Sees(context, found, state)), context.RequestAborted))
        {
            throw new InvalidArgumentException("proposals", "'proposals' names a proposal that does not exist or that you may not read.");
        }

        if (request.Version < 1)
        {
            throw new InvalidArgumentException("version", "'version' must be at least 1.");
        }

        if (request.ExpectedSteps is { } expected
            && cluster.Peek(state => state.Workflows.Get(name.Value, request.Version)) is { } stored
            && !expected.ToHashSet().SetEquals(stored.Steps.Select(step => step.Name)))
        {
            throw new InvalidArgumentException(
                "expectedSteps", FormattableString.Invariant($"Version {stored.Version} has other steps than 'expectedSteps'."));
        }

        var start = new RunStart(name.Value, request.Id, Payloads.Require("input", request.Input), awaited);
        if (request.TraceParent is not null && !ActivityContext.TryParse(request.TraceParent, null, out _))
        {
            throw new InvalidArgumentException("traceParent", "'traceParent' must be a W3C traceparent.");
        }

        // Log format 11 has neither member. It can start the current version, and a trace is not worth a refusal.
        return RepeatedRunRequests.Start(cluster.Peek(state => state.Formats.Rules switch
        {
            { StoresRunTraces: true } => start with { Version = request.Version, TraceParent = request.TraceParent },
            _ when request.Version == state.Workflows.Get(name.Value)?.Version => start,
            _ => start with { Version = request.Version },
        }));
    }

    /// <summary>Returns a workflow run's status and the history of each step. Optionally waits until the run changes or ends.</summary>
    private static Query<RunView> GetRun(SegmentName name, SegmentName id, HttpContext context)
    {
        var (wait, after) = (Durations.Require(Wait.Name, QueryFilters.Number(context, Wait.Name), 0, MaxWaitMs), QueryFilters.Number(context, After.Name));
        return new(async (cluster, cancel) =>
        {
            var run = await cluster.ReadAsync(Read, cancel);
            if (wait > 0)
            {
                run = await context.RequestServices.GetRequiredService<ChangeFeed>().ReadUntilAsync(
                    new RunChanged(name.Value, id.Value),
                    Read,
                    found => found is null || found.HasEnded || HasChanged(found),
                    TimeSpan.FromMilliseconds(wait.Value),
                    cancel);
            }

            return run is null ? new Refusal(new WorkflowResult.NotFound()) : Answer.Of(WorkflowViews.Of(run, cluster.Calendar));

            // A restore may have undone the revision that the caller saw.
            bool HasChanged(WorkflowRun found) => found.Revision > after || (found.Revision < after && after < cluster.LastRestore?.Index);
        });

        WorkflowRun? Read(ClusterState state) => state.Workflows.GetRun(name.Value, id.Value);
    }

    /// <summary>Sends a signal to a step of a workflow run. If the step is not waiting yet, the signal is stored until it is.</summary>
    private static Execute<RunResponse> SignalRun(SegmentName name, SegmentName id, SegmentName step, SignalRunRequest request) =>
        RepeatedRunRequests.Signal(new RunSignal(name.Value, id.Value, step.Value, Payloads.Require("payload", request.Payload)));

    /// <summary>Cancels a workflow run and runs the compensations of its steps in reverse order.</summary>
    private static Execute<RunResponse> CancelRun(SegmentName name, SegmentName id, Precondition precondition) =>
        Run(new RunCancel(name.Value, id.Value), precondition);

    /// <summary>Resumes a workflow run by retrying the failed step or compensation. Completed steps are not repeated.</summary>
    private static Execute<RunResponse> ResumeRun(SegmentName name, SegmentName id, Precondition precondition) =>
        Run(new RunResume(name.Value, id.Value), precondition);

    /// <summary>Deletes a finished workflow run, so that its id can be reused.</summary>
    private static Execute<RunResponse> DeleteRun(SegmentName name, SegmentName id, Precondition precondition) =>
        Run(new RunDelete(name.Value, id.Value), precondition);

    private static Execute<RunResponse> Run(RunCommand command, Precondition precondition) =>
        precondition.Write(command, (WorkflowResult.Accepted accepted) => WorkflowViews.Of(accepted));
}
