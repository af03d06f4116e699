using Quorate.Core.Raft;

namespace Quorate.Core.StateMachine;

/// <summary>Builds a <see cref="ClusterState"/> from the records of a snapshot.</summary>
public static class StateSnapshot
{
    internal const byte HeaderTag = 1;
    internal const byte EndTag = 255;
    internal const long Version = 1;

    /// <param name="records">As written by <see cref="FrozenState.Records"/>; each is read before the next is asked for.</param>
    /// <exception cref="FormatException">A record is damaged, of another version, or the end is missing.</exception>
    public static ClusterState Read(IEnumerable<ReadOnlyMemory<byte>> records)
    {
        var state = new ClusterState();
        var (started, ended, table) = (false, false, 0);
        foreach (var record in records)
        {
            if (ended)
            {
                throw new FormatException("the snapshot has data after its end");
            }

            var reader = new ByteReader(record);
            var tag = reader.Byte();
            if (!started && tag != HeaderTag)
            {
                throw new FormatException("the snapshot does not begin with a header");
            }

            (started, ended) = (true, tag == EndTag);
            if (tag == HeaderTag)
            {
                ReadHeader(ref reader, state);
            }
            else if (!ended)
            {
                table = Restore(tag, ref reader, state.Tables, table);
            }

            reader.End();
        }

        if (!ended)
        {
            throw new FormatException("the snapshot is truncated");
        }

        foreach (var restored in state.Tables)
        {
            restored.Restored();
        }

        return state;
    }

    private static void ReadHeader(ref ByteReader reader, ClusterState state)
    {
        var version = reader.VarInt();
        if (version != Version)
        {
            throw new FormatException($"the snapshot has version {version}, but this program reads version {Version}");
        }

        state.AppliedIndex = new LogIndex(reader.VarInt());
        state.AppliedTerm = new Term(reader.VarInt());
        state.Time = reader.Time();

        // Missing where the two times are one, as in all snapshots of versions that had no other.
        state.Lease = reader.Remaining > 0 ? reader.Lease() : new LeaseTime(state.Time.Value);
    }

    /// <summary>Records of a table come together: the one that took the last is asked first.</summary>
    /// <returns>The table that took this one.</returns>
    private static int Restore(byte tag, ref ByteReader reader, ReadOnlySpan<StateTable> tables, int last)
    {
        for (var i = 0; i < tables.Length; i++)
        {
            var next = last + i < tables.Length ? last + i : last + i - tables.Length;
            if (tables[next].Restore(tag, ref reader))
            {
                return next;
            }
        }

        throw new FormatException($"snapshot record tag {tag} is unknown to this version");
    }
}
