namespace Quorate.Core.StateMachine.Limits;

/// <summary>A rate limit: in no window of its length are more permits used, whoever asks wherever.</summary>
/// <param name="Permits">1 to <see cref="MaxPermits"/>.</param>
/// <param name="WindowMs"><see cref="MinWindowMs"/> to <see cref="MaxWindowMs"/>.</param>
public sealed record RateLimit(string Name, int Permits, long WindowMs)
{
    public const int MaxPermits = 1_000_000_000;
    public const long MinWindowMs = 1000;
    public const long MaxWindowMs = 86_400_000;

    /// <summary>Longest time for which a gateway keeps permits that nobody uses.</summary>
    private const long MaxHoldMs = 10_000;

    /// <summary>What an answer may take that brings a block, or a gateway without a quorum that goes on with the one it has.</summary>
    private const long GraceMs = 1000;

    /// <summary>Parts of the window: a block lasts one of the first and has one of the rate; what was used is told apart by the second.</summary>
    private const int Blocks = 16;
    private const int Slots = 64;

    /// <summary>How long a gateway keeps a block that has permits left.</summary>
    public long HoldMs => Math.Min(WindowMs / Blocks, MaxHoldMs);

    /// <summary>How long a block may be used, by the gateway's stopwatch from before it asked.</summary>
    public long LifeMs => HoldMs + GraceMs;

    /// <summary>The hold time that belongs to a life time.</summary>
    public static long HoldOf(long lifeMs) => lifeMs - GraceMs;

    /// <summary>What a block may have beyond what callers wait for, so that permits which idle at one gateway are few.</summary>
    internal int MostAhead(int free) => Math.Min(free, Math.Min(Permits / Blocks, Math.Max(Permits / Slots, free / 2)));

    /// <summary>When permits will have been used, if their holder is alive and reports in time. Rounded up to a slot, as the use will be.</summary>
    internal LeaseTime UsedBy(LimitShare share) => share.Block == 0 ? share.At : Slot(share.At.AddMs(-GraceMs).MsRoundedUp);

    /// <summary>Rounds up: uses of the same part of the window are one, and count until the last of them is over.</summary>
    internal LeaseTime Slot(long ms)
    {
        var slot = WindowMs / Slots;
        return LeaseTime.FromMs((ms + slot - 1) / slot * slot);
    }
}

/// <summary>Sets a rate limit, a new one or one that there is: what was used so far counts on.</summary>
/// <param name="Permits">That may be used in any window of this length; the table keeps both within its bounds.</param>
public sealed record LimitPut(string Name, int Permits, long WindowMs) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Limits.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Limits.Get(Name) is null ? StateSize.Of(Name) : 0;

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Limits, Name).Changes()
        .Range(Permits, 1, RateLimit.MaxPermits, "permits").Range(WindowMs, RateLimit.MinWindowMs, RateLimit.MaxWindowMs, "windowMs");
}

/// <summary>Removes a rate limit and forgets what was used of it.</summary>
public sealed record LimitDelete(string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Limits.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Limits, Name).Changes();
}

/// <summary>
/// A gateway gives back the block of permits that it holds, says what was used of it, and takes another. It sends this when it stops using the block, so that what it says stays true.
/// </summary>
/// <param name="Key">Whose permits: each key has all of them; empty when the callers share them.</param>
/// <param name="Block">As it was answered; 0: it held none.</param>
/// <param name="Used">Permits of that block that were used.</param>
/// <param name="AgeMs">How long before this the last of them was used, rounded down.</param>
/// <param name="Least">Permits without which none is of use: those of the caller who is next.</param>
/// <param name="Need">Permits of all who wait; 0: it only gives back.</param>
/// <param name="Ahead">Permits that it expects to need soon, and gets when there are plenty.</param>
public sealed record LimitTake(string Name, string Key, long Block, int Used, long AgeMs, int Least, int Need, int Ahead) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Limits.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => Need > 0 && !state.Limits.IsUsed(Name, Key) ? StateSize.Of(Name + Key) : 0;

    internal override void Declare(Footprint footprint)
    {
        var limits = footprint.State.Limits;
        footprint.Alone().Writes(limits, Name).Text(Key, Footprint.MaxNameBytes, "key").Changes(ItemKind.Part, Key).Owns(ItemKind.Delivery, Key, Block)
            .Limited(limits, ItemKind.Part, LimitTable.MaxKeys, when: Need > 0 && !limits.IsUsed(Name, Key));

        // Each take copies and searches the key's blocks several times.
        footprint.Work += 16 * (limits.Measure(new StateItem(limits.Area, Name, ItemKind.Part, Key)) ?? 0);
    }

    internal override IEnumerable<StateItem> Created(CommandResult result) =>
        result is LimitResult.Taken { Permits: > 0 } taken ? [new StateItem(LimitTable.AreaName, Name, ItemKind.Delivery, Key, taken.Block)] : [];
}

/// <summary>A rate limit was created, deleted, or got other values.</summary>
public sealed record LimitChanged(string Name) : StateEvent;

/// <summary>What became of a command about a rate limit. A closed hierarchy; <see cref="LimitFormat"/> knows every case.</summary>
public abstract record LimitResult : CommandResult
{
    /// <param name="Existed">Whether there was such a limit before.</param>
    public sealed record Written(bool Existed) : LimitResult;

    /// <param name="Block">Identifies what was taken.</param>
    /// <param name="Permits">Permits of the block; 0: there were too few.</param>
    /// <param name="Free">Permits that others may still take.</param>
    /// <param name="LifeMs">How long the block may be used, counted from before it was asked for.</param>
    public sealed record Taken(long Block, int Permits, int Free, long LifeMs) : LimitResult;

    public sealed record NotFound : LimitResult;

    /// <summary>So many keys are in use that no more can be told apart.</summary>
    public sealed record TooManyKeys(int Limit) : LimitResult;
}
