namespace Quorate.Core.StateMachine.Events;

/// <summary>The bytes of everything about events: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class EventFormat
{
    public const byte EventSettingsTag = 53;
    public const byte EventTopicTag = 54;
    public const byte EventTag = 55;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                110,
                (ref reader) => new EventPublish(reader.String(), reader.OwnedBytes()),
                (writer, publish) => writer.String(publish.Topic).Json(publish.Payload.Span))
            .Add(
                111,
                (ref reader) => new EventRoute(reader.List(ReadRule), reader.OptionalInt64()),
                (writer, route) => writer.List(route.Rules, Write).OptionalInt64(route.Expected));
        results
            .Add(
                110,
                (ref reader) => new CommandResult.EventPublished(reader.OptionalInt64(), (int)reader.VarInt()),
                (writer, published) => writer.OptionalInt64(published.Sequence).VarInt(published.Forwarded))
            .Add(111, (ref reader) => new CommandResult.EventRouted(reader.VarInt()), (writer, routed) => writer.VarInt(routed.Version))
            .Add(112, (ref reader) => new CommandResult.EventRoutingMismatch(reader.VarInt()), (writer, mismatch) => writer.VarInt(mismatch.Version));
    }

    public static void Write(ByteWriter writer, BusEvent item) => writer
        .VarInt(item.Sequence)
        .VarInt(item.Index)
        .Time(item.At)
        .String(item.Topic)
        .OptionalString(item.From)
        .Bytes(item.Payload.Span)
        .OptionalString(item.Reason);

    public static BusEvent ReadEvent(ref ByteReader reader) => new(
        reader.VarInt(), reader.VarInt(), reader.Time(), reader.String(), reader.OptionalString(), reader.Bytes().ToArray(), reader.OptionalString());

    public static void Write(ByteWriter writer, TopicCount topic) => writer.String(topic.Topic).VarInt(topic.Published).VarInt(topic.LastSequence).Time(topic.LastAt);

    public static TopicCount ReadTopic(ref ByteReader reader) => new(reader.String(), reader.VarInt(), reader.VarInt(), reader.Time());

    public static void Write(ByteWriter writer, EventRouting routing) => writer.VarInt(routing.Version).List(routing.Rules, Write);

    public static EventRouting ReadRouting(ref ByteReader reader) => new(reader.VarInt(), reader.List(ReadRule));

    public static void Write(ByteWriter writer, EventCounters counters) =>
        writer.VarInt(counters.Published).VarInt(counters.Forwarded).VarInt(counters.Dropped);

    public static EventCounters ReadCounters(ref ByteReader reader) => new(reader.VarInt(), reader.VarInt(), reader.VarInt());

    private static void Write(ByteWriter writer, RoutingRule rule) => writer.String(rule.Pattern).Byte((byte)rule.Action).OptionalString(rule.Target);

    private static RoutingRule ReadRule(ref ByteReader reader) => new(reader.String(), reader.OneOf<RoutingAction>(), reader.OptionalString());
}
