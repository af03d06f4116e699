namespace Quorate.Core.StateMachine.Locks;

/// <summary>Locks, deadlocks and flight recorders as they stand in snapshots.</summary>
internal static partial class LockFormat
{
    public const byte LockTag = 6;
    public const byte DeadlockTag = 7;
    public const byte SemaphoreTag = 60;
    public const byte LockWaitAllTag = 61;
    public const byte LockHistoryTag = 62;
    public const byte DeadlockWithModesTag = 63;

    public static void Write(ByteWriter writer, LockState state)
    {
        if (state.Permits > 0)
        {
            writer.VarInt(state.Permits);
        }

        writer.String(state.Name).VarInt(state.NewestToken).List(state.Holds, Write).List(state.Waits, Write);
    }

    public static LockState ReadState(ref ByteReader reader, bool semaphore)
    {
        var permits = semaphore ? ReadPermits(ref reader) : 0;
        var (name, newest) = (reader.String(), reader.VarInt());
        return new LockState(name, LockState.HoldIndex.Of(reader.List(ReadHold)), LockState.WaitIndex.Of(reader.List(ReadWait)), newest, permits);
    }

    public static void Write(ByteWriter writer, LockWaitAll waits) => writer.VarInt(waits.Ticket).String(waits.Owner).List(waits.Parts, Write);

    public static LockWaitAll ReadWaitAll(ref ByteReader reader) => new(reader.VarInt(), reader.String(), ReadParts(ref reader));

    public static void Write(ByteWriter writer, Deadlock deadlock) =>
        writer.VarInt(deadlock.Index).Time(deadlock.At).String(deadlock.Victim).String(deadlock.Lock).List(deadlock.Cycle, Write);

    /// <param name="modes">Whether the steps of the cycle carry modes; the first version had none.</param>
    public static Deadlock ReadDeadlock(ref ByteReader reader, bool modes) =>
        new(reader.VarInt(), reader.Time(), reader.String(), reader.String(), modes ? reader.List(ReadStep) : reader.List(ReadStepWithoutMode));

    public static void Write(ByteWriter writer, LockHistory history)
    {
        writer.String(history.Name).Optional(history.LastStale, Write).VarInt(history.Count);
        foreach (var transition in history.Transitions)
        {
            Write(writer, transition);
        }
    }

    public static LockHistory ReadHistory(ref ByteReader reader)
    {
        var (history, stale) = (new LockHistory(reader.String()), reader.Optional(ReadTransition));
        foreach (var (index, time, kind, owner, mode, token) in reader.List(ReadTransition))
        {
            history.Add(index, time, kind, owner, mode, token);
        }

        history.LastStale = stale;
        return history;
    }

    private static void Write(ByteWriter writer, LockWait wait)
    {
        WriteMode(writer.String(wait.Owner), wait.Mode, wait.Permits);
        writer.VarInt(wait.Ticket).Time(wait.Since).Lease(wait.Until).OptionalInt64(wait.TtlMs).OptionalInt64(wait.Session);
    }

    private static LockWait ReadWait(ref ByteReader reader)
    {
        var (owner, mode) = (reader.String(), ReadMode(ref reader, out var take));
        return new LockWait(owner, mode, reader.VarInt(), reader.Time(), reader.Lease(), reader.OptionalInt64(), reader.OptionalInt64(), take);
    }

    private static void Write(ByteWriter writer, LockTransition transition) => writer
        .VarInt(transition.Index)
        .Time(transition.Time)
        .Byte((byte)transition.Kind)
        .String(transition.Owner)
        .Byte((byte)transition.Mode)
        .VarInt(transition.Token);

    private static LockTransition ReadTransition(ref ByteReader reader) =>
        new(reader.VarInt(), reader.Time(), reader.OneOf<LockTransitionKind>(), reader.String(), reader.OneOf<LockMode>(), reader.VarInt());
}
