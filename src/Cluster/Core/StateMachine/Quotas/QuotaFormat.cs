namespace Quorate.Core.StateMachine.Quotas;

/// <summary>The bytes of commands and results about the quota. Never reuse a tag.</summary>
internal static class QuotaFormat
{
    public const byte QuotaTag = 95;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands.Add(220, (ref reader) => new QuotaSet(reader.VarInt()), (writer, set) => writer.VarInt(set.Bytes));
        results.Add(
            220,
            (ref reader) => new CommandResult.QuotaExceeded(reader.VarInt(), reader.VarInt()),
            (writer, exceeded) => writer.VarInt(exceeded.Bytes).VarInt(exceeded.Quota));
        results.Add(
            219,
            (ref reader) => new CommandResult.WorkExceeded(reader.VarInt()),
            (writer, exceeded) => writer.VarInt(exceeded.Limit));
    }
}
