using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>The bytes of commands and results about documents. Never reuse a tag.</summary>
internal static class DocumentFormat
{
    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                120,
                (ref reader) => new CollectionCreate(reader.String(), reader.OneOf<ConflictStrategy>()),
                (writer, create) => writer.String(create.Collection).Byte((byte)create.Strategy))
            .Add(
                124,
                (ref reader) => new CollectionCreate(reader.String(), reader.OneOf<ConflictStrategy>()) { Losers = reader.OneOf<LoserPolicy>() },
                (writer, create) =>
                    writer.String(create.Collection).Byte((byte)create.Strategy).Byte((byte)create.Losers),
                when: create => create.Losers != LoserPolicy.Default,
                since: 12)
            .Add(121, (ref reader) => new CollectionDrop(reader.String()), (writer, drop) => writer.String(drop.Collection))
            .Add(
                122,
                (ref reader) => new DocumentPut(reader.String(), reader.String(), reader.OptionalString(), reader.String(), reader.OwnedBytes()),
                (writer, put) => writer.String(put.Collection).String(put.Key).OptionalString(put.Expected).String(put.Region).Json(put.Value.Span))
            .Add(
                123,
                (ref reader) => new DocumentDelete(reader.String(), reader.String(), reader.OptionalString(), reader.String()),
                (writer, delete) => writer.String(delete.Collection).String(delete.Key).OptionalString(delete.Expected).String(delete.Region));
        results
            .Add(120, (ref reader) => new DocumentResult.CollectionReady(reader.Bool()), (writer, ready) => writer.Bool(ready.Created))
            .Add(121, (ref reader) => new DocumentResult.CollectionDiffers(reader.OneOf<ConflictStrategy>()), (writer, differs) => writer.Byte((byte)differs.Strategy))
            .Add(122, (ref reader) => new DocumentResult.CollectionDropped(reader.VarInt()), (writer, dropped) => writer.VarInt(dropped.Documents))
            .Add(123, (ref _) => new DocumentResult.CollectionNotFound())
            .Add(124, (ref reader) => new DocumentResult.TooManyCollections((int)reader.VarInt()), (writer, many) => writer.VarInt(many.Limit))
            .Add(
                125,
                (ref reader) => new DocumentResult.Written(reader.String(), reader.VarInt(), reader.Bool()),
                (writer, written) => writer.String(written.Rev).VarInt(written.Sequence).Bool(written.Created))
            .Add(126, (ref reader) => new DocumentResult.Deleted(reader.String(), reader.VarInt()), (writer, deleted) => writer.String(deleted.Rev).VarInt(deleted.Sequence))
            .Add(127, (ref _) => new DocumentResult.NotFound())
            .Add(128, (ref reader) => new DocumentResult.Conflict(reader.Optional(VersionFormat.ReadDocument)), (writer, conflict) => writer.Optional(conflict.Current, VersionFormat.Write));
    }
}
