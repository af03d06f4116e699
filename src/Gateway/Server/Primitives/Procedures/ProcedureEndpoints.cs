using System.Runtime.InteropServices;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Ledger;
using Quorate.Server.Primitives.Queues;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The routes of stored procedures.</summary>
internal static class ProcedureEndpoints
{
    public static IServiceCollection AddProcedures(this IServiceCollection services)
    {
        return services
            .AddSingleton<ProcedureRuntime>()
            .AddSingleton<ProcedureMeter>()
            .AddSingleton<IInstruments>(provider => provider.GetRequiredService<ProcedureMeter>())
            .AddRoutes(Map)
            .AddResults(ProcedureProblems.ProblemOf, ProcedureProblems.OutcomeOf);
    }

    private static void Map(IEndpointRouteBuilder routes)
    {
        var notFound = ProcedureProblems.NotFound;
        ProblemKind[] ofRuns =
        [
            notFound, ProcedureProblems.Failed, ProcedureProblems.LimitExceeded, ProcedureProblems.Conflict,
            QueueProblems.QueueNotFound, QueueProblems.QueueFull, .. LedgerProblems.OfTransfers,
        ];
        var procedures = routes.MapGroup(Routes.Procedures)
            .WithTag("Procedures", "Stored JavaScript procedures. Each call reads, decides and writes as one atomic transaction.")
            .Needs(AccessAreas.Procedures);
        procedures.MapQuery("", ListProcedures);

        var named = procedures.MapGroup("/{name}");
        var current = new RevisionOf((state, name, _) => state.Procedures.Get(name)?.Revision);
        named.MapQuery("", GetProcedure, notFound).AnswersWithETag();
        named.MapQuery("/versions", ListProcedureVersions, notFound);
        named.MapQuery("/versions/{version}", GetProcedureVersion, notFound);
        var version = new RevisionMember("version", Other: "revision");
        named.MapCommand(HttpMethods.Put, "", PutProcedure, ProcedureProblems.Invalid, ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Procedures, AccessLevels.Manage).WithMetadata(current, version).AnswersWithETag()
            .KeepsOmitted("name", (state, name) => state.Procedures.Get(name), stored => new(
                stored.Version, new PutProcedureRequest(stored.Source, ProcedureGrants.ViewOf(stored))));
        named.MapCommand(HttpMethods.Delete, "", DeleteProcedure, notFound, ApiProblems.RevisionMismatch)
            .Needs(AccessAreas.Procedures, AccessLevels.Manage).WithMetadata(current, version);
        named.MapCommand(
            HttpMethods.Post, "/call", CallProcedure, [.. ofRuns, ProcedureProblems.Unconfirmed, ApiProblems.LimitReached])
            .WithMetadata(current);
        named.MapOperation(
            HttpMethods.Post,
            "/dry-run",
            DryRunProcedure,
            [.. ofRuns, ProcedureProblems.Invalid, ApiProblems.StaleToken, ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded])
            .WithMetadata(new ChangesNothing());
    }

    /// <summary>Lists stored procedures, ordered by name, with their call, retry and error counts on this gateway.</summary>
    private static Query<Page<ProcedureSummary>> ListProcedures(TableQuery<Procedure, ProceduresTable> query, ProcedureMeter meter) => query.Answer(
        (state, prefix, after) => state.Procedures.Range(prefix, after),
        (procedure, _) =>
        {
            var (total, lastMinute) = meter.CountsOf(procedure.Name);
            return new ProcedureSummary(
                procedure.Name, procedure.Version, ProcedureGrants.ViewOf(procedure), procedure.Author, Times.Of(procedure.CreatedAt), total, lastMinute);
        });

    /// <summary>Returns the current version of a procedure. The ETag is the version.</summary>
    private static Query<ProcedureView> GetProcedure(SegmentName name) =>
        Query.Of(state => state.Procedures.Get(name.Value), ViewOf, new ProcedureResult.NotFound(), procedure => ETag(procedure.Version));

    /// <summary>Lists the latest 20 versions of a procedure, newest first.</summary>
    private static Query<Page<ProcedureView>> ListProcedureVersions(SegmentName name, PageQuery page)
    {
        var before = page.AfterNumber ?? long.MaxValue;
        return Query.Page(
            page,
            state => state.Procedures.Versions(name.Value) is { Count: > 0 } versions ? versions.Where(each => each.Version < before) : null,
            ViewOf,
            procedure => Cursor.Of(procedure.Version),
            new ProcedureResult.NotFound());
    }

    /// <summary>Returns one version of a procedure.</summary>
    private static Query<ProcedureView> GetProcedureVersion(SegmentName name, NumberSegment version) =>
        Query.Of(state => state.Procedures.Versions(name.Value).FirstOrDefault(each => each.Version == version.Value), ViewOf, new ProcedureResult.NotFound());

    /// <summary>
    /// Stores a new version of a procedure, which all later calls run. An identical source with identical grants has no effect. A precondition refers to
    /// the version. In Byzantine mode the members vote on it.
    /// </summary>
    private static async Task<Execute<PutProcedureResponse>> PutProcedure(
        SegmentName name, PutProcedureRequest request, Precondition precondition, ProcedureRuntime runtime, HttpContext context)
    {
        var (source, grants) = (RequireSource(request.Source), ProcedureGrants.Require(request.Grants, context.Rights()));
        await runtime.ValidateAsync(source, context.RequestAborted);

        var author = runtime.Commits.AuthorOf(context.Caller()?.Account);
        var define = new ProcedureDefine(name.Value, source, grants, author, precondition.Expected);
        return Execute.By(
            (cluster, headers, _) =>
            {
                RejectRecreated(cluster.Peek(state => state.Procedures.Get(name.Value)), context);
                return precondition.MergeAsync(define, cluster, headers, context);
            },
            (ProcedureResult.Defined defined, LeaseCalendar _) =>
                new PutProcedureResponse(name.Value, defined.Version, defined.Revision, defined.Changed),
            defined => ETag(defined.Version));
    }

    /// <summary>A procedure that is deleted and created again repeats its versions, but not its revisions.</summary>
    private static void RejectRecreated(Procedure? stored, HttpContext context)
    {
        if (stored is not null && !Precondition.HasHeader(context.Request)
            && stored.Version == RevisionMember.ValueIn(context)
            && RevisionMember.OtherIn(context) is { } revision && revision != stored.Revision)
        {
            throw new RefusedRequestException(DefinitionWrites.Mismatch(stored.Revision));
        }
    }

    /// <summary>
    /// Deletes a procedure with all its versions. A precondition refers to the version or to <c>contentRevision</c>.
    /// </summary>
    private static Execute<DeletedResponse> DeleteProcedure(
        SegmentName name, Precondition precondition, ProcedureMeter meter) => precondition.Write(
        new ProcedureDelete(name.Value),
        (ProcedureResult.Deleted _) =>
        {
            meter.Remove(name.Value);
            return new DeletedResponse(name.Value, true);
        });

    /// <summary>
    /// Runs the current version of a procedure as one atomic, linearizable transaction. The gateway runs it again after a conflict. If the procedure throws or
    /// exceeds a limit, nothing is changed. In Byzantine mode, members with over a third of the weight must compute the same writes and result.
    /// </summary>
    private static Execute<CallProcedureResponse> CallProcedure(SegmentName name, CallBody body, ProcedureRuntime runtime, ProcedureMeter meter)
    {
        return Execute.By(
            CallAsync,
            (ProcedureResult.Called called, LeaseCalendar _) => new CallProcedureResponse(Payloads.ViewOf(called.Result), called.Revision, called.Version));

        async Task<CommandResult> CallAsync(ClusterClient cluster, WriteHeaders headers, HttpContext context)
        {
            var call = new ProcedureCall(runtime, name.Value, body.Arguments, context.Rights(), headers.Options, context.RequestAborted);
            CommandResult? result = null;
            try
            {
                result = WithoutPosition(await call.ExecuteAsync());
                if (runtime.Commits.ProblemOfCall(result) is { } problem)
                {
                    throw new RefusedRequestException(problem);
                }

                if (!call.IsLogged)
                {
                    Report(context.RequestServices.GetRequiredService<ResultViews>().WordOf(result, cluster.Calendar));
                }

                return result;
            }
            catch (RefusedRequestException refused)
            {
                Report(refused.Problem.Kind.Code);
                throw;
            }
            finally
            {
                if (call.Procedure is not null)
                {
                    meter.Add(name.Value, call.Retries, hasFailed: result is not ProcedureResult.Called);
                }
            }

            void Report(string outcome)
            {
                if (call.Procedure is { } procedure && headers.Options.Audit is { } audit)
                {
                    context.RequestServices.GetService<IAuditReporter>()?.Note(ProcedureRuntime.AuditOf(audit, procedure), outcome, headers.Options.Reason);
                }
            }
        }
    }

    /// <summary>
    /// Runs a procedure or a draft without changing anything, and returns its reads and writes. The caller needs its own permission for each of them, even if
    /// the procedure declares grants.
    /// </summary>
    private static async Task<Answer<DryRunProcedureResponse>> DryRunProcedure(
        SegmentName name, DryRunProcedureRequest request, ProcedureRuntime runtime, ResultViews results, HttpContext context)
    {
        Procedure? draft = null;
        if (request.Source is not null)
        {
            context.Rights().Require(AccessAreas.Procedures, AccessLevels.Manage, name.Value);
            draft = new(name.Value, 0, 0, RequireSource(request.Source), ProcedureGrants.Require(request.Grants, context.Rights()), null, default);
            await runtime.ValidateAsync(draft.Source, context.RequestAborted);
        }
        else if (request.Grants is { Count: > 0 })
        {
            throw new InvalidArgumentException("grants", "'grants' is allowed only with 'source'.");
        }

        var call = new ProcedureCall(runtime, name.Value, ArgumentsOf(request.Args), context.Rights(), WriteOptions.None, context.RequestAborted)
        {
            IsDryRun = true,
            Draft = draft,
        };
        var result = WithoutPosition(await call.ExecuteAsync());
        return result is ProcedureResult.Called called && call.LastRun is { Transaction: var transaction, Outcome.Statements: var statements }
            ? Answer.Of(new DryRunProcedureResponse(
                Payloads.ViewOf(called.Result), called.Revision, transaction.DescribeReads(), transaction.DescribeWrites(), statements))
            : throw new RefusedRequestException(results.ProblemOf(result, runtime.Cluster.Calendar));
    }

    /// <summary>The position of a rejected write in the transaction means nothing to the caller, which did not send the transaction.</summary>
    private static CommandResult WithoutPosition(CommandResult result) => result is CommandResult.TransactionRefused refused ? refused.Refusal : result;

    private static byte[] ArgumentsOf(JsonElement? args) =>
        args is { } json ? JsonBody.Checked(JsonMarshal.GetRawUtf8Value(json), "args") : CallBody.Empty.Arguments;

    private static string RequireSource(string? source)
    {
        Names.RequireText("source", source ?? throw new InvalidArgumentException("source", "'source' is required."), ScriptLimits.SourceBytes);
        return source;
    }

    private static ProcedureView ViewOf(Procedure procedure, LeaseCalendar calendar) => new(
        procedure.Name, procedure.Version, procedure.Revision, procedure.Source, ProcedureGrants.ViewOf(procedure), procedure.Author,
        Times.Of(procedure.CreatedAt))
    {
        ContentRevision = ContentRevision.Of(procedure),
    };

    private static string ETag(long version) => string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");
}
