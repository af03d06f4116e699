using System.Text.Json.Nodes;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Server.Primitives.Sessions;

/// <summary>Sessions in the words of the contract, and what became of their numbered writes.</summary>
internal static class SessionViews
{
    public static SessionView Of(Session session, LeaseCalendar calendar) => new(
        SessionIds.Text(session.Id)!, session.Name, session.TtlMs, Times.Of(session.CreatedAt), Times.Of(session.ExpiresAt, calendar));

    public static SessionView Of(Session session, SessionHoldings holdings, LeaseCalendar calendar) =>
        Of(session, calendar) with
        {
            Holdings = new(holdings.Locks, holdings.Keys, holdings.Candidacies, holdings.Revision),
        };

    public static SessionOutcome Of(string session, long sequence, SessionReply? reply, Func<CommandResult, Outcome> outcomeOf) => reply is null
        ? new SessionOutcome(session, sequence, OutcomeStatuses.NotCommitted, Index: null, Result: null)
        : new SessionOutcome(session, sequence, OutcomeStatuses.Committed, reply.Index, Json(outcomeOf(reply.Result)));

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.SessionOpened opened => new("session_opened", Of(opened.Session, calendar)),
        CommandResult.SessionRenewed renewed => new("session_renewed", new { ExpiresAt = Times.Of(renewed.ExpiresAt, calendar) }),
        CommandResult.SessionClosed => new("session_closed", new { }),
        _ => null,
    };

    private static JsonElement Json(Outcome outcome)
    {
        var result = new JsonObject { ["kind"] = outcome.Kind };
        foreach (var (name, value) in JsonSerializer.SerializeToNode(
            outcome.Members, outcome.Members.GetType(), ApiJson.Options)!.AsObject().ToList())
        {
            result[name] = value?.DeepClone();
        }

        return JsonSerializer.SerializeToElement(result, ApiJson.Options);
    }
}
