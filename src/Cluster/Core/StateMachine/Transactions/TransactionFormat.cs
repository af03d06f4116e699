namespace Quorate.Core.StateMachine.Transactions;

/// <summary>The bytes of commands that are made of commands, and of their results. Never reuse a tag.</summary>
internal static class TransactionFormat
{
    /// <summary>Declared here because that command contains a transaction, and so must not be part of one.</summary>
    public const byte ProcedureCommitTag = 82;

    /// <summary>Declared here because that result contains another, and so must not be part of one.</summary>
    public const byte VotedTag = 93;

    private const byte BatchTag = 40;
    private const byte TransactionTag = 90;
    private const byte ConditionalTag = 254;
    private const byte BatchedTag = 42;
    private const byte DoneTag = 90;
    private const byte RefusedTag = 91;

    /// <summary>Primitives with conditions of their own add them, as they do commands and results.</summary>
    public static readonly TaggedFormat<Condition> Conditions = new TaggedFormat<Condition>("condition")
        .Add(
            1,
            (ref reader) => new KvCondition(reader.String(), reader.OneOf<KvField>(), reader.OneOf<Relation>(), reader.VarInt()),
            (writer, key) => writer.String(key.Key).Byte((byte)key.Field).Byte((byte)key.Relation).VarInt(key.Operand))
        .Add(
            2,
            (ref reader) => new KvValueCondition(reader.String(), reader.Bool(), reader.OwnedBytes()),
            (writer, value) => writer.String(value.Key).Bool(value.Equal).Json(value.Value.Span))
        .Add(
            3,
            (ref reader) => new LockCondition(reader.String(), reader.OptionalString(), reader.VarInt()),
            (writer, held) => writer.String(held.Name).OptionalString(held.Owner).VarInt(held.Token))
        .Add(
            4,
            (ref reader) => new LockHeldCondition(reader.String(), reader.OptionalString(), reader.Bool()),
            (writer, held) => writer.String(held.Name).OptionalString(held.Owner).Bool(held.Held))
        .Add(
            5,
            (ref reader) => new QueueCondition(reader.String(), reader.OneOf<QueueField>(), reader.OneOf<Relation>(), reader.VarInt()),
            (writer, queue) => writer.String(queue.Name).Byte((byte)queue.Field).Byte((byte)queue.Relation).VarInt(queue.Operand))
        .Add(6, (ref reader) => new QueueExistsCondition(reader.String(), reader.Bool()), (writer, queue) => writer.String(queue.Name).Bool(queue.Exists))
        .Add(
            7,
            (ref reader) => new ElectionCondition(reader.String(), reader.OptionalString(), reader.OptionalInt64(), reader.Bool()),
            (writer, election) => writer.String(election.Name).OptionalString(election.Leader).OptionalInt64(election.Token).Bool(election.Led))
        .Add(
            8,
            (ref reader) => new DocumentCondition(reader.String(), reader.String(), reader.String(), reader.Bool()),
            (writer, document) => writer.String(document.Collection).String(document.Key).String(document.Rev).Bool(document.Equal));

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(BatchTag, (ref reader) => new Batch(ReadBatch(ref reader)), (writer, batch) => writer.List(batch.Commands, commands.Write))
            .Add(TransactionTag, ReadTransaction, Write)
            .Add(
                ConditionalTag,
                (ref reader) => ReadTransaction(ref reader, takesConditions: true),
                Write,
                when: transaction => transaction.ExpectsRevision,
                since: 12);
        results
            .Add(BatchedTag, (ref reader) => new CommandResult.Batched(reader.List(ReadResult)), (writer, batched) => writer.List(batched.Results, results.Write))
            .Add(
                DoneTag,
                (ref reader) => new CommandResult.TransactionDone(reader.VarInt(), reader.Bool(), reader.List(ReadResult)),
                (writer, done) => writer.VarInt(done.Index).Bool(done.Succeeded).List(done.Results, results.Write))
            .Add(
                RefusedTag,
                (ref reader) => new CommandResult.TransactionRefused(reader.Bool(), (int)reader.VarInt(), ReadResult(ref reader)),
                (writer, refused) => writer.Bool(refused.Succeeded).VarInt(refused.Operation).Item(refused.Refusal, results.Write));
    }

    private static Command[] ReadBatch(ref ByteReader reader)
    {
        var commands = reader.List(ReadCommand);
        return commands.Length is > 0 and <= Batch.MaxCommands ? commands : throw new FormatException($"a batch of {commands.Length} commands is not of this version");
    }

    public static void Write(ByteWriter writer, Transaction transaction) =>
        writer.List(transaction.Compare, Conditions.Write).List(transaction.Then, WriteCommand).List(transaction.Else, WriteCommand);

    public static Transaction ReadTransaction(ref ByteReader reader) =>
        ReadTransaction(ref reader, takesConditions: false);

    private static Transaction ReadTransaction(ref ByteReader reader, bool takesConditions)
    {
        var transaction = new Transaction(
            reader.List(Conditions.Read),
            ReadBranch(ref reader, takesConditions),
            ReadBranch(ref reader, takesConditions));
        var count = transaction.Compare.Count + transaction.Then.Count + transaction.Else.Count;
        return count <= Transaction.MaxOperations
            ? transaction
            : throw new FormatException($"a transaction of {count} conditions and operations is not of this version");
    }

    private static Command[] ReadBranch(ref ByteReader reader, bool takesConditions)
    {
        var commands = reader.List(ReadCommand);
        var claims = new TransactionClaims();
        foreach (var command in commands)
        {
            if (!Transaction.Allows(command) || (command.ExpectsRevision && !takesConditions))
            {
                throw new FormatException($"{command.GetType().Name} does not belong in a transaction");
            }

            if (claims.Add(command) is { } twice)
            {
                throw new FormatException($"a branch changes {twice} twice");
            }
        }

        return commands;
    }

    private static void WriteCommand(ByteWriter writer, Command command) => StateFormats.Commands.Write(writer, command);

    /// <summary>Checked before it is read: a batch in a batch in a batch must not exhaust the stack.</summary>
    public static Command ReadCommand(ref ByteReader reader) =>
        reader.Peek() is BatchTag or TransactionTag or ConditionalTag or ProcedureCommitTag
        ? throw new FormatException("a command that is made of commands holds another such")
        : StateFormats.Commands.Read(ref reader);

    /// <summary>As <see cref="ReadCommand"/>.</summary>
    private static CommandResult ReadResult(ref ByteReader reader) => reader.Peek() is BatchedTag or DoneTag or RefusedTag or VotedTag
        ? throw new FormatException("the result of several commands holds one of several")
        : StateFormats.Results.Read(ref reader);
}
