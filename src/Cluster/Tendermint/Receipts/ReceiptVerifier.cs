using System.Diagnostics.CodeAnalysis;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Receipts;

/// <summary>
/// A sequential light client. Trust begins with the members of the genesis file, and passes to each next set through a header that a quorum of
/// the previous set committed. An omitted change cannot help a forger, because every header names the hash of the set that commits it.
/// </summary>
internal sealed class ReceiptVerifier(Genesis genesis, IVerifier verifier)
{
    /// <summary>Each trusted set, with the height after which it votes.</summary>
    private readonly List<(long After, ValidatorSet Members)> _sets = [(0, genesis.Validators)];

    public VerifiedReceipt Verify(Receipt receipt)
    {
        foreach (var (announcement, next) in receipt.Changes)
        {
            var height = announcement.Header.Height;
            Require(height > _sets[^1].After && height < receipt.Result.Header.Header.Height, $"The change of members in block {height} is out of order.");
            var members = CheckCommit(announcement, _sets[^1].Members);
            Require(announcement.Header.NextValidators == next.Hash && next.Hash != members.Hash, $"Block {height} does not announce this change of members.");
            _sets.Add((height, next));
        }

        var (leaf, validators) = CheckProof(receipt.Result);
        var request = leaf as CommandLeaf;
        if (receipt.Request is { } proof)
        {
            request = CheckProof(proof).Leaf as CommandLeaf;
            Require(leaf is WaitEndLeaf end && request?.Index == end.Ticket, "The result does not belong to the receipt's waiting request.");
        }

        if (receipt.Command is { } command)
        {
            Require(request?.CommandHash == Hash.Of(command.Span), "The result does not belong to the receipt's command.");
        }

        var (header, commit) = receipt.Result.Header;
        Validator[] signers = [.. validators.Members.Where(member => commit.Signatures.Any(signature => signature.Signer == member.Key))];
        return new(leaf, header, validators, signers) { Request = request, Command = receipt.Command };
    }

    private static void Require([DoesNotReturnIf(false)] bool condition, string message)
    {
        if (!condition)
        {
            throw new InvalidReceiptException(message);
        }
    }

    private (ResultLeaf Leaf, ValidatorSet Validators) CheckProof(ResultProof proof)
    {
        var header = proof.Header.Header;
        Require(header.Height > 1, "The first block has no results.");
        var validators = CheckCommit(proof.Header, _sets.FindLast(set => set.After < header.Height).Members);
        Require(Merkle.RootOf(proof.Leaf.Span, proof.Path) == header.Results, $"The result is not among those that block {header.Height} commits.");
        try
        {
            // Only now, so that the decoders of results never see bytes that the members did not sign.
            return (ResultLeaf.Decode(proof.Leaf), validators);
        }
        catch (FormatException error)
        {
            throw new InvalidReceiptException($"The members signed a result that this release of Quorate cannot read ({error.Message}). Upgrade it.");
        }
    }

    private ValidatorSet CheckCommit(SignedHeader signed, ValidatorSet members)
    {
        var (header, commit) = signed;
        Require(header.Cluster == genesis.Hash, $"The receipt is from another cluster: its genesis hash is {header.Cluster}, not {genesis.Hash}.");
        Require(header.Validators == members.Hash, $"No proved change of members leads from the genesis file to the members of block {header.Height}.");
        Require(commit.Commits(header, members, verifier), $"Block {header.Height} lacks valid signatures from over two thirds of the members' weight.");
        return members;
    }
}
