using System.Text;
using System.Text.RegularExpressions;
using Quorate.Gateway.Consortium.Anchoring;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting;
using Quorate.Tendermint.Chain;

namespace Quorate.Cli;

/// <summary>The anchor that contains a receipt's header.</summary>
/// <param name="Rewritten">The account later anchored blocks for a second time, so another history may exist.</param>
internal sealed record AnchorReport(
    long ChainId, string Account, string Transaction, long Block, string Time, long Confirmations, long FirstHeight, long LastHeight, bool Rewritten);

/// <summary>Checks a receipt against the anchors of one account. The EVM chain's endpoint is trusted, and the gateway is not.</summary>
internal sealed partial class AnchorCheck(Call call, Uri url, string account)
{
    private const string ProofField = "anchorProof";

    /// <returns>Null if no anchor is to be checked.</returns>
    public static AnchorCheck? Of(Call call)
    {
        var url = call.Get(ReceiptCommands.AnchorUrl);
        if (call.Get(ReceiptCommands.AnchorAccount) is not { } account)
        {
            return (url ?? call.Get(ReceiptCommands.Save)) is null
                ? null
                : throw new ExitException(Exit.Usage, "--anchor-url and --save need --anchor-account.");
        }

        return new(
            call,
            AnchoringOptions.UrlOf(url ?? Environment.GetEnvironmentVariable(ReceiptCommands.AnchorUrlVariable))
                ?? throw new ExitException(Exit.Usage, $"--anchor-url or {ReceiptCommands.AnchorUrlVariable} {AnchoringOptions.UrlRule}."),
            Address().IsMatch(account) ? account : throw new ExitException(Exit.Usage, "--anchor-account must be an address: 0x and 40 hexadecimal digits."));
    }

    /// <param name="receipt">The receipt file, which may contain a saved proof.</param>
    public async Task<AnchorReport> RunAsync(Header header, JsonElement receipt)
    {
        using var chain = new EvmChain(url, account, header.Cluster);
        try
        {
            var (id, head) = (await chain.CallAsync("eth_chainId", [], EvmChain.Number, call.Stop), await chain.HeadAsync(call.Stop));
            var (mined, repeated) = Choose(await chain.AnchorsAsync(head, newestOnly: false, call.Stop), header.Height, id);
            var proof = await ProveAsync(mined, header, receipt);
            var time = await chain.CallAsync("eth_getBlockByNumber", [EvmChain.Hex(mined.Block), false], TimeOf, call.Stop);
            if (call.Get(ReceiptCommands.Save) is { } path)
            {
                var fields = receipt.EnumerateObject().ToDictionary(field => field.Name, field => (object)field.Value);
                fields[ProofField] = proof;
                await using var file = PrivateFile.CreateNew(path);
                await file.WriteAsync(Encoding.UTF8.GetBytes(JsonText.Of(fields) + "\n"));
                Disk.Sync(file);
            }

            if (repeated is not null)
            {
                Call.Complain($"{Rewrite(repeated)} This receipt belongs to the history that was anchored first.");
            }

            var confirmations = head.Block - mined.Block + 1;
            return new(id, account, mined.Transaction, mined.Block, time, confirmations, mined.Anchor.First, mined.Anchor.Last, repeated is not null);
        }
        catch (EvmChainException error)
        {
            throw new ExitException(Exit.Unavailable, $"The anchor was not checked. {error.Message}");
        }

        static string TimeOf(JsonElement block) => $"{DateTimeOffset.FromUnixTimeSeconds(EvmChain.Number(block.GetProperty("timestamp"))).UtcDateTime:s}Z";
    }

    [GeneratedRegex(@"^0x[0-9a-fA-F]{40}\z")]
    private static partial Regex Address();

    private static string Rewrite(MinedAnchor repeated) =>
        $"The history may have been rewritten: transaction {repeated.Transaction} anchors blocks from {repeated.Anchor.First} on, behind an earlier anchor.";

    /// <summary>A gateway anchors each height once, in order. The first anchor that breaks this rule and all later ones prove nothing.</summary>
    private (MinedAnchor Covering, MinedAnchor? Repeated) Choose(AnchorHistory history, long height, long chainId)
    {
        var repeated = history.Repeated;
        var ordered = history.Anchors.TakeWhile(mined => mined != repeated).ToList();
        var last = ordered.LastOrDefault()?.Anchor.Last ?? 0;
        return ordered.Find(mined => mined.Anchor.Covers(height)) is { } covering ? (covering, repeated)
            : repeated is not null ? throw new ExitException(Exit.Failed, $"The receipt is not anchored. {Rewrite(repeated)}")
            : height < last ? throw new ExitException(Exit.Failed, $"The receipt is not anchored. The anchors of {account} omit header {height}.")
            : throw new ExitException(Exit.Busy, $"The receipt is not anchored yet. It needs header {height}, and on chain {chainId}, {account} has anchored "
                + (last == 0 ? "no block of this cluster." : $"blocks up to {last}.")
                + (history.IsLagging ? " The endpoint's logs omit a newer anchor." : ""));
    }

    private async Task<AnchorProofView> ProveAsync(MinedAnchor mined, Header header, JsonElement receipt)
    {
        var (anchor, isSaved) = (mined.Anchor, receipt.TryGetProperty(ProofField, out var saved));
        var source = isSaved ? $"The receipt's '{ProofField}'" : "The gateway's proof";
        try
        {
            var proof = isSaved
                ? saved.Deserialize<AnchorProofView>(JsonSerializerOptions.Web) ?? throw new FormatException()
                : await call.Client.GetAnchorProofAsync(anchor.First, anchor.Last, header.Height, call.Stop);
            Hash[] path = [.. proof.Path.Select(Hash.Parse)];
            return anchor.Proves(header.Height, header.ComputeHash(), path) ? proof
                : throw new ExitException(Exit.Failed, anchor.Proves(header.Height, Hash.Parse(proof.HeaderHash), path)
                    ? $"The receipt contradicts the anchor: transaction {mined.Transaction} contains another header {header.Height}."
                    : $"{source} does not match the anchor in transaction {mined.Transaction}. The history may have been rewritten.");
        }
        catch (Exception error) when (isSaved && error is JsonException or FormatException or ArgumentNullException)
        {
            throw new ExitException(Exit.Usage, $"{source} is corrupt.");
        }
    }
}
