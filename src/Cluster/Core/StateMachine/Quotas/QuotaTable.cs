namespace Quorate.Core.StateMachine.Quotas;

/// <summary>Says how much the state may count for. The leader does so when the smallest member's limit is another.</summary>
/// <param name="Bytes">From 1.</param>
public sealed record QuotaSet(long Bytes) : Command
{
    public const long MinVotedBytes = 64 << 10;
    public const long MaxVotedBytes = 1L << 50;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Quota.Apply(this);

    internal override void Declare(Footprint footprint) => footprint.Governs("quota").Range(Bytes, MinVotedBytes, MaxVotedBytes, "bytes");
}

/// <summary>How the state stands to its quota. Part of the snapshot's format: never reuse a number.</summary>
public enum QuotaLevel : byte
{
    Room = 0,

    /// <summary>Four fifths are taken, by what does not give way by itself.</summary>
    Near = 1,

    /// <summary>Something was refused, and hardly anything was freed since.</summary>
    Full = 2,
}

/// <summary>How much the state may count for, which is what the smallest member can hold, and how it stands to that.</summary>
/// <remarks>A level is left a twentieth below where it begins, so that it does not change with every write.</remarks>
public sealed class QuotaTable : StateTable
{
    // While it is full: from here on down there is room again.
    private long _roomAt;

    /// <summary>0: nobody has set one, and nothing is refused.</summary>
    public long Bytes { get; private set; }

    public QuotaLevel Level { get; private set; }

    /// <summary>From here on the state is near its quota.</summary>
    internal long NearAt => Bytes / 10 * 8;

    /// <summary>From here on what is kept only for convenience gives way: early enough never to be what brings the state near its quota.</summary>
    internal long GiveWayAt => Bytes / 10 * 7;

    private long Margin => Bytes / 20;

    internal CommandResult Apply(QuotaSet set)
    {
        Bytes = Math.Max(set.Bytes, 1);
        _roomAt = Bytes - (2 * Margin);
        return new CommandResult.Done();
    }

    /// <summary>Something was refused because there was no room for it.</summary>
    internal void Refused(long size, in ApplyContext context)
    {
        if (size >= NearAt)
        {
            _roomAt = size - Margin;
            Enter(QuotaLevel.Full, size, context);
        }
    }

    /// <summary>The state counts for this much now.</summary>
    internal void Judge(long size, in ApplyContext context)
    {
        if (Level != QuotaLevel.Full || size <= _roomAt)
        {
            var isNear = size >= (Level == QuotaLevel.Room ? NearAt : NearAt - Margin);
            Enter(isNear ? QuotaLevel.Near : QuotaLevel.Room, size, context);
        }
    }

    internal override StateFormat? Format => QuotaFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze()
    {
        var (bytes, level, roomAt) = (Bytes, Level, _roomAt);
        return bytes == 0 ? [] : [new SnapshotRecord(QuotaFormat.QuotaTag, writer => writer.VarInt(bytes).Byte((byte)level).VarInt(roomAt))];
    }

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != QuotaFormat.QuotaTag)
        {
            return false;
        }

        (Bytes, Level, _roomAt) = (reader.VarInt(), reader.OneOf<QuotaLevel>(), reader.VarInt());
        return true;
    }

    private void Enter(QuotaLevel level, long size, in ApplyContext context)
    {
        if (level != Level)
        {
            Level = level;
            context.Events.Add(new StateEvent.QuotaMoved(level, size, Bytes));
        }
    }
}
