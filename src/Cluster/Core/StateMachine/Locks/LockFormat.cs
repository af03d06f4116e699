namespace Quorate.Core.StateMachine.Locks;

/// <summary>The bytes of commands and results about locks. Never reuse a tag.</summary>
internal static partial class LockFormat
{
    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(20, ReadAcquire, Write)
            .Add(25, ReadSemaphoreAcquire, Write, when: acquire => acquire.Mode == LockMode.Semaphore)
            .Add(
                21,
                (ref reader) => new LockRenew(reader.String(), reader.String(), reader.VarInt(), reader.OptionalInt64()),
                (writer, renew) => writer.String(renew.Name).String(renew.Owner).VarInt(renew.Token).OptionalInt64(renew.TtlMs))
            .Add(
                22,
                (ref reader) => new LockRelease(reader.String(), reader.String(), reader.VarInt()),
                (writer, release) => writer.String(release.Name).String(release.Owner).VarInt(release.Token))
            .Add(23, (ref reader) => new LockForceRelease(reader.String()), (writer, force) => writer.String(force.Name))
            .Add(
                24,
                (ref reader) => new LockCancelWait(reader.String(), reader.String(), reader.VarInt()),
                (writer, cancel) => writer.String(cancel.Name).String(cancel.Owner).VarInt(cancel.Ticket))
            .Add(
                26,
                (ref reader) => new LockAcquireAll(ReadParts(ref reader), reader.String(), reader.OptionalInt64(), reader.VarInt(), reader.OptionalInt64()),
                (writer, acquire) => writer
                    .List(acquire.Parts, Write).String(acquire.Owner).OptionalInt64(acquire.TtlMs).VarInt(acquire.WaitMs).OptionalInt64(acquire.Session))
            .Add(
                27,
                (ref reader) => new LockGiveBack(reader.String(), reader.String(), reader.VarInt(), reader.Optional(ReadHold)),
                (writer, back) => writer.String(back.Name).String(back.Owner).VarInt(back.Token).Optional(back.Before, Write));
        results
            .Add(20, (ref reader) => new CommandResult.LockGranted(ReadHold(ref reader)), (writer, granted) => Write(writer, granted.Hold))
            .Add(
                21,
                (ref reader) => new CommandResult.LockQueued(reader.VarInt(), (int)reader.VarInt()),
                (writer, queued) => writer.VarInt(queued.Ticket).VarInt(queued.Position))
            .Add(22, (ref reader) => new CommandResult.LockHeld(reader.List(ReadHold)), (writer, held) => writer.List(held.Holders, Write))
            .AddOld(23, (ref reader) => new CommandResult.LockDeadlock(reader.List(ReadStepWithoutMode)))
            .Add(24, (ref reader) => new CommandResult.LockQueueFull((int)reader.VarInt()), (writer, full) => writer.VarInt(full.Limit))
            .Add(25, (ref reader) => new CommandResult.LockRenewed(ReadHold(ref reader)), (writer, renewed) => Write(writer, renewed.Hold))
            .Add(26, (ref reader) => new CommandResult.LockReleased((int)reader.VarInt()), (writer, released) => writer.VarInt(released.Remaining))
            .Add(27, (ref reader) => new CommandResult.LockStale(reader.OptionalInt64()), (writer, stale) => writer.OptionalInt64(stale.Newest))
            .Add(28, (ref reader) => new CommandResult.LockForceReleased(reader.List(ReadHold)), (writer, forced) => writer.List(forced.Released, Write))
            .Add(29, (ref _) => new CommandResult.LockNotFound())
            .Add(30, (ref _) => new CommandResult.LockWaitCancelled())
            .Add(31, (ref reader) => new CommandResult.LockDeadlock(reader.List(ReadStep)), (writer, deadlock) => writer.List(deadlock.Cycle, Write))
            .Add(
                32,
                (ref reader) => new CommandResult.FenceStale(reader.String(), reader.VarInt(), reader.OptionalInt64()),
                (writer, stale) => writer.String(stale.Lock).VarInt(stale.Token).OptionalInt64(stale.Newest))
            .Add(
                33,
                (ref reader) => new CommandResult.LocksGranted(reader.List((ref reader) => new NamedHold(reader.String(), ReadHold(ref reader)))),
                (writer, granted) => writer.List(granted.Holds, (each, named) => each.String(named.Lock).Item(named.Hold, Write)))
            .Add(
                34,
                (ref reader) => new CommandResult.LocksHeld(reader.List((ref reader) => new HeldLock(reader.String(), reader.List(ReadHold)))),
                (writer, held) => writer.List(held.Locks, (each, named) => each.String(named.Lock).List(named.Holders, Write)))
            .Add(
                35,
                (ref reader) => new CommandResult.LockPermitsDiffer(reader.String(), (int)reader.VarInt()),
                (writer, differ) => writer.String(differ.Lock).VarInt(differ.Permits))
            .Add(36, (ref reader) => new CommandResult.LockWaitsAlready(reader.String()), (writer, waits) => writer.String(waits.Lock));
    }

    private static void Write(ByteWriter writer, LockAcquire acquire)
    {
        writer.String(acquire.Name).String(acquire.Owner);
        if (acquire.Mode == LockMode.Semaphore)
        {
            writer.VarInt(acquire.Permits).VarInt(acquire.Take);
        }
        else
        {
            writer.Byte((byte)acquire.Mode);
        }

        writer.OptionalInt64(acquire.TtlMs).VarInt(acquire.WaitMs).OptionalInt64(acquire.Session);
    }

    private static LockAcquire ReadAcquire(ref ByteReader reader)
    {
        var (name, owner, mode) = (reader.String(), reader.String(), reader.OneOf<LockMode>());
        return mode == LockMode.Semaphore
            ? throw new FormatException("a request for permits does not say how many")
            : new LockAcquire(name, owner, mode, reader.OptionalInt64(), reader.VarInt(), reader.OptionalInt64());
    }

    private static LockAcquire ReadSemaphoreAcquire(ref ByteReader reader)
    {
        var (name, owner, permits, take) = (reader.String(), reader.String(), ReadPermits(ref reader), ReadPermits(ref reader));
        return take > permits
            ? throw new FormatException($"{take} of {permits} permits is no request")
            : new LockAcquire(name, owner, LockMode.Semaphore, reader.OptionalInt64(), reader.VarInt(), reader.OptionalInt64(), permits, take);
    }

    private static void Write(ByteWriter writer, LockPart part)
    {
        WriteMode(writer.String(part.Name), part.Mode, part.Take);
        if (part.Mode == LockMode.Semaphore)
        {
            writer.VarInt(part.Permits);
        }
    }

    /// <exception cref="FormatException">Not 1 to <see cref="LockAcquireAll.MaxLocks"/> locks, strictly in the order of their names.</exception>
    private static LockPart[] ReadParts(ref ByteReader reader)
    {
        var parts = reader.List(ReadPart);
        for (var i = 1; i < parts.Length; i++)
        {
            if (string.CompareOrdinal(parts[i - 1].Name, parts[i].Name) >= 0)
            {
                throw new FormatException("the locks of a request are out of order");
            }
        }

        return parts.Length is > 0 and <= LockAcquireAll.MaxLocks ? parts : throw new FormatException($"a request for {parts.Length} locks is not of this version");
    }

    private static LockPart ReadPart(ref ByteReader reader)
    {
        var (name, mode) = (reader.String(), ReadMode(ref reader, out var take));
        var permits = mode == LockMode.Semaphore ? ReadPermits(ref reader) : 0;
        return take <= permits ? new LockPart(name, mode, permits, take) : throw new FormatException($"{take} of {permits} permits is no request");
    }

    private static void Write(ByteWriter writer, LockHold hold)
    {
        WriteMode(writer.String(hold.Owner), hold.Mode, hold.Permits);
        writer
            .VarInt(hold.Token)
            .Time(hold.AcquiredAt)
            .OptionalLease(hold.ExpiresAt)
            .OptionalInt64(hold.TtlMs)
            .VarInt(hold.Count)
            .OptionalInt64(hold.Session);
    }

    private static LockHold ReadHold(ref ByteReader reader)
    {
        var (owner, mode) = (reader.String(), ReadMode(ref reader, out var permits));
        return new LockHold(
            owner,
            mode,
            reader.VarInt(),
            reader.Time(),
            reader.OptionalLease(),
            reader.OptionalInt64(),
            (int)reader.VarInt(),
            reader.OptionalInt64(),
            permits);
    }

    private static void Write(ByteWriter writer, CycleStep step) => writer.String(step.Owner).String(step.Lock).String(step.HeldBy).Byte((byte)step.Mode);

    private static CycleStep ReadStep(ref ByteReader reader) => new(reader.String(), reader.String(), reader.String(), reader.OneOf<LockMode>());

    private static CycleStep ReadStepWithoutMode(ref ByteReader reader) => new(reader.String(), reader.String(), reader.String());

    /// <summary>A mode; for a semaphore with the permits taken.</summary>
    private static void WriteMode(ByteWriter writer, LockMode mode, int take)
    {
        writer.Byte((byte)mode);
        if (mode == LockMode.Semaphore)
        {
            writer.VarInt(take);
        }
    }

    private static LockMode ReadMode(ref ByteReader reader, out int take)
    {
        var mode = reader.OneOf<LockMode>();
        take = mode == LockMode.Semaphore ? ReadPermits(ref reader) : 0;
        return mode;
    }

    private static int ReadPermits(ref ByteReader reader) =>
        reader.VarInt() is >= 1 and <= LockPart.MaxPermits and var permits ? (int)permits : throw new FormatException("permits are out of range");
}
