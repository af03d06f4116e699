namespace Quorate.Core.Raft;

/// <summary>The bytes of an <see cref="Introduction"/>. Reading answers or throws <see cref="FormatException"/>.</summary>
public static class IntroductionCodec
{
    public static void Write(ByteWriter writer, Introduction introduction)
    {
        writer.String(introduction.Name);
        writer.String(introduction.Incarnation);
        writer.Byte((byte)introduction.Stage);
        WriteNames(writer, introduction.Peers);
        writer.Bool(introduction.Founding is not null);
        if (introduction.Founding is { } founding)
        {
            WriteNames(writer, [.. founding.Founders.SelectMany(founder => (string[])[founder.Name, founder.Incarnation])]);
        }

        writer.String(introduction.Cluster.Value ?? "");
        WriteNames(writer, introduction.Voters);
        writer.Bool(introduction.HasLeader);
    }

    public static Introduction Read(ref ByteReader reader) =>
        new(reader.String(), reader.String(), ReadStage(ref reader), ReadNames(ref reader), reader.Bool() ? ReadFounding(ref reader) : null,
            new ClusterId(reader.String()), ReadNames(ref reader), reader.Bool());

    private static ArrivalStage ReadStage(ref ByteReader reader)
    {
        var stage = (ArrivalStage)reader.Byte();
        return stage is >= ArrivalStage.Empty and <= ArrivalStage.Member ? stage : throw new FormatException($"{(byte)stage} is not a valid join stage");
    }

    private static Founding ReadFounding(ref ByteReader reader)
    {
        var names = ReadNames(ref reader);
        return names.Count % 2 == 0
            ? new Founding([.. names.Chunk(2).Select(pair => new Founder(pair[0], pair[1]))])
            : throw new FormatException("an initial member has no incarnation");
    }

    internal static void WriteNames(ByteWriter writer, IReadOnlyList<string> names)
    {
        writer.VarInt(names.Count);
        foreach (var name in names)
        {
            writer.String(name);
        }
    }

    internal static List<string> ReadNames(ref ByteReader reader)
    {
        // Grows with what is really there, not with what a count promises.
        var names = new List<string>();
        for (var left = reader.Count(); left > 0; left--)
        {
            names.Add(reader.String());
        }

        return names;
    }
}
