namespace Quorate.EndToEnd;

[Trait("Category", "Slow")]
public sealed class StakeSampleTests
{
    /// <summary>The fee of 100 is split by the weights 1549, 1200, 1100 and 800, and two units wait for later fees.</summary>
    [TerminalFact]
    [Trait("Category", "Extended")]
    public async Task Sample_bonds_splitsFees_andSlashesAMember()
    {
        var output = await Terminal.RunAsync($"'{Paths.Repository}samples/Consortium/stake.sh' {FreePort.Next()}", gateway: null);

        string[] expected =
        [
            @"m1: stake 6300, weight 1649 \(capped\), unbonding 0 m4: stake 800, weight 800, unbonding 200",
            @"Bonded: 9400\. Weights are capped at 1549\..* m1 +6300 +1549 +0 +- +33 +4033 .* m2 +1200 +1200 +0 +- +25 ",
            @" m4 +800 +800 +200 +\d{4}-\S+ \S+ +17 ",
            @"Bonded: 8600\..* m4 was slashed for its votes at height \d+, and lost 1000\.",
        ];
        Assert.All(expected, pattern => Assert.Matches(pattern, output));
    }

    /// <summary>As printed in the guide.</summary>
    [TerminalFact]
    public async Task Genesis_takesBondsAndCredit_onlyWithProofOfStake()
    {
        var create = Terminal.Blocks("docs/guides/stake-links-anchors.md").First(block => block.Contains("--proof-of-stake", StringComparison.Ordinal));

        var output = await Terminal.RunAsync(
            $"""
            for name in alpha beta gamma delta; do quorate consortium init $name >$name.pub; done
            {create}
            quorate genesis show genesis.json
            code quorate genesis create a.json --name a --member "a:A:$(cat alpha.pub)" --credit 5
            code quorate genesis create b.json --name b --member "a:A:$(cat alpha.pub)" --proof-of-stake --unbonding-period 14d
            """,
            gateway: null);

        Assert.Matches("unbonding period +1814400000 ms .*alpha, weight 3000, stake 3000, credit 5000, Alpha Bank.* 64 64$", output);
    }
}
