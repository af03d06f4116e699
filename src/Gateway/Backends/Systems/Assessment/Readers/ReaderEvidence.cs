using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>The facts that decide the state of a reader.</summary>
internal sealed record ReaderEvidence
{
    /// <summary>The poll could not read the position.</summary>
    public bool IsUnread { get; init; }

    /// <summary>The server of a replica is down.</summary>
    public bool IsDown { get; init; }

    public bool IsStuck { get; init; }

    public bool LacksConsumers { get; init; }

    /// <summary>Records were deleted before the reader read them.</summary>
    public bool HasLost { get; init; }

    /// <summary>The group may keep its positions elsewhere, so its lag is not known.</summary>
    public bool HasNeverCommitted { get; init; }

    /// <summary>A position proves neither a stall nor health. Its caveat has the reason.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>It has advanced within its last pause, or within a minute.</summary>
    public bool IsAdvancing { get; init; }

    /// <summary>The oldest unread record has waited for longer than a commit usually takes.</summary>
    public bool HasLag { get; init; }

    /// <summary>That record has waited for the default patience, or its age is only a bound.</summary>
    public bool IsLate { get; init; }

    /// <summary>That record waits only for the end of a pause that a raised patience allows.</summary>
    public bool IsPausing { get; init; }

    /// <summary>A member reads several topics in turn, and the sum of their backlogs is draining.</summary>
    public bool DrainsAsAGroup { get; init; }

    /// <summary>The change of the lag per second; null if the trend is not known.</summary>
    public double? Growth { get; init; }

    /// <summary>The table "Consumer lag" in docs/operations/external-systems.md. The first matching row applies.</summary>
    public string State => this switch
    {
        { IsUnread: true } => SystemStates.Unknown,
        { IsDown: true } or { IsStuck: true, LacksConsumers: true } => SystemStates.Stopped,
        { IsStuck: true } => SystemStates.Stalled,
        { HasLost: true, IsAdvancing: true } => SystemStates.Slow,
        { HasLost: true } => SystemStates.LostRecords,
        { HasNeverCommitted: true } or { IsInDoubt: true, IsLate: false } => SystemStates.Unknown,
        { IsPausing: true } or { IsLate: false, HasLag: false } or { IsLate: false, Growth: null or 0 } => SystemStates.Ok,
        { Growth: null or < 0 } or { DrainsAsAGroup: true } => SystemStates.CatchingUp,
        { IsAdvancing: true } => SystemStates.Slow,
        _ => SystemStates.Behind,
    };

    /// <summary>Collects all evidence except the trend.</summary>
    /// <param name="memory">It has followed the observation.</param>
    /// <param name="oldest">The partition with the oldest unread record; null without a backlog.</param>
    public static ReaderEvidence Of(ReaderObservation reader, ReaderMemory memory, PartitionProgress? oldest, ReaderContext context)
    {
        var now = context.Now;
        var usual = ObjectSettings.DefaultPatience;
        var age = oldest?.AgeAt(now);

        // A pause explains only the part of the wait that it has lasted.
        var wasCurrent = oldest?.IsUnchanged == true || oldest?.StillSince - oldest?.Arrivals.At < usual;
        return new()
        {
            IsDown = reader.IsDown,
            IsStuck = memory.Parts.Any(part => part.IsStuck),
            LacksConsumers = reader.LacksConsumers,
            HasLost = reader.HasLost,
            HasNeverCommitted = reader.HasNeverCommitted,
            IsInDoubt = memory.Parts.Any(part => IsDoubtful(part, reader, memory, now)),
            IsAdvancing = now - memory.MovedAt <= Pauses.Long + (oldest?.Pauses.Longest ?? default),
            HasLag = age >= Arrivals.Tolerance,
            IsLate = age >= usual || memory.Parts.Any(part => part.HasBacklog && part.Arrivals.IsBound),
            IsPausing = context.Patience > usual && age < context.Patience && wasCurrent,
            DrainsAsAGroup = oldest is not null && memory.GroupTrack.MayDrain,
        };
    }

    private static bool IsDoubtful(PartitionProgress part, ReaderObservation reader, ReaderMemory memory, DateTimeOffset now)
    {
        if (!part.IsUnverified)
        {
            return part.MayStartAtEnd || part.Last.Caveat == SystemCaveats.MayBeTrimmed;
        }

        // A reader that keeps moving gets the benefit of the doubt.
        var isRunning = reader.Members != 0 || now - memory.MovedAt < Arrivals.Tolerance;
        return part.HasUnknownAge || !isRunning || now - part.StillSince >= Arrivals.Tolerance;
    }
}
