namespace Quorate.Tendermint.Tests;

public sealed class ValidatorSetTests
{
    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(3, 3, 2)]
    [InlineData(4, 3, 2)]
    [InlineData(6, 5, 3)]
    [InlineData(7, 5, 3)]
    [InlineData(100, 67, 34)]
    public void Thresholds_AreStrict(long total, long quorum, long honest)
    {
        var set = Of(total);
        Assert.Equal((false, true, false, true), (set.IsQuorum(quorum - 1), set.IsQuorum(quorum), set.IncludesHonest(honest - 1), set.IncludesHonest(honest)));
    }

    [Fact]
    public void LargestSet_DoesNotOverflow()
    {
        var set = Of([.. Enumerable.Repeat(ValidatorSet.MaxWeight, ValidatorSet.MaxMembers)]);
        Assert.Equal((true, 33), (set.IsQuorum(set.TotalWeight), set.FaultTolerance(_ => true)));
    }

    [Theory]
    [InlineData(new long[] { 5, 5, 5, 5 }, "abcdabcd")]
    [InlineData(new long[] { 4, 2, 1 }, "abacabaa")]
    public void FirstRounds_RotateSmoothlyByWeight(long[] weights, string expected)
    {
        var set = Of(weights);
        Assert.Equal(expected, string.Concat(Enumerable.Range(1, 8).Select(height => set.Proposer(height, 0).Name)));
    }

    [Fact]
    public void LargeWeights_GetTheirShareOfTurns_AndTheLightestMemberGetsOne()
    {
        var set = Of(3_000_000_001, 1_000_000_007, 1);
        var turns = Enumerable.Range(1, 10_000).CountBy(height => set.Proposer(height, 0).Name).ToDictionary();
        Assert.InRange(turns["a"], 7450, 7550);
        Assert.InRange(turns["c"], 9, 10);
    }

    [Fact]
    public void LaterRounds_GoToEveryMemberInTurn()
    {
        var set = Of(100, 1, 1, 1);
        Assert.Equal("abcda", string.Concat(Enumerable.Range(0, 5).Select(round => set.Proposer(1, round).Name)));
    }

    [Theory]
    [InlineData(new long[] { 1, 1, 1, 1 }, "", 1)]
    [InlineData(new long[] { 1, 1, 1, 1 }, "a", 0)]
    [InlineData(new long[] { 1, 1, 1, 1 }, "ab", -1)]
    [InlineData(new long[] { 1, 1, 1 }, "", 0)]
    [InlineData(new long[] { 3, 1, 1, 1, 1, 1, 1 }, "", 0)]
    public void FaultTolerance_AssumesThatTheHeaviestFailFirst(long[] weights, string down, int expected) =>
        Assert.Equal(expected, Of(weights).FaultTolerance(member => !down.Contains(member.Name, StringComparison.Ordinal)));

    [Fact]
    public void GatewayKey_BelongsToItsMember_DoesNotVote_AndChangesTheHash()
    {
        var (plain, gateway) = (Of(1), new FakeSigner(50).Key);
        var set = new ValidatorSet([plain.Members[0] with { GatewayKeys = [gateway] }]);
        Assert.Equal(("a", -1), (set.MemberOf(gateway)!.Name, set.IndexOf(gateway)));
        Assert.NotEqual(plain.Hash, set.Hash);
    }

    [Fact]
    public void InvalidSets_AreRejected()
    {
        var (a, b) = (Of(1, 1).Members[0], Of(1, 1).Members[1]);
        Validator[][] sets =
        [
            [], [a, b with { Name = "a" }], [a, b with { Key = a.Key }], [a, b with { GatewayKeys = [a.Key] }], [a with { Weight = 0 }],
            [a with { Weight = ValidatorSet.MaxWeight + 1 }], [a with { Name = "" }],
        ];
        Assert.All(sets, members => Assert.Throws<ArgumentException>(() => new ValidatorSet(members)));
    }

    private static ValidatorSet Of(params long[] weights) =>
        new(weights.Select((weight, i) => new Validator($"{(char)('a' + i)}", new FakeSigner(i).Key, weight)).Reverse());
}
