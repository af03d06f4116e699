using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.StateMachine.Cache;

/// <summary>A command about a key of the cache.</summary>
public abstract record CacheCommand(string Key) : Command
{
    /// <summary>As in <see cref="KvPut.Expected"/>.</summary>
    public long? Expected { get; init; }

    internal override IEnumerable<Claim> Claims => [new("cached key", Key)];

    internal override bool ExpectsRevision => Expected is not null;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        Refusal(state, context) ?? state.Cache.Apply(this, context);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context)
    {
        var revision = state.Cache.Get(Key)?.Revision;
        if (Kv.KvTable.AsExpected(revision ?? 0, Expected))
        {
            return null;
        }

        return new CommandResult.CacheMismatch(revision);
    }

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Cache, Key);
}

/// <summary>Writes a key of the cache.</summary>
/// <param name="TtlMs">Null: until it gives way to newer ones.</param>
/// <param name="Value">UTF-8 JSON of at most <see cref="CacheTable.MaxValueBytes"/>; the table does not look inside.</param>
public sealed record CachePut(string Key, long? TtlMs, ReadOnlyMemory<byte> Value) : CacheCommand(Key)
{
    /// <summary>As in <see cref="KvPut.ExpiresAtMs"/>.</summary>
    public long? ExpiresAtMs { get; init; }

    internal override void Declare(Footprint footprint) =>
        footprint.Writes(footprint.State.Cache, Key).Range(TtlMs, 1, Footprint.YearMs, "ttlMs").Json(Value, "value", CacheTable.MaxValueBytes);
}

/// <summary>Takes a key out of the cache, everywhere.</summary>
public sealed record CacheDelete(string Key) : CacheCommand(Key);
