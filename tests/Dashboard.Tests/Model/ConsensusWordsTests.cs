using System.Text.Json;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class ConsensusWordsTests
{
    private static readonly ConsortiumView Healthy = ConsortiumExamples.Healthy;

    [Fact]
    public void Sentence_IsHealthyOnlyWhileEveryMemberIsKnownToVote()
    {
        const string Fragile = "3 of 4 members voting, the next fault can stop writes";
        (ConsortiumView View, Severity Severity, string Sentence)[] cases =
        [
            (Healthy, Severity.Healthy, "4 of 4 members voting, tolerates 1 faulty member"),
            (Healthy with { FaultTolerance = null }, Severity.Unknown, "4 of 4 members voting, fault tolerance unknown"),
            (Healthy with { Phase = MemberPhases.CatchingUp }, Severity.Unknown, "This gateway is catching up: the cluster's status is unknown"),
            (Healthy with { Phase = MemberPhases.NotAdmitted }, Severity.Critical, "This gateway's key is not admitted: it rejects writes"),
            (Healthy.Faulty("m4"), Severity.Warning, Fragile),
            (Healthy.Faulty("m4") with { Evidence = [new("m4", "key-m4", 7, 0, "prevote", "AA==")] }, Severity.Critical, $"m4 signed twice, {Fragile}"),
            (Healthy.Faulty("m3") with { Divergences = [new("m3", 7, 91, "")] }, Severity.Critical, $"m3 diverged, {Fragile}"),
            (Healthy with { Evidence = [new("m4", "old", 7, 0, "prevote", "AA==")] }, Severity.Healthy, "4 of 4 members voting, tolerates 1 faulty member"),
            (Healthy.Faulty("m3").Faulty("m4"),
                Severity.Critical, "No quorum: writes are rejected, 2 of 4 members voting"),
        ];

        Assert.All(cases, each => Assert.Equal(new QuorumSentence(each.Severity, each.Sentence), ConsensusWords.Sentence(each.View, new Text())));
    }

    [Fact]
    public void MotionText_ShowsSourceByLine_AndRevealsHiddenCharacters()
    {
        var blocks = MotionText.Blocks(JsonElement.Parse("""{"by":"甲","define":{"source":"if (a < 1) {\n  pay(\u202e);\n}"}}""")).ToList();

        Assert.Contains("\n  \"by\": \"甲\"", blocks[0]);
        Assert.DoesNotContain('\u202e', blocks[0]);
        Assert.Equal("if (a < 1) {\n  pay(⟨U+202E⟩);\n}", blocks[1]);
    }

    /// <summary>The weights are 1, 1, 1, 1, 3 and 3, so a block needs 7.</summary>
    [Theory]
    [InlineData("m1", null, Severity.Warning)]
    [InlineData("m5", null, Severity.Warning)]
    [InlineData("m2", "m1", Severity.Warning)]
    [InlineData("m5", "m1", Severity.Critical)]
    public void Without_CountsWeightAndNotMembers(string stopped, string? absent, Severity expected)
    {
        var heavy = Healthy.Members[0] with { Weight = 3 };
        var view = Healthy with { Members = [.. Healthy.Members, heavy with { Name = "m5" }, heavy with { Name = "m6" }], TotalWeight = 10, QuorumWeight = 7 };
        view = absent is null ? view : view.Faulty(absent);

        Assert.Equal(expected, ConsensusWords.Without(view, view.Members.Single(member => member.Name == stopped), new Text()).Severity);
    }
}
