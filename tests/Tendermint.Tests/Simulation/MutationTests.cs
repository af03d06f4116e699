namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Verifies the simulation itself: each injected bug must violate the invariant that it concerns.</summary>
public sealed class MutationTests
{
    private const int MaxSeeds = 1000;

    private static readonly Dictionary<Mutation, Invariant> Expected = new()
    {
        [Mutation.MajorityIsQuorum] = Invariant.CommitIsProved,
        [Mutation.WeightsIgnored] = Invariant.CommitIsProved,
        [Mutation.SignerCountedTwice] = Invariant.CommitIsProved,
        [Mutation.LockIgnored] = Invariant.LockIsKept,
        [Mutation.OlderPrevotesUnlock] = Invariant.LockIsKept,
        [Mutation.JustificationNotChecked] = Invariant.LockIsKept,
        [Mutation.PrevotesDecide] = Invariant.CommitIsProved,
        [Mutation.OneVoteSkipsRounds] = Invariant.RoundFollowsPrecommits,
        [Mutation.VoteSignatureNotChecked] = Invariant.CommitIsProved,
        [Mutation.RecordSignatureNotChecked] = Invariant.RecordsAreAuthentic,
        [Mutation.SendBeforeSave] = Invariant.NoDoubleSigning,
        [Mutation.VotesLostInCrash] = Invariant.NoDoubleSigning,
        [Mutation.LockLostInCrash] = Invariant.LockIsKept,
        [Mutation.NothingRelayed] = Invariant.Progress,
        [Mutation.WeightNotCapped] = Invariant.NoFork,
        [Mutation.FeeRemainderDropped] = Invariant.CreditIsConserved,
        [Mutation.EvidenceCountsAgain] = Invariant.SlashedOnce,
        [Mutation.EvidenceNotVerified] = Invariant.HonestAreNotSlashed,
        [Mutation.RetryVotesAgain] = Invariant.VoteIsForOneChange,
        [Mutation.MotionOutlivesTarget] = Invariant.VoteIsForOneChange,
        [Mutation.TransferIdsShared] = Invariant.ResourcesAreOwn,
        [Mutation.ReceiverCharged] = Invariant.ResourcesAreOwn,
    };

    public static TheoryData<Mutation> Mutations() => new(Enum.GetValues<Mutation>().Where(mutation => mutation != Mutation.None));

    [Theory]
    [MemberData(nameof(Mutations))]
    public void InjectedBug_IsDetected_OnASeedThatPassesWithoutIt(Mutation mutation)
    {
        var scenarios = Enumerable.Range(1, MaxSeeds)
            .Select(seed => mutation >= Mutation.RetryVotesAgain ? Scenario.WithSharing(seed)
                : mutation >= Mutation.WeightNotCapped ? Scenario.WithStake(seed) : Scenario.Of(seed))
            .Where(each => each.ContestsLocks || Expected[mutation] != Invariant.LockIsKept);
        var detected = scenarios.FirstOrDefault(each => new World(each, mutation).Run()?.Invariant == Expected[mutation]);

        Assert.NotNull(detected);
        Assert.Null(new World(detected).Run());
    }
}
