namespace Quorate.Core.StateMachine.Access;

/// <summary>The bytes of everything about access: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class AccessFormat
{
    public const byte EntryTag = 101;

    private const int Since = 3;

    /// <summary>Invitations, passkeys and passwords have tags of their own, so that a node that does not know them reads nothing instead of something else.</summary>
    private const int SinceLater = 4;
    private const int SinceEmergencies = 5;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(246, ReadPut, WritePut, since: Since)
            .Add(247, ReadDelete, WriteDelete, since: Since)
            .Add(
                248,
                (ref reader) => new GatewayKeyPut(reader.String(), ReadValues(ref reader), reader.VarInt()),
                (writer, put) => writer.String(put.Id).List(put.Copies, (to, value) => to.String(value)).VarInt(put.TtlMs),
                since: SinceLater)
            .Add(249, ReadPut, WritePut, when: put => put.Kind.IsLater(), since: SinceLater)
            .Add(229, ReadDelete, WriteDelete, when: delete => delete.Kind.IsLater(), since: SinceLater)
            .Add(243, ReadPut, WritePut, when: put => put.Kind is AccessKind.Emergency, since: SinceEmergencies)
            .Add(244, ReadDelete, WriteDelete, when: delete => delete.Kind is AccessKind.Emergency, since: SinceEmergencies);
        results
            .Add(246, (ref reader) => new AccessResult.Written(reader.Bool()), (writer, written) => writer.Bool(written.Existed))
            .Add(247, (ref reader) => new AccessResult.Deleted(reader.Bool()), (writer, deleted) => writer.Bool(deleted.Existed))
            .Add(248, (ref _) => new AccessResult.NoAccount());
    }

    public static void Write(ByteWriter writer, AccessEntry entry) => writer
        .Byte((byte)entry.Kind).String(entry.Name).List(entry.Values, (to, value) => to.String(value)).Time(entry.CreatedAt).OptionalLease(entry.ExpiresAt);

    public static AccessEntry ReadEntry(ref ByteReader reader) =>
        new(reader.OneOf<AccessKind>(), reader.String(), ReadValues(ref reader), reader.Time(), reader.OptionalLease());

    private static AccessPut ReadPut(ref ByteReader reader) => new(reader.OneOf<AccessKind>(), reader.String(), ReadValues(ref reader), reader.OptionalInt64());

    private static void WritePut(ByteWriter writer, AccessPut put) =>
        writer.Byte((byte)put.Kind).String(put.Name).List(put.Values, (to, value) => to.String(value)).OptionalInt64(put.TtlMs);

    private static AccessDelete ReadDelete(ref ByteReader reader) => new(reader.OneOf<AccessKind>(), reader.String());

    private static void WriteDelete(ByteWriter writer, AccessDelete delete) => writer.Byte((byte)delete.Kind).String(delete.Name);

    private static string[] ReadValues(ref ByteReader reader) => reader.List((ref each) => each.String());
}
