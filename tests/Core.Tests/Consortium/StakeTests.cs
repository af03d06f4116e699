using System.Globalization;
using System.Text;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Transactions;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

public sealed class StakeTests
{
    private const long EvidenceMs = 64_000;
    private const long UnbondingMs = 100_000;

    private readonly MemberLog _log = new();
    private long _height;

    public StakeTests()
    {
        InitialStake[] members = [new(A, 130, 1000), new(B, 120, 1000), new(C, 110, 1000), new(D, 100, 1000)];
        Assert.IsType<CommandResult.Done>(_log.Apply(null, new StakeFound(new StakePeriods(EvidenceMs, UnbondingMs), members)));
        Pass(0);
    }

    private StakeBook Stake => _log.State.Consortium.Stake!;

    private long[] Weights => [.. _log.State.Consortium.Roster.Members.Select(member => member.Weight)];

    [Fact]
    public void Weights_AreTheBondsUnderTheHighestCapBelowAThird()
    {
        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            long[] bonds = [.. Enumerable.Range(0, random.Next(4, 9)).Select(_ => random.NextInt64(1 + (StakeBond.MaxBonded >> random.Next(31))))];
            var weights = StakeWeights.Of(bonds);
            var cap = weights.Max();

            Assert.Equal(bonds.Select(bond => Math.Clamp(bond, 1, cap)), weights);
            Assert.True(3 * cap < weights.Sum());
            Assert.True(cap >= bonds.Max() || 3 * (cap + 1) >= bonds.Sum(bond => Math.Clamp(bond, 1, cap + 1)));
        }

        Assert.Equal([1, 1, 1], StakeWeights.Of([500, 20, 20]));
    }

    [Fact]
    public void Bond_RaisesTheWeightUpToTheCap()
    {
        Assert.Equal(new StakeResult.Changed(D, 150, 0, 150), _log.Apply(D, new StakeBond(50)));
        Assert.Contains(_log.Events, each => each is MembersChanged);
        Assert.Equal(new StakeResult.Changed(D, 1000, 0, 179), _log.Apply(D, new StakeBond(850)));
        _log.Apply(D, new StakeBond(1));

        Assert.DoesNotContain(_log.Events, each => each is MembersChanged);
        Assert.Equal([130, 120, 110, 179], Weights);
        Assert.Equal((99, 1361), (Credit(D), Balance(StakeAccounts.Bonded)));
    }

    [Fact]
    public void Change_BeyondALimit_IsRefusedWithThatLimit()
    {
        _log.Apply(A, new LedgerTransfer("reserved", StakeAccounts.Of(A), StakeAccounts.Of(B), 400, Hour, null));
        Issue(StakeAccounts.Of(C), long.MaxValue / 2);

        Assert.Equal(new StakeResult.Refused(StakeRefusal.InsufficientCredit, 600), _log.Apply(A, new StakeBond(601)));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.InsufficientBond, 130), _log.Apply(A, new StakeUnbond(long.MaxValue)));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.BondTooLarge, StakeBond.MaxBonded - 110), _log.Apply(C, new StakeBond(StakeBond.MaxBonded)));
        Assert.All<Command>([new StakeBond(0), new StakeBond(-1), new StakeUnbond(long.MinValue)], each => AssertInvalid("amount", _log.Apply(A, each)));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.NotEnabled), new MemberLog().Apply(A, new StakeBond(1)));
    }

    [Fact]
    public void ManyChanges_AreLimitedForThatMemberOnly()
    {
        Assert.All(Enumerable.Range(0, StakeBook.ChangeBurst), _ => _log.Apply<StakeResult.Changed>(A, new StakeBond(1)));

        Assert.Equal(new StakeResult.Refused(StakeRefusal.TooManyChanges, StakeBook.ChangeIntervalMs), _log.Apply(A, new StakeUnbond(1)));
        _log.Apply<StakeResult.Changed>(B, new StakeBond(1));
        Pass(StakeBook.ChangeIntervalMs);
        _log.Apply<StakeResult.Changed>(A, new StakeUnbond(1));
    }

    [Fact]
    public void Unbonding_LowersTheWeightImmediately_AndReturnsTheCreditAfterThePeriod()
    {
        Assert.Equal(new StakeResult.Changed(A, 100, 30, 100), _log.Apply(A, new StakeUnbond(30)));
        PassSeconds((UnbondingMs / 1000) - 1);
        Assert.Equal(1000, Credit(A));

        PassSeconds(2);
        Assert.Equal((1030, 0, 0), (Credit(A), Stake.Get(A)!.Unbonding, Balance(StakeAccounts.Unbonding)));
    }

    [Fact]
    public void Unbonding_OutlastsEvidence_EvenIfOneBlockSpansBothPeriods()
    {
        _log.Apply(A, new StakeUnbond(130));
        Pass(2 * UnbondingMs);

        Assert.Equal(new StakeResult.Slashed(A, 130), Slash(B, A, _height));
    }

    [Fact]
    public void Evidence_BurnsBondedAndUnbondingCredit_AndRemovesTheSigner_Once()
    {
        _log.Apply(D, new StakeUnbond(40));

        Assert.Equal(new StakeResult.Slashed(D, 100), Slash(A, D, _height));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.AlreadySlashed), Slash(B, D, _height + 1));
        Assert.Equal([1, 1, 1], Weights);
        AssertRejected(RejectionKind.NotAMember, _log.Apply(D, new StakeBond(1)));
        PassSeconds(2 * UnbondingMs / 1000);
        Assert.Equal((100, 1000, 0), (Balance(StakeAccounts.Burned), Credit(D), Balance(StakeAccounts.Unbonding)));
        Assert.Equal((D, A), Stake.Slashings.Select(each => (each.Member, each.Reporter)).Single());
        AssertInvalid("key", _log.Apply(A, MotionPropose.Of(new MemberPut(Member(D, MemberPut.WeightFromStake)), Hour)));
    }

    [Fact]
    public void Evidence_ThatProvesNothing_IsRefusedWithItsReason()
    {
        var old = _height;
        PassSeconds((EvidenceMs / 1000) - 1);
        Assert.Null(Stake.Evaluate(KeyOf(D), old));
        PassSeconds(3);

        Assert.Equal(new StakeResult.Refused(StakeRefusal.EvidenceExpired), Slash(A, D, old));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.UnknownSigner), Slash(A, "other", _height));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.InvalidSignature), _log.Apply(A, new StakeSlash(Json($"{D} {_height} forged"))));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.NotEvidence), _log.Apply(A, new StakeSlash(Json("?"))));
        Assert.Equal([130, 120, 110, 100], Weights);
    }

    [Fact]
    public void RemovedMember_StaysSlashable_AlsoForAKeyThatItReplaced()
    {
        _log.Decide(new MemberPut(Member(D, MemberPut.WeightFromStake) with { VotingKey = KeyOf("second") }));
        var replacedAt = _height;
        PassSeconds(5);
        AssertInvalid("key", _log.Apply(A, MotionPropose.Of(new MemberPut(Member("e", MemberPut.WeightFromStake) with { VotingKey = KeyOf(D) }), Hour)));
        _log.Decide(new MemberRemove(D));

        Assert.Equal(new StakeResult.Slashed(D, 100), Slash(A, D, replacedAt + 1));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.AlreadySlashed), Slash(A, "second", _height));
    }

    [Fact]
    public void RemovedMember_GetsItsBondBackAfterThePeriod()
    {
        _log.Decide(new MemberRemove(D));
        PassSeconds((UnbondingMs / 1000) + 1);

        Assert.Equal(1100, Credit(D));
        Assert.Null(Stake.Get(D));
        Assert.Equal(new StakeResult.Refused(StakeRefusal.UnknownSigner), Slash(A, D, _height));
    }

    [Fact]
    public void LastMember_LosesItsBondAndStays()
    {
        Assert.All([D, C, B, A], member => Assert.IsType<StakeResult.Slashed>(Slash(member, member, _height)));

        Assert.Equal([1], Weights);
        Assert.Equal(460, Balance(StakeAccounts.Burned));
    }

    [Fact]
    public void Motion_AdmitsAMemberWithoutABond_AndCannotSetAWeight()
    {
        AssertInvalid("weight", _log.Apply(A, MotionPropose.Of(new MemberPut(Member(A, 130)), Hour)));
        _log.Decide(new MemberPut(Member("e", MemberPut.WeightFromStake)));
        Assert.Equal([130, 120, 110, 100, 1], Weights);

        _log.Apply<LedgerResult.Transferred>(A, new LedgerTransfer("gift", StakeAccounts.Of(A), StakeAccounts.Of("e"), 90, null, null));
        Assert.Equal(new StakeResult.Changed("e", 90, 0, 90), _log.Apply("e", new StakeBond(90)));
    }

    [Fact]
    public void SystemAccounts_AreOutOfReachOfTransfersAndMotions()
    {
        var own = StakeAccounts.Of(A);
        (Command Command, string Field)[] attempts =
        [
            (new LedgerTransfer("t", StakeAccounts.Bonded, own, 1, null, null), "from"),
            (new LedgerTransfer("t", StakeAccounts.Genesis, own, 1, null, null), "from"),
            (new Transaction([], [new LedgerTransfer("t", StakeAccounts.Fees, own, 1, null, null)], []), "from"),
            (new LedgerLink([new LedgerTransfer("t", own, StakeAccounts.Bonded, 1, null, null)]), "to"),
            (new LedgerTransfer(LedgerTable.SystemPrefix + "99", own, StakeAccounts.Of(B), 1, null, null), "id"),
            (new LedgerMeterPut("m/", StakeAccounts.Bonded, own, 1, MeteredAreas.Keys), "account"),
            (new LedgerAccountPut(StakeAccounts.Burned, IsIssuer: true, null), "name"),
            (new LedgerAccountPut(StakeAccounts.Of("future"), null, null), "name"),
            (new LedgerAccountDelete(StakeAccounts.Fees), "name"),
            (new LedgerAccountDelete(own), "name"),
        ];

        Assert.All(attempts, each => AssertInvalid(each.Field, _log.Apply(A, each.Command)));
        Assert.All(attempts, each => AssertInvalid(each.Field, _log.Apply(A, MotionPropose.Of(each.Command, Hour))));
        AssertInvalid("operation", _log.Apply(A, MotionPropose.Of(new StakeUnbond(1), Hour)));
        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, new LedgerTransfer("t", own, StakeAccounts.Of(B), 1, null, null)));
    }

    [Fact]
    public void SmallFees_AddUpToEachMembersExactShare()
    {
        _log.Apply(A, new LedgerAccountPut("team", null, null));
        Issue("team", 10_000);
        _log.Decide(new LedgerMeterPut("k", "team", StakeAccounts.Fees, 1, MeteredAreas.Keys));

        // Each write costs 2 units, which is less than one for each member.
        for (var paid = 2; paid <= 460; paid += 2)
        {
            _log.Apply<CommandResult.KvWritten>(A, new KvPut("k", null, null, Json("1")));
            Assert.Equal(Weights.Select(weight => 1000 + (paid * weight / 460)), Names.Select(Credit));
            Assert.Equal(4000 + paid, Names.Sum(Credit) + Balance(StakeAccounts.Fees));
        }

        Assert.Equal(0, Balance(StakeAccounts.Fees));
    }

    [Fact]
    public void RestoredState_ContinuesLikeTheOriginal()
    {
        var (random, replica) = (new Random(2), _log.Restored());
        for (var step = 0; step < 400; step++)
        {
            var member = Names[random.Next(3)];
            replica.Consortium.BeginBlock(_height, new FakeChainVerifier());
            _log.Apply(member, random.Next(3) switch
            {
                _ when step is 200 or 300 => new StakeSlash(Json($"{D} {_height} signed")),
                0 => new StakeBond(random.Next(1, 30)),
                1 => new StakeUnbond(random.Next(1, 30)),
                _ => new LedgerTransfer($"fee{step}", StakeAccounts.Of(member), StakeAccounts.Fees, random.Next(1, 9), null, null),
            });
            replica.Apply(_log.Last, [], out _);
            Pass(random.Next(2000));
            replica.Consortium.BeginBlock(_height, new FakeChainVerifier());
            replica.Apply(_log.Last, [], out _);

            Assert.Equal(_log.State.Freeze().Hash(), replica.Freeze().Hash());
            Assert.Equal(Stake.Stakers.Sum(each => each.Bonded), Balance(StakeAccounts.Bonded));
            Assert.Equal(Stake.Stakers.Sum(each => each.Unbonding), Balance(StakeAccounts.Unbonding));
            Assert.InRange(Balance(StakeAccounts.Fees), 0, 3);
            replica = step % 7 == 0 ? _log.Restored() : replica;
        }

        Assert.Single(replica.Consortium.Stake!.Slashings);
    }

    private static void AssertInvalid(string field, CommandResult result) => Assert.Equal(field, AssertRejected(RejectionKind.Invalid, result).Subject);

    private long Balance(string account) => _log.State.Ledger.Get(account)!.Balance;

    private long Credit(string member) => Balance(StakeAccounts.Of(member));

    private CommandResult Slash(string reporter, string key, long height) => _log.Apply(reporter, new StakeSlash(Json($"{key} {height} signed")));

    private void Issue(string account, long amount)
    {
        _log.Decide(new LedgerAccountPut("mint", IsIssuer: true, null));
        Assert.IsType<LedgerResult.Transferred>(_log.Decide(new LedgerTransfer("issue", "mint", account, amount, null, null)));
    }

    /// <summary>Begins a block that much later.</summary>
    private void Pass(long ms)
    {
        _log.State.Consortium.BeginBlock(++_height, new FakeChainVerifier());
        _log.Pass(ms);
    }

    private void PassSeconds(long count)
    {
        for (var i = 0; i < count; i++)
        {
            Pass(1000);
        }
    }

    /// <summary>Evidence is the seed of a key, a height and the word "signed", as text.</summary>
    private sealed class FakeChainVerifier : IChainVerifier
    {
        public string Cluster => "";

        public Core.StateMachine.Consortium.ClusterLinks.PeerGenesis? ReadGenesis(string json) => null;

        public Core.StateMachine.Consortium.ClusterLinks.PeerProof? VerifyPeerProof(ReadOnlyMemory<byte> proof, out int signatures) =>
            new StubPeerVerifier().VerifyPeerProof(proof, out signatures);

        public DoubleVote? VerifyEvidence(ReadOnlyMemory<byte> evidence) => Encoding.UTF8.GetString(evidence.Span).Split(' ') is [var key, var height, var mark]
            ? new(KeyOf(key), long.Parse(height, CultureInfo.InvariantCulture), mark == "signed")
            : null;
    }
}
