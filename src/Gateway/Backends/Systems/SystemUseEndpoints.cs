using System.Security.Cryptography;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Engines.Logs;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using static Quorate.Server.Platform.Safeguards.ActionRequests;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Looking into a system, and acting on it.</summary>
internal static class SystemUseEndpoints
{
    /// <summary>What all viewers together read of one system.</summary>
    private const double BytesPerSecond = 4 << 20;

    private const string Outdated =
        "The state has changed since the preview, or the preview was for another request. Nothing was changed. Request a new preview.";

    private static readonly ProblemKind[] Problems = [ApiProblems.InvalidArgument, ApiProblems.Overloaded, SystemProblems.NotFound, SystemProblems.Unavailable];

    private static readonly object[] LookDocs =
    [
        new ParameterDoc("position", ParameterLocation.Query,
            "Start position: `next` from the previous response, an offset, `partition:offset`, a stream entry id, or an index."),
        new ParameterDoc("from", ParameterLocation.Query, "Starts at the first message at or after this time, such as 2026-05-01T12:30:00Z."),
        new ParameterDoc("text", ParameterLocation.Query, "Returns only entries that contain this string (case-insensitive)."),
        PageQuery.Describe(null!).First(),
        new ActsOnRead(),
    ];

    /// <summary>The parameters of <see cref="WithTypes"/>.</summary>
    public static readonly object[] TypeDocs =
    [
        new ParameterDoc(ChosenTypes.KeyField, ParameterLocation.Query,
            $"{ClosedSet.Describe(RecordTypes.All)}: decodes the keys of Kafka records into `decodedKey`, also for the filters."),
        new ParameterDoc(ChosenTypes.ValueField, ParameterLocation.Query,
            $"{ClosedSet.Describe(RecordTypes.All)}: decodes their values into `decodedValue`, also for the filters."),
        new ParameterDoc("value", ParameterLocation.Query, "Only records with exactly this value. It needs `valueType`."),
    ];

    private static readonly object[] MessageDocs =
    [
        new ParameterDoc("key", ParameterLocation.Query, "Only messages with exactly this key."),
        new ParameterDoc("header", ParameterLocation.Query, "Only messages with this header: `name` or `name=value`."),
        new ParameterDoc("field", ParameterLocation.Query, "Only messages whose JSON value has this field: `customer.id` or `customer.id=7`."),
        new ParameterDoc("encoding", ParameterLocation.Query, "`json` (default), or `text` or `base64` for the exact bytes of values."),
        .. TypeDocs,
    ];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var system = routes.MapGroup(Routes.Systems + "/{name}").WithTags("Systems").Needs(AccessAreas.Systems, AccessLevels.Read);
        var looks = system.MapGroup("").WithMetadata(LookDocs);
        looks.MapOperation(HttpMethods.Get, "/messages/{queue}", ListSystemMessages, [.. Problems, ApiProblems.NotFound]).WithMetadata(MessageDocs)
            .NeedsObject("queue");
        looks.MapOperation(HttpMethods.Get, "/keys/{key}", GetSystemKey, [.. Problems, ApiProblems.NotFound]).NeedsObject("key");
        looks.MapOperation(HttpMethods.Get, "/slowlog/{member}", ListSlowCommands, [.. Problems, ApiProblems.NotFound]);
        looks.MapOperation(HttpMethods.Get, "/clients/{member}", ListSystemClients, [.. Problems, ApiProblems.NotFound]);
        system.MapOperation(HttpMethods.Post, "/previews/{action}/{target}", PreviewSystemAction, [.. Problems, SystemProblems.NotAllowed, Plan.Refused])
            .WithMetadata(new ChangesNothing()).NeedsSomeObjects(AccessLevels.Read);
        system.MapOperation(HttpMethods.Post, "/actions/{action}/{target}", ActOnSystem,
            [.. Problems, .. IdempotentWrite.Problems, SystemProblems.NotAllowed, Plan.Refused])
            .WithMetadata(WriteHeaders.IdempotencyKeyDoc, new ChangedObjects(ActionScope.ObjectsToApprove)).NeedsSomeObjects(AccessLevels.Manage);
    }

    /// <summary>
    /// Browses a topic, stream or list in an attached system without consuming messages or committing offsets. Returns the newest messages, those from a
    /// position or time, or those containing a string. Each request scans at most 5,000 messages or 4 MiB, and returns the position to continue from.
    /// </summary>
    private static Task<Ok<SystemEntries>> ListSystemMessages(SegmentName name, SegmentName queue, SystemSet systems, HttpContext context) => LookAsync(systems.Require(name.Value), Inspection.Messages, queue, context);

    /// <summary>Reads a key from an external Redis system according to its data type. Large values are paginated.</summary>
    private static Task<Ok<SystemEntries>> GetSystemKey(SegmentName name, SegmentName key, SystemSet systems, HttpContext context) => LookAsync(systems.Require(name.Value), Inspection.Keys, key, context);

    /// <summary>Returns the slow log of a monitored Redis server.</summary>
    private static Task<Ok<SystemEntries>> ListSlowCommands(SegmentName name, SegmentName member, SystemSet systems, HttpContext context) => LookAsync(systems.Require(name.Value), Inspection.SlowLog, member, context);

    /// <summary>Lists the clients connected to a monitored Redis server.</summary>
    private static Task<Ok<SystemEntries>> ListSystemClients(SegmentName name, SegmentName member, SystemSet systems, HttpContext context) => LookAsync(systems.Require(name.Value), Inspection.Clients, member, context);

    /// <summary>
    /// Previews the changes that an action would make in an attached system. Actions: <c>reset-offsets</c> (consumer group), <c>release-lock</c>, <c>replay</c>
    /// or <c>publish</c> (topic, stream or list), and <c>failover</c> (Sentinel master name). The system's connection string must allow the action.
    /// Redis also has <c>create-key</c>, <c>edit-key</c>, <c>expire-key</c>, <c>rename-key</c> and <c>delete-key</c> (key),
    /// and <c>claim-entries</c> and <c>ack-entries</c> (stream).
    /// Kafka also has <c>create-topic</c>, <c>add-partitions</c>, <c>set-retention</c>, <c>configure-topic</c>,
    /// <c>delete-records</c> and <c>delete-topic</c> (topic),
    /// and <c>delete-offsets</c> and <c>delete-group</c> (consumer group).
    /// The queue of a job library has <c>retry-jobs</c>, <c>run-jobs</c>, <c>delete-jobs</c>, <c>pause-queue</c> and <c>resume-queue</c>.
    /// It also has <c>add-job</c>, <c>edit-job</c> (retry a failed job with new data) and <c>rerun-jobs</c> (run completed jobs
    /// again). Sidekiq has <c>quiet-worker</c>, BullMQ has <c>remove-schedule</c>, and Celery has <c>revoke-jobs</c>.
    /// <c>kill-jobs</c> moves Sidekiq's retrying jobs to its dead set. <c>remove-queue</c> removes an unused job queue.
    /// </summary>
    private static async Task<Ok<SystemPreview>> PreviewSystemAction(
        SegmentName name, SegmentName action, SegmentName target, SystemActionRequest request, SystemSet systems, HttpContext context)
    {
        // A long count of jobs takes many turns at the system, between which other requests are served.
        Ok<SystemPreview> preview;
        var declared = ActionInfo.Of(action.Value);
        do
        {
            preview = await PlanAsync(
                systems, systems.Require(name.Value), declared, target.Value, request with { Preview = null }, context);
        }
        while (preview.Value!.Count is { IsComplete: false } && request.ReportsCount != true);
        return preview;
    }

    /// <summary>
    /// Executes a previewed action in an attached system and returns the changes. Fails if the previewed state has changed. Requires an <c>X-Reason</c> header,
    /// and is recorded in the audit log.
    /// </summary>
    private static async Task<Ok<SystemPreview>> ActOnSystem(
        SegmentName name, SegmentName action, SegmentName target, SystemActionRequest request, ReasonHeader reason, SystemSet systems, HttpContext context)
    {
        var watch = systems.Require(name.Value);
        var declared = ActionInfo.Of(action.Value);
        RequireAllowed(watch, action.Value);
        Require(reason.Value is not null, Headers.Reason, "is required for this action");
        Require(request.Preview is not null, "preview", "is required: request a preview first, and send its id");
        await new ActionScope(watch, declared, target.Value, request).RequireAsync(context);
        if (!context.Request.Headers.ContainsKey(Headers.IdempotencyKey))
        {
            return await PlanAsync(systems, watch, declared, target.Value, request, context);
        }

        var outcome = await IdempotentWrite.RunAsync<ActionOutcome>(
            context, [name.Value, target.Value, request], _ => ActAsync(), _ => true);
        return outcome.Done is { } done ? TypedResults.Ok(done) : throw new RefusedRequestException(new(SystemProblems.Unavailable, outcome.Error!));

        async Task<ActionOutcome> ActAsync()
        {
            var isSent = false;
            try
            {
                return new((await PlanAsync(systems, watch, declared, target.Value, request, context, applying: () => isSent = true)).Value, null);
            }
            catch (RefusedRequestException failure) when (isSent && failure.Problem.Kind == SystemProblems.Unavailable)
            {
                return new(null, failure.Message);
            }
        }
    }

    private static Task<Ok<SystemEntries>> LookAsync(SystemWatch watch, string what, SegmentName target, HttpContext context) => watch.UseAsync(
        async system =>
        {
            RequireForOwnTopics(watch, AccessLevels.Read, context.RequestServices, context.Rights(), target.Value);
            var position = context.Request.Query["position"].ToString() is { Length: > 0 } given ? given : null;
            var inspection = new Inspection(
                what, target.Value, position, QueryFilters.Time(context, "from"), QueryFilters.Text(context, "text"), PageQuery.Read(context).Limit)
            {
                Options = what == Inspection.Messages ? MessageOptions(watch, context) : new(),
            };
            var found = await (system.Find<ISystemInspector>() ?? throw inspection.NotHere()).InspectAsync(inspection);
            await Task.Delay(TimeSpan.FromSeconds(inspection.Bytes / BytesPerSecond), watch.Time);
            return TypedResults.Ok(found);
        },
        context);

    public static TailOptions WithTypes(TailOptions options, HttpContext context) => options with
    {
        KeyType = QueryFilters.Text(context, ChosenTypes.KeyField),
        ValueType = QueryFilters.Text(context, ChosenTypes.ValueField),
        Value = QueryFilters.Text(context, "value"),
    };

    private static TailOptions MessageOptions(SystemWatch watch, HttpContext context)
    {
        var options = new TailOptions(
            Key: QueryFilters.Text(context, "key"), Header: QueryFilters.Text(context, "header"), Field: QueryFilters.Text(context, "field"),
            Encoding: RecordFormat.RequireEncoding(QueryFilters.Text(context, "encoding"), "encoding"));
        options = WithTypes(options, context);
        if (watch.View.Kind != "kafka")
        {
            ChosenTypes.Of(options.KeyType, options.ValueType).RequireNone();
        }

        return RecordFilter.Require(options);
    }

    /// <summary>With a preview in the request the plan is carried out.</summary>
    private static async Task<Ok<SystemPreview>> PlanAsync(
        SystemSet systems, SystemWatch watch, ActionInfo action, string target, SystemActionRequest request, HttpContext context, Action? applying = null)
    {
        var scope = new ActionScope(watch, action, target, request);
        RequireAllowed(watch, action.Name);
        await scope.RequireAsync(context);
        RequireForOwnTopics(watch, AccessLevels.Manage, context.RequestServices, context.Rights(), target, request.To);
        Validate(action, target, request);
        if (action.About == ActionObject.Topic && OwnTopics(watch, context.RequestServices).Contains(target))
        {
            throw Plan.Refuse(
                $"Quorate keeps its log or the changes of its regions in '{target}'. A change could lose data.");
        }

        return await watch.UseAsync(
            async system =>
            {
                var revealed = request with { Preview = request.Preview is { } given ? PreviewSuffix.Reveal(given, watch, context) : null };
                var plan = await system.Get<ISystemActions>().PlanAsync(
                    action, target, revealed, systems.CheckpointsOf(watch.View.Name), systems.OffsetHistoryOf(watch.View));
                scope.Require(plan.Objects, context.Rights());
                var id = Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes<object[]>([SaltOf(watch, context), action.Name, target, request with { Preview = null, ReportsCount = null, Strict = null }, plan.Seen])), 0, 12);
                id = plan.Count is { IsComplete: false } ? "" : id + PreviewSuffix.Conceal(plan.IdSuffix, watch, context);
                if (request.Preview is { } previewed)
                {
                    var caller = new PlanCaller(context.Rights(), watch.View.Name);
                    caller.Admit(action.About == ActionObject.JobQueue ? plan.Objects : []);
                    var parents = caller.Admitted.Select(queue => Routes.OfSystem(watch.View.Name, "jobs", queue));
                    context.NoteParts(parents.Concat(ActionAudit.PartsOf(watch.View.Name, action, target, request)));
                    applying?.Invoke();
                    if (previewed != id)
                    {
                        throw Plan.Refuse(Outdated);
                    }

                    var applied = new AppliedAction(
                        context.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow(),
                        WriteHeaders.AuditOf(context)?.Account,
                        ReasonHeader.Read(context.Request.Headers), watch.View.Name, action, target, request.Group, request.Topic);
                    await ApplyAsync(watch, system, action, () => plan.ApplyAs?.Invoke(caller) ?? plan.Apply());
                    systems.Applied.Note(applied with { JobState = request.State }, plan);
                    watch.Refresh();
                }

                var operation = request.Preview is null ? null : plan.Follow?.Invoke(watch.Refresh);
                if (operation is not null)
                {
                    var operations = context.RequestServices.GetRequiredService<SharedOperations>();
                    await operations.ShareAsync(watch.View, system.Get<IJobCatalog>(), operation, WriteHeaders.AuditOf(context));
                }

                var outcome = request.Preview is null ? null : plan.Outcome;
                var notes = plan.Notes.Where(note => context.Rights().ReadsIn(watch.View.Name, note.Name));
                List<string> consequences = [.. plan.Consequences, .. notes.Select(note => note.Sentence)];
                return TypedResults.Ok(new SystemPreview(id, plan.Changes)
                {
                    Consequences = consequences is [] ? null : consequences,
                    Count = plan.Count,
                    Skipped = plan.Skipped is [] ? null : plan.Skipped,
                    Remaining = plan.Remaining > 0 ? plan.Remaining : null,
                    Operation = operation,
                    Outcome = outcome?.Sentences,
                    ConfirmedBy = outcome?.ConfirmedBy,
                });
            },
            context);
    }

    /// <summary>Actions on jobs check the primary for each of their batches, and a failover is meant to change it.</summary>
    private static async Task ApplyAsync(SystemWatch watch, AttachedSystem system, ActionInfo action, Func<Task> apply)
    {
        if (action.About is ActionObject.Primary or ActionObject.JobQueue || system.Find<IPrimaryCheck>() is not { } primary)
        {
            await apply();
            return;
        }

        try
        {
            await primary.RequireUnchangedAsync("Nothing was changed. Try again.");
            await apply();
            await primary.RequireUnchangedAsync("The change may be lost. Request a new preview.");
        }
        catch (SystemFailure)
        {
            watch.Refresh();
            throw;
        }
    }

    /// <summary>The topics that hold a cluster's log, or carry changes between regions, tell and change everything. By their names alone: a broker has many.</summary>
    /// <exception cref="RefusedRequestException">One of the names is such a topic, and the caller may not do so with everything.</exception>
    public static void RequireForOwnTopics(SystemWatch watch, string level, IServiceProvider services, Rights rights, params string?[] names)
    {
        if (OwnTopics(watch, services).Any(names.Contains))
        {
            rights.Require(AccessAreas.Everything, level, null);
        }
    }

    /// <summary>A preview's id is a digest of stored content. Without a secret in it, a caller could confirm a guess of hidden payloads.</summary>
    private static string SaltOf(SystemWatch watch, HttpContext context)
    {
        var secret = watch.View.Payloads is null ? null : context.RequestServices.GetRequiredService<RegionSet>().First.Options.Secret;
        return watch.View.Address + Convert.ToHexString(secret?.DeriveKeys("Quorate previews")[0] ?? []);
    }

    private static IEnumerable<string> OwnTopics(SystemWatch watch, IServiceProvider services)
    {
        var regions = services.GetRequiredService<RegionSet>();
        var own = regions.First.Options.Log is { Kind: ConnectionString.Kafka } log ? KafkaEngine.TopicsOf(log) : [];
        return watch.View.Kind == ConnectionString.Kafka ? own.Append(regions.Options.Topic?.Path).OfType<string>() : [];
    }

    private static void RequireAllowed(SystemWatch watch, string action)
    {
        Require(SystemActions.All.Contains(action), "action", $"must be one of {string.Join(", ", SystemActions.All)}");
        if (!watch.View.Actions.Contains(action))
        {
            throw SystemProblems.OfMissingAllow(watch.View, action);
        }
    }

    /// <param name="Error">A failure after the message was sent. It is final, because the message may have been written.</param>
    private sealed record ActionOutcome(SystemPreview? Done, string? Error);
}
