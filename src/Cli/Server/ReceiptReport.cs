using System.Globalization;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Gateway.Consortium.Governance;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Cli;

/// <summary>What <c>quorate verify</c> prints. Everything in it is decoded from bytes that the receipt proves.</summary>
internal static class ReceiptReport
{
    private const int EmptyEnvelopeBytes = 10;

    public static void Print(Call call, Genesis genesis, int changes, VerifiedReceipt proved, AnchorReport? anchor)
    {
        var (unixMs, outcome) = proved.Leaf switch
        {
            CommandLeaf leaf => (leaf.UnixMs, leaf.Outcome),
            WaitEndLeaf leaf => (leaf.UnixMs, leaf.Outcome),
            _ => ((long?)null, (LeafOutcome?)null),
        };
        var envelope = proved.Command is { } data ? Decode(data) : null;
        var proposed = envelope?.Command is MotionPropose motion ? ChangeOf(motion.Change) : null;
        var report = new
        {
            Valid = true,
            Cluster = genesis.Name,
            GenesisHash = genesis.Hash.ToString(),
            Height = proved.Header.Height - 1,
            Signers = proved.Signers.Select(signer => signer.Name).ToArray(),
            SignedWeight = proved.Signers.Sum(signer => signer.Weight),
            proved.Validators.TotalWeight,
            MemberChanges = changes,
            proved.Leaf.Index,
            Time = unixMs is { } ms ? TextOf(ms) : null,
            Member = proved.Request is { Member: not "" } request ? request.Member : null,
            Account = envelope?.Audit is { Account: not "" } audit ? audit.Account : null,
            envelope?.Reason,
            Fence = Describe(envelope?.Fence),
            Command = Describe(proposed is null ? envelope?.Command : (MotionPropose)envelope!.Command with { Change = default }),
            Proposed = Describe(proposed),
            CommandHash = proved.Request?.CommandHash.ToString(),
            Result = Describe(outcome is null ? proved.Leaf : outcome.Result),
            ResultHash = outcome?.Digest.ToString(),
            Anchor = anchor,
        };
        (string Name, object? Value)[] fields =
        [
            ("cluster", $"{report.Cluster}, genesis {report.GenesisHash}"),
            ("entry", $"{report.Index} in block {report.Height}"),
            ("time", report.Time),
            ("member", report.Member),
            ("account", report.Account is null ? null : $"{report.Account}, as the member states"),
            ("reason", report.Reason),
            ("fence", report.Fence),
            ("command", (object?)report.Command ?? (report.CommandHash is null ? "not proved" : $"not shown; SHA-256 {report.CommandHash}")),
            ("proposed", report.Proposed),
            ("result", (object?)report.Result ?? $"longer than {LeafOutcome.MaxBytes >> 10} KiB; SHA-256 {report.ResultHash}"),
            ("signed by", $"{string.Join(", ", report.Signers)} (weight {report.SignedWeight} of {report.TotalWeight})"),
            ("member changes", changes),
            ("anchored", anchor is null ? null : $"{anchor.Time} on chain {anchor.ChainId}, block {anchor.Block} (confirmations: {anchor.Confirmations})"),
            ("anchor", anchor is null ? null : $"transaction {anchor.Transaction} of {anchor.Account}"),
        ];
        call.PrintFields(report, $"The receipt is valid{(anchor is null ? "" : " and anchored")}. The members committed this result:", fields);
    }

    /// <summary>A member can sign bytes that are not a command. Their result is <c>malformed</c>.</summary>
    private static CommandEnvelope? Decode(ReadOnlyMemory<byte> data)
    {
        try
        {
            return CommandCodec.Decode(data, out _);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>A motion contains a command without its envelope, and an empty envelope consists of zeros.</summary>
    private static Core.StateMachine.Command? ChangeOf(ReadOnlyMemory<byte> body) => Decode((byte[])[.. new byte[EmptyEnvelopeBytes], .. body.Span])?.Command;

    private static string TextOf(long unixMs) => DateTimeOffset
        .FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()))
        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static JsonElement? Describe(object? value) => value is null ? null : CommandJson.Of(value);
}
