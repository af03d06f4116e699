using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.StateMachine.Definitions;

/// <summary>
/// Changes or deletes an object only if it has the expected revision, or the expected <see cref="ContentRevision"/>.
/// </summary>
/// <param name="Expected">0: it must not exist. <see cref="KvTable.AnyRevision"/>: it must exist.</param>
/// <param name="Change">
/// A command that <see cref="DefinitionRevision.Covers"/> or <see cref="ObjectRevision.Covers"/> accepts.
/// </param>
public sealed record ConditionalChange(long Expected, Command Change) : Command
{
    private const int DefinitionsSince = 10;
    private const int ObjectsSince = 12;
    private const byte CommandTag = 251;
    private const byte MergeTag = 253;
    private const byte ResultTag = 251;
    private const byte OutdatedTag = 253;

    /// <summary>
    /// Whether the gateway has set the condition, because it completed the change with stored settings. The condition is
    /// then no part of the caller's request: a retry may have another, and its failure is not remembered.
    /// </summary>
    public bool IsMerge { get; init; }

    internal override int Since => IsMerge || ObjectRevision.Covers(Change) ? ObjectsSince : DefinitionsSince;

    /// <summary>The command without its condition, for code that describes or classifies it.</summary>
    public static Command Unwrap(Command command)
    {
        if (command is ConditionalChange conditional)
        {
            return conditional.Change;
        }

        return command;
    }

    /// <summary>The revision of the object that a command would change; 0 if it does not exist.</summary>
    public static long RevisionOf(ClusterState state, Command change)
    {
        if (ObjectRevision.Covers(change))
        {
            return ObjectRevision.Of(state, change);
        }

        return DefinitionRevision.Of(state, change);
    }

    /// <summary>The result if the condition does not hold; otherwise null.</summary>
    /// <param name="format">The log format whose rules apply.</param>
    public RevisionDiffers? Compare(ClusterState state, int format)
    {
        var current = RevisionOf(state, Change);
        if (DefinitionRevision.Matches(Expected, current))
        {
            return null;
        }

        if (LogRules.Of(format).BindsConfirmations && Expected == ContentRevision.Of(state, Change))
        {
            return null;
        }

        return new RevisionDiffers(current) { IsOfMerge = IsMerge };
    }

    /// <summary>Whether the cluster's log format can check this condition.</summary>
    public bool IsSupported(ClusterState state)
    {
        var format = state.Formats.Version;
        if (LogRules.Of(format).BindsConfirmations)
        {
            return true;
        }

        return format >= Since && Expected != ContentRevision.Of(state, Change);
    }

    internal static void DeclareFormat(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands.Add(CommandTag, Read, Write, since: DefinitionsSince);
        commands.Add(
            MergeTag,
            (ref reader) => Read(ref reader) with { IsMerge = true },
            Write,
            when: conditional => conditional.IsMerge,
            since: ObjectsSince);
        results.Add(
            ResultTag,
            (ref reader) => new RevisionDiffers(reader.VarInt()),
            (writer, differs) => writer.VarInt(differs.Current));
        results.Add(
            OutdatedTag,
            (ref reader) => new RevisionDiffers(reader.VarInt()) { IsOfMerge = true },
            (writer, differs) => writer.VarInt(differs.Current),
            when: differs => differs.IsOfMerge);
    }

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        Compare(state, context.Format) ?? state.Carry(Change, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => Change.Growth(state, context);

    internal override void Declare(Footprint footprint) => Change.Declare(footprint);

    private static void Write(ByteWriter writer, ConditionalChange conditional) =>
        writer.VarInt(conditional.Expected).Item(conditional.Change, StateFormats.Commands.Write);

    private static ConditionalChange Read(ref ByteReader reader)
    {
        var expected = reader.VarInt();

        // The tag is checked first, so that nested commands cannot exhaust the stack.
        if (reader.Peek() is CommandTag or MergeTag)
        {
            throw new FormatException("a conditional change contains another");
        }

        var change = Transactions.TransactionFormat.ReadCommand(ref reader);
        if (!DefinitionRevision.Covers(change) && !ObjectRevision.Covers(change))
        {
            throw new FormatException("a conditional change contains a command without a revision");
        }

        return new ConditionalChange(expected, change);
    }
}

/// <summary>The object does not have the expected revision. Nothing was changed.</summary>
/// <param name="Current">0 if it does not exist.</param>
public sealed record RevisionDiffers(long Current) : CommandResult
{
    /// <summary>See <see cref="ConditionalChange.IsMerge"/>.</summary>
    public bool IsOfMerge { get; init; }

    internal override bool IsTransient => IsOfMerge;
}
