namespace Quorate.Simulation.Running;

/// <summary>
/// Classic mistakes, built in on purpose: the simulation makes one at a time and must notice. Those of the core are rules that are replaced (<see cref="WrongSafetyRules"/>,
/// <see cref="WrongStateRules"/>); the others are made in the simulated machines, networks and clients.
/// </summary>
internal enum Mutation : byte
{
    None = 0,

    /// <summary>An entry of an earlier term counts as committed once a majority has it (Raft figure 8).</summary>
    CommitPriorTermByCounting,

    /// <summary>A node forgets with a crash whom it voted for.</summary>
    VoteNotPersisted,

    /// <summary>A node that lost its disk takes part as if nothing had happened.</summary>
    EmptyNodeVotes,

    /// <summary>A new leader answers reads before it knows how far its predecessors committed.</summary>
    ReadBeforeFirstCommit,

    /// <summary>An append that arrives late takes back what a newer one brought.</summary>
    TruncateAfterStaleAppend,

    /// <summary>Several members change at once without a joint configuration between.</summary>
    SingleStepDoubleChange,

    /// <summary>A lease is counted from the answers instead of from when the question left.</summary>
    LeaseFromReply,

    /// <summary>Votes and acknowledgements leave before the disk has what they promise.</summary>
    AckBeforeFsync,

    /// <summary>A snapshot is written from a state that goes on changing.</summary>
    SnapshotRacesLog,

    /// <summary>A write that comes again is applied again.</summary>
    RetryAppliedTwice,

    /// <summary>A lock counts as expired, and is given to the next, before its time is over.</summary>
    LockRegrantedEarly,

    /// <summary>A message that was acked goes back into its queue.</summary>
    AckedMessageRedelivered,

    /// <summary>What a leader misses of the time while its process is stopped does not count for its lease.</summary>
    LeaseStandsStill,

    /// <summary>Whatever lasts for a while is measured with the leader's wall clock.</summary>
    LeaseByWallClock,

    /// <summary>A gateway takes a late refusal of an earlier attempt for one of the last, and hands over again what the leader has already.</summary>
    LateRefusalBelieved,

    /// <summary>A voter whose leaving is in its log and not committed does not stand, though nobody else can win.</summary>
    LeavingVoterAbstains,

    /// <summary>A transaction of which a part is refused does the rest.</summary>
    TransactionInParts,

    /// <summary>Whoever stands in an election leads it, though somebody leads already, in the same term.</summary>
    CandidateJoinsLeader,

    /// <summary>An event that a rule keeps from everybody takes a number all the same.</summary>
    DroppedEventNumbered,

    /// <summary>A watch that was cut goes on one revision after the one that it was told last.</summary>
    WatchSkipsRevision,

    /// <summary>Permits of a rate limit that were used are free at once.</summary>
    UsedPermitsFree,

    /// <summary>Whoever goes away while its request is granted keeps what it never knew of.</summary>
    GrantOutlivesWithdrawal,

    /// <summary>A counter is added to beyond its bounds.</summary>
    BoundIgnored,

    /// <summary>A key is written for a session that is over.</summary>
    KeyOutlivesSession,

    /// <summary>A barrier opens when one party is still missing.</summary>
    BarrierOpensEarly,

    /// <summary>A node says that it understands commands that it does not.</summary>
    FormatNotUnderstood,

    /// <summary>A report with an earlier token completes the step.</summary>
    LateReportAccepted,

    /// <summary>A step that was reported as done goes back into its queue.</summary>
    FinishedStepRunsAgain,

    /// <summary>A proposal commits when one vote is still missing.</summary>
    ProposalCommitsEarly,

    /// <summary>A proposal commits without its change.</summary>
    ProposedChangeDropped,

    /// <summary>A partial post credits the whole reserved amount, but debits only the posted part.</summary>
    PartialPostCreditsAll,
}
