using System.Diagnostics;
using Quorate.Core.StateMachine.Elections;

namespace Quorate.Server.Primitives.Elections;

/// <summary>Elections in the words of the contract.</summary>
internal static class ElectionViews
{
    /// <summary>Past terms of an election in lists and live messages.</summary>
    public const int ListedTerms = 5;

    /// <summary>Whether the election belongs to Quorate itself, and not to an application.</summary>
    public static bool IsInternal(ElectionState state) => state.Name.StartsWith("_system/", StringComparison.Ordinal);

    /// <summary>As lists and live messages show an election: with its newest past terms.</summary>
    public static ElectionView Listed(ElectionState state, LeaseCalendar calendar) => Of(state, ListedTerms, calendar);

    public static ElectionView Of(ElectionState state, int terms, LeaseCalendar calendar, int? maxWaiters = null) => new(
        state.Name,
        state.Leader is { } leader ? Of(leader, calendar) : null,
        [.. state.Waiting.Take(maxWaiters ?? int.MaxValue).Select((candidate, index) => Of(candidate, index + 1, calendar))],
        state.NewestToken,
        [.. state.Past.Reverse().Take(terms).Select(Of)],
        state.Past.Count)
    {
        WaitingCount = maxWaiters is null ? null : state.Waiting.Count,
    };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.ElectionStanding standing => new("election_standing", new { standing.Position, FencingToken = standing.Token, standing.Leader }),
        CommandResult.ElectionResigned resigned => new("election_resigned", new { resigned.Led }),
        _ => null,
    };

    private static ElectionLeader Of(Incumbent leader, LeaseCalendar calendar) => new(
        leader.Candidate.Name,
        Json(leader.Candidate.Value),
        leader.Token,
        Times.Of(leader.From),
        Times.Of(leader.Candidate.ExpiresAt, calendar),
        SessionIds.Text(leader.Candidate.Session));

    private static ElectionCandidate Of(Candidate candidate, int position, LeaseCalendar calendar) => new(
        candidate.Name, Json(candidate.Value), Times.Of(candidate.Since), Times.Of(candidate.ExpiresAt, calendar), position, SessionIds.Text(candidate.Session));

    private static ElectionTerm Of(PastTerm term) => new(
        term.Leader, Json(term.Value), term.Token, Times.Of(term.From), Times.Of(term.To), Cause(term.Cause), term.Reason);

    private static JsonElement? Json(ReadOnlyMemory<byte> value) => value.IsEmpty ? null : JsonElement.Parse(value.Span);

    public static string Cause(TermEnd cause) => cause switch
    {
        TermEnd.Resigned => TermEnds.Resigned,
        TermEnd.Expired => TermEnds.Expired,
        TermEnd.SessionEnded => TermEnds.SessionEnded,
        _ => throw new UnreachableException(cause.ToString()),
    };
}
