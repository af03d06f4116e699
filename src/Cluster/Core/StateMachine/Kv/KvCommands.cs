namespace Quorate.Core.StateMachine.Kv;

/// <summary>Writes a key.</summary>
/// <param name="Value">UTF-8 JSON; the table does not look inside.</param>
/// <param name="Expected">
/// Write only when the key has this revision; 0: only when it does not exist; <see cref="KvTable.AnyRevision"/>: only when it exists;
/// null: always.
/// </param>
public sealed record KvPut(string Key, long? TtlMs, long? Expected, ReadOnlyMemory<byte> Value) : Command
{
    /// <summary>A name, after the prefix under which gateways keep shared state.</summary>
    internal const int MaxKeyBytes = Footprint.MaxNameBytes + 64;

    /// <summary>When the key expires, in Unix milliseconds of the cluster's clock. Ignored beside a TTL. With a past time, it expires immediately.</summary>
    public long? ExpiresAtMs { get; init; }

    internal override bool HasLongAnswer => Expected is not null;

    internal override IEnumerable<Claim> Claims => [new("key", Key)];

    internal override bool ExpectsRevision => Expected is not null;

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) =>
        state.Kv.Mismatch(Key, Expected);

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Kv.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Kv.Growth(this);

    // A replaced value moves into the history, where its overhead is less than that of a new key.
    internal override long? MaxGrowth => KvTable.SizeOf(Key, Value);

    internal override void CountWork(WorkMeter meter)
    {
        CountMismatch(meter, Key, Expected);
        meter.Writes(collection: null, Key, Value.Length);
    }

    /// <summary>A write whose condition fails returns the current value.</summary>
    internal static void CountMismatch(WorkMeter meter, string key, long? expected)
    {
        if (expected is not null && !meter.IsAtomic)
        {
            var mismatch = meter.State.Kv.Mismatch(key, expected) as CommandResult.KvMismatch;
            meter.Returns(collection: null, key, mismatch?.Current?.Value.Length ?? 0);
        }
    }

    internal override void Declare(Footprint footprint) =>
        footprint.Writes(footprint.State.Kv, Key, MaxKeyBytes).Stores().Range(TtlMs, 1, Footprint.YearMs, "ttlMs").Json(Value, "value");
}

/// <summary>Writes a key that belongs to a session: it is deleted in the entry that ends the session, unless a later write of the key has another session or none.</summary>
public sealed record KvPutInSession(KvPut Put, long Session) : Command
{
    internal override bool HasLongAnswer => Put.HasLongAnswer;

    internal override IEnumerable<Claim>? Claims => Put.Claims;

    internal override bool ExpectsRevision => Put.ExpectsRevision;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => Refusal(state, context) ?? state.Kv.Apply(Put, context, Session);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Kv.Growth(Put);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) =>
        state.Sessions.Missing(Session) ?? Put.Refusal(state, context);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) =>
        answer is CommandResult.KvWritten ? state.Sessions.Missing(Session) ?? answer : answer;

    internal override void CountWork(WorkMeter meter) => Put.CountWork(meter);

    internal override void Declare(Footprint footprint) => footprint.UsesSession(Session).Includes(Put);
}

/// <param name="Expected">As in <see cref="KvPut"/>.</param>
public sealed record KvDelete(string Key, long? Expected) : Command
{
    internal override bool HasLongAnswer => Expected is not null;

    internal override IEnumerable<Claim> Claims => [new("key", Key)];

    internal override bool ExpectsRevision => Expected is not null;

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) =>
        state.Kv.Mismatch(Key, Expected);

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Kv.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Kv.Growth(this);

    internal override void CountWork(WorkMeter meter) => KvPut.CountMismatch(meter, Key, Expected);

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Kv, Key, KvPut.MaxKeyBytes).Changes();
}

/// <summary>Reads a key at the entry's own place in the log; for reads among writes. A read alone needs no entry.</summary>
public sealed record KvRead(string Key) : Command
{
    internal override bool HasLongAnswer => true;

    internal override IEnumerable<Claim> Claims => [];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => new CommandResult.KvFound(state.Kv.Get(Key));

    internal override void CountWork(WorkMeter meter) =>
        meter.Returns(collection: null, Key, meter.State.Kv.LengthOf(Key));

    internal override void Declare(Footprint footprint)
    {
        footprint.Name(Key, "name", KvPut.MaxKeyBytes);
        footprint.OldFormatWork += Math.Max(footprint.State.Kv.LengthOf(Key), footprint.LongestValue);
    }
}
