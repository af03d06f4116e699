using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Bonds and evidence in a cluster with proof of stake.</summary>
internal static class StakeCommands
{
    private static readonly Argument<long> Amount = new("amount") { Description = "A positive amount of credit." };
    private static readonly Argument<string> Proof = Word(
        "proof", "The votes in Base64, from 'quorate consortium -o json' at any member. Default: the standard input.", isOptional: true);
    private static readonly Option<string> As = Flag<string>(
        "--as", "Act as this member, which must run in the gateway's process. Default: the gateway's own.");

    public static Command Create() => new Command("stake", "Proof of stake: shows bonds, weights, fees and slashings, or changes a member's bond.")
    {
        new Command("bond", "Moves credit from the member's account into its bond.") { Amount, As, MotionCommands.Force }
            .Runs(async call => Print(call, await call.Client.BondAsync(RequestOf(call), call.Reason, call.Stop))),
        new Command("unbond", "Lowers the member's bond. The credit returns after the unbonding period.") { Amount, As, MotionCommands.Force }
            .Runs(async call => Print(call, await call.Client.UnbondAsync(RequestOf(call), call.Reason, call.Stop))),
        new Command("evidence", "Submits two conflicting votes, which burns the signer's bond and removes the signer.") { Proof, As }.Runs(SubmitAsync),
    }.Runs(ShowAsync);

    private static BondRequest RequestOf(Call call) => new(call.Get(Amount), call.Get(As)) { Force = MotionCommands.IsForced(call) };

    private static async Task ShowAsync(Call call)
    {
        var stake = await call.Client.GetStakeAsync(call.Stop);
        string?[] headline =
        [
            $"Bonded: {stake.Members.Sum(member => member.Stake)}.",
            stake.WeightCap is { } cap ? $"Weights are capped at {cap}." : null,
            .. stake.Slashings.Select(it => $"{it.Member} was slashed for its votes at height {it.Height}, and lost {it.Burned}."),
        ];
        call.PrintTable(
            stake, ["MEMBER", "STAKE", "WEIGHT", "UNBONDING", "NEXT_RELEASE", "FEES", "AVAILABLE", "ACCOUNT"],
            stake.Members.Select(it => new object?[]
            {
                it.Name, it.Stake, it.Weight, it.Unbonding, it.Unbondings is [var next, ..] ? next.ReleaseAt : null, it.Fees, it.Available, it.Account,
            }),
            string.Join(' ', headline.OfType<string>()));
    }

    private static async Task SubmitAsync(Call call)
    {
        var proof = await OrInputAsync(call.Get(Proof), call.Stop);
        var slashed = await call.Client.SubmitEvidenceAsync(new(proof, call.Get(As)), call.Reason, call.Stop);
        call.Print(slashed, $"{slashed.Member} was slashed, and lost {slashed.Burned}.");
    }

    private static void Print(Call call, BondResponse bond) => call.Print(
        bond, $"{bond.Member}: stake {bond.Stake}, weight {bond.Weight}{(bond.Weight < bond.Stake ? " (capped)" : "")}, unbonding {bond.Unbonding}");
}
