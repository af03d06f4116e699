using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Receipts;

/// <summary>A command's result as a leaf records it.</summary>
/// <param name="Result">The result without message texts; null if its encoding is longer than <see cref="MaxBytes"/>.</param>
/// <param name="Digest">The SHA-256 digest of that encoding.</param>
public sealed record LeafOutcome(CommandResult? Result, Hash Digest)
{
    /// <summary>Members store leaves with their blocks, and a short command can have a result of many megabytes.</summary>
    public const int MaxBytes = 16 << 10;

    internal static void Write(ByteWriter writer, CommandResult result)
    {
        var encoded = new ByteWriter(64).Item(WithoutMessages(result), ResultCodec.Write).WrittenSpan;
        _ = encoded.Length <= MaxBytes ? writer.Bool(true).Bytes(encoded) : writer.Bool(false).Hash(Hash.Of(encoded));
    }

    internal static LeafOutcome Read(ref ByteReader reader)
    {
        if (!reader.Bool())
        {
            return new(null, reader.Hash());
        }

        var encoded = reader.Bytes();
        return new(ChainCodec.Decode(encoded, ResultCodec.Read), Hash.Of(encoded.Span));
    }

    /// <summary>Members on different releases or runtimes may word a message differently, and must still compute the same root.</summary>
    private static CommandResult WithoutMessages(CommandResult result) => result switch
    {
        CommandResult.Malformed => new CommandResult.Malformed(""),
        WorkflowResult.Invalid invalid => invalid with { Reason = "" },
        WorkflowResult.Conflict => new WorkflowResult.Conflict(""),
        ExchangeResult.CoordinatorRefused refused => refused with { Detail = "" },
        CommandResult.Batched batch => batch with { Results = [.. batch.Results.Select(WithoutMessages)] },
        CommandResult.TransactionDone done => done with { Results = [.. done.Results.Select(WithoutMessages)] },
        CommandResult.TransactionRefused refused => refused with { Refusal = WithoutMessages(refused.Refusal) },
        ConsortiumResult.Voted { Outcome: { } outcome } voted => voted with { Outcome = WithoutMessages(outcome) },
        _ => result,
    };
}
