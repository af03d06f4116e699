namespace Quorate.Simulation.Running;

/// <summary>
/// Classic mistakes, built in on purpose: the simulation makes one at a time and must notice. Those of the core are rules that are replaced (<see cref="WrongSafetyRules"/>,
/// <see cref="WrongStateRules"/>); the others are made in the simulated machines, networks and clients.
/// </summary>
internal enum Mutation : byte
{
    None = 0,

    /// <summary>An entry from an earlier term is committed once a majority has it (Raft figure 8).</summary>
    CommitPriorTermByCounting,

    /// <summary>A vote is lost in a crash.</summary>
    VoteNotPersisted,

    /// <summary>A node that lost its disk votes under its old identity.</summary>
    EmptyNodeVotes,

    /// <summary>A new leader serves reads before its first commit.</summary>
    ReadBeforeFirstCommit,

    /// <summary>A delayed append truncates newer entries.</summary>
    TruncateAfterStaleAppend,

    /// <summary>Several members change without joint consensus.</summary>
    SingleStepDoubleChange,

    /// <summary>The leader's lease starts when responses arrive, not when heartbeats were sent.</summary>
    LeaseFromReply,

    /// <summary>Votes and acknowledgements are sent before fsync.</summary>
    AckBeforeFsync,

    /// <summary>A snapshot is written from a state that is still changing.</summary>
    SnapshotRacesLog,

    /// <summary>A retried write is applied again.</summary>
    RetryAppliedTwice,

    /// <summary>A lock is granted to the next waiter before it expires.</summary>
    LockRegrantedEarly,

    /// <summary>An acknowledged message returns to its queue.</summary>
    AckedMessageRedelivered,

    /// <summary>A lease does not expire while the process is paused.</summary>
    LeaseStandsStill,

    /// <summary>Leases use the leader's wall clock.</summary>
    LeaseByWallClock,

    /// <summary>A delayed rejection of an earlier attempt causes a write to be proposed again.</summary>
    LateRefusalBelieved,

    /// <summary>A departing voter does not campaign, although no other node can win.</summary>
    LeavingVoterAbstains,

    /// <summary>A transaction with a rejected operation applies the other operations.</summary>
    TransactionInParts,

    /// <summary>Every candidate is told that it leads.</summary>
    CandidateJoinsLeader,

    /// <summary>A dropped event consumes an id.</summary>
    DroppedEventNumbered,

    /// <summary>A resumed watch skips one revision.</summary>
    WatchSkipsRevision,

    /// <summary>Used rate-limit permits become available immediately.</summary>
    UsedPermitsFree,

    /// <summary>A caller that disconnects during a grant keeps the grant.</summary>
    GrantOutlivesWithdrawal,

    /// <summary>A counter exceeds its bounds.</summary>
    BoundIgnored,

    /// <summary>A key is written to a session that has ended.</summary>
    KeyOutlivesSession,

    /// <summary>A barrier opens with one party missing.</summary>
    BarrierOpensEarly,

    /// <summary>A node claims to support commands that it does not.</summary>
    FormatNotUnderstood,

    /// <summary>A report with an old token completes a step.</summary>
    LateReportAccepted,

    /// <summary>A completed step returns to its queue.</summary>
    FinishedStepRunsAgain,

    /// <summary>A change proposal commits with one vote missing.</summary>
    ProposalCommitsEarly,

    /// <summary>A change proposal commits without its change.</summary>
    ProposedChangeDropped,

    /// <summary>A partial post credits the whole reserved amount, but debits only the posted part.</summary>
    PartialPostCreditsAll,
}
