using System.Collections.Frozen;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http.HttpResults;
using static Quorate.Contracts.PayloadPolicies;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Declares what remains of each response about an attached system when its payloads are hidden.</summary>
/// <remarks>
/// Every declaration lists what is safe. A response type that is not declared is denied, a member that is not copied is left out, and a query
/// parameter that is not listed is rejected. Digests of content, such as versions and the ids of error groups, count as payloads: they confirm a guess.
/// </remarks>
internal static class PayloadViews
{
    /// <summary>The responses that contain no payloads. A system's settings and schemas are not payloads.</summary>
    public static readonly FrozenSet<Type> WithoutPayloads =
    [
        typeof(SystemConnection), typeof(SystemView), typeof(SystemTopic), typeof(SystemGroup),
        typeof(SystemStreamView), typeof(Page<SystemConsumer>), typeof(Page<SystemPendingEntry>), typeof(SystemKeyPage),
        typeof(ProduceResponse), typeof(AckRecordsResponse), typeof(PublishToChannelResponse),
        typeof(SystemValueWritten), typeof(DeletedResponse), typeof(SystemLockGrant), typeof(SystemLockReleased),
        typeof(SystemTopicAcls), typeof(TopicSubjects), typeof(SubjectVersion),
    ];

    /// <summary>The responses that are returned without their payloads. Each function takes the handler's result and the system's policy.</summary>
    public static readonly FrozenDictionary<Type, Func<object, string, IResult>> Redacted = new[]
    {
        Declare<SystemEntries>(Hide),
        Declare<SystemKeyContent>(Hide),
        Declare<SystemPreview>(Hide),
        Declare<JobView>(Hide),
        Declare<JobPage>(Hide),
        Declare<JobFailures>(Hide),
        Declare<JobWorkers>((workers, _) => Hide(workers)),
        Declare<Page<JobSchedule>>((page, _) => new([.. page.Items.Select(Hide)], page.NextCursor) { Missing = page.Missing }),
        Declare<JobOperation>((operation, _) => Hide(operation)),
        Declare<Page<JobOperation>>((page, _) => new([.. page.Items.Select(Hide)], page.NextCursor)),
    }.ToFrozenDictionary();

    /// <summary>The query parameters of redacted responses that do not select by content.</summary>
    public static readonly FrozenSet<string> SafeParameters =
    [
        "region", "limit", "cursor", "position", "from", "state", "encoding", "queue", "groupBy", "failedSince",
        "keyType", "valueType",
    ];

    /// <summary>The members of a request that an approver sees without the grant.</summary>
    private static readonly FrozenSet<string> SafeMembers = ActionMember.All.Where(
        member => member.Content == MemberContent.Setting)
        .Select(member => member.Name).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private static readonly JsonElement Null = JsonElement.Parse("null");

    /// <summary>Returns the member of a request whose effect depends on stored content; null if there is none.</summary>
    public static string? ProbeIn(object? request) => request switch
    {
        SystemActionRequest { Version: SystemKeyContent.AnyVersion } action => ProbeIn(action with { Version = null }),
        SystemActionRequest action => ActionMember.GivenIn(action).Find(member => member.Content == MemberContent.Probe)?.Name,
        SwapSystemValueRequest { Expected.ValueKind: not (JsonValueKind.Null or JsonValueKind.Undefined) } => "expected",
        _ => null,
    };

    /// <summary>Replaces the payloads in the body of a request that awaits approval.</summary>
    /// <param name="namesKey">Whether the member <c>key</c> is the name of a key, and not the key of a record.</param>
    public static string HideBody(string body, bool namesKey)
    {
        try
        {
            var shown = new JsonObject();
            foreach (var member in JsonElement.Parse(body).EnumerateObject().Where(each => each.Value.ValueKind != JsonValueKind.Null))
            {
                var isSafe = SafeMembers.Contains(member.Name) || (namesKey && member.Name == "key");
                if (member.Name.Equals("jobName", StringComparison.OrdinalIgnoreCase))
                {
                    isSafe = CodeNames.OrPlaceholder(member.Value.ToString()) != Placeholder;
                }

                shown[member.Name] = isSafe ? JsonNode.Parse(member.Value.GetRawText()) : Placeholder;
            }

            return shown.ToJsonString();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return body.Length == 0 ? body : Placeholder;
        }
    }

    /// <summary>The holder of a lock is the value of its key. Rows are shared by all callers, alerts and the archive, so they hide it.</summary>
    public static SystemRow Hide(SystemRow row) => row switch
    {
        SystemLock held => held with
        {
            Holders = [.. held.Holders.Select(_ => Placeholder)],
            FirstWaiter = held.FirstWaiter is null ? null : Placeholder,
        },
        SystemConflict { Type: "two_owners" } conflict =>
            conflict with { Claims = [.. conflict.Claims.Select(claim => $"{claim.Split(": ")[0]}: {Placeholder}")] },
        _ => row,
    };

    public static bool HasFreeText(JobWorkers workers)
    {
        var jobs = workers.Items.SelectMany(worker => worker.Jobs).Concat(workers.Unassigned);
        var names = workers.Items.Select(worker => worker.Name).Concat(jobs.Select(job => job.Name));
        return names.Any(name => CodeNames.OrPlaceholder(name) != name);
    }

    /// <summary>Hides the values before and after an action that shows <see cref="ActionPreview.Payloads"/>.</summary>
    public static SystemPreview HideChanges(SystemPreview preview) => preview with
    {
        Changes = [.. preview.Changes.Select(change => new SystemChange(change.Subject, Placeholder, change.After is null ? null : Placeholder))],
    };

    private static KeyValuePair<Type, Func<object, string, IResult>> Declare<T>(Func<T, string, T> hide) =>
        new(typeof(T), (result, policy) => TypedResults.Ok(hide(((Ok<T>)result).Value!, policy)));

    private static SystemEntries Hide(SystemEntries entries, string policy)
    {
        if (entries.Type == "clients")
        {
            return entries;
        }

        var items = entries.Items.Select(entry => entries.Type == "slowlog" ? HideArguments(entry) : Hide(entry));
        return new(entries.Type, [.. items], entries.Scanned, entries.Next, entries.Length, entries.ExpiresAt)
        {
            Skipped = entries.Skipped,
            Cursor = entries.Cursor,
            PayloadsHidden = policy,
        };
    }

    private static SystemEntry Hide(SystemEntry entry) =>
        new(entry.Position, entry.At, Key: null, Null, RecordEncodings.Json, entry.Bytes) { IsTombstone = entry.IsTombstone };

    /// <summary>Keeps the name of a slow command. The entry's key has the duration and the client.</summary>
    private static SystemEntry HideArguments(SystemEntry command)
    {
        var name = command.Encoding == RecordEncodings.Text ? command.Value.GetString()!.Split(' ')[0] : Placeholder;
        return Hide(
            command) with { Key = command.Key, Value = ApiJson.ElementOf(name), Encoding = RecordEncodings.Text };
    }

    private static SystemKeyContent Hide(SystemKeyContent content, string policy) =>
        new(content.Key, SystemKeyContent.AnyVersion, IsVersionPartial: false, Elements: [], NextCursor: null) { PayloadsHidden = policy };

    private static SystemPreview Hide(SystemPreview preview, string policy) => new(preview.Id, preview.Changes)
    {
        Consequences = preview.Consequences,
        Count = preview.Count,
        Skipped = preview.Skipped,
        Remaining = preview.Remaining,
        Outcome = preview.Outcome,
        ConfirmedBy = preview.ConfirmedBy,
        Operation = preview.Operation is { } operation ? Hide(operation) : null,
        PayloadsHidden = policy,
    };

    private static JobView Hide(JobView job, string policy) => new(
        job.Id, job.State, CodeNames.OrPlaceholder(job.Name), Null, RecordEncodings.Json, job.Bytes)
    {
        Attempts = job.Attempts,
        MaxAttempts = job.MaxAttempts,
        CreatedAt = job.CreatedAt,
        RunAt = job.RunAt,
        StartedAt = job.StartedAt,
        FinishedAt = job.FinishedAt,
        Error = job.Error is null ? null : Placeholder,
        Actions = job.Actions,
        Queue = job.Queue,
        Parents = job.Parents?.Select(Hide).ToList(),
        Children = job.Children?.Select(Hide).ToList(),
        Gaps = job.Gaps,
        PayloadsHidden = policy,
    };

    private static JobPage Hide(JobPage page, string policy) =>
        new([.. page.Items.Select(job => Hide(job, policy))], page.NextCursor, page.Scanned, page.Actions)
        {
            PayloadsHidden = policy,
            Gaps = page.Gaps,
        };

    private static JobFailures Hide(JobFailures failures, string policy)
    {
        var groups = failures.Groups.Select(
            (group, rank) =>
                new JobErrorGroup($"{rank:x16}", Placeholder, group.Count, group.FirstAt, group.LastAt, group.ExampleJob)
                {
                    Queues = group.Queues,
                });
        return new([.. groups], failures.Others, failures.Scanned, failures.Total, failures.IsComplete)
        {
            PayloadsHidden = policy,
            Gaps = failures.Gaps,
        };
    }

    private static JobLink Hide(JobLink job) => new(job.Queue, job.Id)
    {
        Name = CodeNames.OrPlaceholder(job.Name),
        State = job.State,
        StartedAt = job.StartedAt,
    };

    private static JobWorkers Hide(JobWorkers workers) => workers with
    {
        Items = [.. workers.Items.Select(Hide)],
        Unassigned = [.. workers.Unassigned.Select(Hide)],
    };

    private static JobWorker Hide(JobWorker worker) =>
        worker with { Name = CodeNames.OrPlaceholder(worker.Name), Jobs = [.. worker.Jobs.Select(Hide)] };

    /// <summary>The id of a repeatable job has at least four parts, and begins with the name of its jobs.</summary>
    private static string IdOf(JobSchedule schedule)
    {
        var hasText = CodeNames.OrPlaceholder(schedule.Name) == Placeholder && schedule.Id.Count(':') >= 3;
        return hasText ? Placeholder : schedule.Id;
    }

    private static JobSchedule Hide(JobSchedule each) => new(
        each.Queue, IdOf(each), CodeNames.OrPlaceholder(each.Name), each.NextRunAt, each.LastRunAt)
    {
        Library = each.Library,
        Cron = each.Cron,
        EveryMs = each.EveryMs,
        TimeZone = each.TimeZone,
        LastJob = each.LastJob is null ? null : Hide(each.LastJob),
        Error = each.Error is null ? null : Placeholder,
    };

    private static JobOperation Hide(JobOperation run) =>
        new(run.Id, run.Action, run.Queue, run.State, run.Total, run.Scanned, run.Changed, run.Skipped, run.StartedAt, run.EndedAt)
        {
            SkipReasons = run.SkipReasons,
            RetryIds = run.RetryIds,
            Unconfirmed = run.Unconfirmed,
            Error = run.Error,
        };
}
