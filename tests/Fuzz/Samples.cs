using System.IO.Compression;
using Quorate.Core.Clocks;
using Quorate.Core.Codec;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Node.Storage;

namespace Quorate.Fuzz;

/// <summary>Valid values from which seeds are built.</summary>
internal static class Samples
{
    public static readonly NodeId N1 = new("n1");
    public static readonly NodeId N2 = new("n2");
    public static readonly Membership Members = new([N1, N2], [N1], [new("n3")]);
    public static readonly SnapshotMeta Meta = new(new(7), new(2), new HlcTimestamp(1L << 56), new LeaseTime(1L << 40), Members);

    public static Entry Entry(long index) => new(new(2), new(index), Meta.Time, EntryKind.Command, new byte[] { 1, 2, 3 }) { OwnLease = Meta.Lease };

    public static byte[] Bytes<T>(T value, Action<ByteWriter, T> write)
    {
        var writer = new ByteWriter();
        write(writer, value);
        return writer.ToArray();
    }

    /// <summary>One encoded sample of every command or result type.</summary>
    public static IEnumerable<byte[]> Formats(string kind) => new StreamReader(Resource("formats.txt")).ReadToEnd()
        .Split('\n', StringSplitOptions.TrimEntries).Select(line => line.Split(' '))
        .Where(words => words[0] == kind).DistinctBy(words => words[1]).Select(words => Convert.FromHexString(words[^1]));

    /// <summary>The records of each snapshot that a release wrote, and of the state after the recorded log.</summary>
    public static IEnumerable<byte[][]> Snapshots() => typeof(Samples).Assembly.GetManifestResourceNames()
        .Where(name => name.EndsWith(".snapshot", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
        .Select(name => new SnapshotReader(Resource(name)).Records().Select(record => record.ToArray()).ToArray())
        .Append([.. RecordedState().Freeze().Records().Select(record => record.ToArray())]);

    /// <summary>The log has two hashes after every 200 entries.</summary>
    private static ClusterState RecordedState()
    {
        using var log = new MemoryStream();
        new GZipStream(Resource("state.log.gz"), CompressionMode.Decompress).CopyTo(log);
        var reader = new ByteReader(log.ToArray());
        var state = new ClusterState();
        for (var left = reader.VarInt(); left > 0; left--)
        {
            state.Apply(EntryCodec.Read(ref reader), [], out _);
            reader.Skip(texts: state.AppliedIndex.Value % 200 == 0 ? 2 : 0);
        }

        return state;
    }

    private static Stream Resource(string name) => typeof(Samples).Assembly.GetManifestResourceStream(name)!;
}
