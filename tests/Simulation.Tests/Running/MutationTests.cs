using Quorate.Simulation.Running;

namespace Quorate.Simulation.Tests.Running;

/// <summary>
/// A simulation is as good as the mistakes it notices: here it must notice classic ones, and ones that were made here and corrected, each
/// built in again on purpose. Which seeds notice changes whenever a run draws something more, so the first of many counts.
/// </summary>
public class MutationTests
{
    private const int MaxSeeds = 400;

    /// <summary>For <see cref="Mutation.LeavingVoterAbstains"/>, which takes a change of members, a lost leader and the right survivors at once: one seed in some 400.</summary>
    private const int MaxSeedsOfRare = 3_000;

    /// <summary>Where the search begins for those that few seeds notice: one that did when this was written. <c>--seeds 3000 --mutation NAME</c> finds another.</summary>
    private static readonly Dictionary<Mutation, int> FirstSeeds = new()
    {
        [Mutation.LeavingVoterAbstains] = 878,
        [Mutation.LateRefusalBelieved] = 65,
    };

    // Each with the invariants that may be the first to give way.
    private static readonly Dictionary<Mutation, Invariant[]> Catches = new()
    {
        [Mutation.CommitPriorTermByCounting] = [Invariant.StateMachineSafety, Invariant.LeaderCompleteness],
        [Mutation.VoteNotPersisted] = [Invariant.OneVotePerTerm, Invariant.ElectionSafety, Invariant.Durability],
        [Mutation.EmptyNodeVotes] =
            [Invariant.StateMachineSafety, Invariant.LeaderCompleteness, Invariant.OneVotePerTerm, Invariant.ElectionSafety, Invariant.LogMatching, Invariant.ReadsSeeCommitted, Invariant.Progress],
        [Mutation.ReadBeforeFirstCommit] = [Invariant.ReadsSeeCommitted],
        [Mutation.TruncateAfterStaleAppend] = [Invariant.StateMachineSafety, Invariant.LeaderCompleteness, Invariant.Progress],
        [Mutation.SingleStepDoubleChange] = [Invariant.StateMachineSafety, Invariant.LeaderCompleteness, Invariant.ElectionSafety, Invariant.ReadsSeeCommitted],
        [Mutation.LeaseFromReply] = [Invariant.ReadsSeeCommitted],
        // A leader does not send again what it was told is durable, so a follower that lost it may also wait for ever.
        [Mutation.AckBeforeFsync] =
            [Invariant.StateMachineSafety, Invariant.LeaderCompleteness, Invariant.OneVotePerTerm, Invariant.ElectionSafety, Invariant.LogMatching, Invariant.Progress],
        [Mutation.SnapshotRacesLog] = [Invariant.EqualStateHash, Invariant.NoException, Invariant.AppliedInOrder],
        [Mutation.RetryAppliedTwice] = [Invariant.ExactlyOnce],
        [Mutation.LockRegrantedEarly] = [Invariant.LockExclusion],
        [Mutation.AckedMessageRedelivered] = [Invariant.QueueDelivery, Invariant.TransactionsWhole],
        [Mutation.LeaseByWallClock] = [Invariant.LeasesLast],
        [Mutation.LeaseStandsStill] = [Invariant.ReadsSeeCommitted],
        [Mutation.LateRefusalBelieved] = [Invariant.Linearizability],
        [Mutation.LeavingVoterAbstains] = [Invariant.Progress],
        [Mutation.TransactionInParts] = [Invariant.TransactionsWhole],
        [Mutation.CandidateJoinsLeader] = [Invariant.OneLeaderPerTerm],
        [Mutation.DroppedEventNumbered] = [Invariant.EventsGapFree],
        [Mutation.WatchSkipsRevision] = [Invariant.WatchGapFree],
        [Mutation.UsedPermitsFree] = [Invariant.RateLimited],
        [Mutation.GrantOutlivesWithdrawal] = [Invariant.NothingForTheGone],
        [Mutation.BoundIgnored] = [Invariant.CountersInBounds],
        [Mutation.PartialPostCreditsAll] = [Invariant.LedgerBalanced],
        [Mutation.KeyOutlivesSession] = [Invariant.KeysEndWithSessions],
        [Mutation.LateReportAccepted] = [Invariant.Linearizability],
        [Mutation.FinishedStepRunsAgain] = [Invariant.Linearizability],
        [Mutation.ProposalCommitsEarly] = [Invariant.Linearizability],
        [Mutation.ProposedChangeDropped] = [Invariant.ProposalCarriedOut],
        [Mutation.BarrierOpensEarly] = [Invariant.BarrierTogether],
        [Mutation.FormatNotUnderstood] = [Invariant.FormatIsUnderstood],
    };

    public static TheoryData<string> All =>
        [.. Enum.GetNames<Mutation>().Except([nameof(Mutation.None), nameof(Mutation.LeavingVoterAbstains)])];

    [Fact]
    [Trait("Category", "Extended")]
    public void Run_WithTheRareMistakeBuiltIn_IsNoticed() => AssertNoticed(Mutation.LeavingVoterAbstains, MaxSeedsOfRare);

    [Theory]
    [MemberData(nameof(All))]
    public void Run_WithMistakeBuiltIn_IsNoticedByTheRightInvariant(string name) =>
        AssertNoticed(Enum.Parse<Mutation>(name), MaxSeeds);

    private static void AssertNoticed(Mutation mutation, int seeds)
    {
        foreach (var seed in Enumerable.Range(FirstSeeds.GetValueOrDefault(mutation, 1), seeds))
        {
            if (Simulation.Running.Simulation.Run(seed, mutation).Failure is { } failure)
            {
                Assert.Contains(failure.Invariant, Catches[mutation]);
                return;
            }
        }

        Assert.Fail($"{seeds} seeds did not notice {mutation}");
    }
}
