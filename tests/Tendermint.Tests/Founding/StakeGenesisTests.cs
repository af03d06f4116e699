using Quorate.Core.StateMachine.Consortium;
using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Tests.Founding;

public sealed class StakeGenesisTests
{
    private static readonly string Sample = $$"""
        {"name":"trade","createdAtMs":1700000000000,"stake":{"evidenceMs":5000},"members":[
          {{Member("d", 900)}},{{Member("a", 100)}},{{Member("b", 110)}},{{Member("c", 120)}}]}
        """;

    [Fact]
    public void Weights_FollowTheStakes_AndTheFileRoundTrips()
    {
        var genesis = Genesis.Parse(Sample);

        Assert.Equal([100, 110, 120, 164], genesis.Validators.Members.Select(member => member.Weight));
        Assert.Equal(new StakePeriods(5000), genesis.Stake);
        Assert.Equal(genesis.Hash, Genesis.Parse(genesis.ToJson()).Hash);
    }

    [Theory]
    [InlineData("\"stake\":900", "\"stake\":901")]
    [InlineData("\"credit\":7", "\"credit\":8")]
    [InlineData("5000", "5001")]
    [InlineData("5000", "5000,\"unbondingMs\":6000")]
    public void AnyEdit_ChangesTheHash(string before, string after) =>
        Assert.NotEqual(Genesis.Parse(Sample).Hash, Genesis.Parse(Sample.Replace(before, after)).Hash);

    [Theory]
    [InlineData("5000", "5000,\"unbondingMs\":5000", "'stake.unbondingMs' must be longer")]
    [InlineData("5000", "999", "'stake.evidenceMs' must be between")]
    [InlineData("evidenceMs", "evidence", "'stake.evidence' is not a known field")]
    [InlineData("{\"evidenceMs\":5000}", "true", "'stake' must be an object")]
    [InlineData("{\"evidenceMs\":5000}", "null", "'members[0].stake' requires proof of stake")]
    [InlineData("\"stake\":900,", "", "'members[0].stake' is missing")]
    [InlineData("\"stake\":900", "\"stake\":0", "'members[0].stake' must be between")]
    [InlineData("\"stake\":900", "\"stake\":900,\"weight\":1", "'members[0].weight' must be omitted")]
    [InlineData("\"credit\":7", "\"credit\":-1", "'members[0].credit' must be between")]
    public void InvalidFile_NamesTheField(string before, string after, string message) =>
        Assert.StartsWith(message, Assert.Throws<FormatException>(() => Genesis.Parse(Sample.Replace(before, after))).Message);

    private static string Member(string name, long stake) =>
        $$"""{"name":"{{name}}","organization":"Org","key":"{{PeerIdText.Of(new FakeSigner(name[0]).Key)}}","stake":{{stake}},"credit":7}""";
}
