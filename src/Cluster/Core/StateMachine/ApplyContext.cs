namespace Quorate.Core.StateMachine;

/// <summary>What a table may know while it applies: where in the log, and at which replicated times.</summary>
/// <param name="Time">For people, and for the order between regions.</param>
/// <param name="Lease">Whatever lasts for a while is counted from here.</param>
/// <param name="Over">Whatever ends up to here has ended.</param>
/// <param name="Events">What changed; the tables add to it.</param>
/// <param name="Format">The version of the log's format that every member understands: rules that came with a later one do not hold yet.</param>
internal readonly record struct ApplyContext(
    long Index, HlcTimestamp Time, LeaseTime Lease, LeaseTime Over, string? Reason, ICollection<StateEvent> Events,
    int Format)
{
    public Formats.LogRules Rules => Formats.LogRules.Of(Format);
}
