namespace Quorate.Core.StateMachine.Barriers;

/// <summary>A party at a barrier.</summary>
/// <param name="Ticket">Log index of the request with which it came.</param>
/// <param name="Generation">The round that it is in; null while it waits for one to begin.</param>
/// <param name="Since">Since when it waits, or is inside.</param>
/// <param name="Until">When it leaves by itself; null: with its session only.</param>
/// <param name="TtlMs">As asked for.</param>
public sealed record BarrierParty(string Name, long Ticket, long? Generation, HlcTimestamp Since, LeaseTime? Until, long? TtlMs, long? Session);

/// <summary>A barrier at which somebody is. Immutable: a change makes a new one.</summary>
/// <remarks>Invariants: 1. a party is there once; 2. fewer wait than the barrier is for; 3. no party outlives its time or its session.</remarks>
/// <param name="Parties">How many the barrier is for, as those say who wait, or else who came last.</param>
/// <param name="Members">Everybody who is there, in the order in which they came.</param>
public sealed record BarrierState(string Name, int Parties, IReadOnlyList<BarrierParty> Members)
{
    private const long NoRound = -1;

    private static readonly Func<BarrierParty, long> Round = party => party.Generation ?? NoRound;
    private static readonly Func<BarrierParty, long> Ticket = party => party.Ticket;

    internal static ListIndex<BarrierParty> PartyIndex { get; } = new(party => party.Name, party => StateSize.Of(party.Name), Round, Ticket);

    public IEnumerable<BarrierParty> Waiting => PartyIndex.Between(Members, Round, NoRound, NoRound);

    public int WaitingCount => PartyIndex.Count(Members, Round, NoRound);

    /// <summary>The newest round of which a party is inside; -1 if all parties wait.</summary>
    internal long NewestRound => PartyIndex.Max(Members, Round);

    public BarrierParty? Find(string party) => PartyIndex.Find(Members, party);

    /// <summary>How many of a round are inside.</summary>
    public int Inside(long generation) => PartyIndex.Count(Members, Round, generation);

    internal BarrierParty? WaitingWith(long ticket) => PartyIndex.Between(Members, Ticket, ticket, ticket).FirstOrDefault(party => party.Generation is null);
}
