using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Documents;
using Conflict = Quorate.Core.StateMachine.Regions.Conflict;

namespace Quorate.Server.Replication.Regions;

/// <summary>The ledger of conflicts.</summary>
internal static class ConflictEndpoints
{
    private static readonly ParameterDoc UndoRev = new(
        RevPrecondition.Field, ParameterLocation.Query, "The conflict's `rev` as you read it. The request fails if it has a different one.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var conflicts = routes.MapGroup("")
            .WithTag("Conflicts", "Concurrent versions of a document from different regions, and their resolution.")
            .NeedsPartOf(AccessAreas.Documents);
        conflicts.MapQuery(Routes.Conflicts, ListConflicts);
        conflicts.MapQuery(Routes.Conflicts + "/{id}", GetConflict, RegionProblems.ConflictNotFound);
        conflicts.MapCommand(
            HttpMethods.Post, Routes.Conflicts + "/{id}/resolve", ResolveConflict,
            RegionProblems.ConflictNotFound, DocumentProblems.ConflictOpen, DocumentProblems.RevConflict, ApiProblems.OutboxFull);
        conflicts.MapCommand(
            HttpMethods.Post, Routes.Conflicts + "/{id}/undo", UndoConflict,
            RegionProblems.ConflictNotFound, DocumentProblems.ConflictOpen, DocumentProblems.RevConflict,
            RegionProblems.NothingToUndo, ApiProblems.OutboxFull)
            .WithMetadata(UndoRev);
        conflicts.MapCommand(HttpMethods.Post, Routes.ResolveConflicts, ResolveConflicts, ApiProblems.OutboxFull)
            .WithMetadata(new RevisionOf((state, _, body) => BulkResolution.Revisions(state, body)))

            // A retry would find other conflicts, so its command cannot carry the key.
            .WithMetadata(StoredResponse.InCluster);
    }

    /// <summary>Lists document conflicts between regions, newest first. Values larger than 4 KiB are omitted.</summary>
    private static Query<Page<ConflictView>> ListConflicts(ConflictQuery query, PageQuery page, HttpContext context) => Query.Page(
        page,
        state => query.Find(state.Regions.Conflicts, page.Cursor).Where(May(context, AccessLevels.Read)).Select(conflict => new Found(conflict, ConflictViews.Of(state, conflict, preview: true))),
        (found, _) => found.View,
        found => ConflictQuery.CursorOf(found.Conflict),
        isOfRegions: true,
        isDown: true);

    /// <summary>Returns a document conflict with all its versions and its resolution history.</summary>
    private static Query<ConflictView> GetConflict(SegmentName id, HttpContext context) => Query.Of(
        state => state.Regions.Conflicts.Get(id.Value) is { } conflict && May(context, AccessLevels.Read)(conflict) ? ConflictViews.Of(state, conflict) : null,
        new RegionResult.ConflictNotFound());

    /// <summary>
    /// Resolves a document conflict by choosing one version, writing a new value, or keeping all versions. The resolution can be changed later.
    /// Replacing a write that was made since needs the conflict's current <c>rev</c>.
    /// </summary>
    private static Execute<ResolveConflictResponse> ResolveConflict(SegmentName id, ResolveConflictBody body) =>
        Settle(id.Value, ConflictRequests.ToCommand(id.Value, body.Request));

    /// <summary>Undoes the last resolution of a document conflict, provided that the document has not been written since.</summary>
    private static Execute<ResolveConflictResponse> UndoConflict(SegmentName id, HttpRequest request)
    {
        if (!request.Query.TryGetValue(UndoRev.Name, out var rev))
        {
            return Settle(id.Value, new ConflictUndo(id.Value));
        }

        return Settle(id.Value, new ConflictUndoAt(id.Value, RevPrecondition.Require(UndoRev.Name, rev.ToString())));
    }

    /// <summary>Resolves the document conflicts that match a filter. With <c>dryRun=true</c>, only reports the outcome for each.</summary>
    private static async Task<Results<Ok<ResolveConflictsResponse>, Refusal>> ResolveConflicts(
        ResolveConflictsRequest request, DryRunQuery dryRun, ClusterClient cluster, WriteHeaders headers, ResultViews results, HttpContext context, CancellationToken cancel)
    {
        var choice = ConflictRequests.Choice(request.Strategy, request.Region);
        var query = ConflictRequests.ToQuery(request);
        var max = ConflictRequests.MaxOf(request);
        var revs = ConflictRequests.RevsOf(request);
        var found = await cluster.ReadAsync(
            state => BulkResolution.Find(state, query, revs)
                .Where(May(context, AccessLevels.Write))
                .Take(max + 1)
                .Select(conflict => BulkResolution.PlanOf(state, conflict, choice, revs?[conflict.Id]))
                .ToList(),
            cancel);
        var steps = found.Take(max).ToList();
        var commands = steps.Select(step => step.Command).OfType<Command>().ToList();
        if (dryRun.Value || commands.Count == 0)
        {
            await FenceCheck.RequireAsync(headers.Options.Fence, context);
            return TypedResults.Ok(new ResolveConflictsResponse(dryRun.Value, steps.Count, 0, found.Count > max, [.. steps.Select(step => step.Plan)]));
        }

        var result = await cluster.ExecuteAsync(new Batch(commands), headers.Options, cancel);
        if (result is not CommandResult.Batched batched)
        {
            return new Refusal(result);
        }

        var outcomes = new Queue<CommandResult>(batched.Results);
        var items = new List<ResolvedConflict>();
        foreach (var (command, plan) in steps)
        {
            var outcome = command is null ? null : outcomes.Dequeue();
            var hasFailed = outcome is not (null or RegionResult.ConflictSettled);
            items.Add(hasFailed ? plan with { Error = results.ProblemOf(outcome!, cluster.Calendar).Detail } : plan);
        }

        return TypedResults.Ok(new ResolveConflictsResponse(DryRun: false, items.Count, items.Count(item => item.Error is null), found.Count > max, items));
    }

    private static Func<Conflict, bool> May(HttpContext context, string level)
    {
        var rights = context.Rights();
        return conflict => rights.AllowsDocument(level, conflict.Collection, conflict.Key);
    }

    private static Execute<ResolveConflictResponse> Settle(string id, Command command) => Execute.By(
        async (cluster, headers, context) => await cluster.ReadAsync(state => state.Regions.Conflicts.Get(id), context.RequestAborted) switch
        {
            null => new RegionResult.ConflictNotFound(),
            var conflict when May(context, AccessLevels.Write)(conflict) =>
                Explained(await cluster.ExecuteAsync(Checked(command, conflict), headers, context), conflict),
            _ => throw new RefusedRequestException(AccessProblems.Forbidden(AccessAreas.Documents, AccessLevels.Write, null)),
        },
        (RegionResult.ConflictSettled settled, LeaseCalendar _) => new ResolveConflictResponse(settled.Id, ConflictViews.Of(settled.Status), settled.Rev));

    /// <summary>A manifest that a caller has written would name content that no region has.</summary>
    private static Command Checked(Command command, Conflict conflict)
    {
        if (conflict.Collection == SyncEntry.BlobCollection
            && command is ConflictResolve { Choice: ConflictChoice.Value })
        {
            throw new InvalidArgumentException(
                "value", "'value' cannot resolve a conflict between blobs. Specify 'region' or 'strategy'.");
        }

        return command;
    }

    /// <summary>The state machine has no result of its own for this case.</summary>
    private static CommandResult Explained(CommandResult result, Conflict conflict)
    {
        if (result is RegionResult.ConflictNotFound && DocumentTable.HasLostItsBlobs(conflict))
        {
            throw new RefusedRequestException(new ProblemResult(DocumentProblems.RevConflict, RegionProblems.LostBlobs));
        }

        return result;
    }

    private sealed record Found(Conflict Conflict, ConflictView View);
}
