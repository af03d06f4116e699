using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Net.Http.Headers;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Sessions;

internal static class SessionEndpoints
{
    private const long DefaultTtlMs = 30_000;
    private const long MinTtlMs = 100;
    private const long MaxTtlMs = 86_400_000;

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapQuery(Routes.Clients, ListClients)
            .WithTag("Sessions", "A session is one lease for several keys, locks and candidacies. It also provides exactly-once writes.")
            .Needs(AccessAreas.Cluster);
        var sessions = routes.MapGroup(Routes.Sessions).WithTags("Sessions").NeedsPartOf(AccessAreas.Sessions);
        sessions.MapQuery("", ListSessions).Needs(AccessAreas.Sessions);
        sessions.MapCommand(HttpMethods.Post, "", OpenSession).WithMetadata(new ResponseHeaderDoc(HeaderNames.Location, "The URL path of the new session."));
        sessions.MapQuery("/{id}", GetSession, ApiProblems.SessionNotFound);
        sessions.MapCommand(HttpMethods.Delete, "/{id}", CloseSession, ApiProblems.RevisionMismatch);
        sessions.MapCommand(HttpMethods.Post, "/{id}/keepalive", KeepSessionAlive);
        sessions.MapQuery("/{id}/outcomes/{sequence}", GetOutcome, ApiProblems.SessionNotFound, ApiProblems.SequenceTooOld);
    }

    /// <summary>Lists the cluster's clients, with each client's write rate and the number of resources it holds and waits for.</summary>
    private static Query<Page<ClientView>> ListClients(TableQuery<ClientView, ClientsTable> query, IEnumerable<ClientSource> sources, CallerRates rates) =>
        query.Answer((state, prefix, after) => ClientsTable.All(state, prefix, sources, rates).Where(client => string.CompareOrdinal(client.Name, after) > 0), (client, _) => client);

    /// <summary>Lists the open sessions, oldest first.</summary>
    private static Query<Page<SessionView>> ListSessions(TableQuery<Session, SessionsTable> query) => query.Answer((state, _, after) => state.Sessions.After(Cursor.IdOf(after)), SessionViews.Of);

    /// <summary>
    /// Opens a session: a lease that locks, keys and other objects can share. Objects bound to the session are released when it is closed or expires.
    /// </summary>
    private static ExecuteAs<Created<SessionView>> OpenSession(OpenSessionRequest? request)
    {
        var ttl = Durations.Require("ttlMs", request?.TtlMs, MinTtlMs, MaxTtlMs) ?? DefaultTtlMs;
        if (request?.Name is { } name)
        {
            Names.RequireText("name", name, Names.MaxBytes);
        }

        return Execute.As(new SessionOpen(ttl, request?.Name), (CommandResult.SessionOpened opened, LeaseCalendar calendar) =>
        {
            var session = SessionViews.Of(opened.Session, calendar);
            return TypedResults.Created(Routes.Session(session.Id), session);
        });
    }

    /// <summary>Returns an open session, with what ends when it is closed.</summary>
    private static Query<SessionView> GetSession(SegmentName id, HttpContext context)
    {
        var number = SessionIds.Parse(id.Value);
        var whose = context.Rights().Reads(AccessAreas.Sessions, null) ? "" : Owner.Of(context)!.Suffix;
        return Query.Of(
            Find,
            (found, calendar) => SessionViews.Of(found.Session, found.Holdings, calendar),
            new CommandResult.SessionUnknown(number));

        FoundSession? Find(ClusterState state)
        {
            var session = state.Sessions.Get(number);
            if (session is null || !(session.Name ?? "").EndsWith(whose, StringComparison.Ordinal))
            {
                return null;
            }

            return new FoundSession(session, SessionHoldings.Of(state, number)!);
        }
    }

    /// <summary>Renews a session's lease for its full time to live, counted from now.</summary>
    private static Execute<SessionView> KeepSessionAlive(SegmentName id)
    {
        var number = SessionIds.Parse(id.Value);
        Session? session = null;
        return Execute.By(
            async (cluster, headers, context) =>
            {
                // It was there a moment ago, but somebody may have closed it since.
                var result = await cluster.ExecuteAsync(new SessionKeepAlive(number), headers, context);
                session = cluster.Peek(state => state.Sessions.Get(number));
                return result is CommandResult.SessionRenewed && session is null ? new CommandResult.SessionUnknown(number) : result;
            },
            (CommandResult.SessionRenewed renewed, LeaseCalendar calendar) => SessionViews.Of(session!, calendar) with { ExpiresAt = Times.Of(renewed.ExpiresAt, calendar) });
    }

    /// <summary>
    /// Closes a session, releasing its locks and cancelling its waiting requests. A precondition refers to
    /// <c>holdings.revision</c>.
    /// </summary>
    private static ExecuteAs<NoContent> CloseSession(SegmentName id, Precondition precondition) => Execute.As(
        precondition.Sends(new SessionClose(SessionIds.Parse(id.Value))),
        (CommandResult.SessionClosed _, LeaseCalendar _) => TypedResults.NoContent());

    /// <summary>Reports whether a session's write with a given sequence number was applied, and the result that a retry would return.</summary>
    private static async Task<Results<Ok<SessionOutcome>, Refusal>> GetOutcome(
        SegmentName id, NumberSegment sequence, ClusterClient cluster, ResultViews results, HttpContext context, CancellationToken cancel)
    {
        var number = new SessionSequence(SessionIds.Parse(id.Value), sequence.Value);
        if (Owner.Of(context) is { } owner)
        {
            await owner.RequireSessionAsync(number.Session, cluster, cancel);
        }

        var (session, reply) = await cluster.ReadAsync(state => (state.Sessions.Get(number.Session), state.OutcomeOf(number)), cancel);
        if (session is null)
        {
            return new Refusal(new CommandResult.SessionUnknown(number.Session));
        }

        return reply is null && number.Sequence < session.OldestKept ? new Refusal(new CommandResult.SequenceTooOld(session.OldestKept))
            : reply?.Result is CommandResult.SequenceTooOld ? new Refusal(reply.Result)
            : TypedResults.Ok(SessionViews.Of(id.Value, number.Sequence, reply, result => results.OutcomeOf(result, cluster.Calendar)));
    }

    private sealed record FoundSession(Session Session, SessionHoldings Holdings);
}
