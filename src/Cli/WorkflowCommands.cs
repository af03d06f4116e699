using System.Diagnostics;
using System.Globalization;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Workflow definitions, runs and task queues.</summary>
internal static class WorkflowCommands
{
    private static readonly Argument<string> Name = Word("workflow", "The workflow's name.");
    private static readonly Argument<string> Run = Word("run", "The run id.");
    private static readonly Argument<string> OptionalRun = Word("run", "The run id. Default: show the definition.", isOptional: true);
    private static readonly Argument<string> Step = Word("step", "The name of the signal step.");
    private static readonly Argument<string> Prefix = Word("prefix", "List only names with this prefix.", isOptional: true);
    private static readonly Argument<string> Source = Word("file", "The definition as JSON. Default: the standard input.", isOptional: true);
    private static readonly Argument<string> Input = Word(
        "input", "The value: JSON, or otherwise a string. '-' reads standard input. Default: none.", isOptional: true);
    private static readonly Argument<string> Payload = Word(
        "payload", "The value: JSON, or otherwise a string. '-' reads standard input. Default: none.", isOptional: true);
    private static readonly Option<bool> AsString = Flag<bool>("--string", "Send the value as a string, even if it is valid JSON.");
    private static readonly Option<bool> DryRun = Flag<bool>("--dry-run", "Validate the definition without storing it.");
    private static readonly Option<string> Id = Flag<string>("--id", "The run id. Repeating an id and its input starts no second run. Default: generated.");
    private static readonly Option<long?> Version = Flag<long?>("--workflow-version", "The version of the definition. Default: the current one.");
    private static readonly Option<string[]> Proposals = Flag<string[]>("--proposal", "STEP=ID: the change proposal that a step waits for. Repeatable.");
    private static readonly Option<bool> Wait = Flag<bool>("--wait", "Wait until the run ends. Exits with 1 unless it completes.");
    private static readonly Option<bool> Definitions = Flag<bool>("--definitions", "List the definitions instead of the runs.");
    private static readonly Option<string> Status = Flag<string>("--status", "List only runs with this status.").AcceptOnlyFromAmong(
        RunStatuses.Running, RunStatuses.Compensating, RunStatuses.Completed, RunStatuses.Failed, RunStatuses.Cancelled, RunStatuses.Stuck);
    private static readonly Option<long?> IfDefinition = IfRevisionOf("definition");
    private static readonly Option<long?> IfRun = IfRevisionOf("run");

    public static Command Create() => new("workflow", "Workflow definitions, runs and task queues.")
    {
        new Command("put", "Creates or updates a definition. Existing runs keep their version.") { Name, Source, DryRun, IfDefinition }
            .Runs(PutAsync),
        new Command("start", "Starts a run, and prints its id.") { Name, Input, Id, Version, AsString, Proposals, Wait }.Runs(StartAsync),
        new Command("list", "Lists runs or definitions.") { Prefix, Status, Definitions }.Runs(ListAsync),
        new Command("show", "Shows a definition, or a run and its steps.") { Name, OptionalRun }.Runs(ShowAsync),
        new Command("signal", "Sends a signal to a step of a run.") { Name, Run, Step, Payload, AsString }.Runs(SignalAsync),
        new Command("cancel", "Cancels a run and starts its compensations.") { Name, Run, IfRun }.Runs(async call => Print(
            call, await call.ClientIf(IfRun).CancelRunAsync(call.Get(Name), call.Get(Run), call.Reason, call.Stop))),
        new Command("resume", "Retries the failed step or compensation of a run.") { Name, Run, IfRun }.Runs(async call => Print(
            call, await call.ClientIf(IfRun).ResumeRunAsync(call.Get(Name), call.Get(Run), call.Reason, call.Stop))),
        new Command("queues", "Lists task queues with their workers, backlog and oldest task.") { Prefix }.Runs(QueuesAsync),
    };

    private static async Task PutAsync(Call call)
    {
        if (WrittenJson.Parse(await FileOrInputAsync(call.Get(Source), call.Stop)) is not [{ ValueKind: JsonValueKind.Object } definition])
        {
            throw new ExitException(Exit.Usage, """The definition must be one JSON object, such as {"steps":[{"name":"charge"}]}.""");
        }

        // 'show -o json' prints these members, which strict handling would reject. Its 'revision' is a condition.
        var members = definition.EnumerateObject().Where(member => member.Name is not ("name" or "version"));
        var request = JsonElement.Parse($"{{{string.Join(',', members)}}}");
        var stored = await call.ClientIf(IfDefinition)
            .PutWrittenWorkflowAsync(call.Get(Name), request, call.Get(DryRun), call.Reason, call.Stop);
        if (stored.ReplacedBy is { } current)
        {
            throw new ExitException(
                Exit.Failed,
                $"This is version {stored.Version}, which version {current} has replaced. Nothing was changed. "
                + "To restore it, pass --if-revision with the revision from 'quorate workflow show -o json'.");
        }

        call.Print(stored, call.Get(DryRun) ? "The definition is valid." : $"Version {stored.Version}.");
    }

    private static async Task StartAsync(Call call)
    {
        var trace = Environment.GetEnvironmentVariable("TRACEPARENT");
        var request = new StartRunRequest(call.Get(Id), await ValueAsync(call, Input), ProposalsOf(call.Get(Proposals) ?? []))
        {
            Version = call.Get(Version),
            TraceParent = ActivityContext.TryParse(trace, null, out _) ? trace : null,
        };
        var run = await call.Client.StartRunAsync(call.Get(Name), request, call.Reason, call.Stop);
        if (!run.Changed)
        {
            Call.Complain($"Run '{run.Id}' already exists. Its status is {run.Status}.");
        }

        if (!call.Get(Wait))
        {
            call.Print(run, run.Id);
            return;
        }

        var ended = await call.Client.WatchRunAsync(run.Workflow, run.Id, call.Stop).LastAsync(call.Stop);
        call.Print(ended, ended.Id);
        if (ended.Status != RunStatuses.Completed)
        {
            throw new ExitException(Exit.Failed, $"The run ended with the status {ended.Status}. {ended.Error}".TrimEnd());
        }
    }

    private static async Task ListAsync(Call call)
    {
        var (prefix, status) = (call.Get(Prefix), call.Get(Status));
        if (call.Get(Definitions))
        {
            var workflows = status is null
                ? await Answers.AllAsync(cursor => call.Client.ListWorkflowsAsync(prefix, Answers.PageSize, cursor, cancellation: call.Stop))
                : throw new ExitException(Exit.Usage, "--status and --definitions cannot be combined.");
            call.PrintTable(workflows, ["WORKFLOW", "VERSION", "STEPS"], workflows.Select(each => new object?[] { each.Name, each.Version, each.Steps.Count }));
            return;
        }

        var runs = await Answers.AllAsync(cursor => call.Client.ListRunsAsync(prefix, Answers.PageSize, cursor, status: status, cancellation: call.Stop));
        call.PrintTable(
            runs, ["WORKFLOW", "RUN", "STATUS", "STEPS", "ACTIVE", "STARTED", "ERROR"],
            runs.Select(run => new object?[]
            {
                run.Workflow, run.Id, run.Status, $"{run.Completed}/{run.Steps}", Joined(run.Active), run.StartedAt, run.Error,
            }));
    }

    private static async Task ShowAsync(Call call)
    {
        if (call.Get(OptionalRun) is not { } id)
        {
            var workflow = await call.Client.GetWorkflowAsync(call.Get(Name), call.Stop);
            call.PrintTable(
                workflow, ["STEP", "KIND", "AFTER", "QUEUE", "COMPENSATION"],
                workflow.Steps.Select(step => new object?[] { step.Name, step.Kind, Joined(step.After), step.Queue, step.Compensation }),
                $"Version {workflow.Version}.");
            return;
        }

        var run = await call.Client.GetRunAsync(call.Get(Name), id, cancellation: call.Stop);
        call.PrintTable(
            run, ["STEP", "KIND", "STATUS", "ATTEMPTS", "DETAIL", "OUTPUT"],
            run.Steps.Select(step => new object?[]
            {
                step.Definition.Name, step.Definition.Kind, step.Compensates ? $"{step.Status} (compensation)" : step.Status, step.Attempts,
                step.History is [.., var last] ? last.Detail : null, step.Output,
            }),
            $"Status: {run.Status}. Version {run.Version}.{(run.Error is null ? "" : $" Cause: {JsonText.Of(run.Error)}")}");
    }

    private static async Task SignalAsync(Call call) => Print(
        call, await call.Client.SignalRunAsync(call.Get(Name), call.Get(Run), call.Get(Step), await ValueAsync(call, Payload), call.Reason, call.Stop));

    private static async Task QueuesAsync(Call call)
    {
        var queues = await Answers.AllAsync(cursor => call.Client.ListTaskQueuesAsync(call.Get(Prefix), Answers.PageSize, cursor, cancellation: call.Stop));
        call.PrintTable(
            queues, ["QUEUE", "BACKLOG", "RUNNING", "WORKERS", "OLDEST", "UNATTENDED_SINCE"],
            queues.Select(each => new object?[] { each.Name, each.Backlog, each.Running, each.WorkerCount, each.Oldest?.ReadyAt, each.UnattendedSince }));
    }

    private static void Print(Call call, RunResponse run) => call.Print(run, run.Status);

    private static string? Joined(IReadOnlyList<string>? names) => names is { Count: > 0 } ? string.Join(',', names) : null;

    private static async Task<JsonElement?> ValueAsync(Call call, Argument<string> argument) =>
        call.Get(argument) is { } text ? JsonText.Parse(await OrInputAsync(text, call.Stop), call.Get(AsString)) : null;

    private static Dictionary<string, long> ProposalsOf(string[] pairs)
    {
        var proposals = new Dictionary<string, long>();
        foreach (var pair in pairs)
        {
            var at = pair.LastIndexOf('=');
            if (at < 1 || !long.TryParse(pair.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var id) || !proposals.TryAdd(pair[..at], id))
            {
                throw new ExitException(Exit.Usage, $"--proposal must be STEP=ID, once for each step, but is '{pair}'.");
            }
        }

        return proposals;
    }
}
