using Quorate.Core.StateMachine.Audit;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Copies the progress of actions on jobs to the replicated state, so that every gateway can report it.</summary>
/// <param name="audit">Null without authentication.</param>
internal sealed class SharedOperations(ClusterClient cluster, TimeProvider time, IAuditReporter? audit = null)
{
    private const int MaxListed = 50;

    private const string Silent =
        "The gateway that runs the operation has stopped reporting. More jobs than these may have changed.";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(1);
    private static readonly SharedRecords<Report> Records = new(RecordBudget.JobOperations);

    /// <summary>Stores an operation that this gateway has started, and then its progress until it ends.</summary>
    public async Task ShareAsync(SystemView system, IJobCatalog jobs, JobOperation started, AuditContext? request)
    {
        var isStored = await PutAsync(system, started, request);
        _ = Task.Run(async () =>
        {
            var operation = started;

            // The final state is written again after an election.
            while (operation.EndedAt is null || (!isStored && time.GetUtcNow() - operation.EndedAt < MaxSilence))
            {
                await Task.Delay(Interval, RealTime.Clock);
                operation = jobs.Operations.FirstOrDefault(each => each.Id == started.Id) ?? Abandoned(operation, time.GetUtcNow());
                isStored = await PutAsync(system, operation, request);
            }

            NoteFailure(system.Name, operation, request);
        });
    }

    /// <summary>The running and the most recent operations of all gateways, newest first.</summary>
    public async Task<List<JobOperation>> ListAsync(SystemWatch watch)
    {
        await cluster.TryCatchUpAsync();
        var own = watch.Attached.Find<IJobCatalog>()?.Operations ?? [];
        var records = Records.Read(cluster).Values.Where(each => each.Value.System == watch.View.Name).ToList();
        var shared = records.ConvertAll(each => each.Value);
        foreach (var silent in records.Where(each => IsSilent(each.Value) && own.All(operation => operation.Id != each.Value.Operation.Id)))
        {
            await AbandonAsync(silent);
        }

        // A caller that has seen an operation end here must not see it running on another gateway.
        var running = shared.Where(report => report.Operation.EndedAt is null).Select(report => report.Operation.Id).ToHashSet();
        foreach (var ended in own.Where(operation => operation.EndedAt is not null && running.Contains(operation.Id)))
        {
            await PutAsync(watch.View, ended, request: null);
        }

        var all = own.UnionBy(shared.Select(ViewOf), operation => operation.Id).OrderByDescending(operation => operation.StartedAt);
        return [.. all.Where((operation, index) => index < MaxListed || operation.EndedAt is null)];
    }

    private static JobOperation Abandoned(JobOperation operation, DateTimeOffset at) =>
        operation.EndedAt is null ? operation with { State = JobOperation.Failed, EndedAt = at, Error = Silent } : operation;

    private bool IsSilent(Report report) => report.Operation.EndedAt is null && time.GetUtcNow() - report.At > MaxSilence;

    private JobOperation ViewOf(Report report) => IsSilent(report) ? Abandoned(report.Operation, report.At) : report.Operation;

    /// <summary>The gateway of the operation cannot audit its own crash. The conditional write selects one gateway to do that.</summary>
    private async Task AbandonAsync(Shared<Report> silent)
    {
        var ended = silent.Value with { Operation = ViewOf(silent.Value) };
        if (await Records.TryPutAsync(cluster, ended.Operation.Id, ended, silent.Revision, CancellationToken.None) == true)
        {
            NoteFailure(ended.System, ended.Operation, ended.Request);
        }
    }

    /// <summary>The audit record of the request says only that the operation has started.</summary>
    private void NoteFailure(string system, JobOperation operation, AuditContext? request)
    {
        if (operation.State != JobOperation.Failed || request is null)
        {
            return;
        }

        string[] parts = [Routes.OfSystem(system, "jobs", operation.Queue), Routes.OfSystem(system, "job-operations", operation.Id)];
        audit?.Note(request.WithParts(parts), OperationWords.Failed, $"Jobs that are known to have changed: {operation.Changed}.");
    }

    private async Task<bool> PutAsync(SystemView system, JobOperation operation, AuditContext? request)
    {
        // An error group's id is a digest of payloads, and a backup shows every record.
        var stored = system.Payloads is null ? operation : operation with { ErrorGroup = null };
        var report = new Report(system.Name, stored, time.GetUtcNow(), request);
        return await Records.TryPutAsync(cluster, operation.Id, report, expected: -1, CancellationToken.None) == true;
    }

    private sealed record Report(string System, JobOperation Operation, DateTimeOffset At, AuditContext? Request = null);
}
